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
 * Opens connections that each have a database session of their own, and refuses a pooler that gives
 * each transaction another one. Prepared statements, settings, temporary tables and the lock of the
 * migrations belong to a session. See docs/adr/0010-connection-poolers.md.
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

  /** Another client may take a session between two looks. */
  private static final int LOOKS = 3;

  private final Consumer<Pooling> listener;

  public OwnSessions(String url, String user, String password) {
    this(url, user, password, pooling -> {});
  }

  /**
   * @param listener gets the result of each check
   */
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
   * A pooler can change its mode after any check. The driver names each connection's prepared
   * statements S_1, S_2 and so on, so in a foreign session its COMMIT could run another statement
   * and report success. A unique name fails there instead. The driver has no setting for this.
   */
  private static void useUniqueStatementNames(Connection connection) throws SQLException {
    new DirectFieldAccessor(connection.unwrap(BaseConnection.class).getQueryExecutor())
        .setPropertyValue("nextUniqueID", ThreadLocalRandom.current().nextLong(1L << 62));
  }

  /** Throws if the connection, which must not be in a transaction, has no session of its own. */
  void check(Connection connection) throws SQLException {
    Pooling pooling = poolingOf(connection);
    listener.accept(pooling);
    if (pooling == Pooling.TRANSACTION) {
      throw new SQLException(PROBLEM, SqlState.SHARED_SESSION);
    }
  }

  private Pooling poolingOf(Connection connection) throws SQLException {
    int session = session(connection);
    // A pooler makes up the process id that the driver gets when it logs in.
    if (session == connection.unwrap(BaseConnection.class).getBackendPID()) {
      return Pooling.NONE;
    }
    return session(connection) != session || isShared(connection, session)
        ? Pooling.TRANSACTION
        : Pooling.SESSION;
  }

  /** Whether a second connection gets the session, or the first one loses it meanwhile. */
  private boolean isShared(Connection connection, int session) throws SQLException {
    try (Connection second = connectBriefly()) {
      for (int i = 0; i < LOOKS; i++) {
        if (session(second) == session || session(connection) != session) {
          return true;
        }
      }
      return false;
    } catch (SQLException e) {
      // In session mode, a pooler whose sessions are all taken lets the second connection wait.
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

  /** The pool limits how long a login may take. */
  @Override
  public void setLoginTimeout(int seconds) {
    DriverManager.setLoginTimeout(seconds);
  }
}
