package io.twinbox.database;

import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The DataSource for users' beans. In a handler, its connections join the message's transaction,
 * which only Twinbox can end. Outside a handler, its connections are read-only.
 */
public final class JoinedDataSource extends TransactionAwareDataSourceProxy {

  public JoinedDataSource(DataSource database) {
    super(database);
  }

  @Override
  public Connection getConnection() throws SQLException {
    return Reflection.newProxy(
        Connection.class, transaction() == null ? new Reading() : new Joined());
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLException("Another user cannot join the message's transaction");
  }

  private ConnectionHolder transaction() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        ? (ConnectionHolder) TransactionSynchronizationManager.getResource(obtainTargetDataSource())
        : null;
  }

  /**
   * A connection proxy that ignores commits, so that ordinary JDBC code works in a handler. That
   * code's changes are committed with the message instead.
   */
  private abstract static class Shared extends AbstractInvocationHandler {

    abstract Connection target() throws SQLException;

    abstract void rollBack() throws SQLException;

    abstract void close() throws SQLException;

    @Override
    protected Object handleInvocation(Object proxy, Method method, Object[] arguments)
        throws Throwable {
      String name = method.getName();
      if (name.equals("close")) {
        close();
      } else if (name.equals("rollback") && arguments.length == 0) {
        rollBack();
      } else if (!name.equals("commit") && !name.equals("setAutoCommit")) {
        try {
          return method.invoke(target(), arguments);
        } catch (InvocationTargetException e) {
          throw e.getCause();
        }
      }
      return null;
    }
  }

  private final class Joined extends Shared {

    @Override
    Connection target() throws SQLException {
      return holder().getConnection();
    }

    private ConnectionHolder holder() throws SQLException {
      ConnectionHolder holder = transaction();
      if (holder == null) {
        throw new SQLException("This connection was used outside the message's transaction");
      }
      return holder;
    }

    @Override
    void rollBack() throws SQLException {
      holder().setRollbackOnly();
    }

    @Override
    void close() {
      // Keep the connection open, because the message's transaction still uses it.
    }
  }

  /**
   * A read-only connection for use outside a handler. It rolls back only to its own savepoint,
   * because in {@code twinbox test} a full rollback would erase the test's data.
   */
  private final class Reading extends Shared {

    private final Connection target = obtainTargetDataSource().getConnection();
    private Savepoint before;

    Reading() throws SQLException {}

    @Override
    Connection target() throws SQLException {
      if (before == null) {
        target.setAutoCommit(false);
        before = target.setSavepoint();
        try (Statement mode = target.createStatement()) {
          mode.execute("SET TRANSACTION READ ONLY");
        }
      }
      return target;
    }

    @Override
    void rollBack() throws SQLException {
      Savepoint begun = before;
      before = null;
      if (begun != null) {
        target.rollback(begun);
      }
    }

    @Override
    void close() throws SQLException {
      try (target) {
        rollBack();
      }
    }
  }
}
