package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider.Answer;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what is kept of an error response. */
class RefusalTest extends CallRouteFixture {

  private static final String TOKEN = "Zq7Lm2Xv9Rt4";
  private static final String ODD = "Ab1/c+D2&e\"F3üg H4<i5";
  private static final String OAUTH =
      "?oauth2TokenEndpoint=PROVIDER/token&oauth2ClientId=shop&oauth2ClientSecret=x";

  private String refusal(String steps, int status, String body) {
    provider.answerWith(request -> new Answer(status, body));
    assertThat(failure(steps)).hasMessageNotContaining(body);
    return sequence.refusal();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setHeader: {name: Authorization, constant: Bearer TOKEN}",
        "setHeader: {name: X-Shop, constant: TOKEN}",
        "setHeader: {name: Cookie, constant: 'a=b; id=TOKEN'}",
        "to: sql:SELECT token FROM tenant?outputHeader=X-Tenant",
        "setHeader: {name: CamelHttpPath, constant: /hooks/TOKEN}",
        "setHeader: {name: CamelHttpQuery, constant: code=TOKEN}",
        "setBody: {simple: '${map(apiKey, TOKEN)}'}",
        "setBody: {simple: '${map(apiKey, TOKEN)}'}\n- marshal: {json: {}}",
        "setBody: {simple: '${map(login, ${properties:shop.secret})}'}",
        "setBody: {constant: 'a=1&password=TOKEN'}",
        "setBody: {constant: '<a><Password type=\"text\">TOKEN</Password></a>'}",
        "to: PROVIDER/a?authUsername=TOKEN&authPassword=x&authenticationPreemptive=true"
      })
  void aCredentialIsHiddenWhereverTheRequestHadIt(String step) {
    String token = step.contains("shop.secret") ? "Hw5Ns8" : TOKEN;
    settings.setProperty("shop.secret", "Hw5Ns8");
    rows = "[{\"token\": \"%s\"}]".formatted(token);

    assertThat(
            refusal(
                "- " + step.replace("TOKEN", token) + "\n" + NEXT_KEY + CHARGE + "?httpMethod=POST",
                422,
                "No charges of 119.00 for " + token))
        .isEqualTo("HTTP 422\nNo charges of 119.00 for (hidden)");
  }

  static Stream<String> echoes() {
    return Stream.of(
        ODD,
        ODD.toUpperCase(Locale.ROOT),
        ODD.substring(0, 15),
        URLEncoder.encode(ODD, UTF_8),
        URLEncoder.encode(URLEncoder.encode(ODD, UTF_8), UTF_8),
        "Ab1\\/c\\u002BD2\\u0026e\\\"F3\\u00fcg H4\\u003ci5",
        "Ab1&#x2F;c&#43;D2&amp;e&quot;F3&uuml;g\nH4&lt;i5",
        new String(ODD.getBytes(UTF_16LE), UTF_8),
        HexFormat.of().formatHex(ODD.getBytes(UTF_8)),
        Base64.getUrlEncoder().encodeToString((":" + ODD).getBytes(UTF_8)));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("echoes")
  void aCredentialIsHiddenHoweverTheServiceQuotesIt(String echo) {
    payload = "{\"password\": \"%s\"}".formatted(ODD.replace("\"", "\\\""));

    assertThat(refusal(CHARGE, 400, "[" + echo + "]"))
        .matches("HTTP 400\n\\[.{0,4}(\\(hidden\\).?)+]");
  }

  @Test
  void credentialsThatTheHttpClientAddsAreHidden() {
    provider.answerWith(request ->
        request.path().equals("/token")
            ? new Answer(200, "{\"access_token\": \"%s\"}".formatted(TOKEN))
            : new Answer(
                request.headers().containsKey("authorization") ? 422 : 401,
                "Got " + request.headers().get("authorization"),
                Map.of("WWW-Authenticate", "Basic realm=shop")));

    assertThat(failure(CHARGE + OAUTH).status()).isEqualTo(422);
    assertThat(sequence.refusal()).endsWith("Got Bearer (hidden)");
    assertThat(failure(CHARGE + "?authUsername=me&authPassword=" + TOKEN).status()).isEqualTo(422);
    assertThat(sequence.refusal()).endsWith("Got Basic (hidden)");
  }

  @Test
  void aSecretThatLooksLikeAnErrorCodeStaysOutOfTheError() {
    settings.setProperty("shop.secret", "Hw5Ns8Qx");
    provider.answerWith(request -> new Answer(400, "{\"error\": \"Hw5Ns8Qx\"}"));

    assertThat(failure(CHARGE + "?key={{shop.secret}}"))
        .hasMessageContaining("400")
        .hasMessageNotContaining("Hw5Ns8Qx");
  }

  @Test
  void aTokenFromATableStaysOutOfTheErrorCodes() {
    rows = "[{\"token\": \"%s\"}]".formatted(TOKEN);
    provider.answerWith(
        request -> new Answer(401, "{\"code\": \"expired\", \"error\": \"%s\"}".formatted(TOKEN)));

    assertThat(failure("- to: sql:SELECT token FROM tenant?outputHeader=Authorization\n" + CHARGE))
        .hasMessageEndingWith("401: expired, (hidden)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          setHeader: {name: X-Type, constant: refund}                   | charge_already_refunded | charge_already_refunded
          setHeader: {name: X-Type, constant: PAYMENT_FAILED}           | payment_failed          | payment_failed
          setHeader: {name: CamelHttpPath, constant: /paymentMethods}   | payment_method_expired  | payment_method_expired
          setHeader: {name: X-Type, constant: CHARGEBACK}               | chargeback_exists       | chargeback_exists
          setHeader: {name: X-Passcode, constant: sunflower}            | bad_sunflower           | bad_(hidden)
          setHeader: {name: X-Auth-Key, constant: refund}               | charge_already_refunded | charge_already_(hidden)ed
          setHeader: {name: X-Type, constant: Bearer refund}            | charge_already_refunded | charge_already_(hidden)ed
          setHeader: {name: X-Type, simple: '${properties:shop.jwt}'}   | charge_already_voided   | charge_already_(hidden)ed
          to: sql:SELECT word FROM tenant?outputHeader=X-Type           | charge_already_refunded | charge_already_(hidden)ed
          setHeader: {name: X-Type, constant: qwhzkdlaprmvtcxe}         | bad_qwhzkdlaprmvtcxe    | bad_(hidden)
          setHeader: {name: CamelHttpPath, constant: /qWhZkDlaPr}       | bad_qWhZkDlaPr          | bad_(hidden)
          setHeader: {name: CamelHttpPath, constant: /QWHZKDLAPR}       | bad_QWHZKDLAPR          | bad_(hidden)
          """)
  void aPlainWordUnderAHarmlessNameIsNoCredential(String step, String code, String shown) {
    settings.setProperty("shop.jwt", "void");
    rows = "[{\"word\": \"refund\"}]";
    provider.answerWith(request -> new Answer(400, "{\"code\": \"%s\"}".formatted(code)));

    assertThat(failure("- " + step + "\n" + CHARGE)).hasMessageEndingWith("400: " + shown);
    assertThat(sequence.refusal()).contains(shown);
  }

  @Test
  void aCredentialIsHiddenBeforeTheTextIsCut() {
    assertThat(
            refusal(CHARGE + "?key=" + TOKEN, 500, ".".repeat(4093) + TOKEN + "x".repeat(20_000)))
        .endsWith("...(hidden) (truncated)");
  }

  @Test
  void controlCharactersAndHalfACharacterBecomeSpaces() {
    assertThat(refusal(CHARGE, 422, "a\0\033" + "😀".repeat(3000)))
        .startsWith("HTTP 422\na  😀")
        .endsWith("😀  (truncated)");
  }

  @Test
  void noBodyIsKeptOfADeniedRequestOrOfATokenEndpoint() {
    assertThat(refusal(CHARGE, 401, "Erika")).startsWith("HTTP 401").doesNotContain("Erika");
    assertThat(refusal(CHARGE, 403, "Erika")).doesNotContain("Erika");
    assertThat(refusal(CHARGE + OAUTH, 400, "Erika")).isEmpty();
    assertThat(refusal("- to: PROVIDER/oauth/token", 400, "Erika")).doesNotContain("Erika");
    payload = "grant_type=client_credentials";
    assertThat(refusal(CHARGE, 400, "Erika")).doesNotContain("Erika");
  }

  @Test
  void anErrorThatTheRouteAcceptsIsNoRefusal() {
    provider.answerWith(request -> new Answer(402, "declined"));

    assertThat(call(CHARGE + "?okStatusCodeRange=200-402", Map.of())).isEqualTo("declined");
    assertThat(sequence.refusal()).isEmpty();
  }
}
