package io.twinbox.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpHeaders;
import org.springframework.util.StringUtils;

/** Runs the manual's example calls against a mock that checks tokens, signatures and rates. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class RealServicesTest extends CommandTestBase {

  private static final String PAGE = "write-a-request";
  private static final String SEND = "- to: '{{provider.url}}/hooks%s'\n";

  private final LocalProvider service = new LocalProvider(0);

  @BeforeEach
  void createTenant() {
    createTopicAndSubscription();
    settings.put("twinbox.consumer", "ledger");
    jdbc.execute(
        "CREATE EXTENSION pgcrypto; CREATE TABLE tenant AS SELECT 'a' AS id, 'hush-old' AS token, 'hush-key' AS secret");
  }

  @AfterEach
  void closeService() {
    service.close();
  }

  private void route(String name, String steps) throws IOException {
    topicFile(
        name + ".camel.yaml",
        "- from:\n    uri: direct:%s\n    steps:\n%s".formatted(name, steps.indent(6)));
  }

  private void consume(String... more) {
    start("consume", StringUtils.addStringToArray(more, providerVariable() + "=" + service.url()));
  }

  private void event(String id, String tenant) {
    publish(
        "{\"tenant\":  \"%s\", \"name\": \"Müller 株\"}".formatted(tenant),
        Map.of("outbox_id", id, "tenant", tenant));
  }

  private static boolean isSignedAfter(Request request, long time) {
    String[] parts = request.headers().get("x-signature").split("[=,]", -1);
    String expected =
        Hashing.hmacSha256("hush-key".getBytes(UTF_8))
            .hashString(parts[1] + "." + request.body(), UTF_8)
            .toString();
    return parts[3].equals(expected) && Long.parseLong(parts[1]) > time;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRetriedRequestHasTheSameIdempotencyKeyAndBodyButFreshCredentials(
      boolean parses, CapturedOutput log) throws IOException {
    topicFile("sign.sql", Manual.block(PAGE, "Sign a webhook", "sql"));
    List<String> steps =
        new ArrayList<>(Manual.block(PAGE, "Sign a webhook", "yaml").lines().toList());
    steps.add(3, Manual.block(PAGE, "A token from a table", "yaml").lines().toList().get(2));
    steps.add(4, "- log: 'The token is ${header.Authorization}'");
    route("call", String.join("\n", steps.subList(parses ? 0 : 2, steps.size())));
    service.answerWith(request -> new Answer(503, "{}"));
    consume("logging.level.root=INFO");
    event("1", "a");
    eventually().until(() -> count("inbox_failing") == 1);
    assertThat(
            jdbc.queryForList(
                "SELECT CAST(table_to_xml(oid, false, false, '') AS text) FROM pg_class WHERE relkind = 'r' AND relname ~ 'box'",
                String.class))
        .isNotEmpty()
        .noneMatch(table -> table.contains("hush") || table.contains("v1="));

    long back = Instant.now().getEpochSecond();
    jdbc.execute("UPDATE tenant SET token = 'hush-new'");
    service.answerWith(request ->
        isSignedAfter(request, back)
                && request.headers().get("authorization").equals("Bearer hush-new")
            ? null
            : new Answer(401, "{}"));

    eventually().until(() -> effects().size() == 1);
    assertThat(service.requests().stream().map(it -> it.key() + it.path() + it.body()).distinct())
        .singleElement()
        .asString()
        .contains("Müller 株");
    assertThat(log).contains("The token is (hidden)").doesNotContain("hush");
  }

  @Test
  void secretsFromVariablesAndFilesReachTheServiceAndTheHandlerAsTheyAre(@TempDir Path mounted)
      throws Exception {
    String secret = "hush)&a=${x}{{+%41'\"}}hush\\";
    Files.writeString(mounted.resolve("provider.key"), secret + "\n");
    jdbc.execute("CREATE TABLE seen (secret text)");
    route("handle", "- to: sql:INSERT INTO seen VALUES (:#${properties:shop.token})");
    route(
        "call",
        """
        - setHeader: {name: X-File, simple: '${properties:provider.key}'}
        - setHeader: {name: X-Variable, constant: '<{{env:SHOP_TOKEN}}>'}
        - setHeader: {name: X-Simple, simple: '<${env.SHOP_TOKEN}>'}
        """
            + SEND.formatted(
                "?authenticationPreemptive=true&authUsername=a&authPassword=RAW({{env:SHOP_TOKEN}})"));
    try (TwinboxProcess pod =
        configure(TwinboxProcess.classes("consume"), "consume")
            .with(providerVariable(), service.url() + "\n", "SHOP_TOKEN", secret + "\n")
            .with("SPRING_CONFIG_IMPORT", "configtree:" + mounted + "/")
            .start()
            .ready()) {
      event("1", "a");
      eventually().untilAsserted(() -> assertThat(count("seen")).as(pod::output).isOne());

      assertThat(jdbc.queryForObject("TABLE seen", String.class)).isEqualTo(secret);
      assertThat(service.requests().get(0).path()).isEqualTo("/hooks");
      assertThat(service.requests().get(0).headers())
          .containsEntry("x-file", secret)
          .containsEntry("x-variable", "<" + secret + ">")
          .containsEntry("x-simple", "<" + secret + ">")
          .containsEntry(
              "authorization", "Basic " + HttpHeaders.encodeBasicAuth("a", secret, UTF_8));
      assertThat(pod.output()).doesNotContain("hush");
    }
  }

  @Test
  void aRequestWhoseAccessTokenIsMissingIsNotSentAndCanBeReplayedLater() throws IOException {
    route("call", Manual.block(PAGE, "A token from a table", "yaml"));
    consume("twinbox.consume.max-attempts=1", "twinbox.consume.repeat-call=0s");
    event("1", "b");
    eventually()
        .until(() -> count("inbox_dead WHERE last_error LIKE '%header Authorization%'") == 1);
    assertThat(service.requests()).isEmpty();

    jdbc.execute("INSERT INTO tenant VALUES ('b', 't')");
    repair("inbox-replay --wait");
    assertThat(service.charges()).hasSize(1);
  }

  @Test
  void theDocumentedOauth2ExampleCanBeCheckedAndTestedWithoutItsSecret() throws IOException {
    route("call", SEND.formatted(Manual.block(PAGE, "OAuth2", "") + "&sslBundle=provider"));
    topicFile(
        "topic.properties",
        "topic.name=orders\nsubscription.name=ledger\ntwinbox.consumer=ledger\nprovider.url=https://127.0.0.1:1\ntwinbox.consume.repeat-call=23h\n");
    topicFile("call.test.yaml", "- {name: sends, events: [payload: a], request: {path: /hooks}}");

    assertThat(run("check", "--strict")).as("%s%s", out, err).isZero();
    assertThat(run("test", "--strict")).as("%s%s", out, err).isZero();
    assertThatThrownBy(this::consume).hasStackTraceContaining("PROVIDER_PASSWORD");
  }

  @Test
  void aCallWithAnUnknownOutcomeStaysUnknownIfTheServiceRejectsItsRetry() throws IOException {
    route("call", SEND.formatted("?finalStatusCodes=422"));
    AtomicBoolean isFirst = new AtomicBoolean(true);
    service.answerWith(request ->
        new Answer(request.key().equals("b") && isFirst.getAndSet(false) ? 502 : 422, "{}"));
    consume();
    event("a", "a");
    event("b", "a");

    eventually().until(() -> count("inbox_dead") == 2);
    assertThat(service.requests()).hasSize(3);
    assertThat(jdbc.queryForList("SELECT call_state FROM inbox_message ORDER BY key", String.class))
        .containsExactly("not carried out", "unknown");

    service.answerWith(request -> null);
    repair("inbox-replay --wait");
    assertThat(effects()).hasSize(2);
  }

  @Test
  void anErrorBodyWithStatus200FailsTheMessageAndTheRequestCanBeResent() throws IOException {
    route("call", SEND.formatted(""));
    route(
        "handle",
        Manual.block("call-an-external-service", "A refusal with status 200", "yaml")
            + "\n- to: sql:file:{{twinbox.topic-dir}}/post.sql");
    service.answerWith(
        request -> new Answer(200, "{\"ok\": %b}".formatted(service.requests().size() > 1)));
    consume("twinbox.consume.max-attempts=1", "twinbox.consume.repeat-call=0s");
    event("a", "a");
    eventually().until(() -> count("inbox_dead") == 1);

    repair("call-resend --id=a --refusal=false --wait");

    assertThat(effects()).hasSize(1);
    assertThat(service.requests()).hasSize(2);
  }

  /** Tolerates a few 429s caused by a slow machine. CallThrottleTest checks the exact rate. */
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "1, 10"})
  void threePodsShareARateLimit(int requestsPerCall, int messagesPerCall) throws IOException {
    int total = Integer.getInteger("requests", 60);
    route(
        "call",
        "- filter: {simple: \"${header.tenant} != 'a'\", steps: [stop: {}]}\n"
            + "- setBody: {constant: a}\n"
            + SEND.formatted("/first?httpMethod=GET").repeat(requestsPerCall - 1)
            + SEND.formatted(""));
    List<Long> accepted = new ArrayList<>();
    service.answerWith(request -> {
      synchronized (accepted) {
        long now = System.nanoTime();
        if (accepted.size() >= 5 && now - accepted.get(accepted.size() - 5) < 1e9) {
          return new Answer(429, "{}");
        }
        accepted.add(now);
        return new Answer(200, "{}");
      }
    });
    for (int pod = 0; pod < 3; pod++) {
      consume(Manual.block(PAGE, "A rate limit", "properties"), "twinbox.consume.max-attempts=1");
    }

    int messages = total * messagesPerCall / requestsPerCall;
    IntStream.range(0, messages).forEach(n -> event("e" + n, n % messagesPerCall == 0 ? "a" : "b"));

    eventually()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> count("effect") == messages);
    int refused = service.requests().size() - accepted.size();
    System.out.printf(
        "Rate limit: %d accepted, %d got 429, %.2f a second%n",
        accepted.size(),
        refused,
        (accepted.size() - 1) * 1e9 / (accepted.getLast() - accepted.get(0)));
    assertThat(refused).isLessThan(total / 5);
  }
}
