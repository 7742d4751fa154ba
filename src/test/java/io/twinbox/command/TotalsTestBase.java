package io.twinbox.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.local.bigquery.LocalBigQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A consumer with a pair of totals, over the tables billing.usage and booking. */
abstract class TotalsTestBase extends CommandTestBase {

  static final String PROPERTIES = "topic.name=orders\ntwinbox.consumer=ledger\n";

  LocalBigQuery bigQuery;

  @BeforeEach
  void createConsumer() throws IOException {
    bigQuery = LocalBigQuery.start(PROJECT);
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

  /**
   * @param used null if BigQuery does not have the row
   * @param booked null if the consumer does not have it
   */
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

  /** The first pair of the first folder, after --json. */
  JsonNode balance() {
    try {
      return new ObjectMapper().readTree(out.toString()).at("/0/amounts/0");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
