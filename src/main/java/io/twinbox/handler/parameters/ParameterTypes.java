package io.twinbox.handler.parameters;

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
 * What PostgreSQL says about the parameters of a statement, which it parses but does not run. Each
 * question is asked once, when a value first needs it. Parameters are counted from 0.
 */
public final class ParameterTypes {

  /** The type of a parameter that keeps the type of its value. */
  static final String ANY = "";

  /** Tried in this order where the statement needs a type and names none. */
  private static final List<String> CANDIDATES =
      List.of("numeric", "int4", "text", "bool", "jsonb", "bytea", "uuid", "timestamptz", "_text");

  /** The statement accepts these, but may mean a date, or an array of something else. */
  private static final Map<String, String> GUESSES =
      Map.of("timestamptz", "timestamptz", "_text", "text[]");

  /**
   * A type to which integers can be added, but that converts to no number. So the error for storing
   * it names the type of the column.
   */
  static final String PROBE_TYPE = "inet";

  /** For those who read PostgreSQL's log. */
  private static final String LOG_COMMENT =
      "\n/* Twinbox is trying types of parameters; nothing runs */";

  private static final String BASE_TYPE = SqlResources.read("sql/consume/base-type.sql");
  private static final int FIRST_USER_OID = 10_000;
  private static final int MAX_TRIES = 1000;
  private static final String UNDETERMINED = "42P18";
  private static final String AMBIGUOUS = "42725";
  private static final Set<String> MISMATCH = Set.of("42804", "42846", "42883");
  private static final Pattern LITERAL_MINUS = Pattern.compile("\\b\\d+\\s*-");
  private static final Pattern PARAMETER = Pattern.compile("\\$(\\d+)");

  /** PostgreSQL's error for this function does not say which parameter is meant. */
  private static final Pattern TO_JSON = Pattern.compile("(?is).*\\bto_jsonb?\\s*\\(\\s*");

  /**
   * @param declared the types that PostgreSQL was given
   * @param types those of all parameters; null if there is an error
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
  }

  /**
   * Whether the tables are as they were. Parsing the statement locks them, so that they stay so.
   */
  boolean isCurrent(Connection database) throws SQLException {
    return description.equals(describe(database, jdbc, description.declared()))
        && tables.equals(TableVersions.read(database, jdbc, tables.tables()));
  }

  /** Why PostgreSQL cannot parse the statement, or null. */
  public ServerErrorMessage error() {
    return description.error();
  }

  /** The same for a statement whose values this package does not bind, such as a repair's. */
  public ServerErrorMessage untypedError() {
    return untypedError == null || UNDETERMINED.equals(untypedError.getSQLState())
        ? null
        : untypedError;
  }

  /** The type to write in a CAST, if a parameter needs one; otherwise null. */
  public String missingCast(int i) {
    return GUESSES.get(description.declared().getOrDefault(i, ANY));
  }

  /** The type's name, as {@code base-type.sql} gives it. */
  String type(int i) {
    return error() != null || missingCast(i) != null || "text".equals(description.declared().get(i))
        ? ANY
        : description.types().get(i);
  }

  /** The type that PostgreSQL must be told, because it cannot infer it; otherwise null. */
  public String declared(int i) {
    return description.declared().get(i);
  }

  /** Whether a {@code numeric} parameter may be one only because the statement names no type. */
  boolean hasGuessedNumeric() {
    return description.declared().containsValue("numeric");
  }

  Use use(int i) {
    return operands.get(i).use();
  }

  /** Whether the value may become part of a division, in which an integer loses the remainder. */
  boolean mayBeDivided(int i) {
    return hasDivision && use(i) != Use.COMPARED && use(i) != Use.ARGUMENT;
  }

  /** Whether the statement is also valid with this type. */
  boolean accepts(Connection database, int i, String type) throws SQLException {
    return alternative(database, i, type).error() == null;
  }

  /** The other parameters that become numbers if this one does, as in {@code :#a >= :#b}. */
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

  /** Whether the parameter's operand ends in an integer column or CAST, which would round it. */
  boolean isStoredAsInteger(Connection database, int i) throws SQLException {
    Boolean known = storedAsInteger.get(i);
    if (known == null) {
      Operand operand = operands.get(i);
      String probe =
          new StringBuilder(statement.sql())
              .insert(operand.end(), " AS text) AS " + PROBE_TYPE + "))")
              .insert(operand.start(), "(CAST(CAST(")
              .toString();
      ServerErrorMessage error =
          describe(
                  database,
                  SqlParameters.of(probe, statement.mark()).jdbc(p -> 1),
                  description.declared())
              .error();
      known =
          error != null
              && isAboutTarget(error)
              && mentionsIntegerType(database, error.getMessage());
      storedAsInteger.put(i, known);
    }
    return known;
  }

  private boolean isAboutTarget(ServerErrorMessage error) {
    // A column of a subquery is subtracted from another column, as in `SET stock = stock - e.sold`.
    boolean subtracted =
        error.getMessage().endsWith(" - " + PROBE_TYPE)
            && !LITERAL_MINUS.matcher(statement.code()).find();
    return subtracted
        || Set.of("42804", "42846").contains(error.getSQLState())
            && !"select_common_type".equals(error.getRoutine());
  }

  /** Whether an error names an integer type or a domain of one. */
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
        // It may be a column of a subquery, which is compared with another.
        known = complete(database, known, List.of(type), new HashSet<>());
      }
      alternatives.get(i).put(type, known);
    }
    return known;
  }

  /**
   * Declares types for the parameters that PostgreSQL cannot infer. It reports one error at a time,
   * so a type is worth keeping if it leads to a new error of that kind.
   *
   * @return the description that was given, if no types help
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

  /** The parameters whose missing type may have caused an error, the likeliest first. */
  private List<Integer> likelyCauses(ServerErrorMessage error) {
    Matcher number = PARAMETER.matcher(error.getMessage());
    if (UNDETERMINED.equals(error.getSQLState()) && number.find()) {
      return List.of(Integer.parseInt(number.group(1)) - 1);
    }
    // Without a type, a column of a subquery or the result of a CASE is taken for text.
    boolean takenForText =
        MISMATCH.contains(error.getSQLState()) && error.getMessage().contains("text");
    if (!takenForText && !AMBIGUOUS.equals(error.getSQLState())) {
      return List.of();
    }
    return IntStream.range(0, operands.size())
        .filter(i -> use(i) != Use.COMPARED)
        .boxed()
        .sorted(Comparator.comparing(i -> Math.abs(position(i) - error.getPosition())))
        .toList();
  }

  /** About where a parameter is in what PostgreSQL gets, which has $1 in place of a name. */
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
