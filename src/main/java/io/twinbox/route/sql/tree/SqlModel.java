package io.twinbox.route.sql.tree;

import io.twinbox.errors.Causes;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.errors.SqlState;
import io.twinbox.route.sql.tree.Catalog.Routine;
import io.twinbox.route.sql.tree.Effects.Access;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;
import org.springframework.dao.DataAccessException;

/**
 * What the SQL of one step does: where each parameter goes, and what it reads, writes, locks and
 * calls. PostgreSQL has resolved all of that when it has parsed a statement, and prints the result
 * on request. See docs/adr/0019-statement-trees.md.
 */
public final class SqlModel {

  private static final String PRINT_TREES =
      "SET LOCAL debug_pretty_print = off; SET LOCAL client_min_messages = log; SET LOCAL debug_print_rewritten = on";

  /**
   * The effects of a statement, or of something that it sets off.
   *
   * @param routine the function that has them, or null for the statement itself
   */
  record Code(Routine routine, Effects effects) {}

  final List<Analysis> statements = new ArrayList<>();

  /** The parameters of all statements. One that no tree shows has no users. */
  final List<Value> parameters = new ArrayList<>();

  private boolean hasAllTrees = true;
  private boolean mayReturnRows;

  /**
   * @param jdbc one or more statements, with {@code ?} for each parameter
   * @param declared the types of the parameters that PostgreSQL is not to infer, by their indexes
   */
  public SqlModel(String jdbc, Map<Integer, String> declared, Catalog catalog) throws SQLException {
    for (Words words : Words.statements(jdbc)) {
      Optional<String> tree = tree(catalog.connection, words, declared);
      Optional<Analysis> exact = tree.flatMap(it -> read(it, catalog));
      hasAllTrees &= exact.isPresent() || (tree.isPresent() && words.countParameters() == 0);
      Analysis analysis = exact.orElseGet(() -> words.analyse(catalog));
      words.procedures(catalog).forEach(analysis.effects()::call);
      statements.add(analysis);
      mayReturnRows |= words.mayReturnRows();
      for (int number = 1; number <= words.countParameters(); number++) {
        parameters.add(analysis.parameters().getOrDefault(number, Value.of(Value.Kind.PARAMETER)));
      }
    }
  }

  /** Returns the tree of the next statement, or nothing if PostgreSQL rejects that. */
  private Optional<String> tree(Connection database, Words statement, Map<Integer, String> declared)
      throws SQLException {
    boolean hadNoTransaction = database.getAutoCommit();
    database.setAutoCommit(false);
    // The comment keeps the driver from reusing a statement that the server has already parsed.
    try (PreparedStatement prepared =
            database.prepareStatement(
                "/* Twinbox reads this; nothing runs */ " + statement.withTree());
        Statement settings = database.createStatement()) {
      for (int i = 0; i < statement.countParameters(); i++) {
        prepared.setNull(i + 1, Types.OTHER, declared.get(parameters.size() + i));
      }
      Savepoint before = database.setSavepoint();
      try {
        settings.execute(PRINT_TREES);
        return parses(prepared) ? Optional.of(printedTree(prepared)) : Optional.empty();
      } finally {
        database.rollback(before);
        database.releaseSavepoint(before);
      }
    } finally {
      database.setAutoCommit(hadNoTransaction);
    }
  }

  private static String printedTree(PreparedStatement parsed) throws SQLException {
    for (SQLWarning next = parsed.getWarnings(); next != null; next = next.getNextWarning()) {
      if (next instanceof PSQLWarning log && "rewritten parse tree:".equals(log.getMessage())) {
        return log.getServerErrorMessage().getDetail();
      }
    }
    throw unreadable("PostgreSQL has sent none");
  }

  private static boolean parses(PreparedStatement prepared) throws SQLException {
    try {
      prepared.getParameterMetaData();
      return true;
    } catch (PSQLException e) {
      if (e.getServerErrorMessage() == null || SqlState.isTransient(e)) {
        throw e;
      }
      return false;
    }
  }

  private static Optional<Analysis> read(String tree, Catalog catalog) {
    try {
      return TableReader.read(tree, catalog);
    } catch (DataAccessException e) {
      throw e;
    } catch (RuntimeException e) {
      throw unreadable(Causes.describe(e));
    }
  }

  private static RetryException unreadable(String cause) {
    return new RetryException(
        Retry.BACKOFF,
        "Twinbox cannot read PostgreSQL's tree of a statement, so it cannot tell whether the statement is safe (%s). Connect directly to a version of PostgreSQL that this release supports, or report this as a bug"
            .formatted(cause));
  }

  /**
   * Returns false if PostgreSQL cannot parse a statement, for example for lack of its table, or
   * does not show where its parameters go.
   */
  public boolean hasAllTrees() {
    return hasAllTrees;
  }

  public Uses uses(int parameter) {
    return Uses.of(parameters.get(parameter));
  }

  /** Returns whether the SQL may return rows, which then replace the body. */
  public boolean mayReturnRows() {
    return mayReturnRows;
  }

  /** Returns whether the SQL calls a function that PostgreSQL allows to write. */
  public boolean callsVolatileFunction() {
    return statements.stream().anyMatch(it -> it.effects().callsVolatile);
  }

  /** Returns whether only a function that the SQL calls could write. */
  public static boolean onlySelects(String sql) {
    return Words.statements(sql).stream().allMatch(Words::onlySelects);
  }

  /** Judges SQL by its words, which needs no database. See {@link Words#isLookup}. */
  public static boolean isLookup(String sql, boolean mayCall) {
    return Words.statements(sql).stream().allMatch(it -> it.isLookup(mayCall));
  }

  /** Returns a statement's own effects, followed by those of everything that it sets off. */
  static List<Code> reach(Analysis statement, Catalog catalog) {
    List<Code> reached = new ArrayList<>(List.of(new Code(null, statement.effects())));
    Set<Object> seen = new HashSet<>();
    for (int i = 0; i < reached.size(); i++) {
      Effects effects = reached.get(i).effects();
      for (Access access : effects.accesses) {
        if (access.action().writes() && seen.add(access)) {
          reached.add(new Code(Routine.anonymous(""), catalog.consequences(access)));
        }
      }
      for (Routine routine : effects.calls) {
        if (seen.add(routine)) {
          reached.add(new Code(routine, effectsOf(routine, catalog)));
        }
      }
    }
    return reached;
  }

  static Effects effectsOf(Routine routine, Catalog catalog) {
    Effects effects = new Effects();
    effects.isOpaque = routine.source() == null;
    // Twinbox's own functions are safe beside each other, and use none of the handler's tables.
    if (!effects.isOpaque && !routine.isTwinbox()) {
      Words.statements(routine.source()).forEach(words -> words.addEffects(effects, catalog));
    }
    return effects;
  }

  /** Returns the functions, triggers and DO blocks that the SQL can run. */
  public List<Routine> routines(Catalog catalog) {
    return statements.stream()
        .flatMap(statement -> reach(statement, catalog).stream())
        .flatMap(code -> Stream.ofNullable(code.routine()))
        .distinct()
        .toList();
  }
}
