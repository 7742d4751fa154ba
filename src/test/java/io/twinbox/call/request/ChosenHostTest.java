package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whose outage a failure is. The local provider is also the proxy. */
class ChosenHostTest extends CallRouteFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | ${header.url}       |                      | 200 |
          true  | ${header.up}        |                      | 401 |
          true  | ${header.url}       | proxyPort=OPEN       | 502 |
          true  | ${header.url}       | proxyPort=OPEN       | 407 | X-Smokescreen-Error
          false | ${header.url}       | proxyPort=OPEN       | 407 |
          false | ${header.url}       | proxyPort=CLOSED     | 200 |
          false | ${header.tls}       | proxyPort=CLOSED     | 200 |
          false | ${header.up}        | oauth2TokenEndpoint=http://127.0.0.1:CLOSED&oauth2ClientId=a&oauth2ClientSecret=b | 200 |
          false | http://127.0.0.1:CLOSED/${header.up} |     | 200 |
          false | ${properties:provider.url}/a |             | 503 |
          """)
  void onlyAnOutageOfAHostThatTheMessageChoosesCounts(
      boolean counts, String url, String options, int status, String header) throws IOException {
    String closed;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closed = String.valueOf(socket.getLocalPort());
    }
    provider.answerWith(request ->
        new Answer(status, "", header == null ? Map.of() : Map.of(header, "Basic realm=a")));
    String steps =
        "- setHeader: {name: CamelHttpUri, simple: '%s'}\n- to: PROVIDER?%s"
            .formatted(url, Objects.toString(options, ""))
            .replace("proxyPort", "proxyHost=127.0.0.1&proxyPort")
            .replace("OPEN", String.valueOf(URI.create(provider.url()).getPort()))
            .replace("CLOSED", closed);
    Map<String, String> attributes =
        Map.of(
            "up",
            provider.url(),
            "url",
            "http://127.0.0.1:" + closed,
            "tls",
            "https://127.0.0.1:" + closed);

    assertThat(failureOf(() -> call(steps, attributes)))
        .as(steps)
        .returns(true, CallException::isOutage);
    assertThat(sequence.isChosenHostDown()).isEqualTo(counts);
  }
}
