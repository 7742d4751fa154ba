package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The mistakes that the README of examples/billing lists, each with the edits that cause it. */
enum BillingMistake {
  LIMIT("The query ends with `LIMIT 1000`", query("1 HOUR)\n", "1 HOUR)\nLIMIT 1000\n")),
  RANDOM_KEY(
      "The key is `GENERATE_UUID()`",
      query("invoice_id AS event_key", "GENERATE_UUID() AS event_key")),
  FILTERED_ROWS(
      "The rows are filtered by `@since` before they are added up",
      query("FROM billing.usage", "FROM billing.usage WHERE loaded_at >= @since")),
  UNTIL_AS_NOW(
      "A month counts as closed if it ends before `@until`",
      query("AND issued_at <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 1 HOUR)", "")),
  APPENDS(
      "The query reads `APPENDS(TABLE billing.usage, @since, @until)`",
      query("FROM billing.usage", "FROM APPENDS(TABLE billing.usage, @since, @until)")),
  NO_VERSION(
      "The key is the customer and the month, so a changed amount is not sent",
      query("invoice_id AS event_key", "CONCAT(customer_id, month) AS event_key")),
  KEY_OF_CONTENT(
      "The key is made of the content, so an amount that returns is not sent",
      query(
          "invoice_id AS event_key",
          "FORMAT('%s/%s/%t', customer_id, month, amount) AS event_key")),
  JOIN(
      "A join gives one key two payloads",
      query("STRUCT(invoice_id,", "STRUCT(usage_id, invoice_id,"),
      query(
          "FROM invoice\n",
          "FROM invoice JOIN (SELECT customer_id, usage_id FROM billing.usage) USING (customer_id)\n")),
  ONE_KEY_FOR_ALL_LINES(
      "The handler emits an event for each entry, all with one key",
      new Edit(
          "ledger/book.sql",
          "AS side (account, sign)",
          "AS side (account, sign) RETURNING outbox_put('invoices-booked', account, event_key => invoice_id)"),
      new Edit("ledger/business-grants.sql", "GRANT INSERT", "GRANT SELECT, INSERT")),
  CENT("The handler is one cent off", amount("CAST(:#amount AS numeric) + 0.01")),
  RARE_CENT(
      "The handler is one cent off above 1,000 EUR, which no test bills",
      amount(
          "CAST(:#amount AS numeric) + CASE WHEN CAST(:#amount AS numeric) > 1000 THEN 0.01 ELSE 0 END")),
  INVOICE_CENT(
      "Invoices above 1,000 EUR are stored a cent too high, but their entries are right",
      new Edit(
          "ledger/store-invoice.sql",
          ":#amount",
          "CAST(:#amount AS numeric) + CASE WHEN CAST(:#amount AS numeric) > 1000 THEN 0.01 ELSE 0 END")),
  FORGOTTEN_FILTER(
      "The query leaves out a customer whom no test has",
      query("items != 0)", "items != 0) AND customer_id != 'C-3'")),
  OVERLAPPING_PRICES(
      "The query and the ledger's totals both join prices in which one customer has two rows",
      query(
          "FROM change",
          "FROM change CROSS JOIN UNNEST(IF(customer_id = 'C-3', [1, 1], [1])) AS price"),
      new Edit(
          "ledger/ledger.totals.bigquery.sql",
          "FROM latest",
          "FROM latest CROSS JOIN UNNEST(IF(customer_id = 'C-3', [1, 1], [1])) AS price"));

  @SuppressWarnings("ImmutableEnumChecker")
  private final List<Edit> edits;

  final String description;

  private record Edit(String file, String correct, String mistaken) {}

  BillingMistake(String description, Edit... edits) {
    this.description = description;
    this.edits = List.of(edits);
  }

  private static Edit query(String correct, String mistaken) {
    return new Edit("query.sql", correct, mistaken);
  }

  private static Edit amount(String mistaken) {
    return new Edit("ledger/book.sql", "CAST(:#amount AS numeric)", "(" + mistaken + ")");
  }

  void makeIn(Path project) throws IOException {
    for (Edit edit : edits) {
      Path file = project.resolve("topics/invoices").resolve(edit.file);
      String text = Files.readString(file);
      assertThat(text).containsOnlyOnce(edit.correct);
      Files.writeString(file, text.replace(edit.correct, edit.mistaken));
    }
  }
}
