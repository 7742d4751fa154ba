package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.pubsub.LocalPubSubFaults;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;

/** Two dispatchers that are killed, frozen and stopped, and a database that crashes. */
@Tag("slow")
class DispatchProcessTest extends OutboxTestBase {

  /** One test, because starting processes takes most of the time. */
  @Test
  void dispatchersShareTheWorkAndTakeOverFromOneThatFails() throws Exception {
    try (TwinboxProcess first = dispatcher("first").ready()) {
      freezeWhilePublishing(first);
      // Its claims time out while the second one starts.
      try (TwinboxProcess second = dispatcher("second")) {
        frozenProcessIsReplacedAndChangesNothingWhenItWakes(first);
        runningProcessesPublishEachEventOnce();
        killedProcessPublishesAgainOnlyWhatWasInFlight(second, first);
      }
      crashOfTheDatabaseLosesNoEvent();
      stoppedProcessFinishesItsCalls(first);
    }
  }

  private void freezeWhilePublishing(TwinboxProcess frozen) {
    LocalPubSubFaults.Hold calls = pubSub.faults().holdPublishWhen(message -> true);
    insert(100, null);
    insert(100, "frozen");
    awaitTwoClaims(calls);
    frozen.signal("STOP");
    calls.close();
  }

  private void frozenProcessIsReplacedAndChangesNothingWhenItWakes(TwinboxProcess frozen) {
    awaitEmptyQueue();
    List<String> messageIds = messageIds();
    assertThat(messageIds).hasSize(200);
    int logged = frozen.output().length();
    frozen.signal("CONT");
    // It has lost its claims, or its calls took too long.
    eventually()
        .until(
            () -> frozen.output().substring(logged).matches("(?s).*(Retrying|Cannot publish).*"));
    assertThat(messageIds()).isEqualTo(messageIds);
    emptyOutbox();
  }

  private void runningProcessesPublishEachEventOnce() throws SQLException {
    try (Connection blocker = dataSource(databaseUrl).getConnection()) {
      blocker.setAutoCommit(false);
      blocker.createStatement().execute("LOCK TABLE pubsub_outbox_done IN SHARE MODE");
      jdbc.execute(insertSql(8_500, null) + insertSql(500, "shared"));
      // Each process has published two claims without a key, and one of them the events with the
      // key.
      awaitBlockedSessions(5);
    }

    awaitEmptyQueue();
    assertPublishedOnce(9_000);
    assertOrderedWithinKeys();
    emptyOutbox();
  }

  private void killedProcessPublishesAgainOnlyWhatWasInFlight(
      TwinboxProcess killed, TwinboxProcess other) {
    other.signal("STOP");
    insert(100, null);
    awaitEmptyQueue();
    LocalPubSubFaults.Hold calls = pubSub.faults().holdPublishWhen(message -> true);
    insert(5_000, null);
    insert(100, "killed");
    eventually().until(() -> calls.calls() >= 5);
    long inFlight = claimed();
    killed.kill9();
    calls.close();
    other.signal("CONT");

    awaitEmptyQueue();
    Map<UUID, Long> publications = publications();
    assertThat(publications).hasSize(5_200);
    assertThat(publications.values().stream().filter(times -> times == 2))
        .hasSize((int) inFlight)
        .hasSizeLessThan(5_000);
    assertOrderedWithinKeys();
    emptyOutbox();
  }

  /** PostgreSQL ends all sessions and recovers from its log if one of its processes is killed. */
  private void crashOfTheDatabaseLosesNoEvent() {
    LocalPubSubFaults.Hold calls = pubSub.faults().holdPublishWhen(message -> true);
    insert(100, null);
    insert(100, "crash");
    awaitTwoClaims(calls);
    jdbc.execute("CHECKPOINT");
    long session =
        jdbc.queryForObject(
            "SELECT min(pid) FROM pg_stat_activity WHERE state = 'idle in transaction'",
            Long.class);
    try {
      // The server may run in a container, where processes have other numbers.
      jdbc.execute("COPY (SELECT) TO PROGRAM 'kill -9 " + session + "'");
    } catch (DataAccessException e) {
      // This session has ended, too.
    }
    eventually().ignoreExceptions().until(() -> count("pubsub_outbox_queue") == 200);
    calls.close();

    awaitEmptyQueue();
    assertThat(publications()).hasSize(200);
    assertOrderedWithinKeys();
    emptyOutbox();
  }

  private void stoppedProcessFinishesItsCalls(TwinboxProcess stopped) {
    LocalPubSubFaults.Hold calls = pubSub.faults().holdPublishWhen(message -> true);
    insert(5_000, null);
    eventually().until(() -> calls.calls() >= 4);
    long inFlight = claimed();
    stopped.sigterm();
    eventually().until(() -> stopped.output().contains("shutting down"));
    calls.close();

    assertThat(stopped.exitCode(Patience.LIMIT)).isEqualTo(143);
    long done = count("pubsub_outbox_done");
    assertThat(done).isGreaterThanOrEqualTo(inFlight);
    assertPublishedOnce(done);
    assertThat(count("pubsub_outbox_status WHERE state = 'due'")).isEqualTo(5_000 - done);
  }

  /** There may be more calls: two threads can share the events, and a slow call is repeated. */
  private static void awaitTwoClaims(LocalPubSubFaults.Hold calls) {
    eventually().untilAsserted(() -> assertThat(calls.calls()).isGreaterThanOrEqualTo(2));
  }

  private List<String> messageIds() {
    return jdbc.queryForList("SELECT message_id FROM pubsub_outbox_done ORDER BY id", String.class);
  }
}
