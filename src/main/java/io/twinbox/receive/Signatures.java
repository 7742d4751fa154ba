package io.twinbox.receive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.twinbox.config.SettingNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.receive.Refusal.Reason;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Checks that a request was signed with one of a topic's secrets. Every scheme is HMAC-SHA256. */
final class Signatures {

  private static final String SECRET = "twinbox.receive.secret";
  private static final String OLD_SECRET = "twinbox.receive.old-secret";

  /** The default of Stripe's and Standard Webhooks' own libraries. */
  private static final long TOLERANCE_SECONDS = 300;

  /**
   * What a request's headers say.
   *
   * @param prefix the text that was signed before the body
   * @param time the signed time in Unix seconds, or null if the scheme signs none
   * @param signatures any of them may be right, as the sender signs twice during a rotation
   */
  record Claim(String prefix, String time, List<String> signatures) {}

  private final ReceiveProperties properties;
  private final List<HashFunction> keys = new ArrayList<>();
  private final List<String> fingerprints = new ArrayList<>();

  Signatures(ReceiveProperties properties, Environment settings) {
    this.properties = properties;
    add(SECRET, settings);
    if (TopicSettings.isSet(settings, OLD_SECRET)) {
      add(OLD_SECRET, settings);
    }
  }

  private void add(String setting, Environment settings) {
    String secret =
        TopicSettings.lacks(settings, setting) ? "" : settings.getRequiredProperty(setting).strip();
    String bare = secret.replaceFirst("^whsec_", "");
    if (bare.isEmpty()) {
      throw invalid(setting, "is empty, or refers to a variable that is not set");
    }
    try {
      keys.add(
          Hashing.hmacSha256(
              properties.signature().equals("standard-webhooks")
                  ? Base64.getDecoder().decode(bare)
                  : secret.getBytes(UTF_8)));
    } catch (IllegalArgumentException _) {
      throw invalid(setting, "is not in Base64, as Standard Webhooks requires");
    }
    fingerprints.add(
        Hashing.sha256().hashString("twinbox " + bare, UTF_8).toString().substring(0, 16));
  }

  private static StartupException invalid(String setting, String problem) {
    return new StartupException(
        setting + " " + problem,
        "Set %s to the secret with which the sender signs. Under serve, put the folder's name in front, as in PAYMENTS_%1$s."
            .formatted(SettingNames.variable(setting)));
  }

  /** Returns short hashes, with which the database recognises a secret that two topics share. */
  List<String> fingerprints() {
    return fingerprints;
  }

  /** Reads the headers, so that a request without a signature is refused before its body. */
  Claim claim(UnaryOperator<String> headers) throws Refusal {
    return switch (properties.signature()) {
      case "stripe" -> {
        String header = require(headers.apply("Stripe-Signature"));
        String time = valuesIn(header, ",", "t=").stream().findFirst().orElse("");
        yield new Claim(time + ".", time, valuesIn(header, ",", "v1="));
      }
      case "standard-webhooks" -> {
        String header = require(headers.apply("webhook-signature"));
        String id = Objects.toString(headers.apply(ReceiveProperties.WEBHOOK_ID), "");
        String time = Objects.toString(headers.apply("webhook-timestamp"), "");
        // With a time in the id, a recorded request could be split anew, and get another id.
        if (id.matches(".*\\.\\d{10,}(\\..*)?")) {
          throw new Refusal(Reason.WRONG_SIGNATURE);
        }
        yield new Claim(id + "." + time + ".", time, valuesIn(header, " ", "v1,"));
      }
      default -> {
        String header = require(headers.apply(properties.header())).replace("sha256=", "");
        yield new Claim("", null, List.of(header, header.toLowerCase(Locale.ROOT)));
      }
    };
  }

  private static String require(String header) throws Refusal {
    if (header == null) {
      throw new Refusal(Reason.NO_SIGNATURE);
    }
    return header;
  }

  private static List<String> valuesIn(String header, String separator, String label) {
    return Stream.of(header.split(separator))
        .map(String::strip)
        .filter(item -> item.startsWith(label))
        .map(item -> item.substring(label.length()))
        .toList();
  }

  void verify(Claim claim, byte[] body, Instant now) throws Refusal {
    if (keys.stream().noneMatch(key -> hasSigned(key, claim, body))) {
      throw new Refusal(Reason.WRONG_SIGNATURE);
    }
    if (claim.time != null
        && (!claim.time.matches("\\d{1,18}")
            || Math.abs(now.getEpochSecond() - Long.parseLong(claim.time)) > TOLERANCE_SECONDS)) {
      throw new Refusal(Reason.WRONG_TIME);
    }
  }

  private static boolean hasSigned(HashFunction key, Claim claim, byte[] body) {
    HashCode right = key.newHasher().putString(claim.prefix, ISO_8859_1).putBytes(body).hash();
    String hex = right.toString();
    String base64 = Base64.getEncoder().encodeToString(right.asBytes());
    return claim.signatures.stream().anyMatch(it -> isEqual(hex, it) || isEqual(base64, it));
  }

  /** Takes the same time however much of a guess is right. */
  private static boolean isEqual(String right, String given) {
    return MessageDigest.isEqual(right.getBytes(UTF_8), given.getBytes(UTF_8));
  }
}
