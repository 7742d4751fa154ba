package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.bigquery.QueryJobConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the queries of docs/query.md and docs/query-recipes.md, as does MoneyRecipesTest. */
@Tag("slow")
class QueryDocumentationTest extends ProduceFixture {

  private static final Path USAGE =
      Path.of("examples/billing/topics/invoices/billing.usage.schema.json");

  private static final String RELOADED_AT = "2026-06-01T08:00:00Z";

  /** The recipe "Corrected rows" of version 0.10.0, whose keys contain the load time. */
  private static final String OLD_CORRECTIONS =
      """
      WITH change AS (
        SELECT usage_id, loaded_at,
               cost - LAG(cost, 1, 0) OVER (PARTITION BY usage_id ORDER BY loaded_at) AS amount
        FROM (SELECT DISTINCT usage_id, loaded_at, cost FROM billing.%s)
      )
      SELECT
        FORMAT('%%s/%%d', usage_id, UNIX_MICROS(loaded_at)) AS event_key,
        TO_JSON_STRING(change) AS payload,
        loaded_at AS watermark
      FROM change
      WHERE loaded_at >= @since
        AND loaded_at < @until
      """;

  private static final String EVERY_COLUMN =
      """
      [{"name": "id", "type": "INT64"}, {"name": "event_id", "type": "STRING"},
       {"name": "usage_id", "type": "STRING"}, {"name": "version", "type": "INT64"},
       {"name": "event_type", "type": "STRING"}, {"name": "type", "type": "STRING"},
       {"name": "customer_id", "type": "STRING"}, {"name": "customer", "type": "STRING"},
       {"name": "plan", "type": "STRING"}, {"name": "amount", "type": "STRING"},
       {"name": "total", "type": "NUMERIC"}, {"name": "cost", "type": "NUMERIC"},
       {"name": "booked_on", "type": "DATE"}, {"name": "issued_on", "type": "DATE"},
       {"name": "used_on", "type": "DATE"}, {"name": "happened_on", "type": "DATE"},
       {"name": "loaded_on", "type": "DATE"}, {"name": "loaded_at", "type": "TIMESTAMP"},
       {"name": "updated_at", "type": "TIMESTAMP"}, {"name": "deleted_at", "type": "TIMESTAMP"},
       {"name": "dbt_valid_from", "type": "TIMESTAMP"}, {"name": "dbt_valid_to", "type": "TIMESTAMP"}]
      """;

  private final List<String> loaded = new ArrayList<>();

  @BeforeEach
  void startIn2026() throws IOException {
    set("twinbox.produce.from", "2026-01-01T00:00:00Z");
    bigQuery.createTable("billing", table, Files.readString(USAGE));
  }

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

  /** Returns the one example that has this text, changed to read the test's own table. */
  private String example(String naming) throws IOException {
    assertThat(examples(naming)).hasSize(1);
    return examples(naming).get(0).replace("billing.usage", "billing." + table);
  }

  private void recipe(String naming) throws IOException {
    query(example(naming));
  }

  private void load(String id, int version, String day, int cost, String loadedAt) {
    String row =
        """
        {"usage_id": "%s", "version": %d, "customer_id": "C-1", "used_on": "%s", "cost": "%d", "loaded_at": "%s:00:00Z"}\
        """
            .formatted(id, version, day, cost, loadedAt);
    loaded.add(row);
    bigQuery.append("billing", table, List.of(row));
  }

  /** Gives every row a new load time, including a row from before the start. */
  private void reload() throws IOException {
    load("U-0", 1, "2025-12-20", 77, "2025-12-20T08");
    replace(table, Files.readString(USAGE), reloaded(loaded));
  }

  private static void replace(String name, String schema, List<String> rows) {
    bigQuery.dropTable("billing", name);
    bigQuery.createTable("billing", name, schema);
    bigQuery.append("billing", name, rows);
  }

  private static List<String> reloaded(List<String> rows) {
    return rows.stream().map(row -> row.replaceAll("[\\d-]+T[\\d:.]+Z", RELOADED_AT)).toList();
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
    recipe("HAVING MAX");
    load("U-1", 1, "2026-01-05", 10, "2026-01-05T08");
    run();
    load("U-2", 1, "2026-01-05", 32, "2026-01-05T12");
    run();
    load("U-3", 1, "2026-01-05", 58, "2026-01-05T16");
    run();
    assertThat(sent("total")).containsExactly("10", "42", "100");
  }

  @Test
  void onlyClosedMonthsAreSentAndALateRowIsAnEventOfItsOwn() throws IOException {
    recipe("LAST_DAY");
    load("U-1", 1, "2026-01-05", 5, "2026-01-05T08");
    load("U-2", 1, "2026-01-30", 900, "2026-01-30T08");
    load("U-3", 1, "2999-01-01", 7, "2026-01-30T08");
    run();
    load("U-4", 1, "2026-01-31", 20, "2026-02-03T08");
    run();
    assertThat(sent("amount")).containsExactly("905", "20");
  }

  @Test
  void aCorrectionSendsTheDifference() throws IOException {
    recipe("LAG");
    load("U-1", 1, "2026-01-05", 30, "2026-01-05T08");
    run();
    load("U-1", 2, "2026-01-05", 25, "2026-01-06T08");
    load("U-1", 2, "2026-01-05", 25, "2026-01-06T08");
    run();
    load("U-1", 3, "2026-01-05", 30, "2026-01-07T08");
    run();
    assertThat(sent("amount")).containsExactly("30", "-5", "5");
  }

  @Test
  void aVersionThatArrivesAfterAHigherOneRaisesAnAlarm() throws IOException {
    recipe("LAG");
    load("U-1", 1, "2026-01-05", 30, "2026-01-05T08");
    load("U-1", 3, "2026-01-05", 20, "2026-01-06T08");
    load("U-2", 1, "2026-01-07", 5, "2026-01-07T08");
    run();
    load("U-1", 2, "2026-01-05", 25, "2026-01-08T08");
    run();
    assertThat(jdbc.queryForList("SELECT event_key FROM produce_changed", String.class))
        .containsExactly("U-1/v3");
  }

  @ParameterizedTest
  @CsvSource({"HAVING MAX, total, 42, 47", "LAST_DAY, amount, 42, 5", "LAG, amount, 10 32, 5"})
  void aReloadSendsNothingAgainAndALateRowIsStillSentOnce(
      String recipe, String field, String before, String late) throws IOException {
    recipe(recipe);
    load("U-1", 1, "2026-01-05", 10, "2026-01-05T08");
    load("U-2", 1, "2026-01-05", 32, "2026-01-06T08");
    run();
    reload();
    run();
    assertThat(sent(field)).containsExactlyInAnyOrder(before.split(" "));

    load("U-3", 1, "2026-01-05", 5, "2026-06-03T08");
    run();
    run();
    assertThat(sent(field)).containsExactlyInAnyOrder((before + " " + late).split(" "));
  }

  @Test
  void aReloadedMonthThatHadLateRowsIsReportedAsChangedButNotSentAgain() throws IOException {
    recipe("LAST_DAY");
    load("U-1", 1, "2026-01-05", 10, "2026-02-03T08");
    load("U-2", 1, "2026-01-05", 32, "2026-02-06T08");
    run();
    reload();
    run();
    assertThat(queued()).hasSize(2);
    assertThat(count("produce_changed")).isOne();
  }

  @Test
  void aCopyThatKeepsTheLoadTimeProtectsAQueryWithThatTimeInItsKeys() throws Exception {
    query(OLD_CORRECTIONS.formatted(table));
    load("U-1", 1, "2026-01-05", 30, "2026-01-05T08");
    load("U-1", 2, "2026-01-05", 25, "2026-01-06T08");
    run();
    load("U-0", 1, "2025-12-20", 77, "2025-12-20T08");
    replace("kept_usage", Files.readString(USAGE), loaded);
    query(OLD_CORRECTIONS.formatted("kept_usage"));

    load("U-1", 3, "2026-01-05", 26, "2026-01-07T08");
    load("U-1", 4, "2026-01-05", 30, "2026-01-08T08");
    for (int night = 0; night < 2; night++) {
      reload();
      copyNewRows();
      run();
    }

    assertThat(sent("amount")).containsExactlyInAnyOrder("30", "-5", "5");
  }

  /** The local BigQuery has no INSERT, so this appends the rows of the statement's SELECT. */
  private void copyNewRows() throws Exception {
    String select = example("INTO billing").replaceFirst("INSERT INTO .*", "");
    QueryJob job =
        new QueryRunner(twinbox.getEnvironment(), "")
            .dryRun(
                "copy",
                QueryJobConfiguration.newBuilder(
                    "SELECT TO_JSON_STRING(copied) FROM (%s) AS copied".formatted(select)));
    job.run(warning -> {});
    List<String> rows = new ArrayList<>();
    job.forEachRow(new Progress(line -> {}), row -> rows.add((String) row[0]));
    bigQuery.append("billing", "kept_usage", rows);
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

  /**
   * Fills the tables of the other examples with one row for each day.
   *
   * @param loadedOn returns the day on which a day's row is loaded
   */
  private static void fillOtherTables(UnaryOperator<String> loadedOn, String... days) {
    List<String> rows = new ArrayList<>();
    for (String day : days) {
      rows.add(
          """
          {"id": %1$d, "event_id": "%1$d", "amount": "1.50", "booked_on": "%2$s", "issued_on": "%2$s", "happened_on": "%2$s", \
          "loaded_on": "%3$s", "updated_at": "%3$sT08:00:00Z", "deleted_at": "%3$sT08:00:00Z"}\
          """
              .formatted(rows.size() + 1, day, loadedOn.apply(day)));
    }
    List.of("invoices", "bookings", "deleted_bookings")
        .forEach(name -> replace(name, EVERY_COLUMN, rows));
  }

  /** Reads an old and a new row, and then both again with a new load time, and a late row. */
  private static void runBeforeAndAfterAReload() {
    fillOtherTables(day -> day, "2019-12-20", "2026-03-01");
    run();
    assertThat(queued()).hasSize(1);
    fillOtherTables(day -> "2026-06-01", "2019-12-20", "2026-03-01", "2026-01-02");
    run();
  }

  @Test
  void theFirstExampleSendsItsRowsOnceAlthoughItsTableIsReloaded() throws IOException {
    query(
        example("FROM shop.usage")
            .replace(
                "shop.usage",
                "(SELECT event_id AS id, customer, 'paid' AS plan, amount, booked_on AS used_on, updated_at AS loaded_at FROM billing.bookings)"));
    runBeforeAndAfterAReload();
    assertThat(keys()).containsExactly("2", "3");
  }

  static List<String> otherExamples() throws IOException {
    List<String> examples = examples("billing.(invoices|bookings|deleted_bookings)");
    assertThat(examples("AS event_key"))
        .as("six have a test of their own")
        .hasSize(examples.size() + 6);
    return examples;
  }

  @ParameterizedTest
  @MethodSource("otherExamples")
  void everyOtherExampleSendsItsRowsOnceAlthoughItsTableIsReloaded(String example)
      throws IOException {
    if (example.contains("TIMESTAMP_MICROS(id)")) {
      set("twinbox.produce.from", "1970-01-01T00:00:00Z");
    }
    query(example);
    runBeforeAndAfterAReload();
    assertThat(keys()).containsExactly("2", "3");
    assertThat(count("produce_changed")).isZero();
  }

  @Test
  void theDemoSendsNoOldInvoiceAfterAReload() throws IOException {
    query(Files.readString(Path.of("topics/invoices/query.sql")));
    runBeforeAndAfterAReload();
    assertThat(keys()).containsExactly("2", "3");
  }

  private static List<String> keys() {
    return jdbc.queryForList(
        "SELECT left(event_key, 1) FROM pubsub_outbox ORDER BY 1", String.class);
  }

  @Test
  void theQueryOfANewProjectSendsNothingAfterAReload() throws IOException {
    query(template());
    runBeforeAndAfterAReload();
    assertThat(keys()).containsExactly("2", "3");
    assertThat(count("produce_changed")).isZero();
  }

  private static String template() throws IOException {
    return Files.readString(Path.of("src/dev/resources/io/twinbox/dev/templates/query.sql"))
        .replace("%SOURCE%", "(SELECT * REPLACE (event_id AS id) FROM billing.bookings)")
        .replace("%START%", "2026-01-01");
  }

  static List<String> queriesWithAStartDate() throws IOException {
    List<String> queries = new ArrayList<>(examples("(?s)AS event_key.*_on >= '20"));
    queries.add(template());
    queries.add(Files.readString(Path.of("topics/invoices/query.sql")));
    queries.add(Files.readString(USAGE.resolveSibling("query.sql")));
    return queries;
  }

  @ParameterizedTest
  @MethodSource("queriesWithAStartDate")
  void aRowWithoutABusinessDateIsRejected(String query) {
    set("twinbox.produce.from", "1970-01-01T00:00:00Z");
    replace(
        table,
        EVERY_COLUMN,
        List.of(
            """
            {"id": 1, "event_id": "1", "usage_id": "1", "version": 1, "customer_id": "C-1", "plan": "paid", "amount": "5", "cost": "5", \
            "loaded_on": "2026-03-01", "loaded_at": "%1$s", "updated_at": "%1$s", "deleted_at": "%1$s", "dbt_valid_from": "%1$s"}\
            """
                .formatted("2026-03-01T08:00:00Z")));
    query(
        query
            .replace("shop.usage", "(SELECT * REPLACE (event_id AS id) FROM billing.usage)")
            .replaceAll("(?<=FROM )billing\\.\\w+", "billing." + table));
    run();
    assertThat(queued()).isEmpty();
    assertThat(count("produce_reject")).isOne();
  }
}
