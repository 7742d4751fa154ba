package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.bench.ManyInvoices;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Produce as a CronJob runs it: a process with 256 MB of heap that reads once and exits. */
class ProduceProcessTest {

  private static final Duration PATIENCE = Duration.ofMinutes(20);

  @TempDir Path topicDir;
  private final TestBigQuery bigQuery = TestBigQuery.start("local");
  private final String database = TwinboxTest.createDatabase();
  private final JdbcTemplate jdbc = new JdbcTemplate(TwinboxTest.dataSource(database));

  @BeforeEach
  void createTable() throws Exception {
    bigQuery.createTable("shop", "orders", ProduceFixture.SCHEMA);
    Files.writeString(topicDir.resolve("query.sql"), ProduceFixture.QUERY.formatted("orders"));
  }

  @AfterEach
  void stop() {
    bigQuery.close();
  }

  private void addRows(int from, int until, String payload) {
    Instant start = Instant.parse("2026-03-01T00:00:00Z");
    bigQuery.append(
        "shop",
        "orders",
        IntStream.range(from, until)
            .mapToObj(i ->
                "{\"event_key\": \"%d\", \"payload\": \"%d %s\", \"updated_at\": \"%s\"}"
                    .formatted(i, i, payload, start.plusMillis(i)))
            .toList());
  }

  private TwinboxProcess produce() {
    return start(TwinboxProcess.classes("produce"));
  }

  private TwinboxProcess start(TwinboxProcess.Launch process) {
    return start(process, bigQuery.url());
  }

  private TwinboxProcess start(TwinboxProcess.Launch process, String bigQueryUrl) {
    return process
        .with(
            "TWINBOX_ROUTES",
            "produce",
            "TWINBOX_TOPIC_DIR",
            topicDir.toString(),
            "TWINBOX_SOURCE",
            "shop",
            "TWINBOX_PRODUCE_FROM",
            "1970-01-01T00:00:00Z",
            "TOPIC_NAME",
            "orders",
            "GOOGLE_CLOUD_PROJECT",
            "local",
            "BIGQUERY_EMULATOR_HOST",
            bigQueryUrl,
            "SPRING_DATASOURCE_URL",
            database,
            "SPRING_DATASOURCE_USERNAME",
            LocalPostgres.USER,
            "SPRING_DATASOURCE_PASSWORD",
            LocalPostgres.PASSWORD)
        .start();
  }

  private long count(String table) {
    return jdbc.queryForObject("SELECT count(*) FROM " + table, Long.class);
  }

  @Test
  @Tag("slow")
  void aPauseEndsARunAndNoRowIsSkipped() throws Exception {
    addRows(0, 2_000, "");
    bigQuery.faults().pageRows(1_000);
    bigQuery.faults().rowsPerSecond(1);
    try (TwinboxProcess process = produce()) {
      Patience.whileAProcessStarts().until(() -> count("pubsub_outbox") > 0);
      jdbc.queryForList("SELECT twinbox_pause('produce', 'orders', 'INC-7')");
      Patience.whileAProcessStarts().until(() -> process.output().contains("was paused"));
      bigQuery.faults().clear();
      assertThat(process.exitCode(PATIENCE)).as(process.output()).isOne();
    }
    assertThat(count("produce_run WHERE error LIKE '%was paused by%INC-7'")).isOne();
    assertThat(count("pubsub_outbox")).isLessThan(2_000);

    try (TwinboxProcess process = produce()) {
      assertThat(process.exitCode(PATIENCE)).as(process.output()).isZero();
    }
    assertThat(count("produce_run")).isOne();

    jdbc.queryForList("SELECT twinbox_resume('produce', 'orders', 'fixed')");
    Files.writeString(topicDir.resolve("topic.properties"), "topic.name=orders");
    TwinboxProcess.Launch command =
        TwinboxProcess.java(
            "produce",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "io.twinbox.TwinboxApplication",
            "produce",
            "--topic=orders");
    try (TwinboxProcess process = start(command)) {
      assertThat(process.exitCode(PATIENCE)).as(process.output()).isZero();
    }
    assertThat(count("pubsub_outbox")).isEqualTo(2_000);
    assertThat(count("twinbox_process")).isZero();
  }

  @Test
  @Tag("long")
  void aRunThatIsKilledAndRepeatedQueuesEachEventOnce() {
    addRows(0, 2_000, "");
    // After its first page, the run waits for the quota.
    bigQuery.faults().pageRows(1_000);
    bigQuery.faults().rowsPerSecond(1);
    try (TwinboxProcess process = produce()) {
      Patience.whileAProcessStarts().until(() -> count("pubsub_outbox") > 0);
      process.kill9();
    }
    assertThat(count("produce_run WHERE finished_at IS NOT NULL")).isZero();
    assertThat(count("pubsub_outbox")).isBetween(1L, 1_999L);

    addRows(2_000, 2_002, "added meanwhile");
    bigQuery.faults().clear();
    try (TwinboxProcess process = produce()) {
      assertThat(process.exitCode(PATIENCE)).as(process.output()).isZero();
    }
    assertThat(count("pubsub_outbox")).isEqualTo(2_002);
    assertThat(count("pubsub_outbox_queue")).isEqualTo(2_002);
  }

  @Test
  @Tag("long")
  void aRowOfAHundredMegabytesIsRejectedInASmallHeap() {
    addRows(0, 5, "");
    bigQuery.faults().replace("2 ", "€" + "x".repeat(99_000_000));
    try (TwinboxProcess process = produce()) {
      assertThat(process.exitCode(PATIENCE)).as(process.output()).isZero();
    }
    assertThat(count("pubsub_outbox")).isEqualTo(4);
    assertThat(count("produce_reject WHERE event_key = '2'")).isOne();
  }

  @Test
  @Tag("long")
  void twoMillionRowsFitIntoASmallHeap() throws Exception {
    Files.writeString(
        topicDir.resolve("query.sql"), Files.readString(Path.of("topics/invoices/query.sql")));
    // The local BigQuery keeps its rows in memory, so this many would fill the test's own heap.
    try (ManyInvoices invoices = new ManyInvoices(2_000_000, 2_000_000, Duration.ZERO);
        TwinboxProcess process = start(TwinboxProcess.classes("produce"), invoices.url())) {
      assertThat(process.exitCode(PATIENCE)).as(process.output()).isZero();
    }
    assertThat(count("pubsub_outbox")).isEqualTo(2_000_000);
  }
}
