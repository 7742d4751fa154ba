package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.database.SqlResources;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the SQL that keeps stored messages in order, in rare interleavings of transactions. */
class StoredMessagesTest extends TwinboxTest {

  private void store(String key, String dueAt) {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, ordering_key, due_at)
        VALUES ('ledger', '%1$s', '%1$s', '', '{}', '', 0, 'C', %2$s)
        """
            .formatted(key, dueAt));
  }

  private List<String> take() {
    return jdbc.queryForList(
        "SELECT idempotency_key FROM inbox_take('ledger', 10, 1)", String.class);
  }

  /**
   * Applying a message fires a trigger that wakes the next one. Here the next message is stored
   * between the trigger and the commit, so the trigger misses it.
   */
  @Test
  void aMessageIsNotStuckIfItIsStoredWhileThePreviousMessageIsCommitting() throws Exception {
    store("first", "now()");
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement applies = other.createStatement()) {
      other.setAutoCommit(false);
      applies.execute("DELETE FROM transactional_inbox_dead_letter");
      applies.execute("SET CONSTRAINTS ALL IMMEDIATE");
      store("second", "now()");
      assertThat(take()).isEmpty();
      other.commit();
    }

    eventually().until(() -> take().equals(List.of("second")));
  }

  private void applied(String key) {
    // Simulate a pod that deletes the applied message without waking the messages behind it.
    jdbc.update(
        "DELETE FROM transactional_inbox_dead_letter WHERE dead_letter_key = 'key:' || ?", key);
  }

  @Test
  void theNextMessageOfAnOrderingKeyBecomesDueWhenItsPredecessorsAreRemoved() {
    store("first", "'infinity'");
    store("second", "NULL");
    store("third", "NULL");
    store("fourth", "NULL");
    assertThat(take()).isEmpty();

    jdbc.queryForList(
        "SELECT inbox_discard(ARRAY[id], 'test') FROM transactional_inbox_dead_letter WHERE"
            + " idempotency_key = 'second'");
    assertThat(take()).isEmpty();
    applied("first");
    assertThat(take()).containsExactly("third");
    assertThat(take()).as("while it is tried").isEmpty();
    applied("third");
    assertThat(take()).containsExactly("fourth");
  }

  @Test
  void aLeftoverCopyOfAnAppliedMessageDoesNotBlockLaterMessagesForever() {
    store("left over", "'infinity'");
    store("second", "NULL");
    jdbc.execute("INSERT INTO transactional_inbox VALUES ('ledger', 'left over')");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET attempts = 10 WHERE due_at = 'infinity'");
    String wake =
        SqlResources.read("sql/consume/wake.sql")
            .replace(":#${properties:twinbox.consumer}", "'ledger'");
    assertThat(jdbc.update(wake)).isOne();
    assertThat(take()).containsExactly("left over");

    jdbc.execute("ALTER TABLE transactional_inbox_dead_letter DISABLE TRIGGER USER");
    applied("left over");
    assertThat(take()).isEmpty();
    assertThat(jdbc.update(wake)).isOne();
    assertThat(take()).containsExactly("second");
  }

  /** Only an operator may retry a dead letter, because it may lack a valid message key. */
  @Test
  void applyingAMessageDoesNotRetryTheDeadLetterQueuedBehindIt() {
    store("first", "now()");
    store("dead", "'infinity'");
    store("third", "NULL");

    assertThat(
            jdbc.queryForList(
                "SELECT idempotency_key FROM inbox_take('ledger', 10, 10)", String.class))
        .containsExactly("first");
    applied("first");
    assertThat(take()).isEmpty();
    applied("dead");
    assertThat(take()).containsExactly("third");
  }

  @Test
  void checkingMessageOrderDoesNotScanTheBacklogOfOtherOrderingKeys() throws Exception {
    store("dead", "'infinity'");
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, ordering_key, due_at)
        SELECT 'ledger', i, i, '', '{}', '', 0, 'C', NULL FROM generate_series(1, 5000) AS i;
        ANALYZE transactional_inbox_dead_letter
        """);
    try (Connection connection = dataSource(databaseUrl).getConnection()) {
      connection.setAutoCommit(false);
      JdbcTemplate consumer = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
      // Run the statement more than ten times, so that PostgreSQL switches to its cached plan.
      for (int i = 0; i < 20; i++) {
        consumer.queryForMap(
            SqlResources.read("sql/consume/take-key-in-order.sql"), "ledger", "fresh " + i, "D");
      }

      assertThat(
              consumer.queryForObject(
                  "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'transactional_inbox_dead_letter'",
                  Long.class))
          .isLessThan(100);
    }
  }

  /** The 600 failures simulate an outage of several days. */
  @Test
  void aReplayedDeadLetterKeepsBeingRetriedDuringAnOutage() {
    store("dead", "'infinity'");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET attempts = 10, failures = 600, replay = true");
    String fails =
        SqlResources.read("sql/consume/record-failure.sql")
            .replace(":#${properties:twinbox.consume.max-attempts}", "10")
            .replace(":#id", "(SELECT id FROM transactional_inbox_dead_letter)")
            .replace(":#maxFailures", "1000")
            .replace(":#minPause", "0")
            .replace(":#dead", "false")
            .replace(":#keyAssigned", "false")
            .replace(":#waitsForLock", "false")
            .replace(":#attempts", "0")
            .replace(":#reason", "'The connection was lost'");
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(take()).containsExactly("dead");
      jdbc.queryForList(fails);
      assertThat(count("inbox_failing")).isOne();
      jdbc.execute("UPDATE transactional_inbox_dead_letter SET due_at = now()");
    }
  }

  @Test
  void aMessageThatCrashesItsProcessIsADeadLetterAfterItsLastAttempt() {
    store("killer", "now()");
    for (int attempt = 1; attempt <= 10; attempt++) {
      assertThat(take()).containsExactly("killer");
      assertThat(count("inbox_dead")).as("during the attempt").isZero();
      // Skip the minute or two until the message is due again.
      jdbc.execute(
          "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE due_at < 'infinity'");
    }

    assertThat(take()).isEmpty();
    assertThat(count("inbox_dead WHERE attempts = 10")).isOne();
  }
}
