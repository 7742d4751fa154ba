package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests produce with a new application and new settings for each run, as in a CronJob. */
@Tag("slow")
class SeparateRunsTest extends TwinboxTest {

  private static final String QUERY = ProduceFixture.QUERY.formatted("orders");
  private static final String REFUSAL = "orders has used this query or twinbox.source so far";

  private final TestBigQuery bigQuery = TestBigQuery.start(PROJECT);

  @BeforeEach
  void createTable() throws IOException {
    bigQuery.createTable("shop", "orders", ProduceFixture.SCHEMA);
    topicFile("query.sql", QUERY);
  }

  @AfterEach
  void stopBigQuery() {
    bigQuery.close();
  }

  @Test
  void aRenamedTopicEmitsNothingUntilAnOperatorAcceptsItsName() throws IOException {
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    addRows(5, 7, "2026-03-01T11:00:00Z");

    topicFile("query.sql", "-- Renamed\n" + QUERY.replace("\n", "\r\n  "));
    assertThatThrownBy(() -> produce("topic.name=sales", "twinbox.source=sales"))
        .hasStackTraceContaining(REFUSAL);
    topicFile("query.sql", QUERY + " AND true");
    String advice = "twinbox.produce.from=2026-03-01T10:00:00.000001Z";
    assertThatThrownBy(() -> produce("topic.name=sales"))
        .hasStackTraceContaining(REFUSAL)
        .hasStackTraceContaining(advice);
    assertThat(count("pubsub_outbox")).isEqualTo(5);

    acceptTopic("sales");
    produce("topic.name=sales", advice);
    assertThat(count("pubsub_outbox")).isEqualTo(7);

    assertThat(backfill("topic.name=sales")).isNotZero();
    assertThat(count("pubsub_outbox")).isEqualTo(7);
  }

  @Test
  void aBackfillRefusesToEmitRowsAgainAfterTheirSourceWasRenamed() {
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    jdbc.execute("SELECT twinbox_accept_name('twinbox.source', 'orders', 'new', 'test')");
    produce("twinbox.source=new", "twinbox.produce.from=2026-03-01T10:00:01Z");

    assertThat(backfill("twinbox.source=new")).isNotZero();
    assertThat(count("produce_run WHERE error LIKE '%already emitted to the topic orders%'"))
        .isOne();
    assertThat(count("pubsub_outbox")).isEqualTo(5);

    produce();
    assertThat(backfill("twinbox.source=new")).as("After a rollback").isNotZero();
    assertThat(count("pubsub_outbox")).isEqualTo(5);
  }

  /** Each name keeps its own twinbox.produce.from, as in a commit that is reverted. */
  @ParameterizedTest
  @MethodSource("seeds")
  void noSequenceOfRenamesRefusedRunsAndRollbacksEmitsARowTwice(long seed) {
    Random random = new Random(new Random(seed).nextLong());
    Map<String, String> from = new HashMap<>();
    produce();
    jdbc.execute(
        "SELECT twinbox_accept_name('twinbox.source', 'orders', name, 'test') FROM unnest('{a,b,c}'::text[]) AS name");
    for (int row = 0; row < 8; row++) {
      addRows(row, row + 1, "2026-03-01T1%d:00:00Z".formatted(row));
      String source = List.of("a", "b", "c").get(random.nextInt(row < 4 ? 2 : 3));
      boolean followsAdvice = row == 7 || random.nextBoolean();
      while (!produces(source, from.getOrDefault(source, "2026-01-01T00:00:00Z"))
          && followsAdvice) {
        from.put(
            source,
            jdbc.queryForObject(
                "SELECT substring(error FROM 'produce.from=(\\S+)') FROM produce_run ORDER BY started_at DESC LIMIT 1",
                String.class));
      }
    }

    assertThat(jdbc.queryForList("SELECT event_key FROM pubsub_outbox", Integer.class))
        .as("-Dseeds=%d", seed)
        .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
  }

  static LongStream seeds() {
    String[] range = System.getProperty("seeds", "1").split("-", -1);
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }

  private boolean produces(String source, String from) {
    return SpringApplication.exit(
            start(
                "produce",
                "twinbox.source=" + source,
                "twinbox.produce.from=" + from,
                "bigquery.emulator.host=" + bigQuery.url()))
        == 0;
  }

  @Test
  void aRenamedSourceEmitsNothingAgainIfItStartsTooEarly() {
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    addRows(5, 7, "2026-03-01T11:00:00Z");
    jdbc.execute("SELECT twinbox_accept_name('twinbox.source', 'orders', 'new', 'test')");

    assertRefusedUntilItSkipsOldRows("twinbox.source=new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ledger", "renamed-ledger"})
  void aRenamedTopicEmitsNothingAgainToItsConsumerIfItStartsTooEarly(String consumer)
      throws IOException {
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    addRows(5, 7, "2026-03-01T11:00:00Z");
    jdbc.update(
        """
        INSERT INTO twinbox_name
        VALUES ('topic.name', 'ledger', 'orders'), ('twinbox.consumer', 'subscription', 'ledger'),
               ('topic.name', ?, 'sales'), ('twinbox.consumer', 'subscription', ?)
        ON CONFLICT DO NOTHING
        """,
        consumer,
        consumer);
    topicFile("query.sql", QUERY.replace("payload,", "CONCAT('v2 ', payload) AS payload,"));
    assertThatThrownBy(() -> produce("topic.name=sales")).hasStackTraceContaining(REFUSAL);
    acceptTopic("sales");

    assertRefusedUntilItSkipsOldRows("topic.name=sales");
  }

  @Test
  void aRenamedSourceWithoutRowTimesIsRefusedWhateverItsStart() throws IOException {
    topicFile(
        "query.sql",
        "SELECT 'K' AS event_key, 'P' AS payload, @since AS watermark FROM UNNEST([1]) WHERE @since < @until");
    produce();
    jdbc.execute("SELECT twinbox_accept_name('twinbox.source', 'orders', 'new', 'test')");

    assertThatThrownBy(
            () -> produce("twinbox.source=new", "twinbox.produce.from=2026-03-02T00:00:00Z"))
        .isInstanceOf(AssertionError.class);
    assertThat(count("produce_run WHERE error LIKE '%exclude the old rows%'")).isOne();
    assertThat(count("pubsub_outbox")).isOne();
  }

  private void assertRefusedUntilItSkipsOldRows(String name) {
    String advice = "twinbox.produce.from=2026-03-01T10:00:00.000001Z";
    assertThatThrownBy(() -> produce(name)).isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> produce(name, "twinbox.produce.from=2026-03-01T10:00:00Z"))
        .isInstanceOf(AssertionError.class);
    assertThat(jdbc.queryForList("SELECT error FROM produce_run WHERE error <> ''", String.class))
        .hasSize(2)
        .allMatch(error -> error.contains(advice));
    assertThat(count("pubsub_outbox")).isEqualTo(5);

    produce(name, advice);
    assertThat(count("pubsub_outbox")).isEqualTo(7);
  }

  @Test
  void aSecondTopicAndASecondSourceGetTheOldRowsAtOnce() throws IOException {
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    jdbc.execute(
        "INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders'), ('topic.name', 'auditor', 'audit')");

    acceptTopic("audit");
    produce("topic.name=audit");
    assertThat(count("pubsub_outbox")).isEqualTo(10);

    jdbc.execute("SELECT twinbox_accept_name('twinbox.source', 'orders', 'fees', 'test')");
    topicFile("query.sql", QUERY.replace("payload,", "CONCAT('fee ', payload) AS payload,"));
    produce("twinbox.source=fees");
    assertThat(count("pubsub_outbox")).isEqualTo(15);
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRenamedSourceWarnsOnceIfItStartsLaterThanTheLastOneStopped(CapturedOutput log) {
    String gap = "--from=2026-03-01T11:00:00.000001Z --until=2026-03-02T00:00:00Z";
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    jdbc.execute(
        "SELECT twinbox_accept_name('twinbox.source', 'orders', name, 'test') FROM unnest('{late,exact}'::text[]) AS name");

    produce("twinbox.source=exact", "twinbox.produce.from=2026-03-01T10:00:00.000001Z");
    assertThat(log.getAll()).doesNotContain("never read");
    addRows(5, 7, "2026-03-01T11:00:00Z");
    produce("twinbox.source=exact", "twinbox.produce.from=2026-03-01T10:00:00.000001Z");

    produce("twinbox.source=late", "twinbox.produce.from=2026-03-02T00:00:00Z");
    produce("twinbox.source=late", "twinbox.produce.from=2026-03-02T00:00:00Z");
    assertThat(log.getAll()).containsOnlyOnce("never read").contains(gap);
  }

  private void acceptTopic(String name) {
    jdbc.queryForList(
        "SELECT twinbox_accept_name(setting, used_by, ?, 'test') FROM twinbox_name WHERE setting = 'query.sql'",
        name);
  }

  @Test
  void twoTopicsWithTheSameSourceNameHaveSeparateWatermarks() throws IOException {
    bigQuery.createTable("shop", "refunds", ProduceFixture.SCHEMA);
    bigQuery.append(
        "shop",
        "refunds",
        List.of(
            "{\"event_key\": \"1\", \"payload\": \"1\", \"updated_at\": \"2026-02-01T10:00:00Z\"}"));
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();

    topicFile("query.sql", ProduceFixture.QUERY.formatted("refunds"));
    produce("topic.name=refunds");

    assertThat(count("pubsub_outbox WHERE topic_name = 'refunds'")).isOne();
  }

  @Test
  void aRenamedTopicIsDetectedEvenIfItsQueryTakesTheDatasetNameFromASetting() throws IOException {
    bigQuery.createTable("outlet", "orders", ProduceFixture.SCHEMA);
    addRows(0, 5, "2026-03-01T10:00:00Z");
    topicFile("query.sql", QUERY.replace("shop.", "{{dataset}}."));
    produce("dataset=shop");

    assertThatThrownBy(() -> produce("dataset=shop", "topic.name=sales", "twinbox.source=sales"))
        .hasStackTraceContaining(REFUSAL);
    produce("dataset=outlet", "topic.name=outlet", "twinbox.source=outlet");

    assertThat(count("pubsub_outbox")).isEqualTo(5);
  }

  @Test
  void aTopicThatHasAlreadyRunMayKeepUsingTheSameQueryAsAnotherTopic() {
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    jdbc.execute(
        "INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('audit', 'orders-source', '2026-01-01')");

    produce("topic.name=audit");

    assertThat(count("pubsub_outbox WHERE topic_name = 'audit'")).isEqualTo(5);
  }

  @Test
  void aConsumerCannotSwitchToATopicThatDuplicatesEventsOfItsOldTopic() throws IOException {
    jdbc.execute("INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders')");
    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce();
    addRows(5, 7, "2026-03-01T11:00:00Z");
    topicFile("query.sql", QUERY + " AND true");
    produce("topic.name=sales", "twinbox.source=sales");
    String accept = "SELECT twinbox_accept_name('topic.name', 'ledger', 'sales', 'test')";

    assertThatThrownBy(() -> jdbc.execute(accept))
        .hasMessageContaining("would apply 5 of them a second time");

    jdbc.execute(
        "SELECT twinbox_erase('sales', '', 'ledger', 'attributes.outbox_id', ARRAY(SELECT CAST(twinbox_copies('ledger', 'sales') AS text)), 'copies')");
    jdbc.execute("DELETE FROM pubsub_outbox_queue WHERE topic_name = 'orders'");
    assertThat(jdbc.queryForObject(accept, Long.class)).isOne();
    assertThat(count("pubsub_outbox_queue WHERE topic_name = 'sales'")).isEqualTo(2);
  }

  @Test
  void aConsumerCannotSwitchTopicsUntilEventsThatItWouldApplyTwiceAreErased() {
    String key = "payload.id,attributes.outbox_id";
    jdbc.update(
        "INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders'), ('twinbox.consume.key', 'ledger', ?)",
        key);
    jdbc.execute(
        """
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('sales', 's', now());
        SELECT outbox_put(topic, '{"id": 1}', event_key => '1', source => 's') FROM unnest('{orders,sales}'::text[]) AS topic;
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox
        """);
    String accept = "SELECT twinbox_accept_name('topic.name', 'ledger', 'sales', 'test')";
    assertThatThrownBy(() -> jdbc.execute(accept)).hasMessageContaining("would apply 1 of them");

    jdbc.queryForList(
        "SELECT * FROM twinbox_erase('sales', 's', 'ledger', ?, ARRAY(SELECT CAST(twinbox_copies('ledger', 'sales') AS text)), 'copies')",
        key);

    assertThat(jdbc.queryForObject(accept, Long.class)).isOne();
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void theProduceJobNeedsTemporaryTablesOnlyIfItExceedsItsEventLimit(CapturedOutput log)
      throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute("CREATE ROLE counter LOGIN PASSWORD 'p' IN ROLE twinbox_produce");
    jdbc.execute(
        "DO $$ BEGIN EXECUTE format('REVOKE TEMPORARY ON DATABASE %I FROM PUBLIC', current_database()); END $$");
    String[] settings = {
      "spring.flyway.enabled=false",
      "spring.datasource.username=counter",
      "spring.datasource.password=p",
      "twinbox.produce.max-events=5"
    };

    addRows(0, 5, "2026-03-01T10:00:00Z");
    produce(settings);
    assertThat(count("pubsub_outbox")).isEqualTo(5);
    assertThat(log.getAll()).contains("GRANT TEMPORARY");

    addRows(5, 7, "2026-03-01T10:00:00Z");
    assertThatThrownBy(() -> produce(settings)).isInstanceOf(AssertionError.class);
    assertThat(count("produce_run WHERE error LIKE '%GRANT TEMPORARY%'")).isOne();
  }

  @Test
  void producingEventsWorksAtTheSerializableIsolationLevel() {
    addRows(0, 1_000, "2026-03-01T10:00:00Z");
    // Slow down inserts, so that any transactions that produce runs in parallel overlap.
    jdbc.execute(
        """
        CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.2); RETURN NULL; END';
        CREATE TRIGGER slow AFTER INSERT ON pubsub_outbox EXECUTE FUNCTION slow()
        """);

    produce("spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE");

    assertThat(count("pubsub_outbox_queue")).isEqualTo(1_000);
  }

  private void addRows(int from, int until, String time) {
    String row = "{\"event_key\": \"%1$d\", \"payload\": \"%1$d\", \"updated_at\": \"%2$s\"}";
    bigQuery.append(
        "shop",
        "orders",
        IntStream.range(from, until).mapToObj(i -> row.formatted(i, time)).toList());
  }

  private int backfill(String name) {
    return SpringApplication.exit(
        start(
            "produce",
            name,
            "twinbox.produce.from=2026-03-01T00:00:00Z",
            "twinbox.produce.until=2026-03-02T00:00:00Z",
            "bigquery.emulator.host=" + bigQuery.url()));
  }

  private void produce(String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("bigquery.emulator.host=" + bigQuery.url());
    ConfigurableApplicationContext run = start("produce", all.toArray(String[]::new));
    assertThat(SpringApplication.exit(run)).isZero();
  }
}
