package io.twinbox.consume;

import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.database.SqlResources;
import io.twinbox.route.RunMode;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Begins and ends the transaction in which a handler runs. The consumer's advisory lock is its
 * turn: a message that runs alone holds it exclusively, and serializable ones otherwise share it.
 *
 * @param key the two numbers of the advisory lock
 * @param losses how often in a row the message has lost a conflict
 */
record Turn(RunMode handler, String key, int losses) implements GuardedTransactionManager.Frame {

  private static final int LOSSES_UNTIL_ALONE = 3;

  /** A message that loses although it runs alone conflicts with an application. */
  private static final int LOSSES_UNTIL_TABLES_ARE_LOCKED = 6;

  private static final String RELOADED = SqlResources.read("sql/consume/reloaded-tables.sql");

  private boolean isSerializable() {
    return handler.mode() == Mode.SERIALIZABLE;
  }

  boolean isAlone() {
    return handler.mode() == Mode.ONE_AT_A_TIME
        || (isSerializable() && losses >= LOSSES_UNTIL_ALONE);
  }

  @Override
  public void begin(Connection transaction) throws SQLException {
    // A serializable transaction takes its snapshot with its first SELECT, before that waits. So
    // wait for the turn in an earlier transaction, and let the session hold it in between.
    boolean waitsFirst = isSerializable() && isAlone();
    List<String> sql = new ArrayList<>();
    if (waitsFirst) {
      sql.add(
          "SET LOCAL lock_timeout = 0; SELECT pg_advisory_lock(%s); COMMIT; BEGIN".formatted(key));
    }
    if (isSerializable()) {
      sql.add("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
    }
    if (waitsFirst && losses >= LOSSES_UNTIL_TABLES_ARE_LOCKED) {
      lock(sql, handler.contestedTables(), "EXCLUSIVE");
    }
    lock(sql, handler.readTables(), "ACCESS SHARE");
    if (isSerializable() || isAlone()) {
      sql.add(
          "SET LOCAL lock_timeout = 0; SELECT pg_advisory_xact_lock%s(%s)"
              .formatted(isAlone() ? "" : "_shared", key));
    }
    if (waitsFirst) {
      sql.add("SELECT pg_advisory_unlock(%s)".formatted(key));
    }
    try {
      execute(transaction, sql);
    } catch (SQLException e) {
      if (waitsFirst && !transaction.isClosed()) {
        execute(transaction, List.of("ROLLBACK", "SELECT pg_advisory_unlock_all()"));
      }
      throw e;
    }
  }

  /** Here, no handler can catch a timeout. PostgreSQL has quoted the names. */
  private static void lock(List<String> sql, List<String> tables, String mode) {
    if (!tables.isEmpty()) {
      sql.add(
          "SET LOCAL lock_timeout = %d; LOCK TABLE %s IN %s MODE"
              .formatted(LockWaits.MAX_WAIT_IN_TURN.toMillis(), String.join(", ", tables), mode));
    }
  }

  private static void execute(Connection transaction, List<String> sql) throws SQLException {
    if (!sql.isEmpty()) {
      try (PreparedStatement all = transaction.prepareStatement(String.join(";", sql))) {
        all.execute();
      }
    }
  }

  @Override
  public void beforeCommit(Connection transaction) throws SQLException {
    if (!isSerializable() || !handler.readsOtherTables()) {
      return;
    }
    try (PreparedStatement check = transaction.prepareStatement(RELOADED)) {
      check.execute();
      check.getMoreResults();
      ResultSet reloaded = check.getResultSet();
      if (reloaded.next()) {
        throw new SQLException(
            "%s was reloaded while the handler ran, and may have looked empty"
                .formatted(reloaded.getString(1)),
            "40001");
      }
    }
  }
}
