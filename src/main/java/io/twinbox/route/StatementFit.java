package io.twinbox.route;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.errors.SqlState;
import io.twinbox.files.SqlText;
import io.twinbox.route.sql.ParameterTypes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.postgresql.util.PSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Checks a handler's SQL and permissions by having PostgreSQL plan the SQL without running it. */
public final class StatementFit {

  private static final String EXPLAIN = "EXPLAIN (VERBOSE, FORMAT JSON) ";
  private static final String SEQUENCES = SqlResources.read("sql/consume/denied-sequences.sql");
  private static final String PROCEDURES = SqlResources.read("sql/consume/denied-procedures.sql");

  /**
   * The SQL states that prove a statement wrong: a missing permission, no unique index for ON
   * CONFLICT, or a value for a generated column. Other errors may only mean that EXPLAIN does not
   * support the statement, or rejects the NULLs that are bound to its parameters.
   */
  private static final Set<String> MISFITS = Set.of("42501", "42P10", "428C9");

  /**
   * Matches SQL that changes the session, such as SET ROLE. The handler's other statements may
   * depend on the change, so they cannot be checked without running the handler.
   */
  private static final Pattern CHANGES_SESSION =
      Pattern.compile(
          "(?iU)(\\bTEMP(ORARY)?\\s+(TABLE|VIEW)|(^|;)\\s*SET\\s+(\\w+\\s+)?(ROLE|SESSION\\s+AUTHORIZATION)|\\bsearch_path|\\bset_config\\s*\\(\\s*'(role|session_authorization)(?='))\\b");

  private static final Pattern CALL = Pattern.compile("(?iU)(?:^|;)\\s*CALL\\b([^(;]+)\\(");

  private StatementFit() {}

  /** Returns a finding for each SQL statement that would fail for every message. */
  public static List<Finding> misfits(HandlerSql sql, Connection session) throws SQLException {
    List<Finding> findings = new ArrayList<>();
    if (sql.types.keySet().stream()
        .noneMatch(s -> CHANGES_SESSION.matcher(s.text().uncommented()).find())) {
      for (Map.Entry<Statement, ParameterTypes> read : sql.types.entrySet()) {
        Statement statement = read.getKey();
        List<Finding> errors = statement.parseErrors(read.getValue());
        findings.addAll(errors.isEmpty() ? plan(statement, read.getValue(), session) : errors);
        findings.addAll(deniedProcedures(statement, session));
      }
    }
    return findings;
  }

  private static List<Finding> plan(Statement statement, ParameterTypes types, Connection session)
      throws SQLException {
    StringBuilder plans = new StringBuilder();
    try (PreparedStatement explain =
        statement.withNulls(session, types, StatementFit::explainEach)) {
      for (boolean more = explain.execute(); more; more = explain.getMoreResults()) {
        ResultSet plan = explain.getResultSet();
        plan.next();
        plans.append(plan.getString(1));
      }
    } catch (PSQLException e) {
      if (e.getServerErrorMessage() == null || SqlState.isTransient(e)) {
        throw e;
      }
      // Ignore errors inside SQL functions, which may rely on state that the handler sets first.
      return MISFITS.contains(e.getSQLState()) && e.getServerErrorMessage().getWhere() == null
          ? List.of(misfit(statement, e.getServerErrorMessage().getMessage()))
          : List.of();
    }
    return new JdbcTemplate(new SingleConnectionDataSource(session, true))
        .query(SEQUENCES, (row, number) -> misfit(statement, row.getString(1)), plans.toString());
  }

  private static List<Finding> deniedProcedures(Statement statement, Connection session) {
    String[] names =
        CALL.matcher(statement.text().code())
            .results()
            .map(call -> statement.text().uncommented().substring(call.start(1), call.end(1)))
            .toArray(String[]::new);
    return new JdbcTemplate(new SingleConnectionDataSource(session, true))
        .query(PROCEDURES, (row, number) -> misfit(statement, row.getString(1)), (Object) names);
  }

  /** Puts EXPLAIN before every statement in the SQL, because one without it would really run. */
  private static String explainEach(String sql) {
    StringBuilder all = new StringBuilder(sql);
    String code = new SqlText(sql).code();
    for (int end = code.lastIndexOf(';'); end >= 0; end = code.lastIndexOf(';', end - 1)) {
      all.insert(end + 1, EXPLAIN);
    }
    return EXPLAIN + all;
  }

  private static Finding misfit(Statement statement, String problem) {
    return new Finding(
        statement.file(),
        statement.firstLine(),
        problem,
        problem.matches("permission denied for function outbox_discard\\w*")
            ? "This is an operator's repair. To cancel a scheduled event, call outbox_cancel."
            : "Correct the statement, migrate the database, or grant the permission.");
  }
}
