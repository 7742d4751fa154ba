package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Runs "Corrections without a version" and "Fractions of a cent" of docs/query-recipes.md. */
@Tag("slow")
class MoneyRecipesTest {

  private static final String SCHEMA =
      """
      [{"name": "usage_id", "type": "STRING"}, {"name": "customer_id", "type": "STRING"},
       {"name": "used_on", "type": "DATE"}, {"name": "cost", "type": "NUMERIC"},
       {"name": "dbt_valid_from", "type": "TIMESTAMP"}, {"name": "dbt_valid_to", "type": "TIMESTAMP"}]
      """;

  private final List<String> ended = new ArrayList<>();
  private final Map<String, String> validFrom = new HashMap<>();
  private int night;

  @TempDir private Path project;
  private EditedRun run;

  @BeforeEach
  void runTheRecipes() throws IOException {
    Files.createDirectories(project.resolve("topics/usage/ledger"));
    FileSystemUtils.copyRecursively(Path.of("topics/charges"), project.resolve("topics/charges"));
    Files.delete(project.resolve("topics/charges/kustomization.yaml"));
    write("usage/billing.usage_history.schema.json", SCHEMA);
    write(
        "usage/topic.properties",
        "topic.name=usage\ntwinbox.source=usage\ntwinbox.produce.from=2026-01-01T00:00:00Z\ntwinbox.produce.max-events=1000");
    write(
        "usage/ledger/topic.properties",
        "topic.name=usage\nsubscription.name=usage-ledger\ntwinbox.consumer=ledger");
    write(
        "sample-rows.sql",
        "INSERT INTO account VALUES ('A', 'pm_a'), ('B', 'pm_b'), ('org/B', 'pm_c')");
    copy("business-tables.sql", "CREATE TABLE account");
    copy("usage/query.sql", "AS lacks_cost");
    copy("usage/ledger/handle.camel.yaml", "direct:handle");
    copy("usage/ledger/book.sql", "INSERT INTO usage_entry");
    copy("usage/ledger/charge.sql", "outbox_put");
    for (String file :
        List.of(
            "usage/ledger/usage.totals.bigquery.sql",
            "usage/ledger/usage.totals.postgres.sql",
            "charges/cents.totals.expected.sql",
            "charges/cents.totals.postgres.sql")) {
      copy(file, "-- " + Path.of(file).getFileName());
    }
    run = new EditedRun(project);
  }

  @AfterEach
  void stop() {
    if (run != null) {
      run.close();
    }
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(project.resolve("topics").resolve(file), text);
  }

  private void copy(String file, String blockWith) throws IOException {
    write(file, Manual.blockWith("query-recipes", blockWith));
  }

  /** Does what dbt's snapshot does when the table has these rows. */
  private void snapshot(String... rows) throws IOException {
    String now = "2026-02-%02d 02:00:00".formatted(++night);
    for (String row : List.copyOf(validFrom.keySet())) {
      if (!List.of(rows).contains(row)) {
        ended.add(String.join(",", row, validFrom.remove(row), now));
      }
    }
    List<String> lines = new ArrayList<>(ended);
    for (String row : rows) {
      lines.add(String.join(",", row, validFrom.computeIfAbsent(row, absent -> now), ""));
    }
    run.save(
        "topics/usage/billing.usage_history.csv",
        "usage_id,customer_id,used_on,cost,dbt_valid_from,dbt_valid_to\n"
            + String.join("\n", lines),
        "0 changed, %d rejected"
            .formatted(Stream.of(rows).filter(row -> row.matches(".*,(,.*)?")).count()));
  }

  private List<String> select(String columns, String table) {
    return run.jdbc.queryForList(
        "SELECT concat_ws(' ', %s) FROM %s".formatted(columns, table), String.class);
  }

  private List<String> charges() {
    return select("left(invoice_id, 1), trim_scale(total)", "charge WHERE status = 'succeeded'");
  }

  @Test
  void eachDifferenceIsBookedOnceAlsoForARowThatReturnsMovesOrIsDeleted() throws IOException {
    snapshot("U-1,A,2026-01-05,10", "old,A,2025-12-31,99");
    snapshot("U-1,A,2026-01-05,20");
    snapshot("U-1,A,2026-01-05,10");
    snapshot("U-1,A,2026-01-05,10");
    snapshot();
    snapshot("U-1,A,2026-01-05,10");
    snapshot("U-1,B,2026-01-06,-3");

    assertThat(select("customer_id, trim_scale(amount)", "usage_entry"))
        .containsExactlyInAnyOrder("A 10", "A 10", "A -10", "A -10", "A 10", "A -10", "B -3");
    assertThat(run.reconcile()).as(run::output).isZero();

    run.jdbc.update("DELETE FROM usage_entry WHERE customer_id = 'B'");
    assertThat(run.reconcile()).isOne();
    assertThat(run.output()).contains("Different: usage, 1 of 2 groups");
  }

  @Test
  void aRebuiltSnapshotAndAnOvertakenEventChargeNothing() throws IOException {
    snapshot("U-1,A,2026-01-05,10", "U-2,B,2026-01-05,5", "U-3,B,2026-01-05,1");
    snapshot("U-1,A,2026-01-05,20", "U-2,B,2026-01-05,5");
    List<String> before = charges();

    ended.clear();
    validFrom.clear();
    snapshot("U-1,A,2026-01-05,20", "U-2,B,2026-01-05,5");
    run.jdbc.queryForList(
        "SELECT outbox_put('usage', payload) FROM pubsub_outbox WHERE topic_name = 'usage'");
    run.awaitAtRest("");

    assertThat(charges()).containsExactlyInAnyOrderElementsOf(before);
    assertThat(select("customer_id, trim_scale(sum(amount))", "usage_entry GROUP BY customer_id"))
        .containsExactlyInAnyOrder("A 20", "B 5");
    snapshot("U-1,A,2026-01-05,23");
    assertThat(select("customer_id, trim_scale(sum(amount))", "usage_entry GROUP BY customer_id"))
        .containsExactlyInAnyOrder("A 23", "B 0");
    assertThat(run.reconcile()).as(run::output).isZero();
  }

  @Test
  void aVersionWithoutADayOrACostIsRejectedUntilItIsCorrected() throws IOException {
    snapshot("U-1,org/B,2026-01-05,3");
    snapshot("U-1,org/B,2026-01-05,", "U-2,A,,6");
    snapshot("U-1,org/B,2026-01-05,4", "U-2,A,2026-01-06,6");
    run.jdbc.queryForList("SELECT produce_clear_rejects('usage', 'usage', 'corrected')");

    assertThat(select("trim_scale(amount)", "usage_entry"))
        .containsExactlyInAnyOrder("3", "1", "6");
    assertThat(run.reconcile()).as(run::output).isZero();
  }

  @Test
  void wholeCentsAreChargedAndTheRestOrACreditIsCarried() throws IOException {
    assertThat(run.twinbox("check", "--strict", project.toString())).as(run::output).isZero();
    snapshot("U-1,A,2026-01-05,10.004999", "U-2,B,2026-01-05,0.499999");
    assertThat(charges()).containsExactly("A 10");
    snapshot("U-1,A,2026-01-05,8", "U-2,B,2026-01-05,0.499999");
    assertThat(select("customer_id, carried", "account")).contains("A -2.000000", "B 0.499999");
    assertThat(run.reconcile()).as(run::output).isZero();
    snapshot(
        "U-1,A,2026-01-05,8",
        "U-2,B,2026-01-05,0.499999",
        "U-3,A,2026-01-06,5",
        "U-4,B,2026-01-06,0.010002");

    assertThat(charges()).containsExactlyInAnyOrder("A 10", "A 3", "B 0.51");
    assertThat(select("customer_id, carried", "account")).contains("A 0.000000", "B 0.000001");
    assertThat(run.reconcile()).as(run::output).isZero();

    run.jdbc.update("DELETE FROM charge WHERE total = 3");
    assertThat(run.reconcile()).isOne();
    assertThat(run.output()).contains("Different: cents, 1 of 3 groups");
  }

  @Test
  void concurrentAmountsOfOneCustomerAreChargedOnce() {
    run.jdbc.queryForList(
        """
        SELECT outbox_put('usage', jsonb_build_object('usage_id', 'U-' || n, 'customer_id', 'A', 'used_on', '2026-01-05',
                                                      'changed_at', now(), 'new_amount', CASE n % 4 WHEN 0 THEN -0.100001 ELSE 0.333337 END))
        FROM generate_series(1, 200) AS n
        """);
    run.awaitAtRest("");

    assertThat(
            select(
                "(SELECT trim_scale(sum(total) + carried) FROM charge), carried < 0.5", "account"))
        .contains("45.0005 t");
  }
}
