package io.twinbox.route.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.check.Rules;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.pubsub.Messages;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.component.sql.SqlConstants;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that an SQL parameter gets the type that its position in the statement requires. */
class SqlParameterBinderTest {

  private static final String HANDLER =
      """
      - from:
          uri: direct:handle
          steps:
            - to: sql:replaced by the header
      - from:
          uri: direct:after-select
          steps:
            - to: sql:SELECT 1
            - to: sql:SELECT :#type || :#outbox_id
      - from:
          uri: direct:as-string
          steps:
            - convertBodyTo: {type: java.lang.String, charset: UTF-8}
            - to: sql:SELECT CAST(:#${body} AS jsonb)
      """;

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
  private static CamelContext camel;
  private static SingleConnectionDataSource database;
  private static String url;
  private static ProducerTemplate handler;

  @BeforeAll
  static void start(@TempDir Path topicDir) throws Exception {
    url = TwinboxTest.createDatabase();
    Connection connection = TwinboxTest.dataSource(url).getConnection();
    database = new SingleConnectionDataSource(connection, true);
    new JdbcTemplate(database)
        .execute(
            """
            SET TIME ZONE 'UTC';
            CREATE EXTENSION citext;
            CREATE DOMAIN pieces AS int;
            CREATE DOMAIN day AS date;
            CREATE TYPE mood AS ENUM ('good');
            CREATE TABLE t (i int, s smallint, l bigint, n numeric(10, 2), f float8, x text, v varchar(9),
              ok bool, d date, ts timestamp, tz timestamptz, tm time, iv interval, j jsonb, b bytea, u uuid,
              ints int[], days date[], tags text[], p pieces, dd day, m mood);
            INSERT INTO t (i, l, x, tags, ints) VALUES (3, 7, '12', '{a}', '{1}')
            """);
    Files.writeString(topicDir.resolve("handle.camel.yaml"), HANDLER);
    camel = TopicCamel.create(new MockEnvironment(), database);
    ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
    Rules.guard(folder, database, null);
    folder.start();
    camel.start();
    handler = camel.createProducerTemplate();
  }

  @AfterAll
  static void stop() {
    camel.stop();
    database.destroy();
  }

  /** Each line of parameter-types.txt has a statement, its values, and the result or error. */
  @TestFactory
  Stream<DynamicTest> aValueIsConvertedToTheTypeThatTheStatementNeedsOrIsRejected()
      throws Exception {
    return Files.readAllLines(Path.of("src/test/resources/parameter-types.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("--"))
        .map(line ->
            DynamicTest.dynamicTest(
                line,
                () -> {
                  String[] columns = line.split(" +\\| +");
                  String result = run(columns[0], columns[1]);
                  if (columns[2].startsWith("! ")) {
                    assertThat(result).startsWith("! ").contains(columns[2].substring(2));
                  } else {
                    assertThat(result).isEqualTo(columns[2]);
                  }
                }));
  }

  @Test
  void sqlArithmeticIsExactWhetherAnAmountIsAJsonNumberOrAString() throws Exception {
    Map<String, BiFunction<BigDecimal, BigDecimal, Object>> statements =
        Map.of(
            "SELECT :#a >= :#b",
            (a, b) -> a.compareTo(b) >= 0,
            "SELECT a < b FROM (SELECT :#a AS a, :#b AS b) AS e",
            (a, b) -> a.compareTo(b) < 0,
            "SELECT :#a * :#b",
            BigDecimal::multiply,
            "SELECT :#a * 19 / 100",
            (a, b) -> a.multiply(new BigDecimal("0.19")),
            "SELECT (:#a - :#b) / 4",
            (a, b) -> a.subtract(b).multiply(new BigDecimal("0.25")),
            "SELECT i * :#a / 2 FROM t",
            (a, b) -> a.multiply(new BigDecimal("1.5")),
            "SELECT greatest(:#a, :#b)",
            BigDecimal::max,
            "SELECT CASE WHEN :#a > 0 THEN -:#a ELSE coalesce(:#b, 0) END",
            (a, b) -> a.signum() > 0 ? a.negate() : b,
            "n = abs(:#a)",
            (a, b) -> a.abs(),
            "l = :#a * 100",
            (a, b) -> a.movePointRight(2));
    Random random = new Random(36);
    for (int i = 0; i < 15; i++) {
      BigDecimal a = BigDecimal.valueOf(random.nextInt(40_000) - 20_000L, random.nextInt(3));
      BigDecimal b = BigDecimal.valueOf(random.nextInt(40_000) - 20_000L, random.nextInt(3));
      for (var statement : statements.entrySet()) {
        Object expected = statement.getValue().apply(a, b);
        for (String notation : List.of("%s, %s", "\"%s\", %s", "%s, \"%s\"", "\"%s\", \"%s\"")) {
          String values = notation.formatted(a, b);
          String result = run(statement.getKey(), values);
          assertThat(expected instanceof BigDecimal ? number(result) : result)
              .as("%s with %s", statement.getKey(), values)
              .isEqualTo(expected instanceof BigDecimal d ? d.stripTrailingZeros() : "" + expected);
        }
      }
    }
  }

  private static Object number(String result) {
    return result.startsWith("!") ? result : new BigDecimal(result).stripTrailingZeros();
  }

  @Test
  void bytesAreBoundAsUtf8TextUnlessTheStatementNeedsBytea() {
    byte[] json = "\"Müller\"".getBytes(UTF_8);
    byte[] latin1 = "\"Müller\"".getBytes(ISO_8859_1);
    for (String text : List.of("x = %s", "v = %s", "j = %s", "SELECT CAST(%s AS text) || ''")) {
      assertThat(send("handle", text.formatted(":#${body}"), json)).isEqualTo("\"Müller\"");
      assertThat(send("handle", text.formatted(":#${body}"), latin1))
          .startsWith("! The value of :#${body} is not valid UTF-8.");
    }
    assertThat(send("as-string", null, json)).isEqualTo("\"Müller\"");
    assertThat(send("as-string", null, latin1)).startsWith("! The body is not valid UTF-8.");
    assertThat(send("handle", "i = :#${body}", "42".getBytes(UTF_8))).isEqualTo("42");
    assertThat(send("handle", "b = :#${body}", latin1)).isEqualTo("\\x224dfc6c6c657222");
    assertThat(send("handle", "SELECT length(:#${body})", json)).isEqualTo("9");
    assertThat(send("handle", "SELECT convert_from(:#${body}, 'LATIN1')", latin1))
        .isEqualTo("\"Müller\"");
    assertThat(send("handle", "SELECT outbox_put('orders', :#${body}) IS NOT NULL", latin1))
        .isEqualTo("true");
  }

  @Test
  void aParameterFallsBackToAnAttributeOnlyIfThePayloadLacksTheField() {
    assertThat(send("handle", "SELECT :#type", Map.of("type", "card"))).isEqualTo("card");
    assertThat(send("handle", "SELECT :#type", Map.of())).isEqualTo("paid");
    assertThat(send("after-select", null, Map.of())).isEqualTo("paid1");
    assertThat(send("after-select", null, Map.of("type", "paid"))).isEqualTo("paid1");
    assertThat(send("after-select", null, Map.of("type", "card")))
        .startsWith("! `type` is both a field and an attribute");
  }

  @Test
  void positionalParametersAlsoGetTheirTypesFromTheStatement() {
    assertThat(send("handle", "SELECT # * #", List.of(2, "9.99"))).isEqualTo("19.98");
    assertThat(send("handle", "SELECT # * #", List.of(2))).contains("Expected: 2, was: 1");
  }

  @ParameterizedTest
  @CsvSource({
    "int, text, :#a, 01067, 01067",
    "numeric, text, :#a, 01067, 01067",
    "int, 'numeric(10, 2)', :#a * 19 / 100, 119, 22.61",
    "date, timestamp, :#a, 2026-04-03T10:00:00, 2026-04-03 10:00:00",
    "uuid, text, :#a, A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11, A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11"
  })
  void aValueIsStoredWithoutLossRightAfterItsColumnTypeHasChanged(
      String before, String after, String expression, String value, String stored) {
    JdbcTemplate jdbc = new JdbcTemplate(database);
    String table = "\"%s to %s\"".formatted(before, after);
    jdbc.execute("CREATE TABLE %s (c %s)".formatted(table, before));
    String insert =
        "INSERT INTO %s VALUES (%s) RETURNING CAST(c AS text)".formatted(table, expression);
    // Run the statement often enough for the driver to prepare it on the server.
    for (int i = 0; i < 6; i++) {
      assertThat(send("handle", insert, Map.of("a", value))).doesNotStartWith("!");
    }

    jdbc.execute("ALTER TABLE %s ALTER c TYPE %s".formatted(table, after));

    assertThat(send("handle", insert, Map.of("a", value))).isEqualTo(stored);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "email = %s",
        "%s = email",
        "email IN (%s, 'x')",
        "email LIKE %s",
        "email = coalesce(%s, email)",
        "NOT email <> %s",
        "strpos(email, %s) = 1"
      })
  void aStringParameterIsComparedWithCitextLikeALiteral(String condition) {
    String query = "SELECT %s FROM CAST('Mia@example.com' AS citext) AS email".formatted(condition);

    assertThat(send("handle", query.formatted(":#a"), Map.of("a", "mia@EXAMPLE.com")))
        .isEqualTo(send("handle", query.formatted("'mia@EXAMPLE.com'"), Map.of()))
        .isEqualTo("true");
  }

  @ParameterizedTest
  @CsvSource({"20, MERGE", "40, WITH", "150, WITH"})
  void aSubqueryCanPassOnAnyNumberOfParametersInAnyOrder(int count, String command) {
    JdbcTemplate jdbc = new JdbcTemplate(database);
    assumeTrue(
        command.equals("WITH")
            || jdbc.queryForObject("SHOW server_version_num", Integer.class) >= 150_000);
    List<String> types = List.of("text", "numeric(12, 2)", "int", "bool", "uuid");
    List<Object> values = List.of("12", "1.50", 2, true, new UUID(0, 1).toString());
    List<Integer> columns = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    Map<String, Object> payload =
        columns.stream().collect(toMap(i -> "c" + i, i -> values.get(i % 5)));
    jdbc.execute(
        "CREATE TABLE wide%d (%s)"
            .formatted(count, list(columns, i -> "c" + i + " " + types.get(i % 5))));
    String source = list(columns, ":#c%1$d AS c%1$d"::formatted);
    Collections.shuffle(columns.subList(0, 20), new Random(163));
    String statement =
        command.equals("WITH")
            ? "WITH s AS (SELECT %2$s) INSERT INTO wide%1$d (%3$s) SELECT %4$s FROM s WHERE c0 <> lower('x') RETURNING c1"
            : "MERGE INTO wide%1$d w USING (SELECT %2$s) AS s ON w.c0 = s.c0 WHEN NOT MATCHED THEN INSERT (%3$s) VALUES (%4$s)";
    String sql =
        statement.formatted(
            count, source, list(columns, i -> "c" + i), list(columns, i -> "s.c" + i));

    assertThat(send("handle", sql, payload)).doesNotStartWith("!");
    payload.put("c1", "19.999");
    assertThat(send("handle", sql, payload)).contains(":#c1 would be rounded");
  }

  private static String list(List<Integer> numbers, Function<Integer, String> item) {
    return numbers.stream().map(item).collect(joining(", "));
  }

  @Test
  void anErrorThatNoTypeCuresIsReportedInsteadOfThoseThatOneDoes(@TempDir Path topicDir)
      throws Exception {
    Files.writeString(
        topicDir.resolve("handle.camel.yaml"),
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:WITH s AS (SELECT :#a a, :#b b, :#c c) INSERT INTO t (n, i, m) TABLE s
              - to: sql:WITH s AS (SELECT :#a a, :#b b) INSERT INTO t (n, i) TABLE s RETURNING typo
        """);

    assertThat(Checks.ofFiles(topicDir, TwinboxTest.dataSource(url), _ -> {}))
        .extracting(Finding::problem)
        .containsExactly(
            "column \"m\" is of type mood but expression is of type text",
            "column \"typo\" does not exist");
  }

  @Test
  void theCheckCommandSuggestsACastForAnSqlParameterOfUnknownType(@TempDir Path topicDir)
      throws Exception {
    Files.writeString(
        topicDir.resolve("handle.camel.yaml"),
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:SELECT :#q * :#p, to_jsonb(:#q), current_date - :#days
              - to: sql:SELECT date_trunc('day', :#at)
              - to: sql:SELECT unnest(:#tags)
        """);
    assertThat(Checks.ofFiles(topicDir, TwinboxTest.dataSource(url), warning -> {}))
        .extracting(Finding::remedy)
        .containsExactly(
            "Write `CAST(:#at AS timestamptz)`, or the type that you mean.",
            "Write `CAST(:#tags AS text[])`, or the type that you mean.");
  }

  private static String run(String statement, String values) throws Exception {
    List<?> list = JSON.readValue("[" + values + ", null]", List.class);
    Map<String, Object> payload = new HashMap<>();
    payload.put("a", list.get(0));
    payload.put("b", list.get(1));
    return send("handle", statement, payload);
  }

  /**
   * Runs the statement, and returns the first value of the result, or "!" and the error. The
   * statement {@code n = ...} is short for an UPDATE of the column n.
   */
  private static String send(String route, String statement, Object body) {
    Exchange exchange = camel.getEndpoint("direct:" + route).createExchange();
    Messages.copy(
        PubsubMessage.newBuilder()
            .putAllAttributes(Map.of("type", "paid", "outbox_id", "1"))
            .build(),
        exchange.getMessage());
    exchange.getMessage().setBody(body);
    if (statement != null) {
      exchange
          .getMessage()
          .setHeader(
              SqlConstants.SQL_QUERY,
              statement.replaceFirst("^(\\w+) = .*", "UPDATE t SET $0 RETURNING CAST($1 AS text)"));
    }
    new TransactionTemplate(new JdbcTransactionManager(database))
        .executeWithoutResult(transaction -> {
          transaction.setRollbackOnly();
          handler.send("direct:" + route, exchange);
        });
    if (exchange.getException() != null) {
      return "! " + Causes.describe(exchange.getException());
    }
    List<?> rows = exchange.getMessage().getBody(List.class);
    return rows == null || rows.isEmpty()
        ? "no row"
        : String.valueOf(((Map<?, ?>) rows.get(0)).values().iterator().next());
  }
}
