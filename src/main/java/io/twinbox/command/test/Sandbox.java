package io.twinbox.command.test;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.postgresql.PGConnection;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * A database where nothing is committed. Everything runs in one transaction, which PostgreSQL
 * itself refuses to commit, whoever asks for it.
 */
final class Sandbox implements AutoCloseable {

  private static final String ENDED =
      "The handler has ended its transaction, for example with a commit in a bean. Nothing was"
          + " committed here. In production, it would separate the event's effect from its key in"
          + " the inbox. Leave commit and rollback to Twinbox.";

  final SingleConnectionDataSource connection;
  final NamedParameterJdbcTemplate jdbc;
  private boolean hasEnded;

  Sandbox(DataSource server, String lockTimeout) throws SQLException {
    Connection target = server.getConnection();
    // Disable server-side prepared statements, which would refer to tables that were rolled back.
    target.unwrap(PGConnection.class).setPrepareThreshold(0);
    target.setAutoCommit(false);
    connection = new SingleConnectionDataSource(target, true);
    jdbc = new NamedParameterJdbcTemplate(connection);
    execute(SqlResources.read("sql/commands/test/never-commit.sql"));
    strings("SELECT set_config('lock_timeout', :timeout, true)", Map.of("timeout", lockTimeout));
  }

  void execute(String sql) {
    jdbc.getJdbcOperations().execute(sql);
  }

  List<String> strings(String sql, Map<String, ?> parameters) {
    return jdbc.queryForList(sql, parameters, String.class);
  }

  /**
   * Runs the work, and rolls back what it has written.
   *
   * @throws IllegalArgumentException if this or earlier work has ended the transaction
   */
  <T> T undo(Supplier<T> work) {
    requireTransaction();
    execute("SAVEPOINT twinbox_work");
    try {
      return work.get();
    } finally {
      rollBackTo("twinbox_work");
      requireTransaction();
    }
  }

  void rollBackTo(String savepoint) {
    try {
      execute("ROLLBACK TO %1$s; RELEASE %1$s".formatted(savepoint));
    } catch (DataAccessException e) {
      if (!SqlState.isMissingSavepoint(e)) {
        throw e;
      }
      hasEnded = true;
    }
  }

  private void requireTransaction() {
    if (hasEnded) {
      throw new IllegalArgumentException(ENDED);
    }
  }

  @Override
  public void close() {
    try {
      // Reset the session, because a connection pooler may pass it on to another client.
      execute("ROLLBACK; RESET default_transaction_read_only");
    } finally {
      connection.destroy();
    }
  }
}
