package io.twinbox.database;

import io.twinbox.errors.SqlState;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.postgresql.core.BaseConnection;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Opens database connections, and rejects a pooler such as PgBouncer in transaction mode. Twinbox
 * needs a stable session for prepared statements, settings, temporary tables and the migration
 * lock. See docs/adr/0010-connection-poolers.md.
 */
public final class OwnSessions extends DriverManagerDataSource {

  enum Pooling {
    NONE,
    SESSION,
    TRANSACTION
  }

  static final String PROBLEM =
      "PgBouncer or another pooler gives each transaction another database session, and Twinbox"
          + " needs its own";

  /** How often to test whether a pooler shares our session. One test can miss it under load. */
  private static final int LOOKS = 3;

  private final Consumer<Pooling> listener;

  public OwnSessions(String url, String user, String password) {
    this(url, user, password, pooling -> {});
  }

  OwnSessions(String url, String user, String password, Consumer<Pooling> listener) {
    super(url, user, password);
    this.listener = listener;
  }

  @Override
  protected Connection getConnectionFromDriverManager(String url, Properties properties)
      throws SQLException {
    Connection connection = DriverManager.getConnection(url, properties);
    try {
      useUniqueStatementNames(connection);
      check(connection);
      return connection;
    } catch (SQLException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Gives prepared statements names that are unique across connections, because a pooler can switch
   * to transaction mode after any check. With the default names (S_1, S_2), a COMMIT could then run
   * another client's statement and report success. A unique name fails instead. This sets a private
   * field, because the driver has no such setting.
   */
  private static void useUniqueStatementNames(Connection connection) throws SQLException {
    new DirectFieldAccessor(connection.unwrap(BaseConnection.class).getQueryExecutor())
        .setPropertyValue("nextUniqueID", ThreadLocalRandom.current().nextLong(1L << 62));
  }

  /** Throws if a pooler shares the connection's session. Call this outside a transaction. */
  void check(Connection connection) throws SQLException {
    Pooling pooling = poolingOf(connection);
    listener.accept(pooling);
    if (pooling == Pooling.TRANSACTION) {
      throw new SQLException(PROBLEM, SqlState.SHARED_SESSION);
    }
  }

  private Pooling poolingOf(Connection connection) throws SQLException {
    int session = session(connection);
    // A pooler reports a fake backend PID at login, so a matching PID means a direct connection.
    if (session == connection.unwrap(BaseConnection.class).getBackendPID()) {
      return Pooling.NONE;
    }
    return session(connection) != session || isShared(connection, session)
        ? Pooling.TRANSACTION
        : Pooling.SESSION;
  }

  /**
   * Returns whether a pooler shares database sessions between connections. There are two signs: a
   * second connection gets the same session, or the given connection's session changes.
   */
  private boolean isShared(Connection connection, int session) throws SQLException {
    try (Connection second = connectBriefly()) {
      for (int i = 0; i < LOOKS; i++) {
        if (session(second) == session || session(connection) != session) {
          return true;
        }
      }
      return false;
    } catch (SQLException e) {
      // The pooler may just have no session for a second connection, so test only the first one.
      return session(connection) != session;
    }
  }

  private Connection connectBriefly() throws SQLException {
    Properties properties = new Properties();
    if (getConnectionProperties() != null) {
      properties.putAll(getConnectionProperties());
    }
    properties.setProperty("socketTimeout", "2");
    return new DriverManagerDataSource(getUrl(), properties)
        .getConnection(getUsername(), getPassword());
  }

  private static int session(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("SELECT pg_backend_pid()")) {
      result.next();
      return result.getInt(1);
    }
  }

  /** Hikari waits this many seconds for its threads when it closes, and warns if that is 0. */
  @Override
  public int getLoginTimeout() {
    return 1;
  }

  @Override
  public void setLoginTimeout(int seconds) {
    DriverManager.setLoginTimeout(seconds);
  }
}
