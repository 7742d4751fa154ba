package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.database.SqlResources;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReconcileResultsTest extends CommandTestBase {

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  @Test
  void aMismatchInTotalsIsReportedUntilItIsFixedOrAnOperatorAcceptsIt() throws IOException {
    record("balanced", true, 1, 20);
    assertThat(amounts("state", "health", "detail"))
        .containsExactly(
            "balanced ok Balanced from 2026-01-01 00:00:00+00 until 2026-01-20 00:00:00+00: EUR total 100.00.");

    record("different", true, 1, 21);
    record("different", false, 5, 6);
    record("balanced", true, 2, 22);
    record("balanced", true, 1, 20);
    record("not final", true, 1, 22);
    assertThat(amounts("name", "state", "count", "health", "error"))
        .containsExactly(
            "ledger/revenue different 1 needs repair The last run had no final result: why");
    assertThat(amounts("detail").get(0))
        .contains(
            "until 2026-01-21",
            "100.00 in BigQuery, 99.99 in PostgreSQL",
            "C-1 total 0.01 in BigQuery, none");
    assertThat(metric("reconcile", "pair", "differing_groups")).containsExactly("revenue 1");

    record("balanced", false, 1, 21);
    assertThat(amounts("state")).as("After a run by hand").containsExactly("different");
    record("balanced", true, 1, 21);
    assertThat(amounts("state")).containsExactly("balanced");
    record("different", false, 1, 21);
    record("balanced", true, 10, 23);
    assertThat(metric("reconcile", "differing_groups")).containsExactly("1");
    assertThat(repair("reconcile-accept --name=revenue")).contains("accepted");
    assertThat(metric("reconcile", "differing_groups")).containsExactly("0");
    record("failed", true, 10, 24);
    assertThat(amounts("state", "health", "detail").get(0))
        .startsWith("failed delayed Balanced from 2026-01-10");
    assertThat(rows("reconcile-results --limit=2", "result")).containsExactly("failed", "balanced");
  }

  @Test
  void anUpgradeDoesNotReopenResolvedReconciliationDifferences() throws IOException {
    record("different", false, 1, 5);
    record("balanced", true, 10, 20);
    record("different", false, 2, 6);
    String migration = SqlResources.read("sql/schema/V40__open_differences.sql");

    jdbc.execute(
        migration.substring(migration.indexOf("UPDATE"), migration.indexOf("CREATE VIEW")));

    assertThat(jdbc.queryForList("SELECT id FROM reconcile_open", Long.class)).containsExactly(3L);
  }

  @Test
  void statusShowsAmountsThatDifferAndANightlyRunThatIsOverdue() throws IOException {
    record("different", true, 1, 20);
    assertThat(rows("status", "part", "name", "state", "count", "example_error"))
        .containsExactly(
            "inbox ledger amounts differ 1 revenue: EUR total 100.00 in BigQuery, 99.99 in PostgreSQL. overview shows the groups that differ.");

    expect("{revenue}", true);
    record("balanced", true, 1, 21);
    assertThat(rows("status")).isEmpty();
    age(51);
    assertThat(rows("status", "name", "state")).containsExactly("ledger reconcile overdue");
  }

  @Test
  void theNightlyReconcileIsReportedAsOverdueAfterTwoNightsWithoutMatchingTotals()
      throws IOException {
    expect("{revenue}", false);
    age(100);
    assertThat(metric("reconcile", "unconfirmed_seconds")).containsExactly("null");

    expect("{revenue}", true);
    age(49);
    assertThat(amounts("state", "health")).containsExactly("not compared yet ok");
    expect("{revenue,tax}", true);
    record("balanced", false, 1, 20);
    age(2);
    assertThat(amounts("name", "state"))
        .containsExactly("ledger/revenue overdue", "ledger/tax not compared yet");

    record("balanced", true, 1, 20);
    expect("{revenue}", true);
    age(49);
    assertThat(amounts("state")).containsExactly("balanced");
    age(2);
    assertThat(Double.valueOf(metric("reconcile", "unconfirmed_seconds").get(0)))
        .isBetween(51 * 3600.0, 52 * 3600.0);
    expect("{revenue}", false);
    assertThat(amounts("state")).containsExactly("balanced");
  }

  @Test
  void aMissedNightlyReconcileIsReportedEvenIfItHasNoAmountsToCompare() throws IOException {
    record("different", true, 1, 20);

    expect("{}", false);
    assertThat(metric("reconcile")).isEmpty();

    expect("{}", true);
    age(51);
    assertThat(amounts("name", "state").get(0)).isEqualTo("ledger overdue");
  }

  @Test
  @Tag("slow")
  void aTopicsReconcileStatusListsTheTotalsOfItsConsumers() throws IOException {
    topicFile(
        "revenue.totals.bigquery.sql",
        "SELECT 1 AS total FROM shop.orders WHERE t >= @since AND t < @until");
    topicFile("revenue.totals.postgres.sql", "SELECT 1 AS total WHERE :since < :until");
    start("maintain", "twinbox.reconcile.scheduled=true");
    eventually().until(() -> count("reconcile_pair WHERE scheduled_since IS NOT NULL") == 1);
    eventually().until(() -> count("twinbox_retention") == 1);

    settings.put("twinbox.consumer", "");
    assertThat(rows("reconcile-status", "consumer", "name")).containsExactly("ledger revenue");
    settings.put("topic.name", "other");
    assertThat(rows("reconcile-status")).isEmpty();
  }

  /** Records a result of reconcile. {@code since} and {@code until} are days of January 2026. */
  private void record(String result, boolean scheduled, int since, int until) {
    boolean differs = result.equals("different");
    jdbc.queryForList(
        "SELECT reconcile_record(CAST(? AS jsonb))",
        """
        {"topic_name": "orders", "consumer": "ledger", "name": "revenue", "result": "%s", "scheduled": %s, "reason": "why",
         "since": "2026-01-%02dT00:00Z", "until": "2026-01-%02dT00:00Z", "groups": 9, "differing": %d, "bytes_billed": 0,
         "totals": [{"group": {"currency": "EUR"}, "column": "total", "bigquery": "100.00", "postgres": "%s"}], "examples": [%s]}
        """
            .formatted(
                result,
                scheduled,
                since,
                until,
                differs ? 1 : 0,
                differs ? "99.99" : "100.00",
                differs
                    ? "{\"group\": {\"customer\": \"C-1\"}, \"column\": \"total\", \"bigquery\": \"0.01\"}"
                    : ""));
  }

  private void expect(String pairs, boolean nightly) {
    jdbc.queryForList("SELECT reconcile_expect('ledger', CAST(? AS text[]), ?)", pairs, nightly);
  }

  private void age(int hours) {
    jdbc.update(
        "UPDATE reconcile_result SET checked_at = checked_at - make_interval(hours => ?)", hours);
    jdbc.update(
        "UPDATE reconcile_pair SET scheduled_since = scheduled_since - make_interval(hours => ?)",
        hours);
  }

  private List<String> amounts(String... columns) throws IOException {
    return rows(
            "overview", Stream.concat(Stream.of("step"), Stream.of(columns)).toArray(String[]::new))
        .stream()
        .filter(row -> row.startsWith("reconcile "))
        .map(row -> row.substring("reconcile ".length()))
        .toList();
  }
}
