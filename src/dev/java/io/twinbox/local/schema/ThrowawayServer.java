package io.twinbox.local.schema;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.Causes;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Creates temporary databases and roles on a PostgreSQL server, and drops them when closed. */
public final class ThrowawayServer implements AutoCloseable {

  /**
   * The prefix of the names of this process's temporary databases. The process also keeps a session
   * with this name open, which tells other processes not to drop those databases.
   */
  private final String id = "twinbox_throwaway_" + UUID.randomUUID().toString().substring(24);

  private final ServerUrl server;
  private final boolean isShared;
  private final JdbcTemplate admin;
  private final Connection livenessConnection;
  private final Map<String, String> templates = new HashMap<>();
  private int databases;
  private boolean isClosed;

  /**
   * Connects to the server at a psql or JDBC URL.
   *
   * @param isShared true for a team's development server, and false for a temporary server
   */
  public ThrowawayServer(String url, boolean isShared) {
    server = ServerUrl.parse(url, "--dev-server");
    this.isShared = isShared;
    String first = server.database().isEmpty() ? "postgres" : server.database();
    try {
      livenessConnection = DriverManager.getConnection(url(first) + "ApplicationName=" + id);
    } catch (SQLException e) {
      // Do not chain the cause, which would trigger misleading advice about SPRING_DATASOURCE_URL.
      throw new IllegalStateException(
          "Cannot connect to the --dev-server: "
              + Causes.describe(e).replace(server.parameters(), ""));
    }
    // Logging in takes longer than most statements, but a team's server may end an idle session.
    admin =
        isShared ? new JdbcTemplate(dataSource(first)) : ThrowawayDatabase.jdbc(livenessConnection);
  }

  boolean isShared() {
    return isShared;
  }

  /** Returns a JDBC URL that includes the login. */
  public String url(String database) {
    return server.address() + database + server.parameters();
  }

  public String psqlUrl(String database) {
    return server.psqlUrl(database);
  }

  DataSource dataSource(String database) {
    return new DriverManagerDataSource(url(database));
  }

  Connection connectAsPsql(String database) throws SQLException {
    Properties simple = new Properties();
    simple.setProperty("preferQueryMode", "simple");
    return DriverManager.getConnection(url(database), simple);
  }

  String consumer() {
    return id + "_consumer";
  }

  /** Returns SQL that creates a temporary role, for the caller to run in its own transaction. */
  static String createRole(String name) {
    return SqlResources.read("io/twinbox/local/schema/create-role.sql")
        .replace("%NAME%", Loader.literal(name));
  }

  public String create() {
    return copy("template0");
  }

  /** Returns the template database of a {@code kind}, which {@code work} fills the first time. */
  String template(String kind, Consumer<String> work) {
    return templates.computeIfAbsent(
        kind,
        key -> {
          String template = create();
          work.accept(template);
          return template;
        });
  }

  synchronized String copy(String template) {
    if (isClosed) {
      throw new IllegalStateException("Stopped.");
    }
    String name = id + "_" + ++databases;
    try {
      admin.execute("CREATE DATABASE %s TEMPLATE %s".formatted(name, template));
    } catch (DataAccessException e) {
      throw new IllegalStateException(
          "Cannot create a throwaway database: %s. The user needs CREATEDB and CREATEROLE."
              .formatted(e.getMostSpecificCause().getMessage()));
    }
    return name;
  }

  synchronized void drop(String database) {
    if (!isClosed) {
      admin.execute("DROP DATABASE %s WITH (FORCE)".formatted(database));
      dropLeftovers(false);
    }
  }

  private void dropLeftovers(boolean withDatabases) {
    for (String statement :
        new NamedParameterJdbcTemplate(admin)
            .queryForList(
                SqlResources.read("io/twinbox/local/schema/leftovers.sql"),
                Map.of("id", id, "shared", isShared, "databases", withDatabases),
                String.class)) {
      try {
        admin.execute(statement);
      } catch (DataAccessException e) {
        // Report a failed DROP only if this process created the database or role. Those of other
        // processes may still be in use, or belong to another user.
        if (isShared && statement.contains(id)) {
          System.err.printf("%s failed: %s%n", statement, e.getMostSpecificCause().getMessage());
        }
      }
    }
  }

  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      // Only the last connected run drops the shared roles. Disconnect first, or two runs that end
      // together could each leave that job to the other.
      livenessConnection.close();
      if (isShared) {
        dropLeftovers(true);
      }
    } catch (SQLException | DataAccessException e) {
      System.err.printf(
          "The databases %s_* are left for the next run to drop: %s%n", id, Causes.describe(e));
    }
  }
}
