package io.twinbox.local.schema;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.local.schema.PsqlScript.Step;
import io.twinbox.local.schema.PsqlScript.UnsupportedException;
import io.twinbox.route.Statement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/**
 * Finds the database permissions that a handler would lack in production, where it has only the
 * role twinbox_consume and the grants in business-grants.sql. The search adds permissions until the
 * handler behaves as it does for the tables' owner, and then removes the unnecessary ones.
 */
final class Rights {

  private static final String MISSING_RIGHTS =
      SqlResources.read("io/twinbox/local/schema/lacking-rights.sql");
  private static final String ROLES = SqlResources.read("sql/schema/R__roles.sql");
  private static final String NO_REPAIRS =
      "Do not grant Twinbox's repairs to a handler, because they act on every topic. A handler may call outbox_put, outbox_schedule and outbox_cancel (docs/emit-from-a-service.md#schedule-an-event).";
  private static final Pattern TWINBOX_ROLE = Pattern.compile("'(twinbox_\\w+)'");

  private record Right(String privilege, String object, boolean isRepair) {}

  private final Path file;
  private final String role;
  private final Consumer<Object> warnings;

  /** The missing permissions reported so far. Later tests get them, to avoid repeated warnings. */
  private final List<Right> reported = new ArrayList<>();

  private Rights(Path file, String role, Consumer<Object> warnings) {
    this.file = file;
    this.role = role;
    this.warnings = warnings;
  }

  /** Runs the folder's business-grants.sql. Returns null if the file is missing or cannot run. */
  static Rights grant(
      Path folder,
      ThrowawayServer server,
      String database,
      Consumer<Object> warnings,
      Consumer<Object> notes) {
    Path file = folder.resolve("business-grants.sql");
    if (!Files.exists(file)) {
      return null;
    }
    try {
      createRoles(new JdbcTemplate(server.dataSource(database)), server.consumer());
      Loader loader = new Loader(server, database);
      for (List<Step> session : new PsqlScript(List.of(file), server.consumer()).sessions) {
        loader.runEach(
            session,
            mistake -> warnings.accept(mistake + ". In production, psql would stop here."));
      }
      return new Rights(file, server.consumer(), warnings);
    } catch (UnsupportedException | DataAccessException e) {
      String why =
          e instanceof DataAccessException denied
              ? denied.getMostSpecificCause().getMessage()
              : e.getMessage();
      notes.accept(
          "%s: the handler's permissions are not checked. %s"
              .formatted(folder, why.lines().findFirst().orElse("")));
    } catch (RuntimeException e) {
      warnings.accept(e.getMessage());
    }
    return null;
  }

  private static void createRoles(JdbcTemplate database, String consumer) {
    database.execute(
        TWINBOX_ROLE
                .matcher(SqlResources.read("sql/roles/create-roles.sql"))
                .results()
                .map(name -> ThrowawayServer.createRole(name.group(1)) + ";")
                .collect(joining())
            + ThrowawayServer.createRole(consumer)
            + ";GRANT twinbox_consume TO %s;".formatted(consumer)
            + ROLES);
  }

  /**
   * Runs a test as the tables' owner, and returns its failures. If the test passes, runs it again
   * as the consumer's user, and warns of missing permissions.
   */
  List<String> test(JdbcTemplate session, String place, Function<String, List<String>> attempt) {
    String before = sequences(session);
    List<String> mistakes = attempt.apply("none");
    if (!mistakes.isEmpty()) {
      return mistakes;
    }
    String after = sequences(session);
    Search search =
        new Search(
            session,
            user -> {
              session.execute(before);
              return String.join("\n", attempt.apply(user));
            });
    String outcome = search.grantUntil("");
    if (outcome.isEmpty()) {
      search.report(outcome, "the test at " + place);
    } else {
      mistakes =
          List.of(
              "%s: this test fails with production's permissions, and no GRANT helps. Check the row security policies.%n%s"
                  .formatted(place, outcome));
    }
    session.execute(after);
    return mistakes;
  }

  private static String sequences(JdbcTemplate session) {
    return session.queryForObject("SELECT pg_temp.restore_sequences()", String.class);
  }

  /**
   * Warns if the consumer's database user lacks a permission that the statement needs. Running the
   * statement with NULL for every parameter is enough to find out, because PostgreSQL checks most
   * permissions before it reads any value.
   */
  void check(Connection connection, Statement statement) {
    JdbcTemplate session = ThrowawayDatabase.jdbc(connection);
    try (PreparedStatement withNulls = statement.withNulls(connection)) {
      Search search =
          new Search(
              session,
              user -> {
                session.execute("SET LOCAL statement_timeout = '2s'; SET LOCAL ROLE " + user);
                return errorOf(withNulls);
              });
      String outcome = search.grantUntil(search.attempt("none", List.of()));
      search.report(
          outcome, new Finding(statement.file(), 1, "", "").file() + ":" + statement.firstLine());
    } catch (SQLException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private static String errorOf(PreparedStatement statement) {
    try {
      statement.execute();
      return "";
    } catch (SQLException e) {
      return e.getMessage().lines().findFirst().orElse("");
    }
  }

  private final class Search {

    private final JdbcTemplate session;
    private final Function<String, String> work;
    private final List<Right> added = new ArrayList<>();

    /** {@code work} runs the SQL under test as a given role, and returns its error or "". */
    Search(JdbcTemplate session, Function<String, String> work) {
      this.session = session;
      this.work = work;
    }

    String grantUntil(String expected) {
      String outcome = attempt(role, added);
      while (!outcome.equals(expected) && added.addAll(missingRights(outcome))) {
        outcome = attempt(role, added);
      }
      return outcome;
    }

    private List<Right> missingRights(String error) {
      return new NamedParameterJdbcTemplate(session)
              .query(
                  MISSING_RIGHTS,
                  Map.of("role", role, "error", error, "roles_script", ROLES),
                  (row, number) -> new Right(row.getString(1), row.getString(2), row.getBoolean(3)))
              .stream()
              .filter(right -> !added.contains(right) && !reported.contains(right))
              .toList();
    }

    String attempt(String user, List<Right> rights) {
      session.execute("SAVEPOINT twinbox_rights;" + grants(reported, role) + grants(rights, role));
      try {
        return work.apply(user);
      } finally {
        session.execute("ROLLBACK TO twinbox_rights; RELEASE twinbox_rights");
      }
    }

    /** Warns about permissions that the SQL needs, but business-grants.sql does not grant. */
    void report(String outcome, String who) {
      for (Right right : List.copyOf(added)) {
        if (attempt(role, added.stream().filter(other -> !other.equals(right)).toList())
            .equals(outcome)) {
          added.remove(right);
        }
      }
      if (reported.addAll(added)) {
        warnings.accept(
            new Finding(
                file.toString(),
                0,
                "%s needs permissions that production lacks".formatted(who),
                added.stream().anyMatch(Right::isRepair)
                    ? NO_REPAIRS
                    : "Add: " + grants(added, ":\"consumer\"")));
      }
    }
  }

  private static String grants(List<Right> rights, String grantee) {
    return rights.stream()
        .collect(
            groupingBy(Right::object, LinkedHashMap::new, mapping(Right::privilege, joining(", "))))
        .entrySet()
        .stream()
        .map(on -> "GRANT %s ON %s TO %s;".formatted(on.getValue(), on.getKey(), grantee))
        .collect(joining(" "));
  }
}
