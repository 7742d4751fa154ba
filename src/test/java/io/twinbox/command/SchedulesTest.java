package io.twinbox.command;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.TopicSettings;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import io.twinbox.local.bigquery.FaultPoints;
import io.twinbox.produce.ProduceTicks;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.apache.camel.ProducerTemplate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

@Tag("slow")
class SchedulesTest extends TotalsTestBase {

  private static final String RARELY = "twinbox.produce.schedule=7 5 28 2 * UTC";
  private static final String MISS_TICK = "UPDATE twinbox_tick SET due_at = now() - interval '2 h'";

  @Test
  void aScheduledRunThatAPauseInterruptedIsRepeatedAfterResuming() throws Exception {
    topicFile("query.sql", QUERY);
    row("C-1", "EUR", "1", null, daysAgo(1));
    ConfigurableApplicationContext pod;
    try (Connection gate = jdbc.getDataSource().getConnection()) {
      gate.setAutoCommit(false);
      gate.createStatement().execute("LOCK produce_watermark IN SHARE MODE");
      pod =
          start(
              "produce",
              "twinbox.produce.interval=schedule",
              "twinbox.consume.lock-timeout=1h",
              emulator());
      awaitBlockedSessions(1);
      jdbc.execute("SELECT twinbox_pause('produce', 'orders', 'a test')");
      pod.getBean("producePause", Pause.class).refresh();
    }
    eventually().until(() -> count("twinbox_tick WHERE attempts = 0") == 1);
    assertThat(count("pubsub_outbox")).isZero();

    jdbc.execute("DELETE FROM twinbox_pause");
    Pause pause = pod.getBean("producePause", Pause.class);
    pause.refresh();
    pod.getBean(ProduceTicks.class).runIfDue(pod.getBean(ProducerTemplate.class), pause);

    eventually().until(() -> count("pubsub_outbox") == 1);
  }

  @Test
  void aQueryThatMissedItsScheduledRunIsReportedAsDelayedUntilARunSucceeds() throws Exception {
    topicFile("query.sql", QUERY);
    ConfigurableApplicationContext maintain = start("maintain", RARELY);
    eventually().until(() -> count("produce_schedule WHERE due_at > now()") == 1);
    stop(maintain);
    assertThat(source()).containsExactly("next run ok");

    jdbc.execute(MISS_TICK);
    assertThat(source()).containsExactly("next run delayed");
    assertThat(overdueSeconds()).isGreaterThan(7200);

    jdbc.execute("SELECT twinbox_pause('produce', 'orders', 'a test')");
    assertThat(produce(RARELY)).isOne();
    jdbc.execute("DELETE FROM twinbox_pause");
    assertThat(produce(RARELY)).isZero();
    jdbc.execute("UPDATE produce_run SET finished_at = now() - interval '20 days'");
    assertThat(source()).containsExactly("last run ok", "next run ok");
    assertThat(overdueSeconds()).isZero();
  }

  @Test
  void aQueryThatRunsOnlyOnDemandIsNeverReportedAsOverdue() throws Exception {
    topicFile("query.sql", QUERY);
    assertThat(produce("twinbox.produce.schedule=on-demand")).isZero();
    jdbc.execute("UPDATE produce_run SET finished_at = now() - interval '20 days'");
    assertThat(source()).containsExactly("last run ok", "next run ok");
    assertThat(overdueSeconds()).isZero();

    topicFile("query.sql", QUERY.replace("usage", "missing"));
    assertThat(produce("twinbox.produce.schedule=on-demand")).isOne();
    assertThat(source()).contains("last run failed needs repair");
  }

  @Test
  void aQueryThatIsRemovedFromAFolderWithAHandlerIsNotRunningUntilItIsRetired() throws Exception {
    String onDemand = "twinbox.produce.schedule=on-demand";
    String passTime =
        """
        UPDATE twinbox_tick SET seen_at = now() - interval '1 h';
        UPDATE produce_run SET started_at = now() - interval '1 h'
        """;
    topicFile("query.sql", QUERY);
    assertThat(produce(onDemand)).isZero();
    jdbc.execute(passTime);
    assertThat(count("twinbox_part WHERE is_missing")).as("never deployed").isZero();

    ConfigurableApplicationContext maintain = start("maintain", onDemand);
    eventually().until(() -> count("twinbox_tick WHERE is_watched") == 1);
    stop(maintain);
    jdbc.execute(passTime);
    assertThat(rows("overview", "step", "state", "health"))
        .contains("BigQuery not running delayed");

    repair("retire --name=orders/orders-source");
    assertThat(rows("overview", "step")).doesNotContain("BigQuery");
  }

  @Test
  void theNightlyReconcileRunsOnceAndIsRetriedAfterADatabaseOutage() {
    row("C-1", "EUR", "1", "1", daysAgo(3));
    runConsumerSince(daysAgo(10));
    settings.put("twinbox.reconcile.scheduled", true);
    Environment folder = TopicSettings.read(topicDir, settings);
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());

    jdbc.execute(MISS_TICK);
    settings.put("spring.datasource.url", databaseUrl.replaceFirst("(:\\d+/)", "$1missing"));
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    assertThat(count("reconcile_result")).isZero();

    settings.put("spring.datasource.url", databaseUrl);
    for (int minute = 0; minute < 2; minute++) {
      jdbc.execute("UPDATE twinbox_tick SET leased_until = now()");
      NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    }
    assertThat(
            jdbc.queryForList("SELECT result FROM reconcile_result WHERE scheduled", String.class))
        .containsExactly("balanced");
  }

  @Test
  void theTimeoutOfTheNightlyReconcileCoversAllItsStatementsTogether() throws Exception {
    String slow = "SELECT 1 AS total FROM pg_sleep(2) WHERE CAST(:since AS timestamptz) < :until";
    Files.delete(topicDir.resolve("revenue.totals.bigquery.sql"));
    topicFile("revenue.totals.expected.sql", slow);
    topicFile("revenue.totals.postgres.sql", slow);

    assertThatTheNightlyReconcileTimesOut();
  }

  @Test
  void aBigQueryJobGetsOnlyTheTimeThatTheNightlyReconcileHasLeft() throws IOException {
    row("C-1", "EUR", "1", "1", daysAgo(3));
    bigQuery.faults().queryDuration(Patience.LIMIT);

    assertThatTheNightlyReconcileTimesOut();

    // The job counts towards the daily limit. A busy machine may not get as far as starting it.
    assertThat(count("reconcile_result WHERE bytes_billed > 0"))
        .isEqualTo(Math.min(1, bigQuery.faults().calls(FaultPoints.Call.QUERY_RESULTS)));
    assertThat(bigQuery.faults().calls(FaultPoints.Call.TABLE_DATA)).isZero();
  }

  private void assertThatTheNightlyReconcileTimesOut() throws IOException {
    runConsumerSince(daysAgo(10));
    settings.put("twinbox.reconcile.scheduled", true);
    settings.put("twinbox.reconcile.timeout", "3s");
    Environment folder = TopicSettings.read(topicDir, settings);
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    jdbc.execute(MISS_TICK);

    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());

    assertThat(rows("overview --consumer=ledger", "health", "error"))
        .anyMatch(row -> row.contains("took longer than twinbox.reconcile.timeout"));
  }

  @Test
  void aRequestedReconcileSaysWhatEachPairOfTotalsHasCompared() throws Exception {
    for (String side : List.of(".totals.bigquery.sql", ".totals.postgres.sql")) {
      Files.copy(topicDir.resolve("revenue" + side), topicDir.resolve("tax" + side));
    }
    row("C-1", "EUR", "1", "1", daysAgo(3));
    runConsumerSince(daysAgo(10));
    Environment folder = TopicSettings.read(topicDir, settings);
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    jdbc.execute("INSERT INTO twinbox_request VALUES (1, 'reconcile', 'ledger')");

    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());

    List<String> compared =
        jdbc.query(
            "SELECT name, since, until FROM reconcile_result WHERE name <> '' ORDER BY name",
            (row, number) ->
                "Balanced: %s, from %s until %s."
                    .formatted(
                        row.getString("name"),
                        row.getTimestamp("since").toInstant(),
                        row.getTimestamp("until").toInstant()));
    assertThat(compared).hasSize(2);
    assertThat(jdbc.queryForObject("SELECT summary FROM twinbox_request", String.class))
        .isEqualTo(String.join(" ", compared));
  }

  @Test
  void aBackfillWorksForAUserWhoMayNotWriteToTheAuditTrail() throws Exception {
    jdbc.execute(SqlResources.read("sql/roles/create-roles.sql"));
    jdbc.execute(SqlResources.read("sql/schema/R__roles.sql"));
    jdbc.execute("CREATE ROLE backfiller LOGIN PASSWORD 'p' IN ROLE twinbox_produce");
    topicFile("query.sql", QUERY);
    row("C-1", "EUR", "1", null, daysAgo(1));

    start(
        "produce",
        emulator(),
        "twinbox.produce.until=" + now,
        "twinbox.migrations=wait",
        "spring.datasource.username=backfiller",
        "spring.datasource.password=p");

    assertThat(count("pubsub_outbox")).isOne();
    assertThat(count("twinbox_audit")).isZero();
  }

  @Test
  void aNightlyReconcileFindsMissingEventsEvenIfItHasNoAmountsToCompare() throws Exception {
    Files.delete(topicDir.resolve("revenue.totals.bigquery.sql"));
    Files.delete(topicDir.resolve("revenue.totals.postgres.sql"));
    runConsumerSince(daysAgo(10));
    jdbc.execute("INSERT INTO transactional_inbox VALUES ('ledger', 'from another outbox')");
    assertThat(reconcile("--scheduled")).as("%s", out).isEqualTo(4);
    published("applied", daysAgo(3), true);
    assertThat(reconcile("--scheduled")).as("%s", out).isZero();
    assertThat(rows("overview --consumer=ledger", "state")).contains("no faults");
    published("lost", daysAgo(2), false);
    assertThat(reconcile("--scheduled")).isOne();
    assertThat(metric("reconcile", "failed")).containsExactly("1");

    topicFile("topic.properties", "topic.name=orders\ntwinbox.source=orders-source");
    topicFile("query.sql", QUERY);
    row("C-1", "EUR", "1", null, daysAgo(1));
    assertThat(produce(RARELY)).isZero();
    row("late", "EUR", "1", null, daysAgo(3));
    settings.put("twinbox.reconcile.scheduled", true);
    Environment folder = TopicSettings.read(topicDir, settings);
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());
    jdbc.execute(MISS_TICK);
    NightlyReconcile.runIfDue(folder, jdbc.getDataSource());

    assertThat(rows("overview", "name", "health", "error"))
        .anyMatch(
            row -> row.startsWith("orders/orders-source needs repair Some events need a repair"));
  }

  /** Runs the command {@code produce} without letting it exit this JVM. Returns the exit code. */
  private int produce(String schedule) {
    List<String> all = new ArrayList<>(List.of(schedule, emulator()));
    Commands.line(
            TopicSettings.read(topicDir, settings),
            options -> List.of(options).forEach(option -> all.add(option.substring(2))),
            null)
        .execute("produce");
    ConfigurableApplicationContext job = start("", all.toArray(String[]::new));
    int exitCode = job.getBean(ExitCodeGenerator.class).getExitCode();
    stop(job);
    return exitCode;
  }

  private String emulator() {
    return "bigquery.emulator.host=" + bigQuery.url();
  }

  private double overdueSeconds() {
    return Double.parseDouble(metric("produce", "overdue_seconds").get(0));
  }

  private List<String> source() throws Exception {
    return rows("overview", "state", "health").stream()
        .filter(row -> row.contains(" run "))
        .toList();
  }
}
