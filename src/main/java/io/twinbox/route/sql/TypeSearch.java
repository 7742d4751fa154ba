package io.twinbox.route.sql;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Finds types by trial and error for the parameters that PostgreSQL cannot infer. PostgreSQL
 * reports only one error at a time, so the search finds the parameter that causes it, gives that a
 * type, and goes on to the next error.
 */
final class TypeSearch {

  static final String UNDETERMINED = "42P18";

  /** No column or operator takes this type, so the error shows where a parameter is first used. */
  static final String USELESS = "pg_snapshot";

  private static final String AMBIGUOUS = "42725";
  private static final Set<String> MISMATCH = Set.of("42804", "42846", "42883");
  private static final Pattern PARAMETER = Pattern.compile("\\$(\\d+)");

  private static final String LOG_COMMENT =
      "\n/* Twinbox is trying types of parameters; nothing runs */";

  private static final String BASE_TYPE = SqlResources.read("sql/catalog/base-type.sql");
  private static final int FIRST_USER_OID = 10_000;

  /**
   * The result of asking PostgreSQL to parse a statement.
   *
   * @param declared the parameter types that Twinbox specified, by parameter index
   * @param types the type of every parameter, if parsing succeeded
   * @param error PostgreSQL's error, if parsing failed
   */
  record Description(Map<Integer, String> declared, List<String> types, ServerErrorMessage error) {

    boolean failsAt(ServerErrorMessage other) {
      return error != null && other != null && error.getPosition() == other.getPosition();
    }

    boolean failsWith(ServerErrorMessage other) {
      return failsAt(other) && error.getMessage().equals(other.getMessage());
    }
  }

  private final SqlParameters statement;
  private final Connection database;
  private final List<String> candidates;
  private int triesLeft;

  TypeSearch(SqlParameters statement, Connection database, List<String> candidates) {
    this.statement = statement;
    this.database = database;
    this.candidates = candidates;
    // At worst, each error needs a look at every parameter.
    triesLeft = 1000 + statement.all().size() * statement.all().size();
  }

  /**
   * Returns the first description without an error. If there is none, it returns the error that is
   * left once the others are solved.
   *
   * @param last the index of the parameter that was declared last, or -1
   */
  Description complete(Description given, int last) throws SQLException {
    ServerErrorMessage error = given.error();
    if (error == null) {
      return given;
    }
    Matcher number = PARAMETER.matcher(error.getMessage());
    if (UNDETERMINED.equals(error.getSQLState()) && number.find()) {
      int i = Integer.parseInt(number.group(1)) - 1;
      return given.declared().containsKey(i) ? given : complete(declare(given, i, "text"), i);
    }
    List<Integer> usedElsewhere = new ArrayList<>();
    Description failure = given;
    for (int i : suspects(given, last)) {
      Description probe = declare(given, i, USELESS);
      if (!probe.failsAt(error)) {
        usedElsewhere.add(i);
      } else if (!probe.failsWith(error)) {
        Description result = tryTypes(given, i);
        if (result.error() == null || !isAboutTypes(result.error())) {
          return result;
        }
        failure = failure.equals(given) ? result : failure;
      }
    }
    // The cause may have an earlier use, which then needs the new type too.
    for (int i :
        failure.equals(given) && candidates.size() > 1 ? usedElsewhere : List.<Integer>of()) {
      Description result = tryTypes(given, i);
      if (result.error() == null) {
        return result;
      }
    }
    return failure;
  }

  private Description tryTypes(Description given, int i) throws SQLException {
    Description failure = given;
    for (String type : candidates) {
      Description next = declare(given, i, type);
      Description result = next.failsWith(given.error()) ? next : complete(next, i);
      if (result.error() == null || !isAboutTypes(result.error())) {
        return result;
      }
      // Unless the error only names the wrong type, this type has solved it and reached another.
      boolean isNext =
          !result.failsAt(given.error())
              || (takenForText(result.error()) && !type.contains("text"));
      failure = failure.equals(given) && isNext ? result : failure;
    }
    return failure;
  }

  private static boolean isAboutTypes(ServerErrorMessage error) {
    // These are an unknown column and an unknown table.
    return !Set.of("42703", "42P01").contains(error.getSQLState());
  }

  /**
   * PostgreSQL treats an untyped subquery column or CASE result as text, so a type mismatch that
   * mentions text may be caused by an untyped parameter.
   */
  private static boolean takenForText(ServerErrorMessage error) {
    return MISMATCH.contains(error.getSQLState()) && error.getMessage().contains("text");
  }

  /** Returns the parameters whose missing type may have caused the error, the likeliest first. */
  private List<Integer> suspects(Description given, int last) {
    ServerErrorMessage error = given.error();
    boolean takenForText = takenForText(error);
    if (!takenForText && !AMBIGUOUS.equals(error.getSQLState())) {
      return List.of();
    }
    // A subquery's columns tend to be used in their order, and far from their parameters.
    return IntStream.range(0, statement.all().size())
        .filter(i -> !given.declared().containsKey(i))
        .boxed()
        .sorted(
            Comparator.comparingInt(i ->
                takenForText && last >= 0
                    ? Math.abs(i - last)
                    : Math.abs(position(i) - error.getPosition())))
        .toList();
  }

  /** Estimates a parameter's offset in the SQL sent to PostgreSQL, where names become $1, $2... */
  private int position(int i) {
    return statement.all().get(i).start()
        - statement.all().stream().limit(i).mapToInt(p -> p.end() - p.start() - 2).sum();
  }

  /** Describes the statement with one more type. Once the tries are used up, nothing changes. */
  Description declare(Description given, int i, String type) throws SQLException {
    Map<Integer, String> declared = new HashMap<>(given.declared());
    declared.put(i, type);
    return triesLeft-- > 0 ? describe(declared) : new Description(declared, null, given.error());
  }

  Description describe(Map<Integer, String> declared) throws SQLException {
    Savepoint before = database.getAutoCommit() ? null : database.setSavepoint();
    Description description;
    try (PreparedStatement prepared =
        database.prepareStatement(statement.jdbc(_ -> 1) + LOG_COMMENT)) {
      for (Map.Entry<Integer, String> type : declared.entrySet()) {
        prepared.setNull(type.getKey() + 1, Types.OTHER, type.getValue());
      }
      ParameterMetaData parameters = prepared.getParameterMetaData();
      List<String> types = new ArrayList<>();
      for (int i = 1; i <= parameters.getParameterCount(); i++) {
        types.add(baseType(parameters.getParameterTypeName(i)));
      }
      description = new Description(declared, types, null);
    } catch (PSQLException e) {
      if (e.getServerErrorMessage() == null || SqlState.isTransient(e)) {
        throw e;
      }
      if (before != null) {
        database.rollback(before);
      }
      description = new Description(declared, null, e.getServerErrorMessage());
    }
    if (before != null) {
      database.releaseSavepoint(before);
    }
    return description;
  }

  private String baseType(String type) throws SQLException {
    int oid = database.unwrap(BaseConnection.class).getTypeInfo().getPGType(type);
    if (oid >= 0 && oid < FIRST_USER_OID) {
      return type;
    }
    try (PreparedStatement query = database.prepareStatement(BASE_TYPE)) {
      query.setLong(1, Integer.toUnsignedLong(oid));
      try (ResultSet row = query.executeQuery()) {
        return row.next() ? row.getString(1) : type;
      }
    }
  }
}
