package io.twinbox.local.schema;

import com.google.common.collect.Iterables;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import io.twinbox.errors.UnreachableException;
import io.twinbox.files.Folders;
import io.twinbox.local.schema.PsqlScript.Step;
import java.io.Console;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.postgresql.Driver;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An administrator's transaction in a deployed database. Closing without a commit rolls back. */
public final class AdminSession implements AutoCloseable {

  /**
   * Sets short timeouts, because it is better to fail than to keep handlers and services waiting
   * behind a lock.
   */
  private static final String SETTINGS =
      "RESET ROLE; RESET ALL; SET lock_timeout = '5s'; SET statement_timeout = '30s'";

  private static final Pattern BEGIN_OR_COMMIT = PsqlScript.pattern("(BEGIN|START|COMMIT|END)\\b");
  private static final Pattern ENDS_TRANSACTION =
      PsqlScript.pattern("(ROLLBACK|ABORT|PREPARE TRANSACTION)\\b");
  private static final String TABLE_EXISTS = "42P07";
  private static final Set<String> ALREADY_EXISTS = Set.of(TABLE_EXISTS, "42P06", "42710", "42723");
  private static final String NOT_GRANTED = "01007";
  private static final String NO_RIGHT =
      "Connect as a user with CREATEROLE who is a member of the owner of the schema and the tables."
          + " Since PostgreSQL 16, it needs the ADMIN OPTION of roles that another user has created."
          + " But if the statement says ALL TABLES, name your own tables instead, because Twinbox's are in the schema too.";
  private static final Map<String, String> ADVICE =
      Map.of(
          "42P01",
          "Create the table with your migrations, or with psql. --create-tables runs a business-tables.sql only if none of its tables exists yet.",
          "42883",
          "If the function is Twinbox's, migrate the database first (docs/deploy.md#4-grant-rights-in-the-database).",
          "42501",
          NO_RIGHT,
          NOT_GRANTED,
          NO_RIGHT);

  private static final class ExistsException extends IllegalStateException {
    ExistsException(String message) {
      super(message);
    }
  }

  private final Properties login = new Properties();
  private final Connection connection;
  private final JdbcTemplate jdbc;
  private final PsqlScript tables = new PsqlScript(List.of(), "");

  public AdminSession(String url) throws SQLException {
    connection = connect(ServerUrl.parse(url, "The database"), login);
    jdbc = ThrowawayDatabase.jdbc(connection);
    connection.setAutoCommit(false);
    // Use one snapshot, so that other sessions' DDL is not mistaken for a script's effect.
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    jdbc.execute(SETTINGS);
  }

  @SuppressWarnings("SystemConsoleNull") // System.console() is null without a terminal.
  private static Connection connect(ServerUrl url, Properties login) {
    // Stop the driver from splitting statements, so that the server gets them as psql sends them.
    login.setProperty("preferQueryMode", "extendedForPrepared");
    try {
      return DriverManager.getConnection(url.address() + url.database() + url.parameters(), login);
    } catch (SQLException e) {
      Console console = System.console();
      if ("08004".equals(e.getSQLState()) && console != null && !login.containsKey("password")) {
        char[] password = console.readPassword("Password: ");
        login.setProperty("password", password == null ? "" : new String(password));
        return connect(url, login);
      }
      // Do not chain the driver's exception, because its message may contain the password.
      String problem =
          "Cannot connect: %s%nCheck the URL, the password or PGPASSWORD, and that the Auth Proxy is running."
              .formatted(e.getMessage().replace(url.parameters(), ""));
      throw SqlState.isTransient(e)
          ? new UnreachableException(problem)
          : new IllegalStateException(problem);
    }
  }

  public String database() throws SQLException {
    return connection.getCatalog();
  }

  /** Grants roles. {@code processes} maps each user to its kind of process, such as consume. */
  public void grantRoles(Map<String, String> processes) {
    String[] users = processes.keySet().toArray(String[]::new);
    List<String> missing =
        jdbc.queryForList(
            "SELECT name FROM unnest(?) AS name WHERE to_regrole(quote_ident(name)) IS NULL",
            String.class,
            (Object) users);
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "The server lacks these users: %s. Terraform creates them, so run terraform apply first. If you have already done so, check the Google project in environment.properties."
              .formatted(String.join(", ", missing)));
    }
    execute(SqlResources.read("sql/roles/create-roles.sql"), "Creating the roles");
    jdbc.queryForList(
            SqlResources.read("sql/roles/grant-roles.sql"),
            String.class,
            users,
            processes.values().toArray(String[]::new))
        .forEach(grant -> execute(grant, grant));
  }

  /**
   * Commits, and creates Twinbox's tables for their owner, or finishes an attempt that has failed.
   * Returns false and does nothing if the database has other such tables, or if the administrator
   * may not act as the owner.
   */
  public boolean migrateAs(String owner, String ownersUrl) throws SQLException {
    String role = jdbc.queryForObject("SELECT quote_ident(?)", String.class, owner);
    boolean borrows = !jdbc.queryForObject("SELECT pg_has_role(?, 'USAGE')", Boolean.class, owner);
    Savepoint start = connection.setSavepoint();
    try {
      jdbc.execute(borrows ? "GRANT %s TO CURRENT_USER".formatted(role) : "");
      if (!lacksTables(owner)) {
        connection.rollback(start);
        return false;
      }
    } catch (DataAccessException _) {
      connection.rollback(start);
      return false;
    }
    connection.commit();
    login.setProperty("options", "-c role=" + owner);
    if (ownersUrl.contains("currentSchema=")) {
      login.put("currentSchema", Driver.parseURL(ownersUrl, null).get("currentSchema"));
    }
    try {
      Flyway.configure()
          .dataSource(new DriverManagerDataSource(connection.getMetaData().getURL(), login))
          .locations("classpath:sql/schema")
          .table("twinbox_schema_history")
          .baselineOnMigrate(true)
          .baselineVersion("0")
          .load()
          .migrate();
    } catch (FlywayException e) {
      // With its cause, the error would be blamed on the database of SPRING_DATASOURCE_URL.
      throw new IllegalStateException(e.getMessage().strip());
    } finally {
      jdbc.execute(borrows ? "REVOKE %s FROM CURRENT_USER".formatted(role) : "");
      connection.commit();
    }
    return true;
  }

  /** The first installation ends with R__roles.sql, so without it, no process has ever started. */
  private boolean lacksTables(String owner) {
    String unfinished =
        "SELECT count(*) > 0 AND NOT bool_or(script = 'R__roles.sql') FROM %s.twinbox_schema_history";
    return jdbc
        .queryForList(
            SqlResources.read("io/twinbox/local/schema/outbox-schemas.sql"), String.class, owner)
        .stream()
        .allMatch(schema ->
            schema != null && jdbc.queryForObject(unfinished.formatted(schema), Boolean.class));
  }

  /**
   * Creates the tables of a business-tables.sql. Skips the file if it adds nothing, or would drop
   * or empty an existing table. Throws if the file writes rows.
   */
  public String createTables(Path file) throws SQLException {
    Set<String> before = objects();
    long rows = rowsWritten();
    Savepoint start = connection.setSavepoint();
    String skipped = null;
    try {
      for (List<Step> session : tables.add(file)) {
        session.forEach(this::run);
        jdbc.execute(SETTINGS);
      }
      Set<String> after = objects();
      if (!after.containsAll(before) || after.equals(before)) {
        skipped = "it would drop or empty a table, or adds nothing.";
      }
    } catch (ExistsException e) {
      skipped = e.getMessage();
    }
    if (skipped != null) {
      connection.rollback(start);
      return "Skipped %s: %s".formatted(file, skipped.replace(file + ":", "line "));
    }
    if (rowsWritten() > rows) {
      throw new IllegalStateException(
          "%s writes rows. Move sample rows to %s beside it. If production needs the rows, run the file with psql."
              .formatted(file, Folders.SAMPLE_ROWS));
    }
    if (objects().stream().anyMatch(one -> one.endsWith(" pubsub_outbox") && before.add(one))) {
      throw new IllegalStateException(
          file + " creates Twinbox's own tables. Leave those to the Job migrate.");
    }
    return "Ran " + file;
  }

  /** Runs a business-grants.sql, skipping statements whose objects already exist. */
  public String grantRights(Path file, String consumer) throws SQLException {
    StringBuilder report = new StringBuilder("Ran " + file);
    for (Step step : Iterables.concat(new PsqlScript(List.of(file), consumer).sessions)) {
      Savepoint start = connection.setSavepoint();
      try {
        run(step);
      } catch (ExistsException e) {
        connection.rollback(start);
        report.append("\nSkipped ").append(e.getMessage());
      }
    }
    jdbc.execute(SETTINGS);
    return report.toString();
  }

  private Set<String> objects() {
    return new HashSet<>(
        jdbc.queryForList(SqlResources.read("io/twinbox/local/schema/objects.sql"), String.class));
  }

  private long rowsWritten() {
    return jdbc.queryForObject(
        SqlResources.read("io/twinbox/local/schema/rows-written.sql"), Long.class);
  }

  private void run(Step step) {
    if (step.is(ENDS_TRANSACTION) || step.data() != null) {
      throw new IllegalStateException(
          step.at(0) + ": grant runs neither COPY nor ROLLBACK. Run this file with psql.");
    } else if (!step.is(BEGIN_OR_COMMIT)) {
      execute(step.sql(), step.at(0));
    }
  }

  private void execute(String sql, String place) {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
      // PostgreSQL only warns if a GRANT has no effect, or if IF NOT EXISTS finds a table.
      for (SQLWarning next = statement.getWarnings(); next != null; next = next.getNextWarning()) {
        if (NOT_GRANTED.equals(next.getSQLState()) || TABLE_EXISTS.equals(next.getSQLState())) {
          throw next;
        }
      }
    } catch (SQLException e) {
      String problem = e.getMessage().lines().findFirst().orElse("").replaceFirst("^ERROR: ", "");
      String message =
          "%s: %s. %s".formatted(place, problem, ADVICE.getOrDefault(e.getSQLState(), "")).strip();
      throw ALREADY_EXISTS.contains(e.getSQLState())
          ? new ExistsException(message)
          : new IllegalStateException(message);
    }
  }

  public void commit() throws SQLException {
    connection.commit();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
