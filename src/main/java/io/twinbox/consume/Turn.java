package io.twinbox.consume;

import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.database.SqlResources;
import io.twinbox.route.RunMode;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How the transaction in which a handler runs begins and ends. The consumer's advisory lock is its
 * turn: a message that runs alone holds it exclusively, and serializable ones otherwise share it.
 *
 * @param key the two numbers of the advisory lock
 * @param locksTables whether it keeps an application's writes out of the handler's tables
 */
record Turn(RunMode handler, String key, boolean isAlone, boolean locksTables)
    implements GuardedTransactionManager.Frame {

  /** A message then asks again. A frozen process does not, and so gives up its place. */
  static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private static final String RELOADED = SqlResources.read("sql/consume/reloaded-tables.sql");

  boolean isSerializable() {
    return handler.mode() == Mode.SERIALIZABLE;
  }

  boolean waits() {
    return isAlone || isSerializable();
  }

  /** Returns the statements that have to precede the transaction's first one. */
  List<String> opening() {
    String lock = "%s(%s)".formatted(isAlone ? "" : "_shared", key);
    List<String> sql = new ArrayList<>();
    if (waits()) {
      // The snapshot and now() must not be older than the end of the wait. So wait in an earlier
      // transaction, and let the session hold the turn in between.
      sql.add(
          "SELECT set_config('lock_timeout', '%d', true), pg_advisory_lock%s"
              .formatted(MAX_WAIT.toMillis(), lock));
      sql.add("COMMIT");
      sql.add(isSerializable() ? "BEGIN ISOLATION LEVEL SERIALIZABLE" : "BEGIN");
    }
    lock(sql, locksTables ? handler.contestedTables() : List.of(), "EXCLUSIVE");
    lock(sql, handler.readTables(), "ACCESS SHARE");
    if (waits()) {
      sql.add(
          "SELECT set_config('lock_timeout', '0', true), pg_advisory_xact_lock%1$s, pg_advisory_unlock%1$s"
              .formatted(lock));
    }
    return sql;
  }

  /** Here, no handler can catch a timeout. PostgreSQL has quoted the names. */
  private static void lock(List<String> sql, List<String> tables, String mode) {
    if (!tables.isEmpty()) {
      sql.add("SET LOCAL lock_timeout = " + LockWaits.MAX_WAIT_IN_TURN.toMillis());
      sql.add("LOCK TABLE %s IN %s MODE".formatted(String.join(", ", tables), mode));
    }
  }

  @Override
  public void begin(Connection transaction) {
    // The opening goes out with the statement that takes the key. See Turns.open.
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
