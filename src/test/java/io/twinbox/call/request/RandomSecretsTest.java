package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Throwables;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.Manual;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hc.core5.net.WWWFormCodec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests calls with random secrets of printable characters. Run more with -Dseeds=1-300. */
@ExtendWith(OutputCaptureExtension.class)
class RandomSecretsTest extends CallRouteFixture {

  /** Each secret contains this word, so that the tests also detect a partly leaked secret. */
  private static final String MARK = "hush";

  private static final List<String> SYNTAX =
      List.of("{{ }} ${ ${x} ${x:y} {{x}} $simple{x} )& }& \\ \\n \\{{ %41 %25 RAW( #".split(" "));

  private static final String FORM =
      "- setHeader: {name: Content-Type, constant: application/x-www-form-urlencoded}\n";

  private final Map<String, Object> variables = new HashMap<>();

  @BeforeEach
  void addVariables() throws IOException {
    variables.clear();
    settings.getPropertySources().addFirst(new SystemEnvironmentPropertySource("pod", variables));
    settings.setProperty("own.key", "${PROVIDER_PASSWORD}");
    Files.writeString(topicDir.resolve("body.json"), "{\"a\": \"{{provider.password}}\"}");
  }

  /**
   * Returns two random secrets per seed. One contains every printable ASCII character. The other is
   * plain text, except for one special character or character sequence.
   */
  private static List<String> secrets(String steps) {
    List<String> parts = new ArrayList<>(SYNTAX);
    IntStream.rangeClosed(' ', '~').mapToObj(Character::toString).forEach(parts::add);
    List<String> special = parts.stream().filter(part -> !part.matches("\\w")).toList();
    List<String> secrets = new ArrayList<>();
    String[] range = System.getProperty("seeds", "1-2").split("-", -1);
    int last = Integer.parseInt(range[range.length - 1]);
    for (int seed = Integer.parseInt(range[0]); seed <= last; seed++) {
      Random random = new Random(7919L * seed + steps.hashCode());
      List<String> all = new ArrayList<>(parts);
      Collections.shuffle(all, random);
      secrets.add(MARK + String.join("", all) + MARK + "\n");
      List<String> few = new ArrayList<>(List.of(MARK, MARK));
      few.add(random.nextInt(3), special.get(random.nextInt(special.size())));
      secrets.add(String.join("", few).strip() + List.of("", "\n", "\r\n").get(seed % 3));
    }
    return secrets;
  }

  static Stream<String> recipes() {
    String oauth2 = CHARGE + Manual.block("write-a-request", "OAuth2", "");
    String basic =
        recipe(
            "?authMethod=Basic&authenticationPreemptive=true&authUsername=shop&authPassword=RAW({{provider.password}})");
    return Stream.of(
        "- setHeader: {name: Authorization, simple: 'Bearer ${properties:provider.password}'}\n"
            + CHARGE,
        "- setHeader: {name: X-Key, simple: '${properties:own.key}'}\n" + CHARGE,
        "- setBody: {simple: '${map(a, ${properties:provider.password})}'}\n" + CHARGE,
        FORM + "- setBody: {simple: '${map(a, ${properties:provider.password})}'}\n" + CHARGE,
        CHARGE + basic,
        CHARGE + basic.replaceAll("RAW|[()]", ""),
        "- to: {uri: 'PROVIDER/a', parameters: {authenticationPreemptive: true, authUsername: shop, authPassword: 'RAW({{own.key}})'}}",
        oauth2,
        oauth2 + "&oauth2BodyAuthentication=true",
        "- to: PROVIDER/proxied?proxyHost=127.0.0.1&proxyPort=PORT&proxyAuthUsername=shop&proxyAuthPassword=RAW({{provider.password}})");
  }

  @ParameterizedTest
  @MethodSource("recipes")
  void theDocumentedWaysToSendASecretDeliverEverySecretUnchanged(
      String steps, CapturedOutput output) throws Exception {
    for (String secret : secrets(steps)) {
      assertThat(send(steps, secret)).as(secret).isNull();
      assertThat(received()).contains(secret.strip());
      assertThat(provider.requests()).noneMatch(request -> request.path().contains(MARK));
      assertThat(camel.getEndpoints()).noneMatch(it -> it.getEndpointUri().contains(MARK));
    }
    assertThat(output).doesNotContain(MARK);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- to: PROVIDER/a?a={{provider.password}}&b=1",
        "- to: PROVIDER/a?a=RAW({{provider.password}})&b=1",
        "- to: PROVIDER/{{provider.password}}",
        "- setHeader: {name: X-Key, constant: '{{provider.password}}'}",
        "- setHeader: {name: X-Key, simple: 'Bearer {{provider.password}}'}",
        "- setHeader: {name: CamelHttpQuery, simple: 'a=${properties:provider.password}'}",
        "- setHeader: {name: CamelHttpPath, simple: '/${properties:provider.password}'}",
        "- setBody: {simple: '${map(a, {{provider.password}})}'}",
        "- setBody: {simple: '{\"a\": \"${properties:provider.password}\"}'}",
        "- setBody: {simple: 'resource:file:FOLDER/body.json'}",
        FORM + "- setBody: {simple: 'a=${properties:provider.password}&b=1'}"
      })
  void aSecretInAUrlHeaderOrBodyArrivesUnchangedOrFailsWithoutBeingRevealed(
      String step, CapturedOutput output) throws Exception {
    String steps = step + "\n" + NEXT_KEY + "- to: PROVIDER?httpMethod=POST";
    assertThat(send(steps, "sk_hush-1.A==\n")).isNull();
    for (String secret : secrets(steps)) {
      Throwable error = send(steps, secret);
      if (error == null) {
        assertThat(received()).contains(secret.strip());
      } else {
        assertThat(Throwables.getStackTraceAsString(error))
            .as(secret)
            .contains("The value of provider.password")
            .doesNotContain(MARK);
        assertThat(provider.requests()).isEmpty();
      }
    }
    assertThat(output).doesNotContain(MARK);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- validate: {simple: \"${header.a} == '{{provider.password}}'\"}",
        "- setBody: {simple: '{{provider.password}} ${body'}",
        "- doTry: {steps: [validate: {simple: \"${header.a} == '{{provider.password}}'\"}], doFinally: {steps: [log: a]}}",
        "- log: '{{provider.password}} ${body'",
        "- setBody: {constant: '{{provider.password}} {{missing}}'}",
        "- to: log:a?password={{provider.password}}&typo={{provider.password}}"
      })
  void anErrorInAStepThatContainsASecretDoesNotRevealTheSecret(String step) throws Exception {
    assertThat(Throwables.getStackTraceAsString(send(step, "hush-hush"))).doesNotContain(MARK);
  }

  @ParameterizedTest
  @CsvSource({"${provider.path}/a, v2/shop/a", "{{provider.path}}, v2/shop", "${NO_SUCH:b}, b"})
  void anEnvironmentVariableCanReferToOtherSettings(String value, String resolved) {
    variables.put("SHOP_PATH", value);
    assertThat(camel.resolvePropertyPlaceholders("{{shop.path}}")).isEqualTo(resolved);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hush${no.such}", "hush{{no.such}}", "hush${shop.path}"})
  void theErrorForAnUnresolvedPlaceholderInASettingDoesNotRevealTheSettingsValue(String value) {
    variables.put("SHOP_PATH", value);
    assertThatThrownBy(() -> load("- to: PROVIDER/{{shop.path}}"))
        .hasMessageContaining("shop.path")
        .hasMessageNotContaining(MARK);
  }

  @Test
  void environmentVariablesThatHoldPartsOfAUrlAreNotEncodedAgain() {
    variables.putAll(Map.of("SHOP_KEY", "a%40b", "SHOP_QUERY", "b=1&c=2", "TOKEN_PATH", "/t"));
    call(CHARGE + "{{token.path}}?a={{shop.key}}&{{shop.query}}", Map.of());
    assertThat(request().path()).isEqualTo("/charges/t?a=a%40b&b=1&c=2");
  }

  @Test
  void aSettingsTrailingLineBreakIsNotTrimmedWhenItIsUsedInAnIdempotencyKey() {
    variables.put("SHOP_NAME", "a\n");
    call(
        "- setHeader: {name: Idempotency-Key, simple: '{{shop.name}}/1'}\n"
            + CHARGE
            + "?allowAnyKey=true",
        Map.of());
    assertThat(request().key()).isEqualTo("afa7b903ce41d5d245d7ac3f7a742744");
  }

  @Test
  void aTrailingLineBreakIsTrimmedFromSettingsExceptInAnIdempotencyKey() {
    variables.putAll(Map.of("SHOP_NAME", "a\n", "SHOP_KEY", "b\n"));

    call(
        "- setBody: {simple: '${map(idempotency_key, ${properties:shop.name}, a, ${properties:shop.key})}'}\n"
            + CHARGE
            + "?allowAnyKey=true",
        Map.of());

    assertThat(request().body()).isEqualTo("{\"idempotency_key\":\"a\\n\",\"a\":\"b\"}");
  }

  @Test
  void aPercentEncodedOAuth2SecretIsNotEncodedTwice() throws Exception {
    send(
        CHARGE + Manual.block("write-a-request", "OAuth2", "") + "&oauth2BodyAuthentication=true",
        "a%2Bb");

    assertThat(received()).contains("a+b");
  }

  /** Runs the call with the secret, and returns the error, or null if the call succeeds. */
  private Throwable send(String steps, String secret) throws Exception {
    variables.put("PROVIDER_PASSWORD", secret);
    camel.getEndpointRegistry().clear();
    provider.reset();
    // Make the mock provider close each connection. Every secret gets a new HTTP client, and their
    // idle connections would otherwise exceed the provider's limit.
    provider.answerWith(request ->
        request.path().endsWith("/proxied") && !request.headers().containsKey("proxy-authorization")
            ? new Answer(
                407, "{}", Map.of("Proxy-Authenticate", "Basic realm=a", "Connection", "close"))
            : new Answer(
                200,
                "{\"access_token\": \"t\", \"expires_in\": 0}",
                Map.of("Connection", "close")));
    String port = String.valueOf(URI.create(provider.url()).getPort());
    return catchThrowable(
        () -> call(steps.replace("PORT", port).replace("FOLDER", topicDir.toString()), Map.of()));
  }

  private List<String> received() throws IOException {
    List<String> values = new ArrayList<>();
    for (Request request : provider.requests()) {
      for (String header : request.headers().values()) {
        String value =
            header.startsWith("Basic ")
                ? new String(Base64.getDecoder().decode(header.substring(6)), UTF_8)
                : header;
        values.add(value.replaceFirst("^(Bearer |shop:)", ""));
      }
      URI url = URI.create(request.path());
      values.add(url.getPath().replaceFirst("/", ""));
      WWWFormCodec.parse(url.getRawQuery() + "&" + request.body(), UTF_8)
          .forEach(field -> values.add(field.getValue()));
      if (request.body().startsWith("{")) {
        values.add(new ObjectMapper().readTree(request.body()).path("a").asText());
      }
    }
    return values;
  }
}
