package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpServerConnection;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither the HTTP client nor the route repeats a request of a call that is made at most once. */
class AtMostOnceRequestTest extends CallRouteFixture {

  AtMostOnceRequestTest() {
    atMostOnce = true;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?httpMethod=PUT", "?followRedirects=true&httpMethod=PUT"})
  void theHttpClientNeitherRetriesNorFollowsRedirects(String options) {
    for (int status : new int[] {302, 303, 307, 429, 503}) {
      provider.answerWith(
          request -> new Answer(status, "", Map.of("Location", "/other", "Retry-After", "1")));
      assertThat(failure(CHARGE + options).status()).isEqualTo(status);
    }
    provider.loseAnswers(1);

    assertThat(failure(CHARGE + options).mayHaveBeenMade()).isTrue();
    assertThat(provider.requests()).hasSize(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"httpClient=#client", "clientBuilder=#builder"})
  void aCustomHttpClientIsRejectedBecauseItMightRetry(String option) {
    camel.getRegistry().bind("client", HttpClients.createDefault());
    camel.getRegistry().bind("builder", HttpClients.custom());

    assertThat(failure(CHARGE + "?" + option))
        .hasMessageContaining("that client might repeat it")
        .returns(false, CallException::mayHaveBeenMade);
    assertThat(provider.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {302, 502})
  void aCatchBlockCannotResendAnAtMostOnceRequestThatMayHaveSucceeded(int status) {
    provider.answerWith(request -> new Answer(status, "", Map.of("Location", "/other")));
    String steps =
        """
        - loop:
            constant: "3"
            steps:
              - doTry:
                  steps:
                    - to: PROVIDER/mails?httpMethod=PUT
                  doCatch:
                    - exception: [java.lang.Exception]
                      steps:
                        - to: PROVIDER/elsewhere
        """;

    assertThat(failure(steps).mayHaveBeenMade()).isTrue();
    assertThat(provider.requests()).hasSize(1);
  }

  @Test
  void callsSucceedIfTheServiceSilentlyClosesTheConnectionAfterEachResponse() throws Exception {
    try (ServerSocket server = listen()) {
      load("- to: http://127.0.0.1:" + server.getLocalPort());
      for (int i = 0; i < 2; i++) {
        CompletableFuture<String> call =
            CompletableFuture.supplyAsync(() -> run("INV-1", Map.of(), false));
        try (DefaultBHttpServerConnection connection =
            new DefaultBHttpServerConnection("http", Http1Config.DEFAULT)) {
          connection.bind(server.accept());
          ClassicHttpRequest request = connection.receiveRequestHeader();
          connection.receiveRequestEntity(request);
          EntityUtils.consume(request.getEntity());
          connection.sendResponseHeader(new BasicClassicHttpResponse(204));
        }
        assertThat(call.join()).isEmpty();
      }
    }
  }

  @Test
  void aRequestCountsAsNotSentIfTheConnectionIsResetDuringTheTlsHandshake() throws IOException {
    try (ServerSocket server = listen()) {
      load("- to: https://127.0.0.1:" + server.getLocalPort());
      CompletableFuture<CallException> failure =
          CompletableFuture.supplyAsync(() -> failureOf(() -> run("INV-1", Map.of(), false)));
      try (Socket client = server.accept()) {
        assertThat(client.getInputStream().read()).isNotNegative();
        client.setSoLinger(true, 0);
      }

      assertThat(failure.join())
          .returns(true, CallException::isOutage)
          .returns(false, CallException::mayHaveBeenMade);
    }
  }

  private static ServerSocket listen() throws IOException {
    ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    server.setSoTimeout(20_000);
    return server;
  }
}
