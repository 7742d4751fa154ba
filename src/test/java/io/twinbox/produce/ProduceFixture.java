package io.twinbox.produce;

import static org.awaitility.Awaitility.await;

import io.twinbox.TwinboxApplication;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.camel.ProducerTemplate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * All tests of produce share one running Twinbox, its database and a local BigQuery. Each test has
 * a table of its own, empty queues and the default settings.
 */
abstract class ProduceFixture {

  static final String PROJECT = "promises";
  static final String SCHEMA =
      """
      [{"name": "event_key", "type": "STRING"}, {"name": "payload", "type": "STRING"},
       {"name": "attributes", "type": "STRING"}, {"name": "updated_at", "type": "TIMESTAMP"}]
      """;
  static final String QUERY =
      """
      SELECT event_key, payload, attributes, updated_at AS watermark
      FROM shop.%s
      WHERE updated_at >= @since AND updated_at < @until
      """;

  /** What the local BigQuery bills for a small query. */
  static final long BILLED = 10L * 1024 * 1024;

  static final TestBigQuery bigQuery = TestBigQuery.start(PROJECT);
  static final JdbcTemplate jdbc;
  static final ConfigurableApplicationContext twinbox;

  static final Path QUERY_FILE;

  private static final Map<String, Object> SETTINGS = new HashMap<>();
  private static final AtomicInteger TABLES = new AtomicInteger();

  String table;

  static {
    String database = TwinboxTest.createDatabase();
    jdbc = new JdbcTemplate(TwinboxTest.dataSource(database));
    try {
      QUERY_FILE = Files.createTempDirectory("R&D 50% #1").resolve("query.sql");
      // The first run fails, and no test sees it.
      Files.writeString(QUERY_FILE, "SELECT missing WHERE missing >= @since AND missing < @until");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    twinbox =
        new SpringApplicationBuilder(TwinboxApplication.class)
            .web(WebApplicationType.NONE)
            .run(
                "--twinbox.produce.from=1970-01-01T00:00:00Z",
                "--twinbox.routes=produce",
                "--twinbox.topic-dir=" + QUERY_FILE.getParent(),
                "--topic.name=orders",
                "--twinbox.source=orders-source",
                "--google.cloud.project=" + PROJECT,
                "--bigquery.emulator.host=" + bigQuery.url(),
                "--spring.datasource.url=" + database,
                "--spring.datasource.username=" + LocalPostgres.USER,
                "--spring.datasource.password=" + LocalPostgres.PASSWORD,
                "--spring.jmx.enabled=false",
                "--camel.main.run-controller=false",
                "--logging.level.root=WARN",
                "--logging.level.io.twinbox.produce=OFF");
    twinbox
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("settings of a test", SETTINGS));
  }

  @BeforeEach
  void freshTable() {
    bigQuery.faults().clear();
    SETTINGS.clear();
    jdbc.execute(
        """
        TRUNCATE pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done,
                 produce_watermark, produce_run, produce_reject, produce_changed, produce_preview, produce_allowance
        """);
    table = "orders_" + TABLES.incrementAndGet();
    bigQuery.createTable("shop", table, SCHEMA);
    query(QUERY.formatted(table));
  }

  static void set(String setting, Object value) {
    SETTINGS.put(setting, String.valueOf(value));
  }

  static void query(String sql) {
    try {
      Files.writeString(QUERY_FILE, sql);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void run() {
    twinbox.getBean(ProducerTemplate.class).sendBody("direct:produce", null);
  }

  /** Adds a row; a quote or a backslash in its texts must be escaped as in JSON. */
  void row(String key, String payload, String updatedAt) {
    json(
        "{\"event_key\": \"%s\", \"payload\": \"%s\", \"updated_at\": \"%s\"}"
            .formatted(key, payload, updatedAt));
  }

  void json(String... rows) {
    bigQuery.append("shop", table, List.of(rows));
  }

  /** Rows {@code key-0} to {@code key-(n-1)}, a second apart from 10:00 on. */
  void rows(int n) {
    List<String> rows = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      rows.add(
          "{\"event_key\": \"key-%d\", \"payload\": \"%d\", \"updated_at\": \"2026-03-01T10:%02d:%02dZ\"}"
              .formatted(i, i, i / 60, i % 60));
    }
    json(rows.toArray(String[]::new));
  }

  /** The payloads in the outbox, in the order of the queue. */
  static List<String> queued() {
    return jdbc
        .queryForList(
            "SELECT o.payload FROM pubsub_outbox AS o JOIN pubsub_outbox_queue AS q USING (seq)"
                + " ORDER BY seq",
            byte[].class)
        .stream()
        .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
        .toList();
  }

  /** How far the scheduled runs have read; microseconds are shown if there are any. */
  static String watermark() {
    return jdbc.queryForObject(
        "SELECT CAST(watermark AT TIME ZONE 'UTC' AS text) FROM produce_watermark WHERE until IS"
            + " NULL",
        String.class);
  }

  static Map<String, Object> lastRun() {
    return jdbc.queryForMap("SELECT * FROM produce_run ORDER BY started_at DESC LIMIT 1");
  }

  static long count(String table) {
    return jdbc.queryForObject("SELECT count(*) FROM " + table, Long.class);
  }

  static ConditionFactory eventually() {
    return await().atMost(Patience.LIMIT).pollInterval(Duration.ofMillis(20));
  }
}
