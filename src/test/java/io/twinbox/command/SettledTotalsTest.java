package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.database.SqlResources;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Checks that {@code reconcile} compares totals only up to the oldest event in flight. Each test
 * starts with two runs of {@code produce}: the event from three hours ago is applied, and the event
 * from five minutes ago is still in the outbox.
 */
@Tag("slow")
class SettledTotalsTest extends TotalsTestBase {

  private UUID event;

  @BeforeEach
  void runTwice() throws Exception {
    row("early", "EUR", "10", "10", ago(300).toString());
    row("late", "EUR", "5", null, ago(120).toString());
    produceRun("", 180);
    produceRun("", 5);
    event = put("{\"id\": \"late\"}");
    jdbc.update("UPDATE pubsub_outbox SET created_at = CAST(? AS timestamptz)", ago(5).toString());
  }

  private Instant ago(long minutes) {
    return now.minus(Duration.ofMinutes(minutes));
  }

  private void produceRun(String backfill, int minutesAgo) {
    jdbc.update(
        """
        INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, watermark, since, until, max_bytes_billed)
        SELECT 'orders', 'usage', ?, at, at + interval '1 s', at - interval '6 h', at - interval '7 h', '9000-01-01', 1
        FROM CAST(? AS timestamptz) AS at
        """,
        backfill,
        ago(minutesAgo).toString());
  }

  private void publish() {
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox
        """);
  }

  private void store(JdbcTemplate inbox, String key, int failures) {
    inbox.update(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, failures, due_at, ordering_key, published_at)
        VALUES ('ledger', ?, 'm', '', json_build_object('outbox_id', ?), 'no account', 1, ?, now(), 'C1', now())
        """,
        key,
        event,
        failures);
  }

  private void assertResult(String result, Instant until, String... options) {
    String[] all = new String[options.length + 1];
    System.arraycopy(options, 0, all, 1, options.length);
    all[0] = "--json";
    int exitCode = reconcile(all);
    assertThat(balance().path("result").asText()).as("%s %s", out, err).isEqualTo(result);
    assertThat(exitCode)
        .isEqualTo(result.equals("balanced") ? 0 : result.equals("different") ? 1 : 4);
    if (until != null) {
      assertThat(balance().get("until").asText()).isEqualTo(until.toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"attributes.outbox_id", "payload.id"})
  void totalsAreComparedOnlyUpToTheOldestUnappliedEvent(String keyParts) throws Exception {
    topicFile("topic.properties", PROPERTIES + "twinbox.consume.key=" + keyParts);
    String key = keyParts.equals("payload.id") ? "late" : event.toString();
    assertResult("balanced", ago(240));
    assertResult("not final", now, "--until=" + now);
    publish();
    assertResult("balanced", ago(240));
    store(jdbc, key, 1);
    assertResult("balanced", ago(240));

    jdbc.execute("UPDATE booking SET amount = 10.01");
    assertResult("different", ago(240));

    jdbc.execute("UPDATE booking SET amount = 10; DELETE FROM transactional_inbox_dead_letter");
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", key);
    assertResult("different", ago(65));
    row("late", "EUR", null, "5", ago(120).toString());
    assertResult("balanced", ago(65));
    assertResult("balanced", now, "--until=" + now);
  }

  private void publishTwentyMinutesAgo() {
    publish();
    runConsumerSince(daysAgo(100));
    jdbc.execute(
        """
        UPDATE pubsub_outbox_done SET done_at = now() - interval '20 minutes';
        UPDATE pubsub_outbox SET created_at = now() - interval '20 minutes'
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO twinbox_pause (part, name, reason) VALUES ('consume', 'ledger', 'INC-7')",
        "SELECT twinbox_pause('consume', 'ledger', 'INC-7'); SELECT twinbox_resume('consume', 'ledger', 'INC-7')",
        "UPDATE transactional_inbox_consumer SET seen_at = now() - interval '2 minutes'",
        "DELETE FROM transactional_inbox_consumer"
      })
  void theReconcileCommandDoesNotReportAConsumersBacklogAsAMismatch(String pausedResumedOrDown)
      throws Exception {
    publishTwentyMinutesAgo();
    jdbc.execute(pausedResumedOrDown);

    assertResult("not final", ago(240));
    assertThat(out.toString()).doesNotContain("\"lost\"", "outbox-republish");
    assertThat(csv("--until=" + now)).singleElement().asString().contains("not listed: ");

    jdbc.execute("UPDATE booking SET amount = 10.01");
    assertResult("different", ago(240));
    assertThat(csv()).singleElement().asString().endsWith("10.00,10.01,0.01");
  }

  @Test
  void reconcileGivesARestartedConsumerTimeToCatchUpBeforeReportingADifference() {
    publishTwentyMinutesAgo();
    jdbc.execute("UPDATE transactional_inbox_consumer SET seen_at = now() - interval '1 hour'");

    jdbc.update(
        SqlResources.read("sql/consume/claim-consumer.sql"),
        "ledger",
        "s",
        null,
        null,
        null,
        7,
        true);

    assertResult("not final", ago(240));
  }

  @ParameterizedTest
  @ValueSource(strings = {"attributes.outbox_id", "payload.id"})
  void aMissingEventCountsAsLostOnlyAfterTheConsumerHasClearedItsBacklog(String keyParts)
      throws Exception {
    topicFile("topic.properties", PROPERTIES + "twinbox.consume.key=" + keyParts);
    UUID other = put("{\"id\": \"other\"}");
    publishTwentyMinutesAgo();
    jdbc.update(
        "INSERT INTO transactional_inbox VALUES ('ledger', ?)",
        keyParts.equals("payload.id") ? "other" : other.toString());
    assertResult("not final", ago(240));

    jdbc.execute("UPDATE transactional_inbox SET created_at = now() - interval '20 minutes'");
    assertResult("different", ago(65));
    assertThat(csv())
        .singleElement()
        .asString()
        .contains("not listed: Events in this time range may still");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE transactional_inbox_consumer SET began_at = now() WHERE consumer = 'other'",
        "UPDATE twinbox_name SET value = 'message-id' WHERE setting = 'twinbox.consume.key'",
        "INSERT INTO twinbox_name VALUES ('twinbox.consume.key', 'other', 'payload.id')"
      })
  void republishingIsNotSuggestedIfAnotherConsumerCouldApplyTheEventTwice(
      String newOrWithAnotherKey) {
    publishTwentyMinutesAgo();
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_consumer (consumer, subscription, began_at) VALUES ('other', 'o', '2020-01-01');
        INSERT INTO twinbox_name VALUES ('topic.name', 'other', 'orders'), ('twinbox.consume.key', 'other', 'attributes.outbox_id')
        """);
    reconcile();
    assertThat(out.toString()).contains("1  lost", "outbox-republish");

    jdbc.execute(newOrWithAnotherKey);

    assertThat(reconcile()).isOne();
    assertThat(out.toString())
        .contains("1  lost", "docs/change-a-running-system.md")
        .doesNotContain("outbox-republish");
  }

  @Test
  void aMismatchStaysReportedIfTheNextReconcileRunSkipsTheAffectedTotal() throws Exception {
    settings.put("twinbox.consumer", "ledger");
    totals(
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage GROUP BY 1",
        "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1");
    row("sum", "EUR", "10", "1", ago(300).toString());
    assertResult("different", ago(240));

    row("sum", "EUR", "32", null, ago(1).toString());
    assertResult("not final", ago(240));
    assertThat(balance().get("unsettled").asInt()).isOne();
    assertThat(balance().at("/totals/0/bigquery").asText()).isEqualTo("10");
    assertThat(rows("reconcile-status", "state")).containsExactly("different");
  }

  @Test
  void aGroupThatLooksNewAfterAReloadIsNotOutsideThePeriodIfAnEarlierRunHasSeenIt()
      throws Exception {
    String sums =
        "SELECT customer, SUM(amount) AS total, MAX(%s) AS watermark FROM billing.usage GROUP BY 1";
    String booked = "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1";
    totals(sums.formatted("arrived"), booked);
    assertResult("balanced", ago(240), "--scheduled");
    jdbc.execute("UPDATE reconcile_unequal SET since = since - interval '1 day'");

    totals(sums.formatted("TIMESTAMP '" + ago(1) + "'"), booked);

    assertResult("not final", ago(240), "--scheduled");
  }

  @Test
  void anAcceptedDifferenceDoesNotHideAGroupThatStaysLeftOut() throws Exception {
    settings.put("twinbox.consumer", "ledger");
    totals(
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage GROUP BY 1",
        "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1");
    row("accepted", "EUR", "10", "1", ago(300).toString());
    row("busy", "EUR", "540", "45", ago(1).toString());
    assertResult("different", ago(240), "--scheduled");
    repair("reconcile-accept --name=revenue");
    jdbc.execute("UPDATE reconcile_unequal SET since = since - interval '2 days'");

    assertResult("different", ago(240), "--scheduled");

    assertThat(rows("reconcile-status", "state", "reason"))
        .singleElement()
        .asString()
        .startsWith("different The same group has been left out");

    run("reconcile-accept", "--name=revenue", "--reason=why");
    assertThat(err.toString()).contains("The same group has been left out");
    repair("reconcile-accept --name=revenue");
    assertResult("different", ago(240), "--scheduled");
    assertThat(rows("reconcile-status", "state")).containsExactly("different");
  }

  @Test
  void aLaterGroupIsOutsideThePeriodIfTheLedgerListsItWithZero() throws Exception {
    totals(
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage GROUP BY 1",
        "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1");
    row("prepaid", "EUR", "5000", "0", "2072-01-01T00:00:00Z");

    assertResult("balanced", ago(240), "--scheduled");
  }

  @Test
  void aBookedGroupThatIsDatedInTheFutureCountsAsLeftOutToo() throws Exception {
    settings.put("twinbox.consumer", "ledger");
    totals(
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage GROUP BY 1",
        "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1");
    row("typo", "EUR", "5000", "50", "2072-01-01T00:00:00Z");
    assertResult("not final", ago(240), "--scheduled");
    jdbc.execute("UPDATE reconcile_unequal SET since = since - interval '2 days'");

    assertResult("not final", ago(240), "--scheduled");

    assertThat(balance().get("reason").asText()).contains("three nights");
  }

  @Test
  void stuckMessagesDoNotPreventComparingTheTotalsOfLaterEvents() throws Exception {
    row("after it", "EUR", "1", "1.01", ago(90).toString());
    publish();
    store(jdbc, event.toString(), 3);
    store(jdbc, "behind", 0);

    assertResult("different", ago(65));

    assertThat(balance().get("differences").findValuesAsText("difference"))
        .containsExactly("0.01", "-5");
    assertThat(balance().get("reason").asText())
        .contains("2 events are failing, held back or dead");
    assertThat(csv()).singleElement().asString().contains("not listed: 2 events are failing");
  }

  @Test
  void totalsForABackfilledPeriodAreNotComparedWhileItsEventsAreStillBeingDelivered()
      throws Exception {
    produceRun("a range", 5);
    row("backfilled", "EUR", "1", null, ago(400).toString());
    row("before it", "EUR", "1", "1", ago(500).toString());

    assertResult("balanced", ago(425));
  }

  @Test
  void aNightlyReconcileDoesNotClearAMismatchInAPeriodThatItDidNotCompare() throws Exception {
    settings.put("twinbox.consumer", "ledger");
    row("before the backfill", "EUR", "1", "1", ago(500).toString());
    jdbc.execute("UPDATE booking SET amount = 10.01 WHERE customer = 'early'");
    assertResult("different", ago(240), "--scheduled");

    produceRun("a range", 5);
    assertResult("balanced", ago(425), "--scheduled");
    assertThat(rows("reconcile-status", "state")).containsExactly("different");

    jdbc.execute("UPDATE booking SET amount = 10 WHERE customer = 'early'");
    jdbc.execute("DELETE FROM produce_run WHERE backfill <> ''");
    assertResult("balanced", ago(240), "--scheduled");
    assertThat(rows("reconcile-status", "state")).containsExactly("balanced");
  }

  @ParameterizedTest
  @CsvSource({"produce, orders", "dispatch, orders", "consume, ledger"})
  void ifAPauseMakesReconcilingInconclusiveTheOutputNamesThePause(String part, String name) {
    jdbc.update(
        "INSERT INTO twinbox_pause (part, name, reason) VALUES (?, ?, 'INC-7'), ('consume', 'another', 'INC-8')",
        part,
        name);

    assertResult("not final", now, "--until=" + now);
    assertThat(balance().get("reason").asText()).startsWith(part + " of " + name + " is paused.");
  }

  @Test
  void matchingTotalsAreInconclusiveIfTheSourceQueryIsDaysBehindSchedule() throws Exception {
    row("old", "EUR", "1", "1", ago(10_000).toString());
    jdbc.execute(
        "UPDATE produce_run SET started_at = started_at - interval '72 h', finished_at = finished_at - interval '72 h'");

    assertResult("not final", ago(65 + 72 * 60));

    jdbc.execute(
        "INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'usage', '0 6 1 * * UTC', now(), now() + interval '9 days')");
    assertResult("balanced", ago(65 + 72 * 60));
    jdbc.execute("UPDATE twinbox_tick SET due_at = now() - interval '49 h'");
    assertResult("not final", ago(65 + 72 * 60));
  }

  @Test
  void reconcilingIsInconclusiveShortlyAfterATopicsQueryHasRunForTheFirstTime() throws Exception {
    jdbc.execute("DELETE FROM produce_run WHERE started_at < now() - interval '1 h'");

    assertResult("not final", null);
  }

  @Test
  void reconcilingAfterAFailedQueryRunIsInconclusiveAndNamesTheFailure() {
    jdbc.execute("UPDATE produce_run SET error = 'LIMIT'");

    assertResult("not final", null);
    assertThat(balance().get("reason").asText()).startsWith("The last run of produce has failed");
  }

  @Test
  void reconcileComparesTotalsWhenTheConsumerHasASeparateDatabase() throws Exception {
    String inboxUrl = createDatabase();
    JdbcTemplate inbox = new JdbcTemplate(dataSource(inboxUrl));
    inbox.execute(
        "CREATE TABLE booking (customer text, currency text, amount numeric, arrived timestamptz)");
    inbox.update(
        "INSERT INTO booking VALUES ('early', 'EUR', 10, CAST(? AS timestamptz)), ('old', 'EUR', 1, CAST(? AS timestamptz))",
        ago(300).toString(),
        ago(3_000).toString());
    row("old", "EUR", "1", null, ago(3_000).toString());
    publish();
    topicFile(
        "topic.properties",
        PROPERTIES
            + "twinbox.reconcile.inbox.username=postgres\ntwinbox.reconcile.inbox.password=postgres\ntwinbox.reconcile.inbox.url="
            + inboxUrl);
    assertResult("balanced", ago(240));

    topicFile("topic.properties", PROPERTIES);
    settings.put("spring.datasource.url", inboxUrl);
    inbox.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", event.toString());
    assertResult("balanced", null);
    assertThat(balance().at("/totals/0/bigquery").asText()).isEqualTo("1");
    assertThat(inbox.queryForObject("SELECT count(*) FROM reconcile_result", Long.class))
        .isEqualTo(2);
  }
}
