package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** Tests the rules of the nightly reconcile that AlarmTest reaches rarely, or not at all. */
@Tag("slow")
class OpenFaultsTest extends TotalsTestBase {
  @BeforeEach
  void runConsumer() {
    runConsumerSince(daysAgo(200));
    jdbc.execute("SELECT reconcile_expect('ledger', '{revenue}', true)");
  }

  private List<String> troubleAfterANight(String... options) throws IOException {
    reconcile(StringUtils.addStringToArray(options, "--scheduled"));
    return trouble();
  }

  private List<String> trouble() throws IOException {
    return rows("overview", "name", "state", "health").stream()
        .filter(it -> !it.endsWith(" ok"))
        .toList();
  }

  private void lose(String payload) {
    put(payload);
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done SELECT id, topic_name, source, payload_hash, now() - interval '3 hours', 'm' FROM pubsub_outbox;
        UPDATE pubsub_outbox SET created_at = now() - interval '3 hours'
        """);
  }

  @Test
  void aLostEventIsReportedUntilItIsAcceptedHoweverOldItGets() throws IOException {
    row("C-1", "EUR", "1", "1", daysAgo(3));
    published("lost", daysAgo(100), false);
    assertThat(result("--scheduled", "--from=" + daysAgo(101))).isEqualTo("not final");
    jdbc.execute("SELECT reconcile_expect('ledger', '{revenue}', true)");
    assertThat(troubleAfterANight()).containsExactly("ledger failed needs repair");

    repair("reconcile-accept --name=events:ledger");
    assertThat(result("--scheduled", "--from=" + daysAgo(101))).isEqualTo("balanced");
    assertThat(out + " " + err).contains("All of these faults were accepted");
    assertThat(trouble()).isEmpty();

    published("also lost", daysAgo(100), false);
    assertThat(troubleAfterANight("--from=" + daysAgo(101))).hasSize(1);
  }

  @Test
  void aLossIsReportedBeforeTheNightAndOutlastsARestartOfTheConsumer() throws IOException {
    lose("lost");
    assertThat(trouble()).containsExactly("ledger not received delayed");
    assertThat(troubleAfterANight()).contains("ledger failed needs repair");
    jdbc.execute("UPDATE transactional_inbox_consumer SET returned_at = now()");
    assertThat(troubleAfterANight()).contains("ledger failed needs repair");
    repair("reconcile-accept --name=events:ledger");
    jdbc.execute("UPDATE transactional_inbox_consumer SET returned_at = NULL");
    assertThat(troubleAfterANight()).isEmpty();
  }

  @Test
  void withACustomKeyALossRaisesAnAlarm() throws IOException {
    String ownKey = PROPERTIES + "twinbox.consume.key=payload.id\n";
    topicFile("topic.properties", ownKey);
    lose("{\"id\": \"1\"}");

    assertThat(troubleAfterANight()).hasSize(1);
    jdbc.execute("DELETE FROM pubsub_outbox");
    assertThat(troubleAfterANight()).hasSize(1);
    assertThat(jdbc.queryForList("SELECT reason FROM reconcile_result", String.class))
        .asString()
        .contains("end that alarm with reconcile-accept --name=events:ledger");
  }

  @Test
  void aConsumerWithItsOwnDatabaseIsNotAdvisedToExpectFewerEvents() throws IOException {
    Files.delete(topicDir.resolve("revenue.totals.bigquery.sql"));
    Files.delete(topicDir.resolve("revenue.totals.postgres.sql"));
    jdbc.execute(
        """
        DELETE FROM reconcile_pair;
        INSERT INTO reconcile_pair VALUES ('ledger', '', now() - interval '9 days');
        INSERT INTO transactional_inbox VALUES ('ledger', gen_random_uuid())
        """);
    assertThat(troubleAfterANight()).containsExactly("ledger overdue needs repair");
    assertThat(rows("overview", "error", "advice"))
        .noneMatch(it -> it.contains("receives-all"))
        .anyMatch(it -> it.matches(".*Add totals .*both databases.*reconcile-accept.*"));

    topicFile("topic.properties", PROPERTIES + "twinbox.consume.key=payload.id\n");
    troubleAfterANight();
    assertThat(rows("overview", "error")).anyMatch(it -> it.contains("receives-all=false"));
  }

  @Test
  void aRunThatCannotReachTheOutboxDoesNotEndTheAlarmForALoss() throws IOException {
    lose("lost");
    assertThat(troubleAfterANight()).contains("ledger failed needs repair");
    // This is all that the nightly run sees if the outbox is in another database.
    jdbc.execute("DELETE FROM pubsub_outbox_done; DELETE FROM pubsub_outbox");
    assertThat(troubleAfterANight()).contains("ledger failed needs repair");
  }

  @Test
  void anAcceptedDifferenceReturnsOnlyIfItChanges() throws IOException {
    row("C-1", "EUR", "10", "9", daysAgo(3));
    assertThat(troubleAfterANight()).hasSize(1);
    repair("reconcile-accept --name=revenue");
    row("C-1", "EUR", "5", "5", daysAgo(2));
    assertThat(troubleAfterANight()).isEmpty();
    row("C-1", "EUR", "5", null, daysAgo(2));
    assertThat(troubleAfterANight()).hasSize(1);
    row("C-1", "EUR", null, "5", daysAgo(2));
    assertThat(troubleAfterANight()).isEmpty();
  }

  @Test
  void emptyTotalsNeedAnOperatorOnlyIfThereWereEvents() throws IOException {
    jdbc.execute("UPDATE reconcile_pair SET scheduled_since = now() - interval '9 days'");
    assertThat(troubleAfterANight()).isEmpty();
    jdbc.execute("DELETE FROM reconcile_result");
    published("applied", daysAgo(3), true);
    assertThat(troubleAfterANight()).containsExactly("ledger/revenue overdue needs repair");
    repair("reconcile-accept --name=revenue");
    assertThat(trouble()).isEmpty();
  }

  @Test
  void aDifferenceEndsIfItsCorrectionLeavesBothSidesEmpty() throws IOException {
    row("C-1", "EUR", null, "200", daysAgo(3));
    assertThat(troubleAfterANight()).hasSize(1);
    jdbc.execute("DELETE FROM booking");
    assertThat(troubleAfterANight()).isEmpty();
  }

  @Test
  void aRunByHandWithEmptyTotalsDoesNotEndADifference() throws IOException {
    row("C-1", "EUR", "20", "200", daysAgo(3));
    published("applied", daysAgo(3), true);
    reconcile("--scheduled");

    totals(
        "SELECT SUM(amount) AS total FROM billing.usage WHERE arrived >= @since AND arrived < @until AND FALSE",
        "SELECT sum(amount) AS total FROM booking WHERE arrived >= :since AND arrived < :until AND false");

    assertThat(result()).isEqualTo("nothing compared");
    assertThat(trouble()).containsExactly("ledger/revenue different needs repair");
  }

  @Test
  void anEmptyPartOfATimeRangeThatHasJustBalancedRaisesNoAlarm() throws IOException {
    row("C-1", "EUR", "20", "20", daysAgo(9));
    published("applied", daysAgo(3), true);
    assertThat(result("--scheduled", "--from=" + daysAgo(10), "--until=" + daysAgo(2)))
        .isEqualTo("balanced");

    reconcile("--from=" + daysAgo(5), "--until=" + daysAgo(2));
    reconcile("--from=" + daysAgo(5), "--until=" + daysAgo(1));

    assertThat(
            jdbc.queryForList(
                "SELECT is_excused FROM reconcile_result WHERE name = 'revenue' AND result = 'nothing compared' ORDER BY id",
                Boolean.class))
        .containsExactly(true, false);
  }

  private void runFiveDaysAgo(String nextRun) {
    jdbc.update(
        """
        INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, watermark, since, until, max_bytes_billed)
        VALUES ('orders', 'usage', '', now() - interval '5 days', now() - interval '5 days', 'epoch', 'epoch', now(), 1);
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'usage', 'epoch');
        INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'usage', '0 6 2 * * UTC', now(), now() + CAST(? AS interval))
        """,
        nextRun);
  }

  private void query(String sql) throws IOException {
    topicFile("query.sql", sql);
    topicFile("topic.properties", PROPERTIES + "twinbox.source=usage");
  }

  @ParameterizedTest
  @CsvSource({"10, balanced", "100, different"})
  void rowsThatWereLoadedJustBeforeARareRunAreComparedWithinTwoNights(String booked, String result)
      throws IOException {
    query(QUERY);
    runFiveDaysAgo("20 days");
    Instant run = Instant.parse(daysAgo(5));
    row("loaded", "EUR", "10", booked, run.minusSeconds(600).toString());
    published("loaded", daysAgo(5), true);
    row("late, but within the lookback", "EUR", "10", null, run.minusSeconds(60).toString());
    reconcile("--scheduled");
    assertThat(result("--scheduled")).isEqualTo(result);
  }

  @Test
  void aQueryThatHasNeverRunDoesNotHideTheAmountsOfAService() throws IOException {
    query(QUERY + " AND FALSE");
    jdbc.execute("INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'usage', 'on-demand')");
    row("from a service", "EUR", "50", "500", daysAgo(3));
    published("from a service", daysAgo(3), true);
    reconcile("--scheduled");
    assertThat(troubleAfterANight()).containsExactly("ledger/revenue different needs repair");
  }

  @ParameterizedTest
  @CsvSource({"false, 50, 0", "false, 500, 1", "true, 50, 0", "true, 500, 1"})
  void aRareQueryWithoutANightlyRunDoesNotHideTheAmountsOfAService(
      boolean hasRun, String booked, int alarms) throws IOException {
    jdbc.execute("UPDATE reconcile_pair SET scheduled_since = now() - interval '9 days'");
    if (hasRun) {
      runFiveDaysAgo("20 days");
      row("from the query", "EUR", "1", "1", daysAgo(6));
    } else {
      jdbc.execute("INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'usage', 'on-demand')");
    }
    row("from a service", "EUR", "50", booked, daysAgo(3));
    published("from a service", daysAgo(3), true);
    jdbc.execute("UPDATE pubsub_outbox_done SET source = 'shop'");

    assertThat(troubleAfterANight()).hasSize(alarms);
  }

  @Test
  void aBrokenQueryIsReportedBeforeItsFirstRun() throws IOException {
    query(QUERY.replace("billing.usage", "billing.gone"));
    jdbc.execute("INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'usage', 'on-demand')");
    row("C-1", "EUR", "1", null, daysAgo(3));

    assertThat(result("--scheduled")).as("%s %s", out, err).isEqualTo("failed");
    assertThat(trouble()).singleElement().asString().startsWith("ledger/revenue failed");
  }

  @Test
  void theBackfillForAMissingRowEndsAtTheLastOnDemandRun() throws IOException {
    query(QUERY);
    Instant run = now.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofHours(36));
    runFiveDaysAgo("20 days");
    jdbc.execute("UPDATE twinbox_tick SET schedule = 'on-demand', due_at = NULL");
    jdbc.update("UPDATE produce_run SET started_at = ?", Timestamp.from(run));
    jdbc.update("UPDATE produce_watermark SET watermark = ?", Timestamp.from(run));
    row("missing", "EUR", "1", null, run.minusSeconds(7200).toString());
    reconcile();
    assertThat(out.toString()).containsPattern("backfill --from=.+T00:00.+ --until=.+T12:00:00");
  }

  @Test
  void withADateColumnTheRowsOfTheLastRunsDayAreNotDue() throws IOException {
    query(QUERY.replace("arrived >= @since", "DATE(arrived) >= DATE(@since)"));
    runFiveDaysAgo("20 days");
    row("C-1", "EUR", "1", null, now.minus(Duration.ofHours(5 * 24 + 6)).toString());
    reconcile();
    assertThat(out.toString()).contains("1  unread\n");
  }

  @ParameterizedTest
  @CsvSource({
    "arrived, 6, 20 days, unread and due",
    "arrived, 4, 20 days, unread",
    "arrived, 6, 2 hours, unread",
    "arrived, 9, 2 hours, unread and due",
    "@since, 9, 20 days, unread",
    "TIMESTAMP_MICROS(7), 9, 20 days, unread"
  })
  void aRowIsDueIfTheRunFiveDaysAgoShouldHaveReadIt(
      String watermark, int age, String nextRun, String state) throws IOException {
    query(QUERY.replace("arrived AS", watermark + " AS"));
    row("C-1", "EUR", "1", null, daysAgo(age));
    runFiveDaysAgo(nextRun);
    reconcile("--scheduled");
    assertThat(out.toString()).contains("1  " + state + "\n");
    run("overview", "--json");
    assertThat(out.toString())
        .contains("1 " + state + ":", watermark.equals("arrived") ? age + ".0 days ago" : "");
  }

  /** The last run has read one row. Then the table got a row that is dated before that run. */
  private void loadARowAfterTheRun(String schedule, int runDaysAgo, Duration rowAfterNewest)
      throws IOException {
    Instant run = Instant.parse(daysAgo(runDaysAgo));
    Instant newest = run.minus(Duration.ofHours(15));
    jdbc.update(
        """
        WITH run AS (
          INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, newest, watermark, since, until, max_bytes_billed)
          SELECT 'orders', 'usage', '', at, at, CAST(? AS timestamptz), 'epoch', 'epoch', now(), 1 FROM CAST(? AS timestamptz) AS at
          RETURNING newest)
        INSERT INTO produce_watermark (topic_name, source, watermark) SELECT 'orders', 'usage', newest FROM run;
        INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'usage', ?, now(), CASE WHEN ? THEN now() + interval '20 days' END)
        """,
        newest.toString(),
        run.toString(),
        schedule,
        !schedule.equals("on-demand"));
    row("older", "EUR", "1", "1", newest.minus(Duration.ofDays(1)).toString());
    row("read", "EUR", "1", "1", newest.toString());
    published("older", run.toString(), true);
    published("read", run.toString(), true);
    row("loaded", "EUR", "1", null, newest.plus(rowAfterNewest).toString());
  }

  private void queryInItsOwnFolder() throws IOException {
    Files.createDirectories(topicDir.resolve("usage"));
    topicFile("usage/query.sql", QUERY);
    topicFile("usage/topic.properties", "topic.name=orders\ntwinbox.source=usage");
  }

  private String advice() throws IOException {
    return rows("overview", "advice").stream().filter(it -> !it.equals("null")).findFirst().get();
  }

  @ParameterizedTest
  @CsvSource({"PT1H, 0", "PT-30M, 0", "PT-2H, 2"})
  void anOnDemandQueryRaisesNoAlarmForALateRowThatItsNextRunWillRead(Duration late, int alarms)
      throws IOException {
    query(QUERY);
    loadARowAfterTheRun("on-demand", 5, late);
    reconcile("--scheduled");
    assertThat(out.toString())
        .containsPattern(alarms == 0 ? "(?s)1  unread\n.*Balanced" : "(?s)1  missing.*lookback=2d");
    assertThat(trouble()).hasSize(alarms);
  }

  @Test
  void theLateRowOfAnOnDemandQueryIsDueAfterMaxWait() throws IOException {
    query(QUERY);
    topicFile("topic.properties", PROPERTIES + "twinbox.source=usage\ntwinbox.produce.max-wait=4d");
    loadARowAfterTheRun("on-demand", 5, Duration.ofHours(1));
    assertThat(troubleAfterANight()).containsExactly("ledger failed needs repair");
    assertThat(advice()).contains("If they may be billed", "max-wait").doesNotContain("lookback");
  }

  @Test
  void aConsumerDoesNotCompareALateRowBeforeOrAfterTheQuerysFolderHasFoundIt() throws IOException {
    queryInItsOwnFolder();
    loadARowAfterTheRun("on-demand", 1, Duration.ofHours(1));
    reconcile("--scheduled");
    assertThat(out.toString()).containsPattern("(?s)Balanced: .*, 2 groups.*1  unread");

    // From now on, only the result of the query's folder keeps the row out of the comparison.
    jdbc.execute("UPDATE produce_run SET newest = now()");
    assertThat(troubleAfterANight()).isEmpty();
  }

  @Test
  void aPendingEventOfAnotherConsumerDoesNotEndTheTimeRange() throws IOException {
    loadARowAfterTheRun("on-demand", 5, Duration.ofHours(-1));
    jdbc.execute(
        """
        SELECT reconcile_record(jsonb_build_object(
          'topic_name', 'orders', 'consumer', 'reports', 'name', '', 'scheduled', true, 'since', 'epoch', 'until', now() - interval '6 days',
          'result', 'balanced', 'groups', 0, 'differing', 0, 'totals', '[]'::jsonb, 'examples', '[]'::jsonb, 'bytes_billed', 0))
        """);
    assertThat(result()).isEqualTo("different");
  }

  @Test
  void aDifferenceAfterTheNewestRowIsFoundOnceTheQueryHasNoUnreadRows() throws IOException {
    queryInItsOwnFolder();
    topicFile("usage/query.sql", QUERY + " AND customer <> 'loaded'");
    loadARowAfterTheRun("on-demand", 1, Duration.ofHours(1));
    String ledger = "ledger/revenue different needs repair";
    reconcile("--until=" + now.minus(Duration.ofHours(30)));
    assertThat(trouble()).as("With --until").containsExactly(ledger);
    jdbc.execute("DELETE FROM reconcile_result");

    run("reconcile", topicDir.resolve("usage").toString(), "--scheduled");
    assertThat(troubleAfterANight()).containsExactly(ledger);

    jdbc.execute("UPDATE reconcile_result SET checked_at = checked_at - interval '5 hours'");
    row("loaded", "EUR", null, "1", now.minus(Duration.ofHours(38)).toString());
    reconcile("--scheduled");
    assertThat(trouble()).as("After the correction").isEmpty();
  }

  @Test
  void aConsumersResultIsNotFinalIfItEndsAtAnUnreadRowThatIsDatedAfterTheLastRun()
      throws IOException {
    queryInItsOwnFolder();
    loadARowAfterTheRun("on-demand", 5, Duration.ofHours(20));
    row("order", "EUR", "100", "1100", daysAgo(2));
    published("order", daysAgo(2), true);
    jdbc.update(
        "UPDATE pubsub_outbox_done SET source = 'shop' WHERE done_at = CAST(? AS timestamptz)",
        daysAgo(2));
    run("reconcile", topicDir.resolve("usage").toString(), "--scheduled");
    FileSystemUtils.deleteRecursively(topicDir.resolve("usage"));

    assertThat(reconcile()).as("%s", out).isZero();
    assertThat(reconcile("--final")).as("%s", out).isEqualTo(4);
  }

  /** A run has just read a row of 500, which is in the ledger as 5. */
  private void bookARecentRowWrongly() throws IOException {
    totals(
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage GROUP BY 1",
        "SELECT customer, sum(amount) AS total FROM booking GROUP BY 1");
    row("old", "EUR", "100", "100", daysAgo(2));
    row("recent", "EUR", "500", "5", minutesAgo(10));
    published("old", daysAgo(2), true);
    published("recent", minutesAgo(5), true);
    jdbc.update(
        """
        WITH run AS (
          INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, newest, watermark, since, until, max_bytes_billed)
          SELECT 'orders', 'usage', '', at, at, CAST(? AS timestamptz), 'epoch', 'epoch', now(), 1 FROM CAST(? AS timestamptz) AS at
          RETURNING newest)
        INSERT INTO produce_watermark (topic_name, source, watermark) SELECT 'orders', 'usage', newest FROM run
        """,
        minutesAgo(10),
        minutesAgo(5));
  }

  private String minutesAgo(int minutes) {
    return now.minus(Duration.ofMinutes(minutes)).toString();
  }

  @Test
  void aRecentWrongAmountIsNotBalancedEvenIfOnlyTheConsumerIsChecked() throws IOException {
    bookARecentRowWrongly();

    assertThat(reconcile()).as("%s", out).isEqualTo(4);
    assertThat(out.toString())
        .containsSubsequence("Not final: revenue", "Left out", "recent", "-495");
    assertThat(reconcile("--scheduled")).isEqualTo(4);
    assertThat(out.toString()).as("A log names no group").doesNotContain("recent ");
  }

  @Test
  void aMissingGroupIsOutsideThePeriodOnlyIfAllItsRowsCameLaterAndMayBeUnread() throws IOException {
    query(QUERY);
    bookARecentRowWrongly();
    jdbc.execute("DELETE FROM booking WHERE customer = 'recent'");
    assertThat(result()).as("Its event has been applied").isEqualTo("not final");

    row("recent", "EUR", null, "500", minutesAgo(10));
    row("new", "EUR", "1", null, minutesAgo(1));
    assertThat(result()).isEqualTo("balanced");
    assertThat(balance().at("/period/later_groups").asInt()).isOne();
    assertThat(reconcile("--final")).isEqualTo(4);

    row("old", "EUR", "1", null, minutesAgo(1));
    jdbc.execute("DELETE FROM booking WHERE customer = 'old'");
    assertThat(result()).as("It has an older row too").isEqualTo("not final");
  }

  @Test
  void aClosedPeriodIsNotBalancedWhileTheLedgerLacksARowThatWasLoadedLater() throws IOException {
    query(QUERY);
    bookARecentRowWrongly();
    jdbc.execute("DELETE FROM booking WHERE customer = 'recent'");
    String until = "--until=" + daysAgo(1);
    assertThat(result(until)).as("Its event has been applied").isEqualTo("not final");

    row("recent", "EUR", null, "500", minutesAgo(10));
    row("unread", "EUR", "1", null, minutesAgo(1));
    assertThat(result(until)).isEqualTo("balanced");
    assertThat(err.toString()).contains("do not filter by @until");

    topicFile(
        "revenue.totals.bigquery.sql",
        "SELECT customer, SUM(amount) AS total, MAX(arrived) AS watermark FROM billing.usage WHERE DATE '2020-01-01' < DATE(@until) GROUP BY 1");
    assertThat(result(until)).as("Its business date is in the period").isEqualTo("not final");
  }

  @Test
  void aRunByHandWithANarrowedQueryEndsNoAlarm() throws IOException {
    query(QUERY);
    bookARecentRowWrongly();
    jdbc.execute("UPDATE booking SET amount = 500 WHERE customer = 'recent'");
    row("missed", "EUR", "500", "500", daysAgo(3));
    List<String> alarm = troubleAfterANight();
    assertThat(alarm).isNotEmpty();

    topicFile("query.sql", QUERY + " AND customer <> 'missed'");
    assertThat(reconcile()).as("%s", out).isZero();

    assertThat(err.toString()).contains("A run by hand ends no alarm");
    assertThat(trouble()).isEqualTo(alarm);
  }

  @Test
  void onlyTheDeployedTotalsEndTheirAlarm() throws IOException {
    ConfigurableApplicationContext pod = start("maintain", "twinbox.reconcile.scheduled=true");
    eventually().until(() -> count("reconcile_pair AS p WHERE to_jsonb(p) ->> 'hash' <> ''") == 1);
    stop(pod);
    row("right", "EUR", "119", "119", daysAgo(3));
    row("wrong", "EUR", "119", "11.90", daysAgo(3));
    assertThat(troubleAfterANight()).containsExactly("ledger/revenue different needs repair");

    String inBigQuery = Files.readString(topicDir.resolve("revenue.totals.bigquery.sql"));
    String inPostgres = Files.readString(topicDir.resolve("revenue.totals.postgres.sql"));
    String narrowed = "WHERE customer = 'right' AND";
    totals(inBigQuery.replace("WHERE", narrowed), inPostgres.replace("WHERE", narrowed));
    assertThat(troubleAfterANight()).containsExactly("ledger/revenue different needs repair");
    assertThat(reconcile()).isZero();
    assertThat(err.toString()).contains("are not the deployed ones");
    assertThat(trouble()).containsExactly("ledger/revenue different needs repair");

    jdbc.execute("UPDATE booking SET amount = 119");
    totals("-- Only the layout differs.\r\n" + inBigQuery + "\r\n", inPostgres);
    assertThat(troubleAfterANight()).isEmpty();
  }

  @Test
  void aRowThatTheQueryOverlooksIsStillADifference() throws IOException {
    query(QUERY + " AND customer <> 'loaded'");
    loadARowAfterTheRun("on-demand", 3, Duration.ofHours(1));
    assertThat(troubleAfterANight()).containsExactly("ledger/revenue different needs repair");
  }

  @Test
  void withAScheduleTheAdvisedLookbackEndsTheAlarmForALateRow() throws IOException {
    query(QUERY);
    loadARowAfterTheRun("0 6 2 * * UTC", 5, Duration.ofHours(1));
    assertThat(troubleAfterANight()).containsExactly("ledger failed needs repair");
    assertThat(advice()).matches("[^`]*`twinbox.produce.lookback=2d`.*");

    topicFile("topic.properties", PROPERTIES + "twinbox.source=usage\ntwinbox.produce.lookback=2d");
    assertThat(troubleAfterANight()).isEmpty();
  }

  /** A row from before the default time range has not been emitted, and a night has found that. */
  private void findAnOldMissingRow() throws IOException {
    jdbc.execute(
        "INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'usage', now())");
    Files.delete(topicDir.resolve("revenue.totals.bigquery.sql"));
    Files.delete(topicDir.resolve("revenue.totals.postgres.sql"));
    jdbc.execute("SELECT reconcile_expect('ledger', '{}', true)");
    row("old", "EUR", "1", null, daysAgo(100));
    assertThat(troubleAfterANight("--from=" + daysAgo(101))).hasSize(1);
  }

  @Test
  void aQueryThatMovesIntoAHandlersFolderKeepsItsFaultUntilThatIsRepaired() throws IOException {
    queryInItsOwnFolder();
    findAnOldMissingRow();
    jdbc.execute(
        "INSERT INTO reconcile_pair VALUES ('orders/usage', '', now() - interval '200 days')");
    FileSystemUtils.deleteRecursively(topicDir.resolve("usage"));
    query(QUERY);
    stop(startAndRecordPairs());

    assertThat(troubleAfterANight()).containsExactly("orders/usage failed needs repair");
    assertThat(metric("reconcile", "consumer", "failed")).contains("orders/usage 1");
    assertThat(reconcile("--scheduled")).isOne();
    assertThat(out.toString()).contains("1  missing", "backfill");

    published("old", daysAgo(0), true);
    assertThat(troubleAfterANight()).isEmpty();
    jdbc.execute(
        "UPDATE reconcile_result SET checked_at = checked_at - interval '3 days' WHERE consumer = 'orders/usage'");
    assertThat(troubleAfterANight()).isEmpty();
  }

  private ConfigurableApplicationContext startAndRecordPairs() {
    ConfigurableApplicationContext pod =
        start("maintain", "twinbox.source=usage", "twinbox.reconcile.scheduled=true");
    eventually().until(() -> count("reconcile_pair WHERE scheduled_since IS NOT NULL") == 1);
    return pod;
  }

  @Test
  void aQueryThatMovesOutOfAHandlersFolderTakesItsFaultAlong() throws IOException {
    query(QUERY);
    findAnOldMissingRow();
    Files.delete(topicDir.resolve("query.sql"));
    queryInItsOwnFolder();
    assertThat(troubleAfterANight()).containsExactly("orders/usage failed needs repair");
  }

  @Test
  void theNightlyRunWaitsForAHoldToEnd() throws IOException {
    row("C-1", "EUR", "10", null, daysAgo(3));
    jdbc.execute(
        """
        UPDATE reconcile_pair SET scheduled_since = now() - interval '3 days';
        INSERT INTO twinbox_tick VALUES ('reconcile', 'ledger', '', '10 4 * * * Etc/UTC', now(), now());
        SELECT twinbox_check_database(NULL, NULL, 'operator')
        """);
    settings.put("twinbox.reconcile.scheduled", "true");
    Environment folder = TopicSettings.read(topicDir, settings);
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    assertThat(reconcile("--scheduled")).isEqualTo(4);
    assertThat(out.toString()).contains("on hold");
    assertThat(count("reconcile_result")).isZero();
    assertThat(rows("overview", "advice")).noneMatch(it -> it.contains("twinbox reconcile"));

    jdbc.execute("UPDATE twinbox_database SET held_at = NULL");
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    assertThat(count("reconcile_result WHERE scheduled")).isOne();
  }
}
