package io.twinbox.route.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Causes;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.sql.DataSource;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

/** Tests that no amount changes or vanishes on its way into a table. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AmountsTest {
  private static final long SEED = Long.getLong("seed", 149);

  private final DataSource database = TwinboxTest.dataSource(TwinboxTest.createDatabase());
  @AutoClose private final Handlers handlers = new Handlers(new MockEnvironment(), database);

  @TempDir private static Path dir;

  @BeforeAll
  void createTables() {
    new JdbcTemplate(database)
        .execute(
            """
            CREATE DOMAIN cents AS numeric(12, 2);
            CREATE TABLE t (id int PRIMARY KEY, n numeric(12, 2), d cents, m money, r real, f float8, i int, big bigint,
                            free numeric, fine numeric(30, 6), list numeric(12, 2)[], note text, "Net Sum" numeric(12, 2));
            CREATE TABLE gebühr (id int PRIMARY KEY, "limit" numeric(12, 2), quantité int, m² int, días numeric(12, 2));
            INSERT INTO gebühr VALUES (9, 500, 500, 500, 500);
            CREATE DOMAIN code AS varchar(8);
            CREATE PROCEDURE take(INOUT amount numeric) LANGUAGE sql AS 'SELECT amount';
            CREATE TABLE wide (id int, n numeric(12, 4));
            INSERT INTO t VALUES (1, 500, 500, 500, 500, 500, 500, 500, 500, 500, '{}', 'a', 500)
            """);
  }

  private void load(String before, String sql) throws IOException {
    Path file = Files.writeString(dir.resolve("book.sql"), sql);
    handlers.load(dir, before + "- to: 'sql:file:%s?outputType=SelectOne'".formatted(file));
  }

  private Exchange run(Object amount) {
    return handlers.run(Collections.singletonMap("a", amount), Map.of());
  }

  private String failure(Object amount) {
    Exception failure = run(amount).getException();
    return failure == null ? "none" : Causes.describe(failure);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t (id, n) VALUES (2, :#a)",
        "INSERT INTO t VALUES (2, 1), (3, :#a)",
        "INSERT INTO public.t (id, d) SELECT 2, :#a",
        "INSERT INTO t (id, m) VALUES (2, :#a)",
        "INSERT INTO t (id, \"Net Sum\") VALUES (2, -:#a)",
        "INSERT INTO t (id, list) VALUES (2, ARRAY[CAST(:#a AS numeric)])",
        "INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = t.n + :#a",
        "INSERT INTO t (id, n) SELECT 2, -CAST(:#a AS numeric) UNION ALL SELECT 3, CAST(:#a AS numeric)",
        "INSERT INTO gebühr VALUES (1, :#a)",
        "UPDATE gebühr SET días = días + :#a",
        "UPDATE t SET n = n + :#a",
        "UPDATE t SET m = m - :#a",
        "UPDATE t SET n = n + :#a - 2 * 3",
        "CALL take(amount => CAST(:#a AS numeric(12, 2)))",
        "CREATE TEMP TABLE line AS SELECT CAST(:#a AS cents)",
        "CREATE TEMP TABLE line (id int); INSERT INTO line VALUES (1); UPDATE t SET n = n + :#a",
        "UPDATE t SET n = n + coalesce(:#a, 0)",
        "UPDATE t SET n = greatest(n - CAST(:#a AS numeric), 0)",
        "UPDATE t SET n = n + :#a::decimal",
        "UPDATE t SET i = i + CAST(:#a AS numeric)",
        "UPDATE t SET free = CAST(:#a AS numeric(12, 2))",
        "UPDATE t SET n = :#a::numeric(12, 4)",
        "UPDATE t SET n = CASE WHEN id = 1 THEN n + :#a ELSE n END",
        "UPDATE t SET n = n - s.a FROM (SELECT CAST(:#a AS numeric) AS a) AS s",
        "UPDATE t SET n = n + v.a FROM (VALUES (1, :#a::numeric)) AS v (k, a) WHERE id = k",
        "WITH s AS (SELECT :#a::numeric AS a) INSERT INTO t (id, n) SELECT 2, a FROM s",
        "WITH p AS (SELECT CAST(:#a AS numeric) a) INSERT INTO t (id, n) SELECT 2, a FROM p UNION ALL SELECT 3, -a FROM p",
        "WITH p AS (SELECT :#a::numeric AS a) UPDATE t SET n = n - p.a FROM p WHERE n >= p.a",
        "WITH p AS (SELECT :#a::numeric AS a), c AS (SELECT a * 100 AS a FROM p) INSERT INTO t (id, n) SELECT 2, p.a FROM p, c",
        "UPDATE t SET n = nullif(CAST(:#a AS text), '')::numeric",
        "WITH w AS (INSERT INTO wide VALUES (1, :#a)) UPDATE t SET n = :#a",
        "INSERT INTO wide VALUES (1, :#a); UPDATE t SET n = :#a"
      })
  void aValueThatItsColumnWouldRoundIsRejected(String sql) throws IOException {
    load("", sql);

    assertThat(failure(new BigDecimal("0.004")))
        .contains("would be rounded", "round(:#a, ")
        .doesNotContain("0.004");
    assertThat(failure("19.999")).contains("would be rounded");
    assertThat(failure(new BigDecimal("19.000"))).isEqualTo("none");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET n = n + round(:#a, 2)",
        "UPDATE t SET n = round(n + :#a, 2)",
        "UPDATE t SET n = :#a * 100",
        "UPDATE t SET n = n / CAST(:#a AS numeric)",
        "UPDATE t SET n = n * s.a FROM (SELECT CAST(:#a AS numeric) AS a) AS s",
        "UPDATE t SET free = :#a, fine = fine + :#a, f = :#a, r = :#a, note = :#a",
        "UPDATE t SET n = 1 WHERE n > :#a",
        "UPDATE t SET n = CASE WHEN :#a > 0 THEN 1 ELSE 2 END",
        "WITH u AS (UPDATE t SET n = 1 RETURNING id) INSERT INTO wide SELECT id, :#a FROM u",
        "WITH p AS (SELECT CAST(:#a AS numeric) AS a), c AS (SELECT a * 1000 AS a FROM p) UPDATE t SET big = a FROM c",
        "WITH p AS (SELECT CAST(:#a AS numeric) AS a), c AS (SELECT round(a, 2) AS a FROM p) UPDATE t SET n = a FROM c",
        "WITH v AS (SELECT CAST(:#a AS numeric) AS n) UPDATE t SET n = n + 1 WHERE n > (SELECT v.n FROM v)",
        "SELECT n + :#a FROM t"
      })
  void aValueThatIsKeptOrRoundedOnPurposeIsAccepted(String sql) throws IOException {
    load("", sql);

    assertThat(failure(new BigDecimal("0.004"))).isEqualTo("none");
  }

  @Test
  void aLongSumIsFollowedToo() throws IOException {
    load("", "UPDATE t SET n = :#a" + " + 1".repeat(600));

    assertThat(failure("19.999")).contains("would be rounded");
    assertThat(failure(null)).contains("is null");
  }

  @Test
  void theNoiseOfAFloatIsNoRounding() throws IOException {
    load("", "UPDATE t SET n = :#a RETURNING n");

    assertThat(run(0.1 + 0.2).getMessage().getBody()).hasToString("0.30");
    assertThat(run(new BigDecimal("59.969999999999999")).getMessage().getBody())
        .hasToString("59.97");
    assertThat(failure(new BigDecimal("0.30000000000001"))).contains("would be rounded");
  }

  @Test
  void aRandomAmountIsStoredAsItWasSentOrItsMessageFails() throws IOException {
    Random random = new Random(SEED);
    List<String> columns = List.of("n", "d", "m", "r", "f", "i", "big", "free", "fine");
    List<String> values = List.of("%s", "CAST(%s AS numeric)", "coalesce(%s, 0)");
    List<String> types = List.of("Object", "String", "Integer", "Long", "Float", "Double");
    int stored = 0;
    for (int round = 0; round < 80; round++) {
      String column = columns.get(round % columns.size());
      String value = column.equals("m") ? "%s" : values.get(random.nextInt(values.size()));
      String type = types.get(random.nextInt(types.size()));
      String sql =
          "UPDATE t SET %s = %s RETURNING CAST(%s AS text)"
              .formatted(
                  column,
                  value.formatted(":#${header.a}"),
                  column.equals("m") ? "CAST(m AS numeric)" : column);
      load(
          "- setHeader: {name: a, simple: {expression: '${body[a]}', resultType: java.lang.%s}}\n"
              .formatted(type),
          sql);
      for (int i = 0; i < 10; i++) {
        long limit = (long) Math.pow(10, 1 + random.nextInt(14));
        BigDecimal amount = BigDecimal.valueOf(random.nextLong(-limit, limit), random.nextInt(5));
        Exchange result = run(random.nextBoolean() ? amount : amount.toPlainString());
        if (!result.isFailed()) {
          stored++;
          assertThat(new BigDecimal(result.getMessage().getBody(String.class)))
              .as("seed %d, as %s: %s", SEED, type, sql)
              .isEqualByComparingTo(amount);
        }
      }
    }
    assertThat(stored).isBetween(200, 700);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET n = n + :#a",
        "UPDATE t SET i = :#a * 2",
        "UPDATE t SET n = n + power(:#a, 2)",
        "UPDATE t SET n = n + :#a WHERE CAST(:#a AS numeric) IS NULL OR id = 1",
        "CALL take(1 + :#a)",
        "UPDATE t SET n = n - round(CAST(:#a AS numeric(12, 2)), 1)",
        "UPDATE t SET n = greatest(n - :#a::numeric, 0)",
        "UPDATE t SET n = n + CASE WHEN id = 1 THEN :#a ELSE 0 END",
        "UPDATE t SET note = note || :#a",
        "UPDATE t SET n = n + coalesce(:#a, coalesce(:#a, :#a::numeric))",
        "UPDATE t SET n = n + coalesce(:#a, CAST(:#a AS numeric(12, 2)))",
        "UPDATE t SET note = CASE WHEN CAST(:#a AS numeric) IS NULL THEN 'none' END, n = n + :#a",
        "INSERT INTO gebühr AS g VALUES (1, :#a) ON CONFLICT (id) DO UPDATE SET \"limit\" = g.\"limit\" + excluded.\"limit\"",
        "INSERT INTO gebühr AS g (id, quantité) VALUES (1, :#a) ON CONFLICT (id) DO UPDATE SET quantité = g.quantité + excluded.quantité",
        "INSERT INTO gebühr AS g (id, m²) VALUES (1, :#a) ON CONFLICT (id) DO UPDATE SET m² = g.m² + excluded.m²",
        "UPDATE t SET i = i + s.écart FROM (SELECT CAST(:#a AS int) AS écart) AS s",
        "WITH w AS (INSERT INTO wide VALUES (1, :#a) RETURNING *) UPDATE t SET n = t.n + w.n FROM w",
        "WITH p AS (SELECT CAST(:#a AS numeric) a), w AS (INSERT INTO wide SELECT 1, a FROM p) UPDATE t SET n = n + a FROM p",
        "UPDATE t SET i = i + s.a FROM (SELECT CAST(:#a AS int) AS a) AS s",
        "INSERT INTO t (id, n) VALUES (1, :#a) ON CONFLICT (id) DO UPDATE SET n = t.n + EXCLUDED.n",
        "INSERT INTO t VALUES (1, CAST(:#a AS numeric(12, 2))) ON CONFLICT (id) DO UPDATE SET n = t.n - excluded.n"
      })
  void aNullIsNotCalculatedWithUnlessItIsOptional(String sql) throws IOException {
    load("", sql);
    assertThat(failure(null))
        .contains(
            "is null",
            sql.contains("||") ? "coalesce(:#a, '')" : "coalesce(:#a, 0)",
            ":#${optional(${body[a]})}");
    assertThat(failure(1)).isEqualTo("none");

    load("", sql.replace(":#a", ":#${optional(${body[a]})}"));
    assertThat(failure(null)).isEqualTo("none");

    load("- setHeader: {name: b, simple: '${optional(${body[a]})}'}\n", sql.replace(":#a", ":#b"));
    assertThat(failure(null)).isEqualTo("none");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET n = :#a, i = i + 1",
        "UPDATE gebühr SET días = :#a, quantité = quantité + 1",
        "INSERT INTO t (id, n, i) VALUES (1 + 1, :#a, -1)",
        "UPDATE t SET n = n + coalesce(:#a, 0)",
        "UPDATE t SET n = coalesce(n + :#a, n)",
        "UPDATE t SET n = n + coalesce(:#${body.size}, :#a)",
        "UPDATE t SET n = n + coalesce(i, :#a)",
        "SELECT n + coalesce(:#a, :#a::numeric) FROM t WHERE coalesce(:#a, :#a::numeric) IS NOT NULL",
        "WITH p AS (SELECT CAST(:#a AS numeric) AS a), c AS (SELECT a * 100 AS a FROM p WHERE a IS NOT NULL) SELECT a FROM c",
        "UPDATE t SET n = CASE WHEN :#a::numeric IS NULL THEN n ELSE greatest(0, n + :#a) END",
        "SELECT n + :#a, 1 FROM t WHERE CAST(:#a AS numeric) IS NOT NULL",
        "WITH p AS (SELECT CAST(:#a AS numeric) AS a), c AS (SELECT coalesce(a, 0) AS a FROM p) UPDATE t SET n = n + a FROM c",
        "UPDATE t SET n = n + greatest(:#a, 0)",
        "UPDATE t SET n = round(:#a, i), note = lower(:#a)",
        "UPDATE t SET n = 1 WHERE CAST(:#a AS numeric) IS NULL OR n + :#a > 0",
        "WITH p AS (SELECT CAST(:#a AS numeric) AS n) UPDATE t SET n = t.n + coalesce(p.n, 0) FROM p",
        "UPDATE t SET n = CASE WHEN CAST(:#a AS numeric) IS NULL THEN n ELSE n + :#a END",
        "UPDATE t SET n = n + CASE WHEN :#a > 0 THEN 1 ELSE 0 END",
        "UPDATE t SET note = CAST(:#a AS jsonb) ->> 'b'",
        "UPDATE t SET note = note || concat(CAST(:#a AS text))",
        "INSERT INTO t (id, n) VALUES (1, :#a) ON CONFLICT (id) DO UPDATE SET n = excluded.n, i = t.i + 1",
        "INSERT INTO t (id, n) VALUES (1, :#a) ON CONFLICT (id) DO UPDATE SET n = t.n + coalesce(excluded.n, 0)"
      })
  void aNullMayBeStoredTestedOrGivenADefault(String sql) throws IOException {
    load("", sql);

    assertThat(failure(null)).isEqualTo("none");
  }

  @Test
  void eachElementOfAListIsCheckedLikeASingleAmount() throws IOException {
    load("", "UPDATE t SET n = n + u.a FROM unnest(CAST(:#a AS numeric[])) AS u (a)");
    assertThat(failure(List.of("1.99", "19.999"))).contains("would be rounded");
    assertThat(failure(Arrays.asList(null, 1))).contains("has a null element");
    assertThat(failure(List.of("1.99"))).isEqualTo("none");

    load("", "UPDATE t SET n = n + a FROM unnest(CAST(:#a AS numeric[])) AS a WHERE a <> 0");
    assertThat(failure(Arrays.asList(null, 1))).isEqualTo("none");

    load("", "UPDATE t SET n = n + (SELECT sum(a) FROM unnest(CAST(:#a AS numeric[])) AS a)");
    assertThat(failure(Arrays.asList(null, 1))).isEqualTo("none");
  }

  @Test
  void theArgumentsOfAProcedureAreDividedExactly() throws IOException {
    load("", "CALL take(:#a * 19 / 100)");

    assertThat(run(119).getMessage().getBody(BigDecimal.class)).isEqualByComparingTo("22.61");

    // PostgreSQL prints no tree for this.
    load("", "CREATE TEMP TABLE tax AS SELECT :#a * 19 / 100 AS n WITH DATA");
    assertThat(failure(new BigDecimal("1.5"))).contains("does not fit the integer");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1 FROM t WHERE note = CAST(:#a AS varchar(8))",
        "SELECT 1 FROM t WHERE note = upper(trim(:#a))::char(8)",
        "WITH p AS (SELECT :#a AS a) SELECT CAST(a AS code) FROM p"
      })
  void aTextThatACastWouldCutIsRejected(String sql) throws IOException {
    load("", sql);

    assertThat(failure("INV-10007")).contains("would be cut", "left(:#a, 8)").doesNotContain("INV");
    assertThat(failure("ÄÖÜ-1000 ")).isEqualTo("none");

    load("", sql.replace(":#a", "left(:#a, 8)"));
    assertThat(failure("INV-10007")).isEqualTo("none");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id NOT IN (:#in:a)",
        "NOT (id IN (:#in:a) OR id = 7)",
        "id NOT IN (7, :#in:a)",
        "id <> ALL (:#a)",
        "NOT id = ANY (:#a)",
        "id NOT IN (SELECT unnest(CAST(:#a AS int[])))"
      })
  void aNullInTheListOfANotInIsRejected(String condition) throws IOException {
    load("", "DELETE FROM t WHERE " + condition);

    assertThat(failure(Arrays.asList(2, null))).contains("NOT IN would be true for no row");
    assertThat(failure(List.of(2, 3))).isEqualTo("none");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id IN (:#in:a)",
        "NOT EXISTS (SELECT FROM wide WHERE id IN (:#in:a))",
        "id <> ALL (array_remove(CAST(:#a AS int[]), NULL))"
      })
  void aNullInAnyOtherListIsAccepted(String condition) throws IOException {
    load("", "DELETE FROM t WHERE " + condition);

    assertThat(failure(Arrays.asList(2, null))).isEqualTo("none");
  }

  @ParameterizedTest
  @CsvSource({"IN, = ANY (:#a), 0", "NOT IN, <> ALL (:#a), 1"})
  void theAdviceForAnEmptyListKeepsTheMeaning(String written, String advised, String rows)
      throws IOException {
    load("", "SELECT count(*) FROM t WHERE id %s (:#in:a)".formatted(written));
    assertThat(failure(List.of())).endsWith("Write " + advised);

    load("", "SELECT count(*) FROM t WHERE id " + advised);
    assertThat(run(List.of()).getMessage().getBody()).hasToString(rows);
  }

  @Test
  void aNullFromAnOuterJoinIsNotCalculatedWith() throws IOException {
    load(
        "- to: 'sql:SELECT wide.n FROM t LEFT JOIN wide USING (id)?outputType=SelectOne&outputHeader=fee'\n",
        "UPDATE t SET n = n + :#fee");

    assertThat(failure(1)).contains(":#fee is null");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "simple: '${long:body[a]}'",
        "simple: '${body[b]} ?: ${long:body[a]}'",
        "simple: \"${${body[a]} != 'x' ? ${long:body[a]} : 'x'}\"",
        "simple: {expression: '${body[a]}', resultType: int}",
        "simple: '${convertTo(${body[a]},long)}'"
      })
  void aConversionMakesNoNumberOfNull(String value) throws IOException {
    load("- setHeader: {name: b, %s}\n".formatted(value), "UPDATE t SET n = :#b RETURNING n");

    Exchange result = run(null);

    assertThat(result.isFailed() || result.getMessage().getBody() == null).isTrue();
    assertThat(run(3).getMessage().getBody()).hasToString("3.00");
  }

  @Test
  void aTextConvertsToADecimal() throws IOException {
    load(
        "- setBody: {simple: {expression: '${body[a]}', resultType: java.math.BigDecimal}}\n",
        "SELECT :#${body.scale}");

    assertThat(run("1.50").getMessage().getBody()).hasToString("2");
  }

  @Test
  void theErrorForAMoneyColumnNamesTheCast() throws IOException {
    load("", "UPDATE t SET m = :#a RETURNING *");

    assertThat(failure(1000)).contains("money", "CAST(amount AS numeric)");
  }
}
