package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/**
 * Tests {@code reconcile} with two totals queries that both run in PostgreSQL. Each test starts
 * with two booked payouts, of which only one was paid.
 */
@Tag("slow")
class PostgresPairTest extends CommandTestBase {

  @BeforeEach
  void bookTwoPayoutsWithOneKey() throws IOException {
    settings.put("twinbox.consumer", "payer");
    // These tests must not use BigQuery, so point its client at a closed port.
    settings.put("bigquery.emulator.host", "127.0.0.1:1");
    topicFile("handle.camel.yaml", "");
    topicFile("topic.properties", "topic.name=orders\ntwinbox.consumer=payer\n");
    pair("WHERE at >= :since AND at < :until");
    jdbc.execute(
        """
        CREATE TABLE booked (seller text, amount numeric, at timestamptz DEFAULT now());
        CREATE TABLE paid (LIKE booked INCLUDING DEFAULTS);
        INSERT INTO booked VALUES ('ann', 1929.63), ('ann', 314.99);
        INSERT INTO paid VALUES ('ann', 1929.63)
        """);
    jdbc.update("INSERT INTO transactional_inbox VALUES ('payer', ?)", put("ann").toString());
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox
        """);
  }

  private void pair(String filter) throws IOException {
    String totals = "SELECT seller, sum(amount) AS total FROM %s %s GROUP BY seller";
    topicFile("payouts.totals.expected.sql", totals.formatted("booked", filter));
    topicFile("payouts.totals.postgres.sql", totals.formatted("paid", filter));
  }

  private int reconcile() {
    return run("reconcile", topicDir.toString());
  }

  @Test
  void reconcileReportsAPayoutThatWasBookedButNotPaid() throws IOException {
    assertThat(reconcile()).as("%s %s", out, err).isOne();

    assertThat(out.toString())
        .containsSubsequence("Different: payouts", "Expected", "2,244.62", "1,929.63");
    assertThat(rows("reconcile-results", "differences"))
        .containsExactly("ann total 2244.62 expected, 1929.63 in PostgreSQL");

    jdbc.execute("INSERT INTO paid VALUES ('ann', 314.99)");
    assertThat(reconcile()).isZero();
    assertThat(rows("reconcile-status", "state")).containsExactly("balanced");
  }

  @Test
  void theReconcileCommandCoversTheWholeProjectByDefault(@TempDir Path project) throws IOException {
    FileSystemUtils.copyRecursively(topicDir, project.resolve("topics/orders"));
    settings.put("twinbox.topic-dir", project.toString());
    settings.remove("topic.name");

    assertThat(run("reconcile")).isOne();

    assertThat(out.toString()).contains("Different: payouts");
  }

  @Test
  void differingTotalsAreReportedAsNotFinalWhileAnEventIsStillInFlight() throws IOException {
    jdbc.execute("INSERT INTO twinbox_name VALUES ('topic.name', 'upstream', 'sales')");
    jdbc.execute("SELECT outbox_put('sales', 'on its way')");
    assertThat(reconcile()).as("%s", out).isEqualTo(4);

    pair("");
    assertThat(reconcile()).isEqualTo(4);
    assertThat(out.toString()).contains("Not final: payouts");
  }

  @Test
  void theReconcileCommandOmitsDifferencesFromItsCsvUntilARestoreIsFinished() throws IOException {
    Path csv = topicDir.resolve("differences.csv");
    jdbc.execute("SELECT twinbox_check_database(NULL, NULL, 'lost work')");

    run("reconcile", topicDir.toString(), "--csv=" + csv);

    assertThat(csv).content().contains("not listed", "restore").doesNotContain("314.99");
  }

  @Test
  void withTwoDatabasesEventsThatAHandlerEmittedAreFoundInTheConsumersDatabase() {
    settings.put("spring.datasource.url", createDatabase());
    settings.put("twinbox.reconcile.inbox.url", databaseUrl);
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);

    run("reconcile");
    assertThat(out.toString()).contains("1  applied");

    settings.put("twinbox.consumer", "new");
    assertThat(repair("inbox-history")).contains("1 stored");
  }

  @Test
  void anOverdueScheduledEventDoesNotMakeReconcileReportADifference() {
    jdbc.execute(
"""
SELECT outbox_schedule('orders', 'x', event_key => 'x', due_at => now() - interval '3 days');
UPDATE pubsub_outbox_scheduled SET scheduled_at = now() - interval '4 days';
UPDATE booked SET at = now() - interval '3 days' WHERE amount = 314.99
""");
    assertThat(reconcile()).as("%s", out).isEqualTo(4);

    jdbc.execute("SELECT outbox_move_due('orders')");
    assertThat(reconcile()).as("%s", out).isEqualTo(4);
  }

  @Test
  void aPausedConsumersEventIsReportedAsLostOnlyOnceItHasExpiredInPubSub() throws IOException {
    jdbc.execute(
"""
DELETE FROM transactional_inbox;
UPDATE pubsub_outbox_done SET done_at = now() - interval '8 days';
SELECT twinbox_pause('consume', 'payer', 'INC-7')
""");
    assertThat(rows("reconcile", "state")).containsExactly("lost");

    settings.put("twinbox.subscription.retention", "31d");
    assertThat(rows("reconcile", "state")).containsExactly("paused");
    assertThat(run("inbox-history", "--from=" + Instant.now().minus(Duration.ofDays(8))))
        .isEqualTo(2);
    assertThat(err.toString()).contains("at least 31 days ago");
  }

  @Test
  void reconcileFailsIfExpectedTotalsAreDefinedForBothBigQueryAndPostgres() throws IOException {
    topicFile("payouts.totals.bigquery.sql", "SELECT 1 AS total");

    assertThat(reconcile()).isOne();

    assertThat(out.toString()).contains("Failed: payouts", "two pairs have this name");
  }

  @Test
  void aFailedReconcileDoesNotOverwriteTheCsvFile() throws IOException {
    Path csv = topicDir.resolve("differences.csv");
    topicFile("differences.csv", "earlier");
    pair("WHERE no_such_column");

    assertThat(run("reconcile", topicDir.toString(), "--csv=" + csv)).isNotZero();

    assertThat(csv).hasContent("earlier");
    assertThat(err.toString()).contains("differences.csv was not written");
  }
}
