package io.twinbox.database;

import io.twinbox.errors.Causes;
import io.twinbox.errors.StartupException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects and upgrades the schema of Twinbox 0.1.0, whose migration numbers were later reused for
 * other migrations. Only the migration job upgrades it; other processes refuse to start.
 */
public final class FirstVersion {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.startup");

  /** The migrations that the upgrade runs. They have been released, so they never change. */
  private static final List<String> MIGRATIONS =
      List.of("V1__outbox.sql", "V2__inbox.sql", "V3__produce.sql", "V4__operations.sql");

  private FirstVersion() {}

  static void refuse(DataSource database) {
    if (isIn(database)) {
      throw refusal();
    }
  }

  private static StartupException refusal() {
    return new StartupException(
        "The database has the tables of Twinbox 0.1.0",
        "Run the migration job of this version (TWINBOX_MIGRATIONS=only), which upgrades them. See docs/upgrade.md.");
  }

  /** Replaces an SQL failure caused by the 0.1.0 schema with an error that says to upgrade. */
  public static Throwable explain(Throwable failure, Supplier<DataSource> database) {
    boolean missesSomething =
        Causes.any(
            failure,
            cause ->
                cause instanceof SQLException e
                    && String.valueOf(e.getSQLState()).startsWith("42"));
    return missesSomething && isIn(database.get()) ? refusal() : failure;
  }

  static boolean isIn(DataSource database) {
    try (Connection connection = database.getConnection()) {
      return isIn(connection);
    } catch (SQLException e) {
      throw new IllegalStateException("Cannot inspect the tables", e);
    }
  }

  private static boolean isIn(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result =
            statement.executeQuery("SELECT to_regclass('pubsub_outbox_due') IS NOT NULL")) {
      return result.next() && result.getBoolean(1);
    }
  }

  /** Upgrades the 0.1.0 schema in one transaction, which blocks callers of {@code outbox_put}. */
  static void upgrade(DataSource database) {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      try (Statement statement = connection.createStatement()) {
        // Take a lock, because another migration job may be upgrading the same tables.
        statement.execute("SELECT pg_advisory_xact_lock(hashtextextended('twinbox_24832b8', 0))");
        if (isIn(connection)) {
          log.info("Upgrading the tables of 0.1.0");
          statement.execute(
              "SELECT set_config('search_path', quote_ident(current_schema()) || ', pg_temp',"
                  + " true)");
          statement.execute(SqlResources.read("sql/upgrade/0.1.0-make-room.sql"));
          for (String migration : MIGRATIONS) {
            statement.execute(unlessItExists(SqlResources.read("sql/schema/" + migration)));
          }
          statement.execute(SqlResources.read("sql/upgrade/0.1.0-carry-over.sql"));
          connection.commit();
          log.info("Upgrade complete. Data without a place in the new tables stays in old_*");
        }
      } finally {
        connection.rollback();
        connection.setAutoCommit(true);
      }
    } catch (SQLException e) {
      throw new IllegalStateException(
          "The tables of 0.1.0 could not be upgraded, and are unchanged", e);
    }
  }

  private static String unlessItExists(String migration) {
    return migration
        .replaceAll("(?m)^CREATE (TABLE|INDEX) ", "CREATE $1 IF NOT EXISTS ")
        .replaceAll("(?m)^CREATE FUNCTION ", "CREATE OR REPLACE FUNCTION ");
  }
}
