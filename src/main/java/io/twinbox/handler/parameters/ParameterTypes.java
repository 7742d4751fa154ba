package io.twinbox.handler.parameters;

import com.google.common.collect.Lists;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import io.twinbox.handler.parameters.Operand.Use;
import io.twinbox.handler.parameters.SqlParameters.Placeholder;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Finds the types of a statement's parameters by having PostgreSQL parse, but not run, the SQL.
 * Each result is fetched when first needed, and cached. Parameter indexes start at 0.
 */
public final class ParameterTypes {

  /** Marks a parameter that has no fixed SQL type. The type of the bound value is used instead. */
  static final String ANY = "";

  /** The types to try, in order, for a parameter whose type PostgreSQL cannot infer. */
  private static final List<String> CANDIDATES =
      List.of("numeric", "int4", "text", "bool", "jsonb", "bytea", "uuid", "timestamptz", "_text");

  /** Parameter types that we could guess wrongly, each with the CAST that the user must write. */
  private static final Map<String, String> GUESSES =
      Map.of("timestamptz", "timestamptz", "_text", "text[]");

  /**
   * A deliberately wrong parameter type, so that PostgreSQL's error reveals the column's type. With
   * inet, this works even for {@code SET stock = stock + :#n}, as integer + inet is valid.
   */
  static final String PROBE_TYPE = "inet";

  private static final String LOG_COMMENT =
      "\n/* Twinbox is trying types of parameters; nothing runs */";

  private static final String BASE_TYPE = SqlResources.read("sql/consume/base-type.sql");
  private static final int FIRST_USER_OID = 10_000;
  private static final int MAX_TRIES = 1000;
  private static final String UNDETERMINED = "42P18";
  private static final String AMBIGUOUS = "42725";
  private static final Set<String> MISMATCH = Set.of("42804", "42846", "42883");
  private static final Pattern LITERAL_MINUS = Pattern.compile("(?U)\\b\\d+\\s*-");
  private static final Pattern PARAMETER = Pattern.compile("\\$(\\d+)");

  /** Finds parameters of to_json and to_jsonb, whose type errors do not identify the parameter. */
  private static final Pattern TO_JSON = Pattern.compile("(?isU).*\\bto_jsonb?\\s*\\(\\s*");

  /**
   * The result of asking PostgreSQL to parse a statement.
   *
   * @param declared the parameter types that Twinbox specified, by parameter index
   * @param types the type of every parameter, if parsing succeeded
   * @param error PostgreSQL's error, if parsing failed
   */
  private record Description(
      Map<Integer, String> declared, List<String> types, ServerErrorMessage error) {}

  private final SqlParameters statement;
  private final String jdbc;
  private final List<Operand> operands;
  private final boolean hasDivision;
  private final ServerErrorMessage untypedError;
  private final Description description;
  private final TableVersions tables;
  private final Destinations destinations;
  private final List<Map<String, Description>> alternatives = new ArrayList<>();
  private final Map<Integer, Boolean> storedAsInteger = new ConcurrentHashMap<>();
  private final Map<Integer, List<Integer>> linkedParameters = new ConcurrentHashMap<>();

  public ParameterTypes(SqlParameters statement, Connection database) throws SQLException {
    this.statement = statement;
    jdbc = statement.jdbc(parameter -> 1);
    operands = statement.all().stream().map(parameter -> Operand.of(statement, parameter)).toList();
    String code = statement.code();
    hasDivision = code.contains("/");
    Map<Integer, String> declared = new HashMap<>();
    for (Placeholder parameter : statement.all()) {
      if (TO_JSON.matcher(code.substring(0, parameter.start())).matches()
          && code.substring(parameter.end()).stripLeading().startsWith(")")) {
        declared.put(alternatives.size(), "text");
      }
      alternatives.add(new ConcurrentHashMap<>());
    }
    Description untyped = describe(database, jdbc, declared);
    untypedError = untyped.error();
    description = complete(database, untyped, CANDIDATES, new HashSet<>());
    tables = TableVersions.read(database, jdbc, null);
    destinations = new Destinations(statement, this);
  }

  /**
   * Returns whether the cached parameter types still match the database. As a side effect, this
   * locks the statement's tables against migrations until the transaction ends.
   */
  boolean isCurrent(Connection database) throws SQLException {
    return description.equals(describe(database, jdbc, description.declared()))
        && tables.equals(TableVersions.read(database, jdbc, tables.tables()));
  }

  public ServerErrorMessage error() {
    return description.error();
  }

  /**
   * Returns the error that PostgreSQL reports if no parameter types are declared, or null. Some
   * SQL, such as an operator's repair commands, runs that way.
   */
  public ServerErrorMessage untypedError() {
    return untypedError == null || UNDETERMINED.equals(untypedError.getSQLState())
        ? null
        : untypedError;
  }

  /** Returns the type to which the SQL must CAST the parameter, or null if no CAST is needed. */
  public String missingCast(int i) {
    return GUESSES.get(description.declared().getOrDefault(i, ANY));
  }

  String type(int i) {
    return error() != null || missingCast(i) != null || "text".equals(description.declared().get(i))
        ? ANY
        : description.types().get(i);
  }

  /** Returns the type to declare for the parameter, or null if PostgreSQL can infer the type. */
  public String declared(int i) {
    return description.declared().get(i);
  }

  boolean hasGuessedNumeric() {
    return description.declared().containsValue("numeric");
  }

  Use use(int i) {
    return operands.get(i).use();
  }

  /** Returns whether the parameter may be part of a division, where integers lose the remainder. */
  boolean mayBeDivided(int i) {
    return hasDivision && use(i) != Use.COMPARED && use(i) != Use.ARGUMENT;
  }

  boolean accepts(Connection database, int i, String type) throws SQLException {
    return alternative(database, i, type).error() == null;
  }

  /**
   * Returns the other parameters whose inferred type changes if parameter i is declared numeric.
   * For example, in {@code :#a >= :#b}, declaring a as numeric makes b numeric too.
   */
  List<Integer> linkedParameters(Connection database, int i) throws SQLException {
    List<String> types = alternative(database, i, "numeric").types();
    return linkedParameters.computeIfAbsent(
        i,
        key ->
            IntStream.range(0, types == null ? 0 : types.size())
                .filter(j -> j != i && !types.get(j).equals(description.types().get(j)))
                .boxed()
                .toList());
  }

  /** Returns whether the parameter's value goes into an integer column or CAST, which rounds it. */
  boolean isStoredAsInteger(Connection database, int i) throws SQLException {
    Boolean known = storedAsInteger.get(i);
    if (known == null) {
      ServerErrorMessage error =
          errorWith(database, statement.sql(), List.of(operands.get(i)), PROBE_TYPE);
      known =
          error != null
              && isAboutTarget(error)
              && mentionsIntegerType(database, error.getMessage());
      storedAsInteger.put(i, known);
    }
    return known;
  }

  /** Returns PostgreSQL's error, or null, if these expressions are cast to another type. */
  ServerErrorMessage errorWith(Connection database, String sql, List<Operand> cast, String type)
      throws SQLException {
    StringBuilder probe = new StringBuilder(sql);
    for (Operand operand : Lists.reverse(cast)) {
      probe
          .insert(operand.end(), " AS text) AS " + type + "))")
          .insert(operand.start(), "(CAST(CAST(");
    }
    String probed = SqlParameters.of(probe.toString(), statement.mark()).jdbc(p -> 1);
    return describe(database, probed, description.declared()).error();
  }

  Destinations destinations() {
    return destinations;
  }

  private boolean isAboutTarget(ServerErrorMessage error) {
    // To learn a column's type, the caller provokes a type error by casting a value to inet. In a
    // subtraction, that error reads "operator does not exist: integer - inet".
    boolean subtracted =
        error.getMessage().endsWith(" - " + PROBE_TYPE)
            && !LITERAL_MINUS.matcher(statement.code()).find();
    return subtracted
        || Set.of("42804", "42846").contains(error.getSQLState())
            && !"select_common_type".equals(error.getRoutine());
  }

  private static boolean mentionsIntegerType(Connection database, String error)
      throws SQLException {
    try (PreparedStatement query =
        database.prepareStatement(
            """
            SELECT FROM pg_type
            WHERE coalesce(nullif(typbasetype, 0), oid) IN (20, 21, 23)
              AND format_type(oid, NULL) = ANY (regexp_split_to_array(?, '[\\s,[]+'))
            """)) {
      query.setString(1, error);
      try (ResultSet rows = query.executeQuery()) {
        return rows.next();
      }
    }
  }

  private Description alternative(Connection database, int i, String type) throws SQLException {
    Description known = alternatives.get(i).get(type);
    if (known == null) {
      known = describe(database, jdbc, with(description.declared(), i, type));
      if (type(i).equals("text") && !type.equals(PROBE_TYPE) && use(i) != Use.COMPARED) {
        // The query may compare this parameter with another one, through a subquery. Their types
        // must then match, so try the new type for the other parameters too.
        known = complete(database, known, List.of(type), new HashSet<>());
      }
      alternatives.get(i).put(type, known);
    }
    return known;
  }

  /**
   * Finds types by trial and error for the parameters that PostgreSQL cannot infer. PostgreSQL
   * reports only one error at a time. If a candidate type changes the error, the search keeps that
   * type and goes on to the new error.
   *
   * @return the first successful parse result, or {@code given} if no combination of types works
   */
  private Description complete(
      Connection database, Description given, List<String> candidates, Set<Object> tried)
      throws SQLException {
    ServerErrorMessage error = given.error();
    if (error == null) {
      return given;
    }
    for (String type : UNDETERMINED.equals(error.getSQLState()) ? List.of("text") : candidates) {
      for (int i : likelyCauses(error)) {
        Map<Integer, String> declared = with(given.declared(), i, type);
        if (given.declared().containsKey(i) || tried.size() >= MAX_TRIES || !tried.add(declared)) {
          continue;
        }
        Description next = describe(database, jdbc, declared);
        if (!isSameError(error, next.error())) {
          next = complete(database, next, candidates, tried);
        }
        if (next.error() == null) {
          return next;
        }
      }
    }
    return given;
  }

  private static boolean isSameError(ServerErrorMessage error, ServerErrorMessage other) {
    return other != null
        && error.getPosition() == other.getPosition()
        && error.getMessage().equals(other.getMessage());
  }

  /** Returns the parameters whose missing type may have caused the error, the likeliest first. */
  private List<Integer> likelyCauses(ServerErrorMessage error) {
    Matcher number = PARAMETER.matcher(error.getMessage());
    if (UNDETERMINED.equals(error.getSQLState()) && number.find()) {
      return List.of(Integer.parseInt(number.group(1)) - 1);
    }
    // PostgreSQL treats an untyped subquery column or CASE result as text, so a type mismatch that
    // mentions text may be caused by an untyped parameter.
    boolean takenForText =
        MISMATCH.contains(error.getSQLState()) && error.getMessage().contains("text");
    if (!takenForText && !AMBIGUOUS.equals(error.getSQLState())) {
      return List.of();
    }
    return IntStream.range(0, operands.size())
        .filter(i -> use(i) != Use.COMPARED)
        .boxed()
        .sorted(Comparator.comparingInt(i -> Math.abs(position(i) - error.getPosition())))
        .toList();
  }

  /** Estimates a parameter's offset in the SQL sent to PostgreSQL, where names become $1, $2... */
  private int position(int i) {
    return statement.all().get(i).start()
        - statement.all().stream().limit(i).mapToInt(p -> p.end() - p.start() - 2).sum();
  }

  private static Map<Integer, String> with(Map<Integer, String> declared, int i, String type) {
    Map<Integer, String> more = new HashMap<>(declared);
    more.put(i, type);
    return more;
  }

  private static Description describe(
      Connection database, String jdbc, Map<Integer, String> declared) throws SQLException {
    Savepoint before = database.getAutoCommit() ? null : database.setSavepoint();
    Description description;
    try (PreparedStatement prepared = database.prepareStatement(jdbc + LOG_COMMENT)) {
      for (Map.Entry<Integer, String> type : declared.entrySet()) {
        prepared.setNull(type.getKey() + 1, Types.OTHER, type.getValue());
      }
      ParameterMetaData parameters = prepared.getParameterMetaData();
      List<String> types = new ArrayList<>();
      for (int i = 1; i <= parameters.getParameterCount(); i++) {
        types.add(baseType(database, parameters.getParameterTypeName(i)));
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

  private static String baseType(Connection database, String type) throws SQLException {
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
