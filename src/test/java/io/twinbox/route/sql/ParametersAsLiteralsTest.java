package io.twinbox.route.sql;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.route.sql.tree.TableVersions;
import io.twinbox.testing.TwinboxTest;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.support.DefaultExchange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.PGStatement;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Tests that binding a value as an SQL parameter gives the same result as writing it as a literal.
 * handlers.md documents the exceptions. Run more cases with {@code -Dseeds=1-100}.
 */
class ParametersAsLiteralsTest {

  private static final int TABLES_PER_SEED = 30;
  private static final String REJECTED = "rejected: ";
  private static final CamelContext CAMEL = new DefaultCamelContext();
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final String SCHEMA =
      """
      SET TIME ZONE 'UTC';
      SET synchronous_commit = off;
      CREATE SCHEMA "Other";
      CREATE EXTENSION citext;
      CREATE EXTENSION hstore;
      CREATE EXTENSION ltree;
      CREATE EXTENSION isn SCHEMA "Other";
      CREATE TYPE timeslot AS ENUM ('low', 'High', '1');
      CREATE TYPE "_My Level" AS ENUM ('low', 'High', '1');
      CREATE TYPE "Other".level AS ENUM ('low', 'High', '1');
      CREATE TYPE "Other"."date" AS ENUM ('low', 'High', '1');
      CREATE DOMAIN pieces AS int CHECK (VALUE > -100);
      CREATE DOMAIN "Other"."Amount" AS numeric(10, 2);
      CREATE DOMAIN "Other".day AS date;
      CREATE DOMAIN email AS citext;
      CREATE DOMAIN "Other".levels AS "Other".level[];
      CREATE DOMAIN document AS jsonb;
      CREATE FUNCTION same(anyelement, anyelement) RETURNS bool LANGUAGE sql AS 'SELECT $1 = $2';
      """;

  /** Column types, each with JSON values that must work as parameters wherever literals work. */
  private static final List<Type> TYPES =
      Stream.of(
              types("smallint; int; bigint; pieces", "119, -7, 0, '119', '01067'"),
              types("numeric; numeric(10, 2); \"Other\".\"Amount\"", "119, 2.5, '22.61', '1.50'"),
              types("float8; real", "119, 2.5, '0.25'"),
              types(
                  "text; varchar(40); char(40); citext; email",
                  "'Mia', 'mia', 'mia ', '01067', '1.50', 'a,\\\"b\\\\', '', 'NULL', 'Müller'"),
              types("bool", "true, false, 'true', 'no'"),
              types("date; \"Other\".day", "'3 Apr 2026', '2026-04-03', '20260403'"),
              types("timestamp", "'2026-04-03T10:00:00', '2026-04-03 10:00:00.5'"),
              types("timestamptz", "'2026-04-03T10:00:00Z', '2026-04-03T12:00:00+02:00'"),
              types("time", "'10:00', '10:00:00.5'"),
              types("interval", "'P1D', '24 hours'"),
              types("uuid", "'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11'"),
              types("jsonb; document", "{'b': 1.50, 'a': null}, {'a': ['x']}"),
              types("inet", "'10.0.0.1', '10.0.0.1/32'"),
              types("int4range", "'[1,3]', '[1,4)'"),
              types("hstore", "'a=>1', 'b=>NULL'"),
              types("ltree", "'shop.chairs', 'shop'"),
              types("\"Other\".ean13", "'4006381333931'"),
              types(
                  "timeslot; \"_My Level\"; \"Other\".level; \"Other\".\"date\"",
                  "'low', 'High', '1'"),
              types("\"Other\".levels", "['low'], ['High', 'low']"))
          .flatMap(List::stream)
          .toList();

  /** Unusual values, which Twinbox is allowed to reject as parameters. */
  private static final List<Object> ODD_VALUES =
      values(
          """
          null, 1, 2.0, 2.5, '2.5', 0.1, 16777217, 3000000000, ' 7', '1e3', 'NaN', true, 'x', '{a}',
          '2026-04-03T23:30:00-02:00', '2026-04-03T10:00:00', '03.04.2026', [], [1, null], {'a': '1'}
          """);

  /** The statements to test. {@code ?} is a value, {@code ?[]} an array, {@code ?,} an IN list. */
  private static final List<String> STATEMENTS =
      List.of(
          "INSERT INTO t VALUES (9, ?) RETURNING c",
          "INSERT INTO t VALUES (8, NULL), (9, ?) RETURNING c",
          "INSERT INTO t SELECT 9, ? RETURNING c",
          "INSERT INTO t SELECT id + 10, ? FROM t WHERE c <> ? RETURNING c",
          "INSERT INTO t VALUES (1, ?) ON CONFLICT (id) DO UPDATE SET c = excluded.c RETURNING c",
          "INSERT INTO t VALUES (1, NULL) ON CONFLICT (id) DO UPDATE SET c = ? WHERE t.c <> ? RETURNING c",
          "UPDATE t SET c = ? RETURNING c",
          "UPDATE t SET c = coalesce(?, c) RETURNING c",
          "UPDATE t SET c = CASE WHEN id = 1 THEN ? ELSE c END RETURNING c",
          "UPDATE t SET c = greatest(c, ?) RETURNING c",
          "UPDATE t SET c = nullif(c, ?) RETURNING c",
          "UPDATE t SET c = c + ? RETURNING c",
          "UPDATE t SET c = c || ? RETURNING c",
          "UPDATE t SET c = ? * 19 / 100 RETURNING c",
          "DELETE FROM t WHERE c = ? RETURNING id",
          "SELECT id FROM t WHERE ? = c",
          "SELECT id FROM t WHERE c >= ?",
          "SELECT id FROM t WHERE c IS DISTINCT FROM ?",
          "SELECT id FROM t WHERE c BETWEEN ? AND ?",
          "SELECT id FROM t WHERE c = ANY (?[])",
          "SELECT id FROM t WHERE c <> ALL (?[])",
          "SELECT id FROM t WHERE c IN (?,)",
          "SELECT id FROM t WHERE c IN (?, ?)",
          "SELECT id FROM t WHERE c = coalesce(?, c)",
          "SELECT id FROM t WHERE c LIKE ?",
          "SELECT id FROM t WHERE c @> ?",
          "SELECT CASE c WHEN ? THEN id END FROM t",
          "SELECT same(c, ?) FROM t",
          "SELECT array_position(ARRAY[c], ?) FROM t");

  private static Connection database;

  private long nanoTime;
  private int questions;
  private int errors;
  private final SqlParameterBinder binder =
      new SqlParameterBinder('#', new TableVersions(() -> nanoTime));

  private record Type(String name, List<Object> values) {

    Type array() {
      List<Object> withNull = new ArrayList<>(values);
      withNull.add(null);
      return new Type(name + "[]", List.of(List.of(), values.subList(0, 1), withNull));
    }

    boolean isArray() {
      return name.endsWith("[]") || name.endsWith("levels");
    }

    Type element() {
      return named(name.replace("[]", ""));
    }

    boolean isInteger() {
      return Set.of("smallint", "int", "bigint", "pieces").contains(name);
    }

    boolean isText() {
      return name.matches("text|.*char\\(40\\)|citext|email");
    }
  }

  @BeforeAll
  static void connect() throws SQLException {
    // Turn off binary transfer, because the driver formats binary results unlike PostgreSQL.
    String url = TwinboxTest.createDatabase() + "?binaryTransfer=false";
    database = TwinboxTest.dataSource(url).getConnection();
    database.setAutoCommit(false);
    commit(SCHEMA);
  }

  @AfterAll
  static void disconnect() throws SQLException {
    database.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.twinbox.testing.Seeds#chosen")
  void aParameterGivesTheSameResultAsALiteral(long seed) throws SQLException {
    Random random = new Random(seed);
    Comparison comparison = new Comparison(random, false);
    for (int i = 0; i < TABLES_PER_SEED; i++) {
      Type before = type(random);
      // Favour wide types such as text as the new column type, as real migrations do.
      Type after =
          random.nextBoolean()
              ? type(random)
              : named(
                  pick(random, List.of("text", "citext", "numeric", "int"))
                      + (before.name.endsWith("[]") ? "[]" : ""));
      comparison.across(before, after, pick(random, STATEMENTS), pick(random, STATEMENTS));
    }
    System.out.printf(
        "Seed %d: %d cases, %d with the literal's result, %d with a listed difference%n",
        seed, comparison.cases, comparison.equal, comparison.listed);
    assertThat(comparison.failures).as("-Dseeds=%d", seed).isEmpty();
    assertThat(comparison.equal).isGreaterThan(comparison.cases / 4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "Other".level   | timeslot | SELECT id FROM t WHERE c = ANY (?[])
          "_My Level"[]   | text[]   | SELECT id FROM t WHERE c = ?
          citext          | text     | SELECT id FROM t WHERE c = ?
          int[]           | text[]   | UPDATE t SET c = ? RETURNING c
          timeslot        | text     | UPDATE t SET c = ? RETURNING c
          date            | text     | UPDATE t SET c = ? RETURNING c
          int             | text     | UPDATE t SET c = ? RETURNING c
          int             | numeric  | UPDATE t SET c = ? * 19 / 100 RETURNING c
          """)
  void aParameterStillGivesTheSameResultAsALiteralAfterItsColumnChangesType(
      String before, String after, String statement) throws SQLException {
    Comparison comparison = new Comparison(new Random(1), true);
    comparison.across(named(before), named(after), statement);
    assertThat(comparison.failures).isEmpty();
  }

  private final class Comparison {
    final Random random;
    final boolean triesAllValues;
    final List<String> failures = new ArrayList<>();
    int cases;
    int equal;
    int listed;

    Comparison(Random random, boolean triesAllValues) {
      this.random = random;
      this.triesAllValues = triesAllValues;
    }

    void across(Type before, Type after, String... statements) throws SQLException {
      commit("DEALLOCATE ALL; DROP TABLE IF EXISTS t");
      commit("CREATE UNLOGGED TABLE t (id int PRIMARY KEY, c %s)".formatted(before.name));
      fill(before);
      SqlParameterBinder fresh = new SqlParameterBinder('#', new TableVersions(() -> nanoTime));
      compare(fresh, statements, before, before, false);
      commit("DELETE FROM t; ALTER TABLE t ALTER c TYPE %s USING NULL".formatted(after.name));
      fill(after);
      compare(fresh, statements, before, after, true);
      nanoTime += Duration.ofMinutes(2).toNanos();
      compare(fresh, statements, before, after, false);
    }

    private void compare(
        SqlParameterBinder binder, String[] statements, Type before, Type type, boolean justChanged)
        throws SQLException {
      for (String statement : statements) {
        List<Object> all = Stream.concat(before.values.stream(), type.values.stream()).toList();
        for (int i = 0; i < (triesAllValues ? all.size() : 3); i++) {
          List<Object> choice =
              triesAllValues
                  ? all.subList(i, i + 1)
                  : pick(
                      random,
                      List.of(type.values, type.values, type.values, before.values, ODD_VALUES));
          boolean fits = new ArrayList<>(type.values).containsAll(choice);
          boolean isList = statement.contains("?[]") || statement.contains("?,)");
          Object value =
              isList
                  ? Stream.generate(() -> pick(random, choice)).limit(2).toList()
                  : pick(random, choice);
          String actual = withParameter(binder, statement, value);
          String expected = withLiteral(statement, value, type, null);
          boolean rejected = actual.startsWith(REJECTED);
          cases++;
          boolean mayBeRejected =
              !fits
                  || justChanged
                  || expected.startsWith(REJECTED)
                  // These may fail as parameters: same() needs a CAST, and a list needs Camel's
                  // :#in.
                  || statement.contains("same(")
                  || statement.contains("IN (?, ?)") && value instanceof List;
          if (rejected && mayBeRejected) {
            continue;
          }
          if (actual.equals(expected)) {
            equal++;
          } else if (justChanged
              && mayKeepOldType(before, type)
              && (actual.equals(withLiteral(statement, value, before, before.name))
                  || before.isArray()
                      && actual.equals(withLiteral(statement, value, before, "varchar")))) {
            listed++;
          } else {
            failures.add(
                "%n%s with %s, c is %s, %s %s: %s, but the literal gives %s"
                    .formatted(
                        statement,
                        json(value),
                        type.name,
                        justChanged ? "has just been" : "was",
                        before.name,
                        actual,
                        expected));
          }
        }
      }
    }
  }

  /** Returns whether docs/handlers.md allows a stale parameter type after this type change. */
  private static boolean mayKeepOldType(Type before, Type after) {
    String exact = "numeric.*|.*Amount.|float8|real|date|.*day|uuid|bool";
    return before.isArray() != after.isArray()
        || !before.element().isInteger()
            && !(after.element().isText() && before.element().name.matches(exact));
  }

  @Test
  void bindingAValueToAKnownStatementNeedsNoExtraRoundTrip() throws SQLException {
    String statement = "SELECT ? * 2 / 3 WHERE ? >= ? AND '1' NOT IN (?,)";
    withParameter(binder, statement, "1.5");
    assertThat(questions).isPositive();

    questions = 0;
    assertThat(withParameter(binder, statement, "4.5")).startsWith("[3.0");
    assertThat(questions).isZero();
  }

  @Test
  void theTypesOfAllStatementsAreCheckedWithOneQueryASecond() throws SQLException {
    commit("DROP TABLE IF EXISTS t; CREATE TABLE t (id int, c int)");
    for (int second = 0; second < 3; second++) {
      questions = 0;
      nanoTime += Duration.ofSeconds(1).toNanos();
      for (int i = 0; i < 30; i++) {
        assertThat(
                withParameter(binder, "INSERT INTO t VALUES (%d, ?) RETURNING c".formatted(i), 3))
            .isEqualTo("[3]");
      }
    }

    assertThat(questions).isOne();
  }

  @Test
  void parameterTypesAreProbedAgainOnlyAfterAColumnHasChanged() throws SQLException {
    commit("DROP TABLE IF EXISTS t; CREATE TABLE t (id int, c int); INSERT INTO t VALUES (1, 1)");
    String statement = "UPDATE t SET c = ? * ? / 2 WHERE ? >= ? RETURNING c";
    assertThat(withParameter(binder, statement, 3)).isEqualTo("[4]");
    assertThat(errors).isPositive();

    errors = 0;
    for (int minute = 0; minute < 10; minute++) {
      nanoTime += Duration.ofSeconds(61).toNanos();
      assertThat(withParameter(binder, statement, 3)).isEqualTo("[4]");
    }
    assertThat(errors).isZero();

    commit("ALTER TABLE t ALTER c TYPE numeric(3, 1)");
    assertThat(withParameter(binder, statement, 3)).isEqualTo("[4.5]");
    assertThat(errors).isPositive();
  }

  private PreparedStatement counting(PreparedStatement prepared) {
    ProxyFactory connection = new ProxyFactory(database);
    connection.addAdvice(
        (MethodInterceptor)
            call -> {
              questions += call.getMethod().getName().endsWith("Statement") ? 1 : 0;
              errors += call.getMethod().getName().equals("rollback") ? 1 : 0;
              return call.proceed();
            });
    ProxyFactory statement = new ProxyFactory(prepared);
    statement.addAdvice(
        (MethodInterceptor)
            call ->
                call.getMethod().getName().equals("getConnection")
                    ? connection.getProxy()
                    : call.proceed());
    return (PreparedStatement) statement.getProxy();
  }

  @Test
  void cachedParameterTypesAreSharedOnlyByTenantsWithTheSameColumnTypes() throws SQLException {
    for (String tenant : List.of("a (c int)", "b (c int)", "c (c numeric(3, 1))")) {
      commit(tenant.replaceFirst("(.) (.*)", "CREATE SCHEMA $1 CREATE TABLE stock $2"));
    }
    String statement = "INSERT INTO stock VALUES (? * ? / 2) RETURNING c";
    assertThat(asTenant("a", statement)).isEqualTo("[4]");

    errors = 0;
    assertThat(asTenant("b", statement)).isEqualTo("[4]");
    assertThat(errors).isZero();
    assertThat(asTenant("c", statement)).isEqualTo("[4.5]");
  }

  private String asTenant(String schema, String statement) throws SQLException {
    // There is no need to reset the schema, because withParameter() ends with a rollback.
    database.setSchema(schema);
    return withParameter(binder, statement, 3);
  }

  @Test
  void anIntervalArrayIsNotMistakenForAnIntegerArray() throws SQLException {
    assertThat(withParameter(binder, "SELECT CAST(? AS interval[])", 5)).contains("malformed");
  }

  @Test
  void parameterTypesAreRefreshedAfterAnSqlFunctionGetsANewOverload() throws SQLException {
    commit("CREATE FUNCTION fee(int) RETURNS text RETURN 'int'");
    assertThat(withParameter(binder, "SELECT fee(? + 0)", "2.5")).startsWith(REJECTED);

    commit("CREATE FUNCTION fee(numeric) RETURNS text RETURN 'numeric'");
    nanoTime += Duration.ofMinutes(2).toNanos();

    assertThat(withParameter(binder, "SELECT fee(? + 0)", "2.5")).isEqualTo("[numeric]");
  }

  private String withParameter(SqlParameterBinder binder, String statement, Object value)
      throws SQLException {
    String sql = statement.replace("?,)", ":#in:a)").replace("?[]", ":#a").replace("?", ":#a");
    Map<String, Object> body = Collections.singletonMap("a", value);
    Exchange exchange = new DefaultExchange(CAMEL);
    exchange.getMessage().setBody(body);
    try {
      String jdbc = binder.prepareQuery(sql, true, exchange);
      try (PreparedStatement prepared = database.prepareStatement(jdbc)) {
        // Use a server-side prepared statement from the first execution, instead of the fifth.
        // PostgreSQL then keeps the parameter types that it has inferred.
        prepared.unwrap(PGStatement.class).setPrepareThreshold(1);
        binder.populateStatement(
            counting(prepared), binder.createPopulateIterator(sql, jdbc, 1, exchange, body), 1);
        return rows(prepared.executeQuery());
      }
    } catch (SQLException | IllegalArgumentException e) {
      return rejection(e);
    } finally {
      database.rollback();
    }
  }

  /** The ways to write a value as an SQL literal, in the order in which the test tries them. */
  private enum Notation {
    AS_IN_JSON,
    QUOTED,
    NUMBER,
    TEXT
  }

  private static String withLiteral(String statement, Object value, Type type, String cast)
      throws SQLException {
    List<Notation> notations = new ArrayList<>(List.of(Notation.values()));
    // In `array || string`, Twinbox binds the string as one element, so try a text literal first.
    if (statement.contains("||") && type.isArray() && value instanceof String) {
      notations.add(0, Notation.TEXT);
    }
    String result = "";
    for (Notation notation : notations) {
      String literal;
      if (statement.contains("?,)")) {
        literal =
            ((List<?>) value)
                .stream().map(v -> cast(literal(v, type, notation), cast)).collect(joining(", "));
      } else if (statement.contains("?[]")) {
        literal = cast(quote(array((List<?>) value, type)), cast == null ? null : cast + "[]");
      } else {
        literal = cast(literal(value, type, notation), cast);
      }
      // Twinbox binds this parameter as a decimal, so cast the literal to get the same quotient.
      if (statement.contains("/") && !type.isInteger()) {
        literal = cast(literal, "numeric");
      }
      try (Statement plain = database.createStatement()) {
        plain.setEscapeProcessing(false);
        return rows(
            plain.executeQuery(
                statement.replace("?,)", "?)").replace("?[]", "?").replace("?", literal)));
      } catch (SQLException e) {
        result = result.isEmpty() ? rejection(e) : result;
      } finally {
        database.rollback();
      }
    }
    return result;
  }

  private static String literal(Object value, Type type, Notation notation) {
    if (value == null) {
      return notation == Notation.NUMBER ? "CAST(NULL AS int)" : "NULL";
    }
    String text =
        value instanceof List<?> list && type.isArray() ? array(list, type) : text(value, type);
    boolean isScalar = value instanceof Number || value instanceof Boolean;
    return switch (notation) {
      case AS_IN_JSON -> isScalar ? "(" + text + ")" : quote(text);
      case QUOTED -> quote(text);
      case NUMBER -> text.matches(" ?-?[0-9.e]+") ? "(" + text + ")" : quote(text);
      case TEXT -> cast(quote(text), "varchar");
    };
  }

  private static String text(Object value, Type type) {
    if (value instanceof Map && type.name.equals("hstore")) {
      return json(value).replaceAll("[{}]", "").replace(":", "=>");
    }
    String text = value instanceof List || value instanceof Map ? json(value) : value.toString();
    // Twinbox converts 2.0 to 2 for an integer parameter, so do the same for the SQL literal.
    return (type.element().isInteger() || type.name.matches("date|.*day"))
            && text.matches("[0-9]+\\.0|1e3")
        ? new BigDecimal(text).toBigInteger().toString()
        : text;
  }

  private static String array(List<?> elements, Type type) {
    return elements.stream()
        .map(element -> element == null ? "NULL" : json(text(element, type)))
        .collect(joining(",", "{", "}"));
  }

  private static String rejection(Exception e) {
    return REJECTED + e.getMessage().lines().findFirst().orElse("");
  }

  private static String cast(String literal, String type) {
    return type == null ? literal : "CAST(%s AS %s)".formatted(literal, type);
  }

  private static String quote(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  private static String rows(ResultSet rows) throws SQLException {
    List<String> all = new ArrayList<>();
    while (rows.next()) {
      all.add(String.valueOf(rows.getString(1)));
    }
    Collections.sort(all);
    return all.toString();
  }

  private static void fill(Type type) throws SQLException {
    List<String> rows = new ArrayList<>();
    for (Object value : type.values.subList(0, Math.min(5, type.values.size()))) {
      rows.add("(%d, %s)".formatted(rows.size() + 1, literal(value, type, Notation.QUOTED)));
    }
    commit("INSERT INTO t VALUES " + String.join(", ", rows));
  }

  private static void commit(String sql) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute(sql);
    } finally {
      database.commit();
    }
  }

  private static Type type(Random random) {
    Type type = pick(random, TYPES);
    return random.nextInt(4) == 0 && !type.isArray() ? type.array() : type;
  }

  private static Type named(String name) {
    return name.endsWith("[]")
        ? named(name.replace("[]", "")).array()
        : TYPES.stream().filter(type -> type.name.equals(name)).findFirst().orElseThrow();
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<Type> types(String names, String values) {
    return Stream.of(names.split("; ")).map(name -> new Type(name, values(values))).toList();
  }

  private static List<Object> values(String json) {
    try {
      return JSON.readerForListOf(Object.class).readValue("[" + json.replace('\'', '"') + "]");
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String json(Object value) {
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
