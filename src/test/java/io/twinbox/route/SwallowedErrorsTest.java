package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Joiner;
import io.twinbox.command.test.TopicTests;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SwallowedErrorsTest {
  private final DataSource database = TwinboxTest.dataSource(TwinboxTest.createDatabase());
  private final JdbcTemplate jdbc = new JdbcTemplate(database);

  @BeforeAll
  void createTables() {
    jdbc.execute(
        """
        CREATE TABLE t (n int);
        CREATE TABLE watched (n int) PARTITION BY LIST (n);
        CREATE TABLE part PARTITION OF watched DEFAULT;
        CREATE FUNCTION add_one() RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (1)';
        CREATE FUNCTION écrire() RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (1)';
        CREATE FUNCTION outer_move() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM Move(); RETURN NEW; END';
        CREATE TABLE kept (n int);
        CREATE TRIGGER leaving BEFORE DELETE ON kept FOR EACH ROW EXECUTE FUNCTION outer_move();
        CREATE TRIGGER moving BEFORE INSERT ON part FOR EACH ROW EXECUTE FUNCTION outer_move()
        """);
  }

  private String misfits(String sql) throws SQLException {
    try (Connection session = database.getConnection()) {
      return Joiner.on('\n')
          .join(
              new HandlerSql(List.of(Statement.inFile(sql, '#', "move.sql")), session)
                  .mistakes(true));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN NULL;
          true  | PERFORM écrire(); EXCEPTION WHEN OTHERS THEN NULL;
          true  | IF true THEN DELETE FROM t; END IF; EXCEPTION WHEN unique_violation THEN RAISE; WHEN others THEN RAISE WARNING 'RAISE;';
          true  | BEGIN PERFORM CASE WHEN true THEN add_one() END; EXCEPTION WHEN OTHERS THEN RETURN; END; RAISE EXCEPTION 'a';
          true  | EXECUTE 'UPDATE t SET n = 1'; EXCEPTION WHEN OTHERS THEN INSERT INTO t VALUES (0);
          true  | PERFORM outbox_put('a', '{}', event_key => 'a'); EXCEPTION WHEN OTHERS THEN NULL;
          true  | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE = '23505' THEN RAISE; END IF;
          true  | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE = '40001' THEN RAISE; END IF;
          true  | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLERRM LIKE '%not found%' THEN RAISE; END IF;
          true  | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE <> '40001' THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE <> $q$23505$q$ THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF strpos(SQLERRM, 'duplicate') = 0 THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE LIKE '40___' THEN RAISE; END IF;
          true  | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE = '40001' THEN RAISE; ELSIF SQLSTATE = '40P01' THEN NULL; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN serialization_failure THEN RAISE; WHEN deadlock_detected THEN RAISE; WHEN OTHERS THEN NULL;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN RAISE;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE IS DISTINCT FROM '23505' THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE LIKE '40%' THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE <> '23505' THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE = '23505' THEN NULL; ELSE RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE IN ('40001', '40P01') THEN RAISE; END IF;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN IF SQLSTATE = '23505' THEN RETURN; END IF; RAISE;
          false | UPDATE t SET n = 1; EXCEPTION WHEN OTHERS THEN RAISE EXCEPTION 'Not moved: %', SQLERRM;
          false | UPDATE t SET n = 1; EXCEPTION WHEN unique_violation THEN NULL;
          false | UPDATE t SET n = 1; EXCEPTION WHEN transaction_rollback THEN RAISE; WHEN OTHERS THEN NULL;
          false | UPDATE t SET n = 1; EXCEPTION WHEN serialization_failure OR deadlock_detected THEN RAISE; WHEN OTHERS THEN NULL;
          true  | UPDATE t SET n = 1; EXCEPTION WHEN deadlock_detected THEN RAISE; WHEN OTHERS THEN NULL;
          false | PERFORM CAST('a' AS int); EXCEPTION WHEN OTHERS THEN NULL;
          false | BEGIN EXECUTE 'SELECT 1::int'; EXCEPTION WHEN OTHERS THEN NULL; END; UPDATE t SET n = 1;
          """)
  void aBlockThatWritesAndCatchesEveryErrorIsRefusedWhereverItRuns(boolean isRefused, String body)
      throws SQLException {
    jdbc.execute(
        "CREATE OR REPLACE FUNCTION move() RETURNS void LANGUAGE plpgsql AS $$ BEGIN %s END $$"
            .formatted(body));

    for (String sql :
        List.of(
            "SELECT public.move()",
            "INSERT INTO watched VALUES (1)",
            "DELETE FROM kept",
            "DO $$ BEGIN %s END $$".formatted(body))) {
      assertThat(misfits(sql)).as(sql).matches(isRefused ? "move.sql:1: .* WHEN OTHERS.*" : "");
    }
    assertThat(misfits("SELECT outbox_put('a', '{}', event_key => 'b'), add_one()")).isEmpty();
    assertThat(misfits("INSERT INTO kept VALUES (1)")).isEmpty();
  }

  @Test
  void checkAndTestRefuseItToo(@TempDir Path dir) throws Exception {
    Files.writeString(
        dir.resolve("topic.properties"),
        "topic.name=orders\ntwinbox.consumer=ledger\nsubscription.name=ledger");
    Files.writeString(
        dir.resolve("handle.camel.yaml"),
        "- from: {uri: 'direct:handle', steps: [to: 'sql:SELECT lose()']}");
    Files.writeString(
        dir.resolve("a.test.yaml"), "- {name: a, events: [payload: {}], expect: {t: [n: 1]}}");
    jdbc.execute(
        "CREATE FUNCTION lose() RETURNS void LANGUAGE plpgsql AS 'BEGIN PERFORM add_one(); EXCEPTION WHEN OTHERS THEN END'");

    assertThat(Checks.ofFiles(dir, database, warning -> {}))
        .singleElement()
        .asString()
        .contains("the function lose");
    assertThatThrownBy(() -> TopicTests.run(dir, database, Map.of()))
        .hasMessageContaining("the function lose");
  }
}
