package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.pubsub.v1.Subscription;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Runs Twinbox behind a real PgBouncer, whose pool mode changes under load. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class PoolerTest extends TwinboxTest {

  private static final String CHARGES_PATH = "projects/promises/subscriptions/orders-charges";

  private final TestBigQuery bigQuery = TestBigQuery.start(PROJECT);
  private final LocalProvider provider = new LocalProvider(0);
  private final List<String> sent = new ArrayList<>();
  private PgBouncer pooler;

  @TempDir private Path chargesDir;

  @AfterEach
  void stopServices() throws IOException {
    List.copyOf(running()).forEach(this::stop);
    provider.close();
    bigQuery.close();
    if (pooler != null) {
      pooler.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"run", "wait", "only"})
  void aProcessDoesNotStartBehindPgBouncerInTransactionMode(String migrations, CapturedOutput log)
      throws IOException {
    pooler = new PgBouncer(databaseUrl, "transaction");

    assertThatThrownBy(() ->
            start(
                migrations.equals("only") ? "" : "consume",
                "spring.datasource.url=" + pooler.url(),
                "twinbox.migrations=" + migrations))
        .hasRootCauseMessage(OwnSessions.PROBLEM);
    assertThat(log.getAll())
        .containsOnlyOnce(OwnSessions.PROBLEM)
        .contains("set `pool_mode = session` in PgBouncer", "--no-enable-connection-pooling");
  }

  @Test
  void noEventIsLostWhenThePoolModeChangesByARestartOrAReload(CapturedOutput log)
      throws IOException {
    switchBackAndForth(2, log);
  }

  @Test
  @Tag("long")
  void noEventIsLostWhenPgBouncerRepeatedlyChangesItsPoolMode(CapturedOutput log)
      throws IOException {
    switchBackAndForth(10, log);
  }

  private void switchBackAndForth(int times, CapturedOutput log) throws IOException {
    pooler = new PgBouncer(databaseUrl, "session");
    startPods();
    for (int i = 0; i < times; i++) {
      boolean restarts = i % 2 == 0;
      sendUntilEffects(count("effect") + 300);
      switchTo("transaction", restarts);
      eventually().until(() -> send() && allPodsAre(Status.DOWN));
      eventually().until(() -> log.getAll().contains(OwnSessions.PROBLEM + ". Work has stopped"));
      assertNothingMoves();
      switchTo("session", restarts);
      eventually().until(() -> allPodsAre(Status.UP));
    }

    eventually().until(() -> count("effect") >= sent.size() && count("charge") >= sent.size());
    eventually().until(() -> backlog() + pubSub.backlog(CHARGES_PATH) == 0);
    sent.sort(null);
    assertThat(effects().stream().sorted()).isEqualTo(sent);
    assertThat(count("charge")).isEqualTo(sent.size());
    // The provider charges once for each idempotency key, so count the distinct keys.
    assertThat(provider.requests().stream().map(LocalProvider.Request::key).distinct())
        .hasSameSizeAs(sent);
    assertThat(log.getAll()).doesNotContain("to apply the message with key");
    System.out.printf(
        "%d switches: %,d events, %,d effects, %,d charges, %,d requests%n",
        times, sent.size(), count("effect"), count("charge"), provider.requests().size());
  }

  private void startPods() throws IOException {
    createTopicAndSubscription();
    pubSub.createSubscription(
        Subscription.newBuilder().setName(CHARGES_PATH).setTopic(TOPIC_PATH).build());
    bigQuery.createTable(
        "shop",
        "orders",
        """
        [{"name": "id", "type": "STRING"}, {"name": "updated_at", "type": "TIMESTAMP"}]
        """);
    topicFile(
        "query.sql",
        """
        SELECT id AS event_key, id AS payload, updated_at AS watermark
        FROM shop.orders
        WHERE updated_at >= @since AND updated_at < @until
        """);
    jdbc.execute("CREATE TABLE charge (response text)");
    Files.writeString(
        chargesDir.resolve("call.camel.yaml"),
        """
        - from:
            uri: direct:call
            steps:
              - to: "%s/charges"
        """
            .formatted(provider.url()));
    Files.writeString(
        chargesDir.resolve("handle.camel.yaml"),
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:INSERT INTO charge VALUES (:#${variable.response})
        """);
    String database = "spring.datasource.url=" + pooler.url();
    start(
        "produce,dispatch,consume",
        database,
        IMPATIENT_POOL,
        "bigquery.emulator.host=" + bigQuery.url(),
        "twinbox.produce.interval=1s",
        "twinbox.dispatch.retry-interval=200ms");
    start(
        "consume",
        database,
        IMPATIENT_POOL,
        "twinbox.topic-dir=" + chargesDir,
        "twinbox.consumer=charges",
        "subscription.name=orders-charges");
  }

  private void switchTo(String mode, boolean restarts) throws IOException {
    if (restarts) {
      pooler.restart(mode);
    } else {
      pooler.reload(mode);
    }
  }

  private boolean allPodsAre(Status status) {
    return running().stream()
        .allMatch(pod -> pod.getBean(SessionCheck.class).health().getStatus().equals(status));
  }

  private boolean send() {
    sent.addAll(
        jdbc
            .queryForList(
                "SELECT CAST(n AS text), outbox_put(?, CAST(n AS text)) FROM generate_series(?, ?) AS n",
                TOPIC,
                sent.size(),
                sent.size() + 9)
            .stream()
            .map(row -> (String) row.get("n"))
            .toList());
    String id = String.valueOf(sent.size());
    Instant now = Instant.now().truncatedTo(ChronoUnit.MICROS);
    bigQuery.append(
        "shop", "orders", List.of("{\"id\": \"%s\", \"updated_at\": \"%s\"}".formatted(id, now)));
    return sent.add(id);
  }

  private void sendUntilEffects(long effects) {
    eventually().until(() -> send() && count("effect") >= effects);
  }

  private void assertNothingMoves() {
    List<List<Long>> looks = new ArrayList<>(List.of(progress()));
    eventually()
        .pollInterval(Duration.ofMillis(100))
        .during(Duration.ofSeconds(2))
        .until(() -> {
          send();
          looks.add(0, progress());
          return looks.get(0).equals(looks.get(1));
        });
  }

  private List<Long> progress() {
    return List.of(
        count("pubsub_outbox_done"),
        count("transactional_inbox"),
        count("produce_run"),
        (long) provider.requests().size());
  }
}
