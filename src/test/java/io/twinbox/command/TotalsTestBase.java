package io.twinbox.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.local.bigquery.TestBigQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.util.StringUtils;

/** Sets up totals queries that compare billing.usage in BigQuery with booking in PostgreSQL. */
abstract class TotalsTestBase extends CommandTestBase {

  static final String PROPERTIES = "topic.name=orders\ntwinbox.consumer=ledger\n";

  static final String QUERY =
      "SELECT customer AS event_key, CAST(amount AS STRING) AS payload, arrived AS watermark FROM billing.usage WHERE arrived >= @since AND arrived < @until";

  final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  TestBigQuery bigQuery;

  @BeforeEach
  void createConsumer() throws IOException {
    bigQuery = TestBigQuery.start(PROJECT);
    bigQuery.createTable(
        "billing",
        "usage",
        """
        [{"name": "customer", "type": "STRING"}, {"name": "currency", "type": "STRING"},
         {"name": "amount", "type": "NUMERIC"}, {"name": "arrived", "type": "TIMESTAMP"}]
        """);
    jdbc.execute(
        "CREATE TABLE booking (customer text, currency text, amount numeric, arrived timestamptz)");
    settings.put("google.cloud.project", PROJECT);
    settings.put("bigquery.emulator.host", bigQuery.url());
    topicFile("topic.properties", PROPERTIES);
    topicFile("handle.camel.yaml", "");
    totals(
        "SELECT customer, currency, SUM(amount) AS total FROM billing.usage WHERE arrived >= @since AND arrived < @until GROUP BY 1, 2",
        "SELECT currency, sum(amount) AS total, customer FROM booking WHERE arrived >= :since AND arrived < :until GROUP BY 1, 3;");
  }

  @AfterEach
  void stopBigQuery() {
    bigQuery.close();
  }

  void totals(String inBigQuery, String inPostgres) throws IOException {
    topicFile("revenue.totals.bigquery.sql", inBigQuery);
    topicFile("revenue.totals.postgres.sql", inPostgres);
  }

  void row(String customer, String currency, String used, String booked, String arrived) {
    if (used != null) {
      JsonNode row =
          new ObjectMapper()
              .createObjectNode()
              .put("customer", customer)
              .put("currency", currency)
              .put("amount", used)
              .put("arrived", arrived);
      bigQuery.append("billing", "usage", List.of(row.toString()));
    }
    if (booked != null) {
      jdbc.update(
          "INSERT INTO booking VALUES (?, ?, CAST(? AS numeric), CAST(? AS timestamptz))",
          customer,
          currency,
          booked,
          arrived);
    }
  }

  int reconcile(String... options) {
    return run(
        Stream.concat(Stream.of("reconcile", topicDir.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  List<String> csv(String... options) throws IOException {
    Path file = topicDir.resolve("differences.csv");
    reconcile(StringUtils.addStringToArray(options, "--csv=" + file));
    return Files.readAllLines(file).stream().skip(1).toList();
  }

  String result(String... options) {
    reconcile(StringUtils.addStringToArray(options, "--json"));
    return balance().path("result").asText();
  }

  String daysAgo(int days) {
    return now.minus(Duration.ofDays(days)).toString();
  }

  void runConsumerSince(String time) {
    jdbc.update(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription, began_at, seen_at) VALUES ('ledger', 's', CAST(? AS timestamptz), now() + interval '1 h')",
        time);
  }

  void published(String key, String time, boolean applied) {
    jdbc.update(
        """
        WITH done AS (
          INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
          VALUES (outbox_event_id('orders', 'usage', ?), 'orders', 'usage', '', 'm', CAST(? AS timestamptz))
          RETURNING id, done_at)
        INSERT INTO transactional_inbox SELECT 'ledger', id, done_at FROM done WHERE ?
        """,
        key,
        time,
        applied);
  }

  JsonNode balance() {
    try {
      return new ObjectMapper().readTree(out.toString()).at("/0/amounts/0");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
