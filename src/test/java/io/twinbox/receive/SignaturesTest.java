package io.twinbox.receive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.stripe.net.Webhook.Signature;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.testing.Seeds;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SignaturesTest {

  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
  private static final String OTHER = "whsec_b3RoZXIgc2VjcmV0IG9mIDI0IGJ5dGVz";
  private static final String BODY = "{\"id\": \"evt_1\",\r\n \"note\": \"5 € 😀\"}\n";
  private static final long NOW = 1_800_000_000;

  private static Signatures signatures(String scheme, String secret, String oldSecret) {
    return new Signatures(
        new ReceiveProperties("sender", scheme, "X-Signature", "payload.id", "", 0, ""),
        TopicSettings.read(
            Path.of("none"),
            Map.of("twinbox.receive.secret", secret, "twinbox.receive.old-secret", oldSecret)));
  }

  private static String verdict(Signatures signatures, Map<String, String> headers, byte[] body) {
    try {
      signatures.verify(signatures.claim(headers::get), body, Instant.ofEpochSecond(NOW));
      return "accepted";
    } catch (Refusal refusal) {
      return refusal.getMessage();
    }
  }

  private static String verdict(Signatures signatures, Map<String, String> headers) {
    return verdict(signatures, headers, BODY.getBytes(UTF_8));
  }

  /** Signs with the scheme's own library. */
  private static Map<String, String> signed(String scheme, String secret, long time)
      throws Exception {
    return scheme.equals("stripe")
        ? Map.of("Stripe-Signature", Sender.signature(secret, time, BODY))
        : standard(secret, "msg_1", time, BODY);
  }

  private static Map<String, String> standard(String secret, String id, long time, String body)
      throws Exception {
    return Map.of(
        "webhook-id",
        id,
        "webhook-timestamp",
        String.valueOf(time),
        "webhook-signature",
        new com.standardwebhooks.Webhook(secret).sign(id, time, body));
  }

  @ParameterizedTest
  @CsvSource({"stripe", "standard-webhooks"})
  void whatTheSendersLibraryHasSignedIsAcceptedForFiveMinutes(String scheme) throws Exception {
    Signatures signatures = signatures(scheme, SECRET + " \r\n", "");

    assertThat(verdict(signatures, signed(scheme, SECRET, NOW - 300))).isEqualTo("accepted");
    assertThat(verdict(signatures, signed(scheme, SECRET, NOW + 300))).isEqualTo("accepted");
    assertThat(verdict(signatures, signed(scheme, SECRET, NOW - 301))).isEqualTo("wrong time");
    assertThat(verdict(signatures, signed(scheme, SECRET, NOW + 301))).isEqualTo("wrong time");
    assertThat(verdict(signatures, signed(scheme, OTHER, NOW))).isEqualTo("wrong signature");
    assertThat(verdict(signatures, Map.of())).isEqualTo("no signature");
  }

  @ParameterizedTest
  @CsvSource({"stripe", "standard-webhooks"})
  void bothSecretsOfARotationAreValid(String scheme) throws Exception {
    Signatures signatures = signatures(scheme, OTHER, SECRET);

    assertThat(verdict(signatures, signed(scheme, SECRET, NOW))).isEqualTo("accepted");
    assertThat(verdict(signatures, signed(scheme, OTHER, NOW))).isEqualTo("accepted");
  }

  @Test
  void anySignatureOfTheCurrentVersionMayBeTheRightOne() throws Exception {
    String right = Sender.signature(SECRET, NOW, BODY);
    String several = right.replace(",v1=", ",v1=00,v0=11,v1=");
    assertThat(Signature.verifyHeader(BODY, several, SECRET, 0)).isTrue();
    Signatures stripe = signatures("stripe", SECRET, "");
    assertThat(verdict(stripe, Map.of("Stripe-Signature", several))).isEqualTo("accepted");
    assertThat(verdict(stripe, Map.of("Stripe-Signature", right.replace("v1=", "v0="))))
        .isEqualTo("wrong signature");

    Map<String, String> headers = new HashMap<>(standard(SECRET, "msg.1", NOW, BODY));
    headers.compute("webhook-signature", (_, value) -> "v1,AAAA v1a,BBBB " + value);
    assertThat(verdict(signatures("standard-webhooks", SECRET.substring(6), ""), headers))
        .isEqualTo("accepted");
  }

  /** The second test case of RFC 4231. */
  @ParameterizedTest
  @CsvSource({
    "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843, accepted",
    "5BDCC146BF60754E6A042426089575C75A003F089D2739839DEC58B964EC3843, accepted",
    "sha256=5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843, accepted",
    "W9zBRr9gdU5qBCQmCJV1x1oAPwidJzmDnexYuWTsOEM=, accepted",
    "5bdcc146bf60754e, wrong signature",
    "'', wrong signature"
  })
  void aPlainHmacMayBeInHexOrBase64(String header, String verdict) {
    byte[] body = "what do ya want for nothing?".getBytes(UTF_8);
    assertThat(verdict(signatures("hmac-sha256", "Jefe", ""), Map.of("X-Signature", header), body))
        .isEqualTo(verdict);
  }

  static LongStream seeds() {
    return Seeds.chosen();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aChangeToAnySignedByteIsRefused(long seed) throws Exception {
    Random random = new Random(seed);
    String plain = com.stripe.net.Webhook.Util.computeHmacSha256(SECRET, BODY);
    for (String scheme : List.of("stripe", "standard-webhooks", "hmac-sha256")) {
      Signatures signatures = signatures(scheme, SECRET, "");
      Map<String, String> headers =
          scheme.equals("hmac-sha256") ? Map.of("X-Signature", plain) : signed(scheme, SECRET, NOW);
      byte[] body = BODY.getBytes(UTF_8);
      assertThat(verdict(signatures, headers, body)).isEqualTo("accepted");
      for (int at = 0; at < body.length; at++) {
        assertThat(verdict(signatures, headers, changed(body, at, random)))
            .isEqualTo("wrong signature");
      }
      headers.forEach((name, value) -> {
        for (int at = 0; at < value.length(); at++) {
          String other = new String(changed(value.getBytes(ISO_8859_1), at, random), ISO_8859_1);
          Map<String, String> forged = new HashMap<>(headers);
          forged.put(name, other);
          // Hex digits mean the same in both cases.
          boolean isSame = scheme.equals("hmac-sha256") && other.equalsIgnoreCase(value);
          assertThat(verdict(signatures, forged, body))
              .as(other)
              .isEqualTo(isSame ? "accepted" : "wrong signature");
        }
      });
    }
  }

  private static byte[] changed(byte[] bytes, int at, Random random) {
    byte[] copy = bytes.clone();
    copy[at] ^= (byte) random.nextInt(1, 256);
    return copy;
  }

  @Test
  void aRecordedRequestCannotBeSplitAtAnotherDot() throws Exception {
    Map<String, String> headers = new HashMap<>(standard(SECRET, "m", NOW, "a." + NOW + ".b"));
    headers.put("webhook-id", "m." + NOW + ".a");

    assertThat(verdict(signatures("standard-webhooks", SECRET, ""), headers, "b".getBytes(UTF_8)))
        .isEqualTo("wrong signature");
  }

  @ParameterizedTest
  @CsvSource({
    "stripe, '', '', secret is empty",
    "stripe, ' ', whsec_old, secret is empty",
    "stripe, whsec_, '', secret is empty",
    "stripe, ${hidden}, '', 'secret is empty, or refers to a variable that is not set'",
    "stripe, whsec_new, ${hidden}, old-secret is empty",
    "standard-webhooks, whsec_hidden!, '', secret is not in Base64"
  })
  void aSecretThatCannotWorkStopsTheStartWithoutBeingQuoted(
      String scheme, String secret, String oldSecret, String problem) {
    assertThatThrownBy(() -> signatures(scheme, secret, oldSecret))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("twinbox.receive." + problem)
        .hasMessageNotContaining("hidden")
        .hasNoCause();
  }
}
