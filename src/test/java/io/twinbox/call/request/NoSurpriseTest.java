package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.local.provider.LocalProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLServerSocketFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a request has what the route says, and that a response means what it seems to. */
class NoSurpriseTest extends CallRouteFixture {

  private static final String PARSE = "- unmarshal: {json: {}}\n- ";

  @BeforeEach
  void acceptEverything() {
    payload =
        "{\"name\": \"<b>\", \"to\": {\"city\": \"Bonn\"}, \"lines\": [{\"sku\": 1}], \"tags\": [\"a\"]}";
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setBody: {simple: '{\"a\": \"${body[FIELD]}\"}'}",
        "setBody: {simple: '<p>${body[FIELD]}</p>'}",
        "setHeader: {name: X-To, simple: '${body[FIELD]}'}",
        "setHeader: {name: X-To, simple: 'to ${body[FIELD]}'}",
        "setBody: {simple: '${map(a, ${uppercase(${body[FIELD]})})}'}",
        "setHeader: {name: CamelHttpPath, simple: '/a/${body[FIELD]}'}"
      })
  void anObjectIsNotSentWhereTextIsNeeded(String step) {
    for (String field : List.of("to", "lines")) {
      assertThat(failure(PARSE + step.replace("FIELD", field) + "\n" + CHARGE))
          .hasMessageContaining("is an object")
          .hasMessageNotContaining("Bonn");
    }
    assertThat(provider.requests()).isEmpty();

    call(PARSE + step.replace("FIELD", "name") + "\n" + CHARGE, Map.of());
    assertThat(provider.requests()).hasSize(1);
  }

  @Test
  void aSettingIsTrustedButNotItsDefaultFromTheMessage() {
    settings.setProperty("greeting", "<i>Hi</i>");
    call(
        PARSE
            + "setBody: {simple: '<p>${properties:greeting:} ?: ${body[name]} ${properties:none:} ?: ${body[name]} </p>'}\n"
            + CHARGE,
        Map.of());

    assertThat(request().body()).isEqualTo("<p><i>Hi</i> &lt;b&gt; </p>");
    assertThat(mistakes("- setBody: {simple: '${properties:none:${header.a}}'}")).hasSize(1);
    assertThat(mistakes("- setBody: {simple: '${properties:none:${env.HOME}}'}")).hasSize(1);
  }

  @Test
  void aFieldOfTheUriIsSentWhateverItsLetters() {
    call(CHARGE + "?a=1&libellé=x&é[]=ü&b%20c=2&à=RAW(d&e)", Map.of());

    assertThat(URLDecoder.decode(request().path(), UTF_8))
        .isEqualTo("/charges?a=1&libellé=x&é[]=ü&b c=2&à=d&e");
  }

  @Test
  void status207IsAFailureUnlessTheRouteExpectsIt() {
    provider.answerWith(request -> new LocalProvider.Answer(207, "[]"));

    CallException failure = failure(CHARGE);
    assertThat(failure).hasMessageContaining("207");
    assertThat(failure.mayHaveBeenMade()).isTrue();
    assertThat(call(CHARGE + "?okStatusCodeRange=200-299", Map.of())).isEqualTo("[]");
  }

  @Test
  void aServerWithOnlyWeakCiphersIsNamedAsAPossibleCause() throws Exception {
    try (SSLServerSocket server =
        (SSLServerSocket)
            SSLServerSocketFactory.getDefault()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setEnabledCipherSuites(new String[] {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256"});
      Thread.startVirtualThread(() -> {
        try (Socket client = server.accept()) {
          client.getInputStream().readAllBytes();
        } catch (IOException e) {
          // The handshake fails.
        }
      });

      assertThat(failure("- to: https://127.0.0.1:" + server.getLocalPort()))
          .hasMessageContaining("CBC")
          .returns(false, CallException::mayHaveBeenMade);
    }
  }

  @Test
  void theProxyOfJavasOwnSettingsIsNotUsed() {
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(
        ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next())));
    try {
      call(CHARGE + "/direct", Map.of());
    } finally {
      ProxySelector.setDefault(before);
    }

    assertThat(request().path()).isEqualTo("/charges/direct");
  }
}
