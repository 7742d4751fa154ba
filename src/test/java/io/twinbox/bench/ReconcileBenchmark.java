package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.bigquery.QueryJobConfiguration;
import io.twinbox.TwinboxApplication;
import io.twinbox.config.TopicSettings;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Measures reconcile in a process with a heap of 256 MiB. Arguments: "totals" and a number of
 * groups, or "events" and one or more numbers of events.
 */
public final class ReconcileBenchmark extends TwinboxTest {

  private static final String IN_BIGQUERY =
      "SELECT customer, month, currency, amount AS total FROM billing.totals";
  private static final String IN_POSTGRES =
      "SELECT customer, month, currency, sum(amount) AS total FROM booking GROUP BY 1, 2, 3";

  private final LocalBigQuery bigQuery = LocalBigQuery.start(PROJECT);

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

  /** The local BigQuery cannot group this many rows, so its table has one for each group. */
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
      double reading = seconds(JustRead.class, "%,d rows".formatted(2 * groups));
      double comparing = reconcile("Balanced: revenue, %,d groups".formatted(groups));
      System.out.printf(
          "%,d groups: read in %.1f s, compared in %.1f s, %.2f times as long%n",
          groups, reading, comparing, comparing / reading);
    }
  }

  /** The events' payloads are past their retention. */
  private void followEvents(int events) throws IOException {
    bigQuery.createTable("billing", "usage", "[{\"name\": \"id\", \"type\": \"INT64\"}]");
    append("usage", events, n -> "{\"id\": " + n + "}");
    topicFile(
        "query.sql",
        "SELECT CAST(id AS STRING) AS event_key, '' AS payload, @since AS watermark FROM billing.usage WHERE @since < @until");
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, 'orders', 'usage', uuid_send(id), 'm'
        FROM generate_series(1, %d) AS n, outbox_event_id('orders', 'usage', CAST(n AS text)) AS id
        ORDER BY id;
        INSERT INTO transactional_inbox (consumer, idempotency_key) SELECT 'ledger', id FROM pubsub_outbox_done
        """
            .formatted(events));
    jdbc.execute("VACUUM ANALYZE");
    System.out.printf("%,d events: %.1f s%n", events, reconcile("%,d  applied".formatted(events)));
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

  /** Reads both results as fast as Twinbox can, and does nothing with them. */
  static final class JustRead {

    private JustRead() {}

    public static void main(String[] arguments) throws Exception {
      QueryJob job =
          new QueryRunner(TopicSettings.read(Path.of("."), Map.of()), "")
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
        ResultSet result = statement.executeQuery(IN_POSTGRES);
        while (result.next()) {
          count += result.getBigDecimal("total") == null ? 0 : 1;
        }
      }
      System.out.printf("%,d rows%n", count);
    }
  }
}
