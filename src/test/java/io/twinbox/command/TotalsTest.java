package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TotalsTest extends TotalsTestBase {

  private static final String FROM = "--from=2026-01-01";
  private static final String UNTIL = "--until=2026-02-01";
  private static final String JANUARY = "2026-01-15T00:00:00Z";

  @Test
  void theReconcileCommandReportsTotalsThatDifferByOneCentOrAreMissing() throws Exception {
    row("equal", "EUR", "10.50", "10.5000", JANUARY);
    row("cent", "EUR", "12345678901234567890.12", "12345678901234567890.13", JANUARY);
    row("=1+1", "USD", "7", null, JANUARY);
    row("007", "USD", null, "7", JANUARY);
    row("later", "EUR", "1", null, "2026-02-01T00:00:00Z");
    Path csv = topicDir.resolve("differences.csv");

    assertThat(reconcile(FROM, UNTIL, "--csv=" + csv)).as("%s", err).isOne();

    assertThat(out.toString())
        .endsWith(
            """
            Different: revenue, 3 of 4 groups, from 2026-01-01T00:00:00Z until 2026-02-01T00:00:00Z
            currency  Column                       BigQuery                     PostgreSQL  Difference
            EUR       total   12,345,678,901,234,567,900.62  12,345,678,901,234,567,900.63        0.01
            USD       total                               7                              7           0

            customer  currency  Column                       BigQuery                     PostgreSQL  Difference
            007       USD       total                          (none)                              7           7
            =1+1      USD       total                               7                         (none)          -7
            cent      EUR       total   12,345,678,901,234,567,890.12  12,345,678,901,234,567,890.13        0.01

            Result: Something needs repair.
            """);
    assertThat(err.toString()).contains("Find the cause");
    assertThat(Files.readAllLines(csv))
        .containsExactly(
            "\uFEFF\"consumer\",\"totals\",\"result\",\"customer\",\"currency\",\"column\",\"bigquery\",\"postgres\",\"difference\"",
            "\"ledger\",\"revenue\",\"different\",\"'007\",\"USD\",\"total\",,7,7",
            "\"ledger\",\"revenue\",\"different\",\"'=1+1\",\"USD\",\"total\",7,,-7",
            "\"ledger\",\"revenue\",\"different\",\"cent\",\"EUR\",\"total\",12345678901234567890.12,12345678901234567890.13,0.01");
    assertThat(
            jdbc.queryForList(
                "SELECT concat_ws(' ', consumer, name, result, scheduled, differing, totals #>> '{0,difference}', examples #>> '{2,group,customer}') FROM reconcile_result",
                String.class))
        .containsExactly("ledger revenue different f 3 0.01 cent");

    assertThat(reconcile(FROM, UNTIL, "--json", "--limit=1")).isOne();
    assertThat(balance().get("differences").findValuesAsText("difference"))
        .containsExactly("7", "-7", "0.01");

    assertThat(reconcile(FROM, UNTIL, "--scheduled")).isOne();
    assertThat(out + " " + err).contains("0.01").doesNotContain("cent");
    assertThat(count("reconcile_result WHERE scheduled")).isOne();
  }

  @Test
  void groupKeysMatchAcrossDatabasesDespiteSpecialCharactersAndDifferentTypes() throws Exception {
    Random random = new Random(71);
    String letters = "\\\"',{} \t\n.ÄN😀";
    List<String> names = new ArrayList<>(List.of("", "NULL", "\\N", "\\.", "a", "A", "a "));
    for (int i = 0; i < 50; i++) {
      int[] points = letters.codePoints().toArray();
      names.add(
          i + new String(random.ints(6, 0, points.length).map(n -> points[n]).toArray(), 0, 6));
    }
    names.add(null);
    names.forEach(name -> row(name, "EUR", "1", "1", JANUARY));
    totals(
        """
        SELECT customer, 42 AS Account, NUMERIC '1.50' AS rate, DATE '2026-01-01' AS month, TIMESTAMP '2026-01-01 00:00:00' AS day,
               TIMESTAMP '2026-01-01 10:00:00.120' AS moment, DATETIME '2026-01-01 10:20:30' AS local, TRUE AS paid, amount AS total, 1 AS total_rows
        FROM billing.usage
        """,
        """
        SELECT customer, '42' AS account, 1.500 AS "Rate", date_trunc('month', arrived) AS month, date '2026-01-01' AS day,
               timestamptz '2026-01-01 11:00:00.12+01' AS moment, timestamp '2026-01-01 10:20:30' AS local, true AS paid, amount AS total, 1 AS total_rows
        FROM booking -- no semicolon
        """);

    assertThat(reconcile(FROM, UNTIL)).as("%s %s", out, err).isZero();

    assertThat(out.toString()).contains("Balanced: revenue, %d groups".formatted(names.size()));
  }

  @Test
  void aNaNAmountIsReportedWithItsGroupAndTheOtherTotalsAreStillCompared() throws Exception {
    row("broken", "EUR", "1", "NaN", JANUARY);
    row("fine", "EUR", "1", "1", JANUARY);
    topicFile("rows.totals.bigquery.sql", "SELECT COUNT(*) AS total FROM billing.usage");
    topicFile("rows.totals.postgres.sql", "SELECT count(*) AS total FROM booking");

    assertThat(reconcile(FROM, UNTIL)).isOne();

    assertThat(out.toString())
        .containsSubsequence(
            "Different: revenue, 1 of 2 groups", "NaN", "broken", "Balanced: rows");
    assertThat(csv(FROM, UNTIL))
        .singleElement()
        .asString()
        .contains("not listed: An amount is NaN");
  }

  @Test
  void aTotalsQueryMayUseArraySlicesAndJsonbOperators() throws Exception {
    row("a", "EUR", "1", "1", JANUARY);
    totals(
        "SELECT SUM(amount) AS total FROM billing.usage",
        """
        SELECT sum(((ARRAY[amount])[1:1])[1]) AS total -- :nothing?
        FROM booking
        WHERE arrived >= :since::date AND to_jsonb(booking) ? 'amount' AND to_jsonb(booking) ?? 'customer'
          AND customer <> ':until?' AND arrived < :until
        """);

    assertThat(reconcile(FROM, UNTIL)).as("%s", out).isZero();
  }

  @Test
  void rowLevelSecurityFailsReconcileInsteadOfCausingAFalseDifference() throws Exception {
    row("a", "EUR", "1", "1", JANUARY);
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute(
        "ALTER TABLE booking ENABLE ROW LEVEL SECURITY; GRANT SELECT ON booking TO twinbox_maintain");
    settings.put("spring.datasource.url", databaseUrl + "?options=-crole=twinbox_maintain");

    assertThat(reconcile(FROM, UNTIL)).isOne();

    assertThat(out.toString()).contains("Failed: revenue", "row-level security policy");
    jdbc.execute(
        "CREATE VIEW all_bookings AS TABLE booking; GRANT SELECT ON all_bookings TO twinbox_maintain");
    totals(
        "SELECT SUM(amount) AS total FROM billing.usage",
        "SELECT sum(amount) AS total FROM all_bookings");
    assertThat(reconcile(FROM, UNTIL)).as("%s", out).isZero();
  }

  @Test
  void thePeriodSaysWhatTheTotalsHaveCovered() throws Exception {
    row("a", "EUR", "1", "1", "2025-11-03T10:00:00Z");
    row("a", "EUR", "2", "2", JANUARY);
    totals(
        "SELECT DATE(arrived) AS day, SUM(amount) AS total FROM billing.usage -- not @since\nWHERE DATE(arrived) < DATE(@until) GROUP BY 1",
        "SELECT CAST(arrived AS date) AS day, sum(amount) AS total FROM booking WHERE arrived < :until GROUP BY 1");

    assertThat(reconcile(FROM, UNTIL)).isZero();

    assertThat(out.toString())
        .contains(
            "2 groups, from the beginning until 2026-02-01T00:00:00Z, day 2025-11-03 to 2026-01-15");
  }

  @Test
  void aStoredResultHasAllTotalsAsDataAndSaysWhoAcceptedWhichDifference() throws Exception {
    settings.put("twinbox.consumer", "ledger");
    List.of("CHF", "DKK", "EUR", "GBP", "JPY", "USD")
        .forEach(currency -> row("a", currency, "1.50", "1.50", JANUARY));
    row("b", "EUR", "5", "5.01", JANUARY);
    reconcile(FROM, UNTIL);
    repair("reconcile-accept --name=revenue");
    row("c", "USD", "7", null, JANUARY);
    reconcile(FROM, UNTIL);

    run("reconcile-results", "--json");

    JsonNode result = new ObjectMapper().readTree(out.toString()).get(0);
    assertThat(result.get("totals").asText())
        .endsWith("USD total 8.50 in BigQuery, 1.50 in PostgreSQL");
    JsonNode report = result.get("report");
    assertThat(report.get("totals").findValuesAsText("postgres"))
        .containsExactly("1.50", "1.50", "6.51", "1.50", "1.50", "1.50");
    assertThat(report.get("differences").findValuesAsText("accepted_in"))
        .containsExactly(report.at("/acceptances/0/repair").asText(), "null");
    assertThat(report.at("/acceptances/0/reason").asText()).isEqualTo("INC-7");
    assertThat(report.get("differences_complete").asBoolean()).isTrue();
    assertThat(report.get("accepted_at").isNull()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sum(amount)", "coalesce(sum(amount), 0)"})
  void postingsThatAddUpToZeroAreBalanced(String sum) throws Exception {
    totals(
        "SELECT 0 AS total",
        "SELECT %s AS total FROM booking WHERE arrived >= :since".formatted(sum));
    row("too old", "EUR", null, "0", "2025-01-01T00:00:00Z");
    assertThat(result(FROM, UNTIL)).isEqualTo("nothing compared");

    row("receivable", "EUR", null, "5", JANUARY);
    row("revenue", "EUR", null, "-5", JANUARY);
    assertThat(result(FROM, UNTIL)).isEqualTo("balanced");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT coalesce(sum(amount), 0) AS total, count(*) AS total_rows FROM booking",
        "SELECT sum(amount) FILTER (WHERE n < 0) AS total, count(amount) AS total_rows FROM booking RIGHT JOIN generate_series(1, 2) AS n ON true"
      })
  void twoEmptyQueryResultsDoNotCountAsBalanced(String booked) throws Exception {
    totals("SELECT SUM(amount) AS total, COUNT(*) AS total_rows FROM billing.usage", booked);

    assertThat(reconcile(FROM, UNTIL)).isEqualTo(4);

    assertThat(out.toString()).contains("Nothing compared: revenue");
  }

  @Test
  void theReconcileCommandNamesTheFileOfAnInvalidTotalsQuery() throws Exception {
    row("secret", "EUR", "1", "1", JANUARY);
    jdbc.execute(
        "CREATE FUNCTION wipe() RETURNS int LANGUAGE sql AS 'DELETE FROM booking RETURNING 1'");
    String one = "SELECT 1 AS total";
    List<List<String>> mistakes =
        List.of(
            List.of(
                "SELECT 1.5 AS total", one, "bigquery.sql: column total is not an exact number"),
            List.of(
                one,
                "SELECT 1::float8 AS total",
                "postgres.sql: column total is not an exact number. Cast and round"),
            List.of("SELECT 1 AS amount", one, "bigquery.sql: no column is compared"),
            List.of(one + ", 'a' AS x", one, "[total, x], but"),
            List.of(one + ", [1] AS x", one, "column x cannot name a group"),
            List.of("SELECT nope AS total", one, "bigquery.sql:1:8: Unrecognized name: nope"),
            List.of(one, one + " FROM nope", "postgres.sql: relation \"nope\" does not exist"),
            List.of(one, "SELECT wipe() AS total", "read-only transaction"),
            List.of(one, "SELECT customer::int AS total FROM booking", "invalid input syntax"));

    for (List<String> mistake : mistakes) {
      totals(mistake.get(0), mistake.get(1));
      assertThat(reconcile(FROM, UNTIL)).isOne();
      assertThat(out.toString())
          .contains("Failed: revenue", mistake.get(2))
          .doesNotContain("secret");
    }
    Files.delete(topicDir.resolve("revenue.totals.postgres.sql"));
    assertThat(reconcile(FROM, UNTIL)).isOne();

    assertThat(out.toString()).contains("Add revenue.totals.postgres.sql.");
    assertThat(count("reconcile_result WHERE result = 'failed'")).isEqualTo(mistakes.size() + 1);
    assertThat(count("booking")).isOne();
  }

  @Test
  void theBigQueryCostLimitsApplyToTotalsQueries() throws Exception {
    row("a", "EUR", "1", "1", JANUARY);
    topicFile("topic.properties", PROPERTIES + "twinbox.produce.max-bytes-billed=1");
    assertThat(reconcile(FROM, UNTIL)).isOne();
    assertThat(out.toString()).contains("twinbox.produce.max-bytes-billed allows 1 bytes");

    topicFile("topic.properties", PROPERTIES + "twinbox.produce.max-bytes-billed-per-day=10485760");
    assertThat(reconcile(FROM, UNTIL)).isZero();
    assertThat(reconcile(FROM, UNTIL)).isOne();
    assertThat(out.toString()).contains("left of twinbox.produce.max-bytes-billed-per-day");
  }

  @Test
  void theRecordedBigQueryCostIncludesCancelledQueriesAndTheTopicsOwnQuery() throws Exception {
    row("a", "EUR", "1", "1", JANUARY);
    String billed = "SELECT bytes_billed FROM reconcile_result ORDER BY id DESC LIMIT 1";
    bigQuery.faults().failJobs(1, 400, "stopped");
    assertThat(result(FROM, UNTIL)).isEqualTo("failed");
    assertThat(jdbc.queryForObject(billed, Long.class)).isPositive();

    topicFile("query.sql", QUERY);
    put("queued");
    assertThat(result(FROM, UNTIL)).isEqualTo("balanced");
    assertThat(jdbc.queryForObject(billed, Long.class)).isEqualTo(2 * 10_485_760);
  }

  @Test
  void aNightlyRunThatCannotReadTheEventStatesFailsAndRaisesAnAlert() throws Exception {
    row("a", "EUR", "1", "1", JANUARY);
    put("queued");
    jdbc.execute("ALTER TABLE produce_reject RENAME TO out_of_reach");

    assertThat(reconcile(FROM, UNTIL, "--scheduled")).isOne();

    assertThat(out.toString()).contains("Failed: revenue", "the events could not be followed");
    assertThat(metric("reconcile", "failed")).containsExactly("1");
    jdbc.execute("ALTER TABLE out_of_reach RENAME TO produce_reject");
    assertThat(reconcile(FROM, UNTIL, "--scheduled")).isZero();
    assertThat(metric("reconcile", "failed")).containsExactly("0");
  }

  @Test
  void theReconcileCommandPrintsEventStatesAsJsonWhenRunWithoutAFolderArgument() throws Exception {
    row("a", "EUR", "100", "10", JANUARY);
    put("queued");

    assertThat(run("reconcile", FROM, "--json")).isOne();

    assertThat(new ObjectMapper().readTree(out.toString()).findValuesAsText("state"))
        .containsExactly("queued");
    assertThat(err.toString()).contains("Different: revenue", "-90");
  }

  @Test
  void anErrorInOneFolderDoesNotStopReconcileForTheOtherFolders() throws Exception {
    row("a", "EUR", "1", "1", JANUARY);
    topicFile("query.sql", "SELECT nope WHERE @since < @until");
    Path other = Files.createDirectory(topicDir.resolve("mails"));
    Files.writeString(other.resolve("handle.camel.yaml"), "");
    Files.writeString(
        other.resolve("topic.properties"), "topic.name=orders\ntwinbox.consumer=mails");
    put("queued");

    assertThat(reconcile(FROM)).isOne();

    assertThat(out.toString())
        .containsSubsequence(
            "query.sql:1:",
            "No amounts were found to differ",
            "mails",
            "1  unpublished",
            "has no totals");
  }
}
