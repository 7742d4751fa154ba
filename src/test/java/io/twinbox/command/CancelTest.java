package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.command.cli.Databases;
import io.twinbox.testing.Manual;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CancelTest extends HeldDatabaseTestBase {

  private static final String CANCEL = "SELECT outbox_cancel('orders', 'a')";
  private static final String PUT = "SELECT outbox_put('orders', 'x', event_key => 'a')";
  private static final String MOVE = "SELECT outbox_move_due('orders')";

  private static String schedule(String delay) {
    return "SELECT outbox_schedule('orders', 'x', event_key => 'a', due_at => now() + '%s')"
        .formatted(delay);
  }

  private void neverRestored() {
    jdbc.execute("DELETE FROM twinbox_database");
  }

  private void clear() {
    jdbc.execute(
        "DELETE FROM pubsub_outbox_queue; DELETE FROM pubsub_outbox; DELETE FROM pubsub_outbox_done; DELETE FROM pubsub_outbox_scheduled; DELETE FROM produce_changed");
  }

  private static String query(Connection session, String sql) {
    return Databases.jdbc(session).queryForObject(sql, Map.of(), String.class);
  }

  private Connection begin(String isolation) throws SQLException {
    Connection session = dataSource(databaseUrl).getConnection();
    session.setAutoCommit(false);
    Databases.jdbc(session)
        .getJdbcOperations()
        .execute("SET TRANSACTION ISOLATION LEVEL %s; SELECT 1".formatted(isolation));
    return session;
  }

  private boolean cancel() throws SQLException {
    try (Connection session = dataSource(databaseUrl).getConnection()) {
      query(session, "SELECT set_config('role', 'twinbox_emit', false)");
      return query(session, CANCEL).equals("t");
    }
  }

  private String warningOf(String sql) throws SQLException {
    try (Connection session = dataSource(databaseUrl).getConnection();
        Statement statement = session.createStatement()) {
      statement.execute("SET ROLE twinbox_consume;" + sql);
      SQLWarning warning = statement.getWarnings();
      return warning == null ? "" : warning.getMessage();
    }
  }

  @Test
  void aCancelledEventIsNeverEmittedAndCancellingItAgainStillReturnsTrue() throws SQLException {
    neverRestored();
    assertThat(cancel()).as("an unknown key").isFalse();
    jdbc.execute(schedule("0"));

    assertThat(cancel()).isTrue();
    assertThat(cancel()).isTrue();

    jdbc.execute("SELECT outbox_republish(array_agg(id), 'by mistake') FROM pubsub_outbox");
    jdbc.execute(String.join(";", PUT, schedule("0"), MOVE));
    assertThat(count("pubsub_outbox_queue") + count("twinbox_audit")).isZero();
    jdbc.execute(String.join(";", "DELETE FROM pubsub_outbox", PUT, schedule("0"), MOVE));
    assertThat(cancel()).as("after the payload's retention").isTrue();
    assertThat(count("pubsub_outbox_queue")).isZero();
  }

  @Test
  void aScheduledEventCannotBeCancelledOnceItIsInTheOutbox() throws SQLException {
    neverRestored();
    jdbc.execute(schedule("1 day") + ";" + PUT);

    assertThat(cancel()).isFalse();
    assertThat(count("pubsub_outbox_queue")).isOne();
    jdbc.execute(
        "SELECT outbox_discard(array_agg(id), 'cancelled') FROM pubsub_outbox; DELETE FROM pubsub_outbox");
    assertThat(cancel()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  @Tag("slow")
  void ifCancellingAndEmittingAnEventRaceOnlyTheFirstSucceeds(String isolation)
      throws SQLException {
    neverRestored();
    for (List<String> race :
        List.of(
            List.of(MOVE, CANCEL),
            List.of(PUT, CANCEL),
            List.of(CANCEL, PUT),
            List.of(CANCEL, CANCEL))) {
      clear();
      jdbc.execute(schedule("0"));
      boolean isCancelled = race.get(0).equals(CANCEL);
      try (Connection first = begin(isolation);
          Connection second = begin(isolation)) {
        query(first, race.get(0));
        CompletableFuture<String> answer =
            CompletableFuture.supplyAsync(() -> query(second, race.get(1)));
        awaitBlockedSessions(1);
        jdbc.execute(MOVE);
        first.commit();

        if (isolation.equals("READ COMMITTED")) {
          assertThat(answer.join()).as("%s", race).isNotEqualTo(isCancelled ? "f" : "t");
          second.commit();
        } else {
          assertThatThrownBy(answer::join).hasMessageContaining("could not serialize");
        }
      }
      assertThat(cancel()).as("%s", race).isEqualTo(isCancelled);
      assertThat(count("pubsub_outbox_queue")).isEqualTo(isCancelled ? 0 : 1);
    }
  }

  @Test
  void theDocumentedSqlCannotRescheduleAReminderThatWasAlreadyEmitted() {
    neverRestored();
    jdbc.execute("CREATE TABLE invoice AS SELECT 'INV-7' AS invoice_id, 1 AS reminder_revision");
    jdbc.execute(Manual.block("emit-from-a-service", "Schedule an event", "sql"));
    String move = Manual.block("emit-from-a-service", "Move an event", "sql");

    assertThat(jdbc.queryForList(move)).hasSize(1);
    assertThat(jdbc.queryForList(move)).hasSize(1);
    jdbc.execute(
        "UPDATE pubsub_outbox_scheduled SET due_at = now(); SELECT outbox_move_due('reminders')");
    assertThat(jdbc.queryForList(move)).isEmpty();

    assertThat(
            jdbc.queryForList(
                "SELECT event_key FROM pubsub_outbox JOIN pubsub_outbox_queue USING (seq)",
                String.class))
        .containsExactly("INV-7/reminder-3");
    assertThat(count("pubsub_outbox_scheduled") + count("produce_changed")).isZero();
  }

  @Test
  void theDocumentedSqlChangesNothingBeforeTheReminderIsScheduled() {
    neverRestored();
    jdbc.execute("CREATE TABLE invoice AS SELECT 'INV-7' AS invoice_id, 1 AS reminder_revision");
    String move = Manual.block("emit-from-a-service", "Move an event", "sql");

    assertThat(jdbc.queryForList(move)).isEmpty();
    assertThat(count("invoice WHERE reminder_revision = 1")).isOne();

    jdbc.execute(Manual.block("emit-from-a-service", "Schedule an event", "sql"));
    assertThat(jdbc.queryForList(move)).hasSize(1);
    assertThat(jdbc.queryForList("SELECT event_key FROM pubsub_outbox_scheduled", String.class))
        .containsExactly("INV-7/reminder-2");
  }

  @Test
  @Tag("slow")
  void concurrentMovesWithTheDocumentedSqlLeaveOneReminder() throws SQLException {
    neverRestored();
    jdbc.execute("CREATE TABLE invoice AS SELECT 'INV-7' AS invoice_id, 1 AS reminder_revision");
    jdbc.execute(Manual.block("emit-from-a-service", "Schedule an event", "sql"));
    String move = Manual.block("emit-from-a-service", "Move an event", "sql");

    try (Connection first = begin("READ COMMITTED")) {
      query(first, move);
      CompletableFuture<?> second = CompletableFuture.runAsync(() -> jdbc.execute(move));
      awaitBlockedSessions(1);
      first.commit();
      second.join();
    }

    assertThat(jdbc.queryForList("SELECT event_key FROM pubsub_outbox_scheduled", String.class))
        .containsExactly("INV-7/reminder-3");
    assertThat(count("invoice WHERE reminder_revision = 3")).isOne();
  }

  @Test
  void schedulingAnEventAgainForAMuchLaterTimeRaisesTheAlarmOfAChangedRow() throws SQLException {
    neverRestored();
    assertThat(warningOf(schedule("0")) + warningOf(schedule("23 hours"))).isEmpty();
    assertThat(count("produce_changed")).isZero();
    assertThat(warningOf(schedule("25 hours"))).contains("has no effect");
    assertThat(count("produce_changed_summary() WHERE advice LIKE '%another time%'")).isOne();
    jdbc.execute("TRUNCATE produce_changed");
    jdbc.execute(MOVE);
    assertThat(warningOf(schedule("0")) + warningOf(PUT)).isEmpty();
    assertThat(count("produce_changed")).isZero();

    assertThat(warningOf(schedule("30 days"))).contains("has no effect");
    assertThat(count("produce_changed_summary() WHERE advice LIKE '%scheduled again%'")).isOne();
    assertThat(count("pubsub_outbox_scheduled")).isZero();

    for (String again : List.of(schedule("0"), PUT)) {
      clear();
      jdbc.execute(schedule("1 day") + ";" + CANCEL);
      assertThat(
              warningOf(
                  "SET twinbox.doubt = '{\"outbox_doubt\": \"2026-01-01T00:00:00Z\"}';" + again))
          .isEmpty();
      assertThat(warningOf(again)).contains("has no effect");
      assertThat(count("produce_changed")).isOne();
    }
  }

  @Test
  @Tag("slow")
  void theReconcileCommandReportsAnAttemptToScheduleACancelledEventAgain() {
    neverRestored();
    jdbc.execute(schedule("1 day") + ";" + CANCEL);
    assertThat(run("reconcile", "--final")).as("%s", out).isZero();

    jdbc.execute(schedule("2 days"));
    assertThat(run("reconcile")).isOne();
    assertThat(out.toString()).contains("accept-changed");
  }

  @Test
  void schedulingAnAlreadyEmittedEventIsReportedEvenUnderSerializableIsolation()
      throws SQLException {
    neverRestored();
    jdbc.execute(PUT);
    try (Connection session = begin("SERIALIZABLE")) {
      query(session, schedule("1 microsecond"));
      session.commit();
    }

    jdbc.execute(MOVE);

    assertThat(count("produce_changed WHERE refused_due_at IS NOT NULL")).isOne();
  }

  @Test
  @Tag("slow")
  void afterARestoreOnlyAnOperatorCanCancelAnEventThatMayHaveBeenEmitted() throws SQLException {
    assertThat(
            warningOf(
                String.join(
                    ";", schedule("14 days"), schedule("20 days"), CANCEL, schedule("14 days"))))
        .isEmpty();
    assertThat(cancel()).isTrue();
    assertThat(run("restore")).isZero();
    String listCancelled =
        out.toString()
            .lines()
            .filter(line -> line.contains("is_cancelled"))
            .findAny()
            .orElseThrow();
    Object id = jdbc.queryForMap(listCancelled).get("id");
    clear();

    jdbc.execute(schedule("30 minutes"));
    assertThat(warningOf(CANCEL)).contains("may have been emitted");
    repair("restore");
    assertThat(cancel()).isFalse();
    repair("outbox-discard --ids=" + id);
    assertThat(cancel()).isTrue();
  }
}
