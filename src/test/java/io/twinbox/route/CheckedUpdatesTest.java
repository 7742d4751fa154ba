package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Joiner;
import io.twinbox.testing.Checks;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CheckedUpdatesTest {

  private final DataSource database = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  @AutoClose private final Handlers handlers = new Handlers(new MockEnvironment(), database);

  @BeforeAll
  void createTable() {
    new JdbcTemplate(database)
        .execute("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | noop=true             | UPDATE t SET n = 1
          true  | noop=true             | /* A comment comes first. */ update t SET n = 1 WHERE id = 2;
          false | allowNoRows=true      | UPDATE t SET n = 1 WHERE id = 2
          true  | allowNoRows=false     | UPDATE t SET n = 1 WHERE id = 2 RETURNING n
          true  | noop=true             | WITH a (i) AS (SELECT (2))UPDATE t SET n = 1 FROM a WHERE id = i
          false | outputType=SelectOne  | UPDATE t SET n = NULL RETURNING n
          true  | outputType=StreamList | UPDATE t SET n = 1 WHERE id = 2 RETURNING n
          true  | batch=true            | UPDATE t SET n = 1 WHERE id = :#id
          false | batch=true            | UPDATE t SET n = :#id
          true  | noop=true             | SELECT ';'; UPDATE t SET n = 1 WHERE id = 2
          false | noop=true             | DELETE FROM t WHERE id = 2; UPDATE t SET n = 1; UPDATE t SET n = 2 RETURNING n
          true  | noop=true             | WITH a AS (UPDATE t SET n = 1 RETURNING n), b AS (UPDATE t SET n = 1 WHERE id = 2 RETURNING n) SELECT * FROM a, b
          true  | noop=true             | WITH a AS (UPDATE t SET n = 1 WHERE id = 2 RETURNING n) UPDATE t SET n = 2 WHERE id = (TABLE a)
          true  | noop=true             | WITH a AS (UPDATE t SET n = 1 WHERE id = 2 RETURNING n) INSERT INTO t SELECT 2, 2 WHERE EXISTS (TABLE a)
          false | allowNoRows=true      | WITH a AS (UPDATE t SET n = 1 WHERE id = 2) INSERT INTO t VALUES (2, 2)
          false | noop=true             | WITH a AS (/* On purpose */ UPDATE t SET n = 1 WHERE id = 2) INSERT INTO t SELECT 2, 2
          true  | noop=true             | WITH a AS (UPDATE t SET n = 1) INSERT INTO t SELECT 2, 2 WHERE false -- on purpose
          true  | noop=true             | CREATE TEMP TABLE x AS SELECT 2 AS id; UPDATE t SET n = 1 WHERE id IN (TABLE x)
          false | noop=true             | WITH a AS (DELETE FROM t WHERE id = 2) SELECT n FROM t WHERE id = 2 FOR UPDATE
          """)
  void anUpdateThatChangesNoRowFailsUnlessAllowNoRowsIsSet(
      boolean fails, String option, String sql, @TempDir Path dir) throws IOException {
    assertFails(fails, option, sql, dir);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | noop=true        | INSERT INTO t SELECT 2, n FROM t WHERE id = 2
          false | allowNoRows=true | INSERT INTO t SELECT 2, n FROM t WHERE id = 2
          false | noop=true        | INSERT INTO t SELECT 2, n FROM t RETURNING id
          true  | noop=true        | insert into t (id, n) (select 1, 1) on conflict do nothing returning id
          true  | noop=true        | INSERT INTO t SELECT * FROM (VALUES (1, 1)) AS v ON CONFLICT DO NOTHING
          true  | noop=true        | INSERT INTO t VALUES (1, 1) UNION SELECT 1, 1 ON CONFLICT DO NOTHING
          true  | noop=true        | WITH price AS (SELECT * FROM t WHERE id = 2) INSERT INTO t TABLE price
          true  | batch=true       | INSERT INTO t SELECT 10 + :#id, n FROM t WHERE id = :#id
          true  | noop=true        | INSERT INTO t VALUES (2, 2); INSERT INTO t SELECT 3, 3 WHERE false
          false | noop=true        | INSERT INTO t VALUES (2, 2)
          false | noop=true        | INSERT INTO t(id, n)VALUES(1, (SELECT 1))ON CONFLICT DO NOTHING
          false | noop=true        | INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = 1 WHERE false
          false | noop=true        | DELETE FROM t WHERE id = 2
          true  | noop=true        | MERGE INTO t USING (SELECT 2 AS id) AS s ON t.id = s.id WHEN MATCHED THEN UPDATE SET n = 1
          false | noop=true        | MERGE INTO t USING (SELECT 1 AS id) AS s ON t.id = s.id WHEN MATCHED THEN UPDATE SET n = 1
          """)
  void anInsertOrAMergeThatChangesNoRowFails(
      boolean fails, String option, String sql, @TempDir Path dir) throws IOException {
    int version =
        new JdbcTemplate(database).queryForObject("SHOW server_version_num", Integer.class);
    assumeTrue(version >= 150_000 || !sql.startsWith("MERGE"), "MERGE needs PostgreSQL 15");

    assertFails(fails, option, sql, dir);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO SELECT WHERE false RETURNING n
          false | INSERT INTO t SELECT 1, 1 ON CONFLICT (id) DO SELECT RETURNING n
          true  | INSERT INTO t SELECT 1, 1 ON CONFLICT (id) DO SELECT WHERE false RETURNING n
          false | WITH a AS (INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO SELECT RETURNING n), b AS (INSERT INTO t SELECT 2, n FROM a) SELECT 1
          false | CREATE TEMP TABLE y AS TABLE t; CREATE UNIQUE INDEX ON y (id); INSERT INTO y VALUES (1, 1) ON CONFLICT (id) DO SELECT WHERE false RETURNING n
          """)
  void aRowThatDoSelectReturnsCounts(boolean fails, String sql, @TempDir Path dir)
      throws IOException {
    int version =
        new JdbcTemplate(database).queryForObject("SHOW server_version_num", Integer.class);
    assumeTrue(version >= 190_000, "DO SELECT is new in 19");

    assertFails(fails, "noop=true", sql, dir);
  }

  @Test
  void theOptionIsNeitherAdvisedNorAcceptedForAStepWithSeveralWrites(@TempDir Path dir)
      throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("book.sql"), "INSERT INTO t SELECT 2, 2 WHERE false; UPDATE t SET n = 1");
    String step = "- to: 'sql:file:%s?allowNoRows=%s'";
    handlers.load(dir, step.formatted(file, false));
    assertThat(handlers.run("", Map.of()).getException()).hasMessageContaining("a step of its own");
    assertThat(mistakes(dir, step.formatted(file, true)))
        .contains("covers all writes", "a step of its own");
    assertThat(mistakes(dir, "- to: 'sql:SELECT 1; UPDATE t SET n = 1?allowNoRows=true'"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 WHERE id = 2) INSERT INTO t VALUES (2, 2)
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING id), b AS (SELECT 1) SELECT 1 FROM b
          nothing shows     | false | WITH a AS (INSERT INTO t SELECT 2, n FROM t WHERE id = 2) SELECT 1
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t SELECT 2, count(*) FROM a
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t SELECT 2, CAST(EXISTS (TABLE a) AS int)
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t VALUES (2, (SELECT n FROM a))
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t SELECT 2, a.n FROM t LEFT JOIN a ON true
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t SELECT 2, n FROM a UNION SELECT 3, 3
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) SELECT * FROM a WHERE n > 5
          nothing shows     | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) DELETE FROM t USING a
          nothing shows     | false | WITH a AS (INSERT INTO t SELECT 2, 2 WHERE (SELECT true FROM t WHERE id = 3)) UPDATE t SET n = 1
          covers all writes | true  | WITH a AS (UPDATE t SET n = 1) INSERT INTO t SELECT 2, 2 FROM t
                            | true  | WITH a AS (UPDATE t SET n = 1) SELECT 1
                            | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t SELECT 2, a.n FROM t, a
                            | false | WITH a AS (UPDATE t SET n = 1 RETURNING n) INSERT INTO t SELECT 2, sum(n) FROM a GROUP BY n
                            | false | WITH a AS (UPDATE t SET n = 1 RETURNING n), b AS (INSERT INTO t SELECT 3, n FROM a) TABLE a
                            | false | WITH a AS (INSERT INTO t VALUES (2, 2) RETURNING n), b AS (INSERT INTO t SELECT 3, n FROM a) SELECT 1
          """)
  void aWriteInWithIsRefusedIfNothingShowsWhetherItHasChangedARow(
      String problem, boolean allowNoRows, String sql, @TempDir Path dir) throws SQLException {
    String mistakes = mistakes(dir, "- to: 'sql:%s?allowNoRows=%s'".formatted(sql, allowNoRows));
    Exception failure = handlers.run("", Map.of()).getException();

    if (problem == null) {
      assertThat(mistakes).isEmpty();
      assertThat(failure).isNull();
    } else {
      assertThat(mistakes).contains(problem);
      assertThat(failure)
          .as("if its table appears only after the start")
          .hasMessageContaining(problem);
    }
  }

  @Test
  void returningOldGivesTheValueFromBeforeTheUpdate(@TempDir Path dir) {
    assumeTrue(
        new JdbcTemplate(database).queryForObject("SHOW server_version_num", Integer.class)
            >= 180_000);
    String step = "- to: 'sql:UPDATE t SET n = :#n RETURNING %s.n - 1'";

    handlers.load(dir, step.formatted("old"));
    assertThat(handlers.run(Collections.singletonMap("n", null), Map.of()).getException()).isNull();

    handlers.load(dir, step.formatted("new"));
    assertThat(handlers.run(Collections.singletonMap("n", null), Map.of()).getException())
        .hasStackTraceContaining("is null");
  }

  @Test
  void checkNamesEachWriteInWithExceptThoseThatMayChangeNothingOnPurpose(@TempDir Path dir)
      throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("book.sql"),
            """
            -- It may change nothing on purpose.
            WITH above AS (UPDATE t SET n = 1 WHERE id = 2),
            debit AS (
              UPDATE t SET n = length('on purpose') WHERE id = 3
            ), beside AS ( -- on purpose
              UPDATE t SET n = 1 WHERE id = 4),
            credit (n) AS (UPDATE t SET n = 1 WHERE id = 5 RETURNING n)
            INSERT INTO t VALUES (6, 6) -- on purpose
            """);
    String steps = "- to: sql:file:%s\n- to: sql:WITH other AS (UPDATE t SET n = 1) SELECT 1";

    assertThat(mistakes(dir, steps.formatted(file)).lines())
        .satisfiesExactly(
            first -> assertThat(first).contains("book.sql:3: ", "`debit`"),
            second -> assertThat(second).contains("book.sql:7: ", "`credit`"),
            third -> assertThat(third).contains("handle.camel.yaml:5: ", "`other`"));
  }

  private String mistakes(Path dir, String steps) throws SQLException {
    handlers.load(dir, steps);
    return Joiner.on('\n').join(Checks.ofFiles(dir, database, _ -> {}));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          0 | 2 RETURNING n?allowNoRows=true'
          0 | 2 RETURNING n?allowNoRows=true&outputType=SelectOne'
          1 | 1 RETURNING n?outputType=SelectOne'
          1 | 1 RETURNING n?noop=true'
          0 | 2 RETURNING n?allowNoRows=true', variableReceive: a
          1 | 1', variableReceive: a
          1 | :#CamelSqlUpdateCount - 1 RETURNING n'
          """)
  void theUpdateCountIsThatOfItsOwnStatement(int count, String rest, @TempDir Path dir) {
    handlers.load(
        dir,
        """
        - to: sql:SELECT generate_series(1, 5)?noop=true
        - to: sql:INSERT INTO t VALUES (3, 0), (4, 0)
        - to: {uri: 'sql:UPDATE t SET n = NULL WHERE id = %s}
        """
            .formatted(rest));

    assertThat(handlers.run("", Map.of()).getMessage().getHeaders())
        .containsEntry("CamelSqlUpdateCount", count);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | WITH one AS (SELECT 3 AS id) UPDATE t SET n = 1 WHERE id IN (TABLE one)
          2 | SELECT id FROM t WHERE id = 3 FOR UPDATE
          """)
  void theUpdateCountIsThatOfTheLastWriteAlthoughAVariableGetsTheResult(
      int count, String sql, @TempDir Path dir) {
    handlers.load(
        dir,
        """
        - to: sql:INSERT INTO t VALUES (3, 0), (4, 0)
        - to: {uri: 'sql:%s', variableReceive: a}
        """
            .formatted(sql));

    assertThat(handlers.run("", Map.of()).getMessage().getHeaders())
        .containsEntry("CamelSqlUpdateCount", count);
  }

  @Test
  void theErrorNamesATriggerThatWritesTheRowElsewhere(@TempDir Path dir) {
    new JdbcTemplate(database)
        .execute(
            """
            CREATE TABLE routed (id int);
            CREATE FUNCTION route() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN INSERT INTO t VALUES (NEW.id); RETURN NULL; END';
            CREATE TRIGGER route BEFORE INSERT ON routed FOR EACH ROW EXECUTE FUNCTION route()\
            """);

    handlers.load(dir, "- to: sql:INSERT INTO routed VALUES (2)");
    assertThat(handlers.run("", Map.of()).getException()).hasMessageContaining("a trigger");
    handlers.load(dir, "- to: sql:INSERT INTO routed VALUES (2)?allowNoRows=true");
    assertThat(handlers.run("", Map.of()).getException()).isNull();
  }

  private void assertFails(boolean fails, String option, String sql, Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("change.sql"), sql);
    assertThat(handlers.load(dir, "- to: 'sql:file:%s?%s'".formatted(file, option))).isEmpty();

    Exchange exchange = handlers.run(List.of(Map.of("id", 1), Map.of("id", 2)), Map.of());

    assertThat(String.valueOf(exchange.getException()))
        .contains(fails ? "allowNoRows=true" : "null");
    assertThat(exchange.isFailed()).isEqualTo(fails);
  }
}
