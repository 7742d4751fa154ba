package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.bigquery.QueryJobConfiguration;
import io.twinbox.TwinboxApplication;
import io.twinbox.config.TopicSettings;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.SourceEvents;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.springframework.core.env.Environment;

/**
 * Measures reconcile in a process with a heap of 256 MiB. Arguments: "totals" and a number of
 * groups, or "events" and one or more numbers of events. More than 1,000,000 events get one round
 * instead of three.
 */
public final class ReconcileBenchmark extends TwinboxTest {

  private static final String IN_BIGQUERY =
      "SELECT customer, month, currency, amount AS total FROM billing.totals";
  private static final String IN_POSTGRES =
      "SELECT customer, month, currency, sum(amount) AS total FROM booking GROUP BY 1, 2, 3";

  private static final String EVENTS =
      "SELECT CAST(id AS STRING) AS event_key, '' AS payload, @since AS watermark FROM billing.usage WHERE @since < @until";
  private static final String KEYS =
      "SELECT CAST(id AS text) FROM pubsub_outbox_done UNION ALL SELECT idempotency_key FROM transactional_inbox";

  private final TestBigQuery bigQuery = TestBigQuery.start(PROJECT);

  private ReconcileBenchmark() throws IOException {
    freshServices();
    topicFile("handle.camel.yaml", "");
    topicFile(
        "topic.properties", "topic.name=orders\ntwinbox.source=usage\ntwinbox.consumer=ledger\n");
  }

  public static void main(String[] arguments) throws Exception {
    for (int i = 1; i < arguments.length; i++) {
      ReconcileBenchmark benchmark = new ReconcileBenchmark();
      if (arguments[0].equals("totals")) {
        benchmark.compareTotals(Integer.parseInt(arguments[i]));
      } else {
        benchmark.followEvents(Integer.parseInt(arguments[i]));
      }
      benchmark.bigQuery.close();
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  /**
   * Measures how long reconcile takes to compare totals. The table already has one row per group,
   * because the local BigQuery cannot run a GROUP BY with so many groups.
   */
  private void compareTotals(int groups) throws IOException {
    bigQuery.createTable(
        "billing",
        "totals",
        """
        [{"name": "customer", "type": "STRING"}, {"name": "month", "type": "DATE"},
         {"name": "currency", "type": "STRING"}, {"name": "amount", "type": "NUMERIC"}]
        """);
    append(
        "totals",
        groups,
        n ->
            "{\"customer\": \"C-%d\", \"month\": \"2026-01-01\", \"currency\": \"EUR\", \"amount\": \"%d.25\"}"
                .formatted(n, n % 1000));
    jdbc.execute(
        """
        CREATE TABLE booking AS
        SELECT 'C-' || n AS customer, date '2026-01-01' AS month, 'EUR' AS currency, n %% 1000 + 0.25 AS amount
        FROM generate_series(1, %d) AS n;
        ANALYZE booking
        """
            .formatted(groups));
    topicFile("revenue.totals.bigquery.sql", IN_BIGQUERY);
    topicFile("revenue.totals.postgres.sql", IN_POSTGRES);
    for (int round = 0; round < 3; round++) {
      double reading = seconds(JustRead.class, "%,d rows".formatted(2 * groups), IN_POSTGRES);
      double comparing = reconcile("Balanced: revenue, %,d groups".formatted(groups));
      System.out.printf(
          "%,d groups: read in %.1f s, compared in %.1f s, %.2f times as long%n",
          groups, reading, comparing, comparing / reading);
    }
  }

  /** Times reconcile on 60 days of applied events whose payloads have been deleted. */
  private void followEvents(int events) throws IOException {
    bigQuery.createTable("billing", "usage", "[{\"name\": \"id\", \"type\": \"INT64\"}]");
    append("usage", events, n -> "{\"id\": " + n + "}");
    topicFile("query.sql", EVENTS);
    jdbc.execute(
        """
        ALTER TABLE pubsub_outbox_done DROP CONSTRAINT pubsub_outbox_done_pkey;
        ALTER TABLE transactional_inbox DROP CONSTRAINT transactional_inbox_pkey;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT id, 'orders', 'usage', uuid_send(id), 'm', now() - interval '60 days' / %1$d * (%1$d - n)
        FROM generate_series(1, %1$d) AS n, outbox_event_id('orders', 'usage', CAST(n AS text)) AS id;
        INSERT INTO transactional_inbox SELECT 'ledger', id, done_at FROM pubsub_outbox_done;
        ALTER TABLE pubsub_outbox_done ADD PRIMARY KEY (id);
        ALTER TABLE transactional_inbox ADD PRIMARY KEY (consumer, idempotency_key)
        """
            .formatted(events));
    jdbc.execute("VACUUM ANALYZE");
    jdbc.execute(
        "ALTER DATABASE %s SET temp_file_limit = '100MB'"
            .formatted(jdbc.queryForObject("SELECT current_database()", String.class)));
    for (int round = 0; round < (events > 1_000_000 ? 1 : 3); round++) {
      double reading = seconds(JustRead.class, "%,d rows".formatted(3 * events), KEYS);
      AtomicLong peak = new AtomicLong();
      ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
      Future<?> sampling =
          sampler.scheduleWithFixedDelay(
              () -> peak.accumulateAndGet(temporaryBytes(), Math::max),
              0,
              250,
              TimeUnit.MILLISECONDS);
      double following = reconcile("%,d  applied".formatted(events));
      assertThat(sampling).isNotDone();
      sampler.shutdown();
      System.out.printf(
          "%,d events: read in %.1f s, followed in %.1f s, %.2f times as long, at most %,d bytes of temporary files%n",
          events, reading, following, following / reading, peak.get());
    }
  }

  private long temporaryBytes() {
    return jdbc.queryForObject("SELECT coalesce(sum(size), 0) FROM pg_ls_tmpdir()", Long.class);
  }

  private void append(String table, int rows, IntFunction<String> row) {
    for (int first = 1; first <= rows; first += 100_000) {
      bigQuery.append(
          "billing",
          table,
          IntStream.rangeClosed(first, Math.min(rows, first + 99_999)).mapToObj(row).toList());
    }
  }

  private double reconcile(String expected) {
    return seconds(
        TwinboxApplication.class, expected, "reconcile", topicDir.toString(), "--from=2026-01-01");
  }

  private double seconds(Class<?> main, String expected, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    long start = System.nanoTime();
    try (TwinboxProcess process =
        configure(TwinboxProcess.java("reconcile", command.toArray(String[]::new)), "")
            .with("BIGQUERY_EMULATOR_HOST", bigQuery.url())
            .with("TWINBOX_SOURCE", "usage", "TWINBOX_CONSUMER", "ledger")
            .start()) {
      assertThat(process.exitCode(Duration.ofMinutes(30))).as(process.output()).isZero();
      assertThat(process.output()).contains(expected);
      return (System.nanoTime() - start) / 1e9;
    }
  }

  /** A baseline that reads the rows from BigQuery and PostgreSQL without comparing them. */
  static final class JustRead {

    private JustRead() {}

    public static void main(String[] arguments) throws Exception {
      Environment settings =
          TopicSettings.read(Path.of(System.getenv("TWINBOX_TOPIC_DIR")), Map.of());
      Path query = TopicSettings.folder(settings).resolve("query.sql");
      QueryJob job =
          Files.exists(query)
              ? new SourceEvents(settings, query, Instant.EPOCH, Instant.now(), Long.MAX_VALUE)
                  .job()
              : new QueryRunner(settings, "")
                  .dryRun("totals", QueryJobConfiguration.newBuilder(IN_BIGQUERY));
      job.run(System.out::println);
      Progress rows = new Progress(System.out::println);
      job.forEachRow(rows, row -> {});
      long count = rows.rows();
      try (Connection connection =
              DriverManager.getConnection(
                  System.getenv("SPRING_DATASOURCE_URL"),
                  System.getenv("SPRING_DATASOURCE_USERNAME"),
                  System.getenv("SPRING_DATASOURCE_PASSWORD"));
          Statement statement = connection.createStatement()) {
        connection.setAutoCommit(false);
        statement.setFetchSize(10_000);
        ResultSet result = statement.executeQuery(arguments[0]);
        while (result.next()) {
          count += result.getObject(result.getMetaData().getColumnCount()) == null ? 0 : 1;
        }
      }
      System.out.printf("%,d rows%n", count);
    }
  }
}
