package io.twinbox.route.sql;

import io.twinbox.route.sql.SqlParameters.Placeholder;
import io.twinbox.route.sql.TypeSearch.Description;
import io.twinbox.route.sql.tree.Catalog;
import io.twinbox.route.sql.tree.SqlModel;
import io.twinbox.route.sql.tree.Uses;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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

  /** The types that PostgreSQL infers from a mere comparison, as well as from a column or cast. */
  private static final Set<String> NARROW_NUMBERS =
      Set.of("int2", "int4", "int8", "float4", "_int2", "_int4", "_int8", "_float4");

  /** Finds parameters of to_json and to_jsonb, whose type errors do not identify the parameter. */
  private static final Pattern TO_JSON = Pattern.compile("(?isU).*\\bto_jsonb?\\s*\\(\\s*");

  private final SqlParameters statement;
  private final ServerErrorMessage untypedError;
  private final Description description;

  private final List<Map<String, Description>> alternatives = new ArrayList<>();
  private final Map<Integer, List<Integer>> linkedParameters = new ConcurrentHashMap<>();
  private final Map<Integer, Uses> uses = new ConcurrentHashMap<>();
  private final Map<Integer, Uses> usesOfDecimals = new ConcurrentHashMap<>();
  private volatile SqlModel model;

  public ParameterTypes(SqlParameters statement, Connection database) throws SQLException {
    this.statement = statement;
    String code = statement.code();
    Map<Integer, String> declared = new HashMap<>();
    for (Placeholder parameter : statement.all()) {
      if (TO_JSON.matcher(code.substring(0, parameter.start())).matches()
          && code.substring(parameter.end()).stripLeading().startsWith(")")) {
        declared.put(alternatives.size(), "text");
      }
      alternatives.add(new ConcurrentHashMap<>());
    }
    TypeSearch search = new TypeSearch(statement, database, CANDIDATES);
    Description untyped = search.describe(declared);
    untypedError = untyped.error();
    description = search.complete(untyped, -1);
  }

  /**
   * Returns whether PostgreSQL still infers the same types. As a side effect, this locks the
   * statement's tables against migrations until the transaction ends.
   */
  boolean isCurrent(Connection database) throws SQLException {
    Description now =
        new TypeSearch(statement, database, List.of()).describe(description.declared());
    return now.equals(description) || now.failsWith(error());
  }

  /** Returns the model of the statement with these types. */
  public SqlModel model(Catalog catalog) throws SQLException {
    if (model == null) {
      model = new SqlModel(statement.jdbc(_ -> 1), description.declared(), catalog);
    }
    return model;
  }

  /** Returns the model that {@link #model(Catalog)} has read. */
  public SqlModel model() {
    return model;
  }

  Uses uses(int i) {
    return uses.computeIfAbsent(i, model::uses);
  }

  /**
   * Returns the uses of a parameter that is bound as a decimal. Only then does the tree show
   * whether a narrower type is that of a column or a cast, which would round the value.
   */
  Uses usesOfDecimal(Connection database, int i) throws SQLException {
    String decimal = type(i).startsWith("_") ? "_numeric" : "numeric";
    if (error() == null && !(NARROW_NUMBERS.contains(type(i)) && accepts(database, i, decimal))) {
      return uses(i);
    }
    if (!usesOfDecimals.containsKey(i)) {
      Map<Integer, String> declared = alternative(database, i, decimal).declared();
      usesOfDecimals.put(
          i, new SqlModel(statement.jdbc(_ -> 1), declared, new Catalog(database)).uses(i));
    }
    return usesOfDecimals.get(i);
  }

  public ServerErrorMessage error() {
    return description.error();
  }

  /**
   * Returns the error that PostgreSQL reports if no parameter types are declared, or null. Some
   * SQL, such as an operator's repair commands, runs that way.
   */
  public ServerErrorMessage untypedError() {
    return untypedError == null || TypeSearch.UNDETERMINED.equals(untypedError.getSQLState())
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

  private Description alternative(Connection database, int i, String type) throws SQLException {
    Description known = alternatives.get(i).get(type);
    if (known == null) {
      TypeSearch search = new TypeSearch(statement, database, List.of(type));
      known = search.declare(description, i, type);
      if (type(i).equals("text") && !type.equals(TypeSearch.USELESS) && !uses(i).isCompared()) {
        // The query may compare this parameter with another one, through a subquery. Their types
        // must then match, so try the new type for the other parameters too.
        known = search.complete(known, i);
      }
      alternatives.get(i).put(type, known);
    }
    return known;
  }
}
