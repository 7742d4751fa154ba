package io.twinbox.route.sql.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Causes;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

/** Tests that a statement's verdict does not depend on its spelling. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpellingsTest {

  /** Some of these are also the names of columns, tables or keywords. */
  private static final List<String> NAMES =
      List.of("amount", "balance", "écart", "\"Net Sum\"", "\"select\"", "\":x {(\"");

  /** Each passes the column %2$s of a query %1$s on, as the column %3$s of another. */
  private static final List<String> QUERIES =
      List.of(
          "SELECT %2$s AS %3$s FROM (%1$s) AS s",
          "SELECT q.%3$s FROM (%1$s) q (%3$s)",
          "WITH account AS (%1$s) SELECT account.%2$s %3$s FROM account",
          "WITH a AS MATERIALIZED (%1$s), b (%3$s) AS (TABLE a) SELECT * FROM b",
          "SELECT %3$s FROM (VALUES ((%1$s))) AS v (%3$s)",
          "SELECT %3$s FROM (%1$s) AS s, LATERAL (SELECT s.%2$s) AS l (%3$s) WHERE false UNION ALL SELECT * FROM (%1$s) AS s",
          "SELECT u.%3$s FROM unnest(ARRAY(%1$s)) AS u (%3$s)",
          "SELECT j.%2$s AS %3$s FROM ((SELECT 1 AS k) AS one LEFT JOIN (%1$s) AS s ON k = 1) AS j",
          "SELECT %2$s AS %3$s FROM (%1$s) AS s GROUP BY 1");

  /** Each stores an expression %3$s of the balance and of the column %2$s of a query %1$s. */
  private static final List<String> WRITES =
      List.of(
          "UPDATE account a SET balance = %3$s FROM (%1$s) AS p",
          "WITH p AS (%1$s) UPDATE public.account AS a SET balance = %3$s FROM p WHERE id = 1",
          "UPDATE open_account a SET balance = %3$s FROM (%1$s) AS p",
          "UPDATE account a SET (id, balance) = (SELECT 1, %3$s FROM (%1$s) AS p)",
          "WITH w AS (UPDATE account a SET balance = %3$s FROM (%1$s) AS p RETURNING id) SELECT * FROM w",
          "INSERT INTO account AS a SELECT 1, 0, %2$s FROM (%1$s) AS s ON CONFLICT (id) DO UPDATE SET balance = (SELECT %3$s FROM (SELECT excluded.last) AS p (%2$s))",
          "MERGE INTO account a USING (%1$s) AS p ON id = 1 WHEN MATCHED THEN UPDATE SET balance = %3$s");

  /** An expression of the amount, and whether it rounds 19.999 and is spoiled by a null. */
  private record Expression(String sql, boolean rounds, boolean isSpoiled) {}

  private static final List<Expression> EXPRESSIONS =
      List.of(
          new Expression("%s", true, false),
          new Expression("a.balance + %s", true, true),
          new Expression("a.balance + %s - 2 * 3", true, true),
          new Expression("a.balance - abs(%s)", true, true),
          new Expression("greatest(a.balance - %s, 0)", true, true),
          new Expression("a.balance + coalesce(%s, 0)", true, false),
          new Expression("CASE WHEN %1$s IS NULL THEN 0 ELSE a.balance + %1$s END", true, false),
          new Expression("CASE WHEN a.id = 2 THEN 2 * %1$s ELSE %1$s END", true, true),
          new Expression("a.balance + round(%s, 2)", false, true),
          new Expression("a.balance + power(%s, 2)", false, true),
          new Expression("power(a.balance / 500, %s)", false, true),
          new Expression("coalesce(a.balance * %s, 0)", false, false),
          new Expression("CASE WHEN %s > a.balance THEN 1 ELSE 2 END", false, false));

  private final DataSource database = TwinboxTest.dataSource(TwinboxTest.createDatabase());
  private Random random;

  @AutoClose private final Handlers handlers = new Handlers(new MockEnvironment(), database);
  @TempDir private static Path dir;
  private boolean hasMerge;

  @BeforeAll
  void createTables() {
    JdbcTemplate jdbc = new JdbcTemplate(database);
    jdbc.execute(
        """
        CREATE TABLE account (id int PRIMARY KEY, balance numeric(12, 2), last numeric);
        CREATE VIEW open_account AS SELECT balance, id FROM account WHERE id > 0;
        CREATE TABLE entry (account numeric);
        INSERT INTO account VALUES (1, 500)
        """);
    hasMerge = jdbc.queryForObject("SHOW server_version_num", Integer.class) >= 150_000;
  }

  private record Query(String sql, String column) {}

  private Query respell(Query query, int times) {
    String name = pick(NAMES.stream().filter(it -> !it.equals(query.column)).toList());
    return times == 0
        ? query
        : respell(
            new Query(pick(QUERIES).formatted(query.sql, query.column, name), name), times - 1);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void load(String sql) throws IOException {
    handlers.load(
        dir, "- to: 'sql:file:%s'".formatted(Files.writeString(dir.resolve("a.sql"), sql)));
  }

  private String failure(Object value) {
    Exception failure = handlers.run(Collections.singletonMap("a", value), Map.of()).getException();
    return failure == null ? "none" : Causes.describe(failure);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.twinbox.testing.Seeds#chosen")
  void anAmountIsRoundedOrSpoiledInEverySpellingOrInNone(long seed) throws IOException {
    random = new Random(seed);
    for (int i = 0; i < 80; i++) {
      Expression expression = EXPRESSIONS.get(i % EXPRESSIONS.size());
      Query amount = respell(new Query("SELECT CAST(:#a AS numeric) AS a", "a"), random.nextInt(4));
      String sql =
          pick(WRITES.subList(0, WRITES.size() - (hasMerge ? 0 : 1)))
              .formatted(amount.sql, amount.column, expression.sql.formatted("p." + amount.column));
      load(sql);

      String description = "seed %d: %s".formatted(seed, sql);
      assertThat(failure(new BigDecimal("1.99"))).as(description).isEqualTo("none");
      assertThat(failure(new BigDecimal("1.999")))
          .as(description)
          .contains(expression.rounds ? "would be rounded" : "none");
      assertThat(failure(null)).as(description).contains(expression.isSpoiled ? "is null" : "none");
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.twinbox.testing.Seeds#chosen")
  void noSpellingLetsAnEntryBeWrittenWithoutItsDebit(long seed) throws IOException {
    random = new Random(seed);
    int applied = 0;
    for (int i = 0; i < 40; i++) {
      Query debit = respell(new Query("SELECT id FROM debit", "id"), random.nextInt(3));
      String sql =
          "WITH debit AS (UPDATE account SET balance = 0 WHERE id = :#a RETURNING id) INSERT INTO entry SELECT 1 FROM (%s) AS d"
              .formatted(debit.sql);
      load(sql);

      String description = "seed %d: %s".formatted(seed, sql);
      // The other spellings return a row even without a debit, or only through an array.
      boolean showsDebit =
          !sql.contains("VALUES") && !sql.contains("JOIN") && !sql.contains("ARRAY");
      assertThat(failure(1))
          .as(description)
          .contains(showsDebit ? "none" : "nothing shows whether");
      assertThat(failure(2))
          .as(description)
          .contains(showsDebit ? "changed no row" : "nothing shows whether");
      applied += showsDebit ? 1 : 0;
    }
    assertThat(applied).isBetween(10, 39);
  }
}
