package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.test.util.ReflectionTestUtils;

/** Requests that could fill the heap, and guessed passwords. */
@Tag("slow")
class LimitsTest extends DeployedTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String VERSION = "{\"type\": \"version\"}";

  private static SharedLogin login;

  @Override
  ConfigurableApplicationContext startAs(String routeSet, String... settings) {
    try {
      topicFile(
          "rows.operation.sql",
          """
          -- Lists rows.
          -- @count  How many
          -- @width  How long
          SELECT repeat('x', CAST(:width AS int)) AS text FROM generate_series(1, CAST(:count AS int))
          """);
      topicFile(
          "many.operation.sql",
          """
          -- Repairs many things.
          -- @count   How many
          -- @reason  Why
          SELECT twinbox_audit_add('many', :reason, ARRAY(SELECT 'id' || generate_series(1, CAST(:count AS int)))) AS repaired, NULL AS asked
          """);
      topicFile(
          "wide.metric.sql",
          "SELECT 'c' || i AS customer, 1 AS one FROM generate_series(1, 10001) AS i");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ConfigurableApplicationContext started = super.startAs(routeSet, settings);
    login = started.getBeanProvider(SharedLogin.class).getIfAvailable();
    return started;
  }

  @ParameterizedTest
  @CsvSource({"10000, 400, true", "1, 10000000, true", "10001, 1, false", "1000, 1000000, false"})
  void aListingIsCompleteOrRefusedInJmxAndInTheConsole(int count, int width, boolean fits)
      throws Exception {
    JsonNode script = exec("Operations", "rows", "" + count, "" + width);
    String arguments = JSON.writeValueAsString(Map.of("count", "" + count, "width", "" + width));
    JsonNode console = exec("Console", "run", "rows", arguments, "", "false");

    if (fits) {
      assertThat(script.get("value").asText().length()).isGreaterThan(count * width);
      assertThat(console.get("value").asText().length()).isGreaterThan(count * width);
    } else {
      assertThat(List.of(script, console))
          .allMatch(it -> it.toString().contains("more than 10,000 rows or 5,000,000 characters"));
    }
  }

  @Test
  void aRepairThatIsTooLargeForTheConsoleWorksThroughJmx() throws Exception {
    String arguments =
        JSON.writeValueAsString(Map.of("count", "100001", "reason", "why", "dry run", ""));

    assertThat(exec("Console", "run", "many", arguments, "", "true").toString())
        .contains("at most 100,000");
    assertThat(count("twinbox_audit WHERE action = 'many'")).isZero();
    assertThat(exec("Operations", "many", "100001", "why").get("value").asText())
        .contains("100001", "id20")
        .doesNotContain("id21");
  }

  @Test
  void aBodyIsRefusedBeyondItsLimitWhetherOrNotItStatesItsLength() throws Exception {
    String padded = "{\"type\": \"version\", \"config\": {\"note\": \"%s\"}}";
    byte[] large = padded.formatted("x".repeat(11_000_000)).getBytes(StandardCharsets.UTF_8);

    assertThat(post(BodyPublishers.ofString(padded.formatted("x".repeat(9_900_000)))).statusCode())
        .isEqualTo(200);
    for (HttpRequest.BodyPublisher body :
        List.of(
            BodyPublishers.ofByteArray(large),
            BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large)),
            BodyPublishers.ofString("[" + "{},".repeat(1_000_000) + "{}]"))) {
      HttpResponse<String> response = post(body);
      assertThat(response.statusCode()).isEqualTo(413);
      assertThat(response.body()).contains("more than 10 MB");
    }
  }

  @Test
  void aBatchHasAResultForEachOfItsRequests() throws Exception {
    String missing = "{\"type\": \"read\", \"mbean\": \"io.twinbox:type=Größe\"}";
    HttpResponse<String> response =
        post(BodyPublishers.ofString("[%s, %s, {}, %1$s]".formatted(VERSION, missing)));

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(JSON.readTree(response.body()))
        .extracting(it -> it.get("status").asInt())
        .containsExactly(200, 404, 400, 200);
    assertThat(response.body()).contains("Größe");
    assertThat(post(BodyPublishers.ofString("[[%s]]".formatted(VERSION))).statusCode())
        .isEqualTo(400);
  }

  @Test
  void aLargeRequestWaitsForAnotherButASmallOneDoesNot() throws Exception {
    CompletableFuture<HttpResponse<String>> large;
    try (RequestMemory other = RequestMemory.open()) {
      RequestMemory.grow();
      large =
          HTTP.sendAsync(
              request(PASSWORD)
                  .POST(BodyPublishers.ofString(VERSION + " ".repeat(100_000)))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      ReentrantLock turn =
          (ReentrantLock) ReflectionTestUtils.getField(RequestMemory.class, "LARGE");
      eventually().until(turn::hasQueuedThreads);

      assertThat(post(BodyPublishers.ofString(VERSION)).statusCode()).isEqualTo(200);
      assertThat(large).isNotDone();
    }
    assertThat(large.get().statusCode()).isEqualTo(200);
  }

  @Test
  void aMetricWithTooManySeriesIsReportedAsFailed() {
    HttpRequest scrape =
        request(PASSWORD)
            .uri(URI.create("http://127.0.0.1:%d/actuator/prometheus".formatted(port)))
            .build();

    eventually()
        .untilAsserted(() ->
            assertThat(HTTP.send(scrape, HttpResponse.BodyHandlers.ofString()).body())
                .containsPattern("twinbox_metrics_up\\{file=\"wide\".* 0.0")
                .doesNotContain("twinbox_wide_one"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aWrongLoginIsLoggedWithoutWhatWasTyped(CapturedOutput output) throws Exception {
    HttpRequest wrong = request("guessed").POST(BodyPublishers.ofString(VERSION)).build();

    assertThat(HTTP.send(wrong, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(401);
    assertThat(output)
        .contains("Wrong login from 127.0.0.1 (1 since the start)")
        .doesNotContain("guessed");
  }

  @Test
  void loginsWaitForTheirTurnAndTooManyAreNotTakenForWrongOnes() throws Exception {
    ReentrantLock turn = (ReentrantLock) ReflectionTestUtils.getField(login, "turn");
    HttpRequest right = request(PASSWORD).POST(BodyPublishers.ofString(VERSION)).build();
    List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();

    turn.lock();
    try {
      for (int i = 0; i < 64; i++) {
        waiting.add(HTTP.sendAsync(right, HttpResponse.BodyHandlers.ofString()));
      }
      eventually().until(() -> turn.getQueueLength() == 64);
      assertThat(HTTP.send(right, HttpResponse.BodyHandlers.ofString()).statusCode())
          .isEqualTo(503);
    } finally {
      turn.unlock();
    }
    assertThat(waiting).allMatch(response -> response.join().statusCode() == 200);
  }

  private JsonNode exec(String bean, String operation, String... arguments) throws Exception {
    Map<String, Object> request =
        Map.of(
            "type",
            "exec",
            "mbean",
            "io.twinbox:type=" + bean,
            "operation",
            operation,
            "arguments",
            arguments);
    return JSON.readTree(post(BodyPublishers.ofString(JSON.writeValueAsString(request))).body());
  }

  private HttpResponse<String> post(HttpRequest.BodyPublisher body) throws Exception {
    return HTTP.send(request(PASSWORD).POST(body).build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String password) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:%d/actuator/jolokia".formatted(port)))
        .header(
            "Authorization",
            "Basic " + HttpHeaders.encodeBasicAuth(USER, password, StandardCharsets.UTF_8));
  }
}
