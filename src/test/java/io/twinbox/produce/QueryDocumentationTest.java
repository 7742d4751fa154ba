package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.InvoicesSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs every query of docs/query.md and docs/query-recipes.md. */
@Tag("slow")
class QueryDocumentationTest extends ProduceFixture {

  private static final Path USAGE =
      Path.of("examples/billing/topics/invoices/billing.usage.schema.json");

  private static List<String> examples(String naming) throws IOException {
    return Pattern.compile("```sql\n(.*?)```", Pattern.DOTALL)
        .matcher(
            Files.readString(Path.of("docs/query.md"))
                + Files.readString(Path.of("docs/query-recipes.md")))
        .results()
        .map(match -> match.group(1))
        .filter(Pattern.compile(naming).asPredicate())
        .toList();
  }

  /** Makes the one example that has this text the topic's query. */
  private void recipe(String naming) throws IOException {
    bigQuery.createTable("billing", table, Files.readString(USAGE));
    assertThat(examples(naming)).hasSize(1);
    query(examples(naming).get(0).replace("billing.usage", "billing." + table));
  }

  private void load(String id, String customer, String day, int cost, String loadedAt) {
    bigQuery.append(
        "billing",
        table,
        List.of(
            """
            {"usage_id": "%s", "customer_id": "%s", "used_on": "%s", "cost": "%d", "loaded_at": "%s:00:00Z"}\
            """
                .formatted(id, customer, day, cost, loadedAt)));
  }

  private static List<String> sent(String field) {
    assertThat(count("produce_changed")).isZero();
    return jdbc.queryForList(
        "SELECT CAST(convert_from(payload, 'UTF8') AS jsonb) ->> ? FROM pubsub_outbox ORDER BY seq",
        String.class,
        field);
  }

  @Test
  void aSumHasAllItsRowsAlthoughTheyArriveHoursApart() throws IOException {
    recipe("HAVING");
    load("U-1", "C-1", "2026-01-05", 10, "2026-01-05T08");
    run();
    load("U-2", "C-1", "2026-01-05", 32, "2026-01-05T12");
    run();
    load("U-3", "C-1", "2026-01-05", 58, "2026-01-05T16");
    run();
    assertThat(sent("total")).containsExactly("10", "42", "100");
  }

  @Test
  void onlyClosedMonthsAreSentAndALateRowIsAnEventOfItsOwn() throws IOException {
    recipe("LAST_DAY");
    load("U-1", "C-1", "2026-01-05", 5, "2026-01-05T08");
    load("U-2", "C-1", "2026-01-30", 900, "2026-01-30T08");
    load("U-3", "C-1", "2999-01-01", 7, "2026-01-30T08");
    run();
    load("U-4", "C-1", "2026-01-31", 20, "2026-02-03T08");
    run();
    assertThat(sent("amount")).containsExactly("905", "20");
  }

  @Test
  void aCorrectionSendsTheDifference() throws IOException {
    recipe("LAG");
    load("U-1", "C-1", "2026-01-05", 30, "2026-01-05T08");
    run();
    load("U-1", "C-1", "2026-01-05", 25, "2026-01-06T08");
    load("U-1", "C-1", "2026-01-05", 25, "2026-01-06T08");
    run();
    load("U-1", "C-1", "2026-01-05", 30, "2026-01-07T08");
    run();
    assertThat(sent("amount")).containsExactly("30", "-5", "5");
  }

  @Test
  void aSnapshotSendsAPlanThatReturns() throws IOException {
    recipe("plan_history");
    bigQuery.createTable(
        "billing",
        "plan_history",
        """
        [{"name": "customer_id", "type": "STRING"}, {"name": "plan", "type": "STRING"},
         {"name": "dbt_valid_from", "type": "TIMESTAMP"}]
        """);
    int night = 1;
    for (String plan : List.of("basic", "pro", "basic")) {
      bigQuery.append(
          "billing",
          "plan_history",
          List.of(
              """
              {"customer_id": "C-1", "plan": "%s", "dbt_valid_from": "2026-03-0%dT02:00:00Z"}\
              """
                  .formatted(plan, night++)));
      run();
    }
    assertThat(sent("plan")).containsExactly("basic", "pro", "basic");
  }

  @Test
  void everyOtherExampleReadsItsTable() throws IOException {
    bigQuery.createTable("billing", "invoices", Files.readString(InvoicesSample.SCHEMA));
    bigQuery.append("billing", "invoices", InvoicesSample.rows(2));
    bigQuery.createTable(
        "billing",
        "bookings",
        """
        [{"name": "id", "type": "INT64"}, {"name": "event_id", "type": "STRING"},
         {"name": "amount", "type": "STRING"}, {"name": "booked_on", "type": "DATE"}]
        """);
    bigQuery.append(
        "billing",
        "bookings",
        List.of(
            """
            {"id": 1, "event_id": "a", "amount": "1.50", "booked_on": "2026-03-01"}\
            """,
            """
            {"id": 2, "event_id": "b", "amount": "2.50", "booked_on": "2026-03-02"}\
            """));
    bigQuery.createTable(
        "billing",
        "deleted_bookings",
        """
        [{"name": "event_id", "type": "STRING"}, {"name": "deleted_at", "type": "TIMESTAMP"}]
        """);
    bigQuery.append(
        "billing",
        "deleted_bookings",
        List.of(
            """
            {"event_id": "a", "deleted_at": "2026-03-03T00:00:00Z"}\
            """,
            """
            {"event_id": "b", "deleted_at": "2026-03-04T00:00:00Z"}\
            """));
    List<String> examples = examples("billing.(invoices|bookings|deleted_bookings)");
    assertThat(examples("SELECT")).as("four have a test of their own").hasSize(examples.size() + 4);
    for (String example : examples) {
      jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue, produce_watermark");
      query(example);
      run();
      run();
      assertThat(queued()).as(example).hasSize(2);
    }
  }
}
