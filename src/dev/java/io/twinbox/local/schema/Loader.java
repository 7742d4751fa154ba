package io.twinbox.local.schema;

import static io.twinbox.local.schema.PsqlScript.pattern;

import io.twinbox.database.SqlResources;
import io.twinbox.local.schema.PsqlScript.Step;
import io.twinbox.local.schema.PsqlScript.UnsupportedException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Runs a team's schema scripts or dumps in a throwaway database, and adapts them as needed. */
final class Loader {

  private static final String NAME = "(\"[^\"]+\"|[^ ;']+)";
  private static final String SERVER_STATE =
      SqlResources.read("io/twinbox/local/schema/server-state.sql");

  /**
   * Matches the statements of a dump that are skipped, because they concern the original database,
   * its users or its replicas, or set an encoding although the file is already decoded.
   */
  private static final Pattern SKIPPED =
      pattern(
          "(CREATE|ALTER|COMMENT ON|(GRANT|REVOKE) [\\w ,]+ ON) DATABASE |DROP SCHEMA (IF EXISTS )?\"?public\"?( CASCADE)?$"
              + "|SET (SESSION |LOCAL )?(ROLE|SESSION AUTHORIZATION|AUTHORIZATION|client_encoding)\\b"
              + "|SELECT (\\* FROM )?(pg_catalog\\.)?pg_create_logical_replication_slot\\b");

  /**
   * Matches statements that affect more than the current database. On a team's shared server they
   * cause an error, and on a temporary server they are skipped.
   */
  private static final Pattern OUTSIDE_DATABASE =
      pattern("DROP DATABASE |(CREATE|ALTER|DROP|COMMENT ON) SUBSCRIPTION ");

  private static final Pattern DATABASE_SETTING =
      pattern("ALTER DATABASE %s((RE)?SET (?!TABLESPACE).*)".formatted(NAME + " "));
  private static final Pattern OWNER =
      pattern(
          "ALTER (?:MATERIALIZED |FOREIGN )?(\\w+) (?:ONLY )?(.*[^,]) OWNER TO %s$"
              .formatted(NAME));
  private static final Pattern MAY_CREATE_ROLES = pattern("DO\\b|CREATE (ROLE|GROUP|USER) ");
  private static final Pattern NEW_ROLE =
      pattern("CREATE (?:ROLE|GROUP|USER(?! MAPPING)) (\"[^\"]+\"|\\w+)");
  private static final Pattern QUOTED = Pattern.compile("[\"»«]\\h*(.+?)\\h*[\"«»]");
  private static final Pattern TRANSACTION =
      pattern("(BEGIN|START|COMMIT|END|ROLLBACK|ABORT|SAVEPOINT|RELEASE|SET TRANSACTION)\\b");
  private static final Pattern NO_TRANSACTION =
      pattern(
          "(CREATE (UNIQUE )?|DROP )INDEX CONCURRENTLY|ALTER TABLE .* CONCURRENTLY$|REINDEX|VACUUM|CLUSTER|REPACK");

  /** Matches statements whose effect on the server cannot be rolled back. */
  private static final Pattern IRREVERSIBLE =
      pattern(
          "(PREPARE TRANSACTION|\\w+ PREPARED|COPY .* (PROGRAM|TO) ')|(SELECT|DO) .*\\bpg_(terminate_backend|cancel_backend"
              + "|reload_conf|promote|stat_reset_shared|(drop|create_physical)_replication_slot) ?\\(");

  /**
   * Matches the errors that are ignored because they cannot affect a handler, such as creating a
   * role that exists. The text to match is the SQLSTATE, a space and the failed statement.
   */
  private static final Pattern IGNORABLE_ERRORS =
      pattern(
          "42710 CREATE (ROLE|GROUP|USER(?! MAPPING)) |42P06 CREATE SCHEMA |42704 SET |22023 SET default_tablespace"
              + "|42501 (COMMENT ON|ALTER DEFAULT PRIVILEGES|CREATE (ROLE|GROUP|USER(?! MAPPING))) ");

  /** SQLSTATEs of statements that need a preceding commit, or cannot run in a transaction. */
  private static final Set<String> NEEDS_COMMIT =
      Set.of("25001", "2D000", "55P04", "55006", "53200");

  private final ThrowawayServer server;
  private final String database;
  private Connection session;

  Loader(ThrowawayServer server, String database) {
    this.server = server;
    this.database = database;
  }

  private static final class RejectedException extends IllegalArgumentException {
    final String state;

    RejectedException(String message, String state) {
      super(message);
      this.state = state;
    }
  }

  /**
   * Runs the statements in one transaction if possible, as Flyway does. If that is not possible,
   * commits each statement separately, as psql does.
   *
   * @throws IllegalArgumentException with the file and line of a failed statement
   */
  void run(List<Step> steps) {
    try {
      run(steps, steps.stream().noneMatch(step -> step.is(TRANSACTION)));
    } catch (SQLException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Commits each statement separately. Reports a rejected statement and continues. */
  void runEach(List<Step> steps, Consumer<String> mistakes) {
    if (steps.isEmpty()) {
      return;
    }
    try (Connection connection = server.connectAsPsql(database)) {
      session = connection;
      for (Step step : steps) {
        try {
          runAdapted(step);
        } catch (RejectedException e) {
          mistakes.accept(e.getMessage());
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private void run(List<Step> steps, boolean together) throws SQLException {
    if (steps.isEmpty()) {
      return;
    }
    try (Connection connection = server.connectAsPsql(database)) {
      session = connection;
      execute(together ? "BEGIN" : "");
      steps.forEach(this::runAdapted);
      // If COMMIT fails on a deferred constraint, report the position of the last statement.
      runAdapted(steps.getLast().with("COMMIT"));
      return;
    } catch (RejectedException e) {
      if (!together || !NEEDS_COMMIT.contains(e.state)) {
        throw e;
      }
    }
    run(steps, false);
  }

  private void runAdapted(Step step) {
    Matcher setting = DATABASE_SETTING.matcher(step.text());
    Matcher owner = OWNER.matcher(step.text());
    if (setting.matches()) {
      runWithRoles(step.with("ALTER DATABASE %s %s".formatted(database, setting.group(2))));
    } else if (owner.matches() && !step.is(SKIPPED)) {
      // Replace ALTER ... OWNER TO with GRANT ALL. Making the role the owner would require
      // permissions that a dump does not include. The grant still lets the role's members use the
      // object.
      String kind = owner.group(1).replaceFirst("(?i)VIEW", "TABLE");
      if (kind.matches("(?i)TABLE|SEQUENCE|SCHEMA|FUNCTION|PROCEDURE")
          && !owner.group(2).matches("(?i)IF EXISTS .*")) {
        runWithRoles(
            step.with("GRANT ALL ON %s %s TO %s".formatted(kind, owner.group(2), owner.group(3))));
      }
    } else if (!step.is(SKIPPED) && (server.isShared() || !step.is(OUTSIDE_DATABASE))) {
      runWithRoles(step);
    }
  }

  private void runWithRoles(Step step) {
    Set<String> created = new HashSet<>();
    try {
      if (server.isShared() && step.is(MAY_CREATE_ROLES)) {
        // The statement may create roles, which would stay on the shared server for ever. So create
        // them here first, marked as temporary, so that Twinbox drops them later.
        for (Matcher role = NEW_ROLE.matcher(step.text()); role.find(); ) {
          createRole(query("SELECT (parse_ident(%s))[1]".formatted(literal(role.group(1)))), step);
        }
      }
      while (true) {
        try {
          runIsolated(step);
          return;
        } catch (PSQLException e) {
          String role = missingRole(e.getServerErrorMessage());
          if (role == null || !created.add(role)) {
            throw e;
          }
          createRole(role, step);
        }
      }
    } catch (SQLException e) {
      if (!IGNORABLE_ERRORS.matcher(e.getSQLState() + " " + step.text()).lookingAt()) {
        throw explain(step, e);
      }
    }
  }

  private void createRole(String name, Step step) {
    try {
      execute(ThrowawayServer.createRole(name));
    } catch (SQLException e) {
      throw explain(step, e);
    }
  }

  private static String missingRole(ServerErrorMessage error) {
    if (error == null || !String.valueOf(error.getRoutine()).matches("get_role.*|regrolein")) {
      return null;
    }
    Matcher name = QUOTED.matcher(error.getMessage());
    return name.find() ? name.group(1) : null;
  }

  /** Runs a statement. On a shared server, rejects one that has effects outside this database. */
  private void runIsolated(Step step) throws SQLException {
    if (server.isShared() && step.is(IRREVERSIBLE)) {
      throw refusal(step);
    }
    boolean isIdle =
        session.unwrap(BaseConnection.class).getTransactionState() == TransactionState.IDLE;
    if (step.is(TRANSACTION) || isIdle && (!server.isShared() || step.is(NO_TRANSACTION))) {
      execute(step);
      return;
    }
    execute(isIdle ? "BEGIN" : "SAVEPOINT twinbox_step");
    try {
      String[] before = serverState();
      execute(step);
      String[] after = serverState();
      if (!before[0].equals(after[0]) && !before[1].equals(after[1])) {
        throw refusal(step);
      }
    } catch (SQLException e) {
      execute(isIdle ? "ROLLBACK" : "ROLLBACK TO twinbox_step; RELEASE twinbox_step");
      if (isIdle && ("25001".equals(e.getSQLState()) || "2D000".equals(e.getSQLState()))) {
        throw refusal(step);
      }
      throw e;
    }
    execute(isIdle ? "COMMIT" : "RELEASE twinbox_step");
  }

  /**
   * Returns two values that show whether a statement has changed server-wide objects, such as
   * roles. One is the number of rows that this session has written to the server-wide catalogs. The
   * other is a hash of those catalogs.
   */
  private String[] serverState() throws SQLException {
    return (server.isShared() ? query(SERVER_STATE) : " ").split(" ", 2);
  }

  /** A refused statement may already have run. Closing the session rolls it back. */
  private static UnsupportedException refusal(Step step) {
    return new UnsupportedException(
        step.at(0)
            + ": this statement may change the whole server, so it is refused with --dev-server. Leave it out.");
  }

  private RejectedException explain(Step step, SQLException failure) {
    ServerErrorMessage error =
        failure instanceof PSQLException e ? e.getServerErrorMessage() : null;
    if (error == null) {
      return new RejectedException(step.at(0) + ": " + failure.getMessage(), "");
    }
    String hint = Objects.toString(error.getHint(), "");
    if (error.getMessage().matches("extension .* is not available|.*extension control file.*")
        && !server.isShared()) {
      hint =
          "The PostgreSQL in twinbox-dev.jar lacks it. Name a server that has it, with --dev-server=postgresql://USER@HOST/DATABASE.";
    } else if ("42883".equals(error.getSQLState()) && !server.isShared()) {
      hint = "If it needs a PostgreSQL after 18, name your own server with --dev-server.";
    } else if (step.sql().startsWith("${", Math.max(0, error.getPosition() - 1))) {
      hint = "Give Flyway's placeholder a value before you include the folder: \\set NAME VALUE";
    }
    return new RejectedException(
        "%s: %s%s"
            .formatted(
                step.at(error.getPosition() - 1),
                error.getMessage(),
                hint.isEmpty() ? "" : ". " + hint),
        error.getSQLState());
  }

  private void execute(Step step) throws SQLException {
    if (step.data() == null || step.is(TRANSACTION)) {
      execute(step.sql());
      return;
    }
    try {
      session
          .unwrap(BaseConnection.class)
          .getCopyAPI()
          .copyIn(step.sql(), new StringReader(step.data()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = session.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
    }
  }

  private String query(String sql) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? row.getString(1) : "";
    }
  }

  static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }
}
