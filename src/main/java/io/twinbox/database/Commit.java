package io.twinbox.database;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The commit of a message's transaction. It shares its round trip with the reset of the session
 * and, unless something {@link #hold holds} it back, with the handler's last statement. If that
 * statement fails, PostgreSQL skips what was sent behind it.
 */
public final class Commit implements TransactionSynchronization {

  private final String reset;
  private final ConnectionHolder transaction;
  private int callbacks;

  /** Only the last statement releases the first one. */
  private int holds = 1;

  private boolean sent;

  private Commit(ConnectionHolder transaction, String reset) {
    this.transaction = transaction;
    this.reset = reset;
  }

  /**
   * @param reset the statements that follow the commit of the current transaction
   */
  public static Commit register(DataSource pool, String reset) {
    Commit commit =
        new Commit((ConnectionHolder) TransactionSynchronizationManager.getResource(pool), reset);
    TransactionSynchronizationManager.registerSynchronization(commit);
    commit.callbacks = TransactionSynchronizationManager.getSynchronizations().size();
    commit.resume();
    return commit;
  }

  /** Returns null outside the transaction of a message, and in tests and rehearsals of handlers. */
  public static Commit current() {
    return (Commit) TransactionSynchronizationManager.getResource(Commit.class);
  }

  /** Says that more may happen in the transaction after the statements that run from now on. */
  public void hold() {
    holds++;
  }

  public void release() {
    holds--;
  }

  /** Returns the statement that is about to run, followed by the commit if it is the last one. */
  public String behind(String statement) {
    // A callback that the handler has added may want to refuse the commit.
    if (holds != 0
        || transaction.isRollbackOnly()
        || TransactionSynchronizationManager.getSynchronizations().size() != callbacks) {
      return statement;
    }
    // The statement may end in a comment.
    return statement + "\n;" + send();
  }

  String send() {
    sent = true;
    return "COMMIT;" + reset;
  }

  /** For after an error: the commit may have succeeded without the reset. */
  String rollbackAndReset() {
    return "ROLLBACK;" + reset;
  }

  boolean isSent() {
    return sent;
  }

  /** Whether PostgreSQL has got as far as the commit, which may have failed. */
  public boolean hasRun() {
    try {
      return sent
          && transaction.getConnection().unwrap(BaseConnection.class).getTransactionState()
              == TransactionState.IDLE;
    } catch (SQLException e) {
      return false;
    }
  }

  @Override
  public void suspend() {
    TransactionSynchronizationManager.unbindResource(Commit.class);
  }

  @Override
  public void resume() {
    TransactionSynchronizationManager.bindResource(Commit.class, this);
  }

  @Override
  public void afterCompletion(int status) {
    suspend();
  }
}
