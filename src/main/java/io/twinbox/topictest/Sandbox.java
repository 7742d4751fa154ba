package io.twinbox.topictest;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.postgresql.PGConnection;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A database where nothing is committed. Everything runs in one transaction that is rolled back,
 * and each message's transaction is a savepoint in it.
 */
final class Sandbox implements AutoCloseable {

  final SingleConnectionDataSource connection;
  final NamedParameterJdbcTemplate jdbc;
  private final TransactionStatus everything;
  private final TransactionTemplate savepoint;

  /**
   * @param lockTimeout how long to wait for what others have locked
   */
  Sandbox(DataSource server, String lockTimeout) throws SQLException {
    Connection target = server.getConnection();
    // Prepared statements would remember tables that are gone.
    target.unwrap(PGConnection.class).setPrepareThreshold(0);
    connection = new SingleConnectionDataSource(target, true);
    jdbc = new NamedParameterJdbcTemplate(connection);
    JdbcTransactionManager transactions = new JdbcTransactionManager(connection);
    everything = transactions.getTransaction(null);
    savepoint =
        new TransactionTemplate(
            transactions,
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NESTED));
    execute("SET LOCAL lock_timeout = '%s'; SELECT pg_current_xact_id()".formatted(lockTimeout));
  }

  void execute(String sql) {
    jdbc.getJdbcOperations().execute(sql);
  }

  /** Returns the first column of each row. */
  List<String> strings(String sql, Map<String, ?> parameters) {
    return jdbc.queryForList(sql, parameters, String.class);
  }

  /** Runs the work, and rolls back what it has written. */
  <T> T undo(Supplier<T> work) {
    return savepoint.execute(
        transaction -> {
          transaction.setRollbackOnly();
          return work.get();
        });
  }

  /** Runs the work, and rolls it back if it fails or violates a deferred constraint. */
  void inSavepoint(Runnable work) {
    savepoint.executeWithoutResult(
        transaction -> {
          work.run();
          // Deferred constraints stay deferred.
          execute("SAVEPOINT checked; SET CONSTRAINTS ALL IMMEDIATE; ROLLBACK TO checked");
        });
  }

  @Override
  public void close() {
    savepoint.getTransactionManager().rollback(everything);
    connection.destroy();
  }
}
