package io.twinbox.route.sql.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.mockito.Mockito.mock;

import io.twinbox.check.FolderCheck;
import io.twinbox.errors.RetryException;
import io.twinbox.project.Project;
import io.twinbox.route.RunMode;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests which handlers run concurrently. ReadThenWriteTest shows that their results are right. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConcurrencyTest {

  private final DataSource database = TwinboxTest.dataSource(TwinboxTest.createDatabase());
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  @AutoClose private Connection session;

  @BeforeAll
  void createTables() throws SQLException {
    jdbc.execute(
        """
        CREATE EXTENSION pgcrypto;
        CREATE TABLE account (id int PRIMARY KEY, owner int, balance int, is_open bool);
        CREATE TABLE entry (id serial PRIMARY KEY, account int, balance int) PARTITION BY HASH (id);
        CREATE TABLE entry_0 PARTITION OF entry FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        CREATE TABLE "order" (id int PRIMARY KEY, price int);
        CREATE TABLE audit (what text);
        CREATE VIEW funds AS SELECT id, balance FROM account;
        CREATE FUNCTION is_free(int) RETURNS bool RETURN NOT EXISTS (SELECT FROM (audit JOIN "order" ON true));
        CREATE TABLE room (id int CHECK (is_free(id)));
        CREATE TABLE own (id int);
        ALTER TABLE own ENABLE ROW LEVEL SECURITY;
        CREATE POLICY few ON own USING ((SELECT count(*) FROM audit) < 5);
        GRANT ALL ON own, audit TO pg_monitor;
        CREATE FUNCTION body() RETURNS void LANGUAGE sql AS '';
        CREATE PROCEDURE run(id int) LANGUAGE sql AS 'SELECT body()';
        CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM body(); RETURN NULL; END';
        CREATE TABLE parent (id int PRIMARY KEY, n int);
        CREATE TABLE child (id int REFERENCES parent ON DELETE CASCADE, n int);
        CREATE TRIGGER fire AFTER INSERT OR DELETE OR UPDATE OF n ON child FOR EACH ROW EXECUTE FUNCTION fire();
        CREATE VIEW children AS TABLE child;
        CREATE TABLE card (id int PRIMARY KEY, balance int, fees int, is_empty bool GENERATED ALWAYS AS (balance = 0) STORED);
        CREATE TABLE loan (id int PRIMARY KEY, balance int, fees int, owner int, is_paid bool);
        CREATE FUNCTION derive() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN IF new <> old THEN new.is_paid := new.balance = new.id; END IF; RETURN coalesce(new, old); END';
        CREATE TRIGGER derive BEFORE UPDATE ON loan FOR EACH ROW EXECUTE FUNCTION derive();
        CREATE TABLE lease (LIKE loan INCLUDING ALL);
        CREATE FUNCTION settled(lease) RETURNS lease RETURN $1;
        CREATE FUNCTION settle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN settled(new); END';
        CREATE TRIGGER settle BEFORE UPDATE ON lease FOR EACH ROW EXECUTE FUNCTION settle();
        CREATE TABLE seen (id int PRIMARY KEY, at timestamptz DEFAULT now(), n int);
        CREATE FUNCTION debit(which int) RETURNS int LANGUAGE plpgsql AS $$
        DECLARE
          n int := (SELECT balance FROM account WHERE id = which);
        BEGIN
          INSERT INTO entry (account) VALUES (which);
          UPDATE account SET balance = n - 1 WHERE id = which;
          RETURN n;
        END $$;
        CREATE FUNCTION add_up(int) RETURNS int LANGUAGE sql AS 'INSERT INTO entry (balance) SELECT sum(balance) FROM entry RETURNING balance';
        CREATE FUNCTION take_lock() RETURNS void LANGUAGE sql AS 'SELECT pg_advisory_xact_lock(1)';
        CREATE FUNCTION lock_and_debit(int) RETURNS int LANGUAGE sql AS 'SELECT take_lock(); SELECT debit($1)';
        CREATE TABLE payment (id int);
        CREATE FUNCTION pay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM add_up(new.id); RETURN new; END';
        CREATE TRIGGER pay BEFORE INSERT ON payment FOR EACH ROW EXECUTE FUNCTION pay()
        """);
    session = database.getConnection();
  }

  private Mode mode(String handler) throws SQLException {
    assumeTrue(!handler.contains("MERGE") || session.getMetaData().getDatabaseMajorVersion() >= 15);
    Concurrency concurrency = new Concurrency();
    Catalog catalog = new Catalog(session);
    Matcher parameter = Pattern.compile("\\?\\w*").matcher(handler);
    List<String> names = parameter.results().map(MatchResult::group).toList();
    SqlModel model = new SqlModel(parameter.replaceAll("?"), Map.of(), catalog);
    assertThat(model.hasAllTrees()).as(handler).isEqualTo(!handler.contains("TEMP"));
    concurrency.add("book.sql", model, names, !handler.contains("allowNoRows"), catalog);
    return concurrency.choose().mode();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT balance FROM account WHERE id = ?; UPDATE account SET balance = ?",
        "SELECT price, 'FOR UPDATE' FROM \"order\" -- LOCK",
        "WITH account AS (TABLE funds) UPDATE funds SET balance = account.balance FROM account",
        "INSERT INTO entry VALUES ((SELECT max(id) + 1 FROM ONLY entry_0))",
        "DELETE FROM account USING \"order\" WHERE account.id = \"order\".id",
        "UPDATE funds SET balance = 0; INSERT INTO account VALUES (?)",
        "MERGE INTO account USING (SELECT 1 AS k) AS s ON id = k WHEN NOT MATCHED THEN INSERT VALUES (1)",
        "SELECT is_free(id) FROM account",
        "SELECT (SELECT price FROM \"order\" WHERE id <= sum(a.balance) LIMIT 1) FROM account AS a GROUP BY owner",
        "CREATE TEMP TABLE x (id int); INSERT INTO x SELECT id FROM unnest(ARRAY[1]) AS u, account"
      })
  void aHandlerThatReadsATableAndTakesNoLockIsSerializable(String handler) throws SQLException {
    assertThat(mode(handler)).isEqualTo(Mode.SERIALIZABLE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE funds SET balance = balance + ? WHERE id = ?; INSERT INTO entry (balance) VALUES (?)",
        "UPDATE account SET balance = balance - 1 WHERE id = ? AND balance > 0 -- allowNoRows",
        "UPDATE account SET is_open = false WHERE id = ? AND balance = 0; UPDATE account SET balance = 0 WHERE id = ?",
        "WITH account AS (SELECT 1 AS id) INSERT INTO audit SELECT digest('a', 'md5') FROM account, unnest(ARRAY[1])",
        "INSERT INTO account VALUES (1) ON CONFLICT (id) DO UPDATE SET balance = account.balance + 1",
        "MERGE INTO account USING (SELECT 1 AS k) AS s ON id = k WHEN MATCHED THEN UPDATE SET balance = 1",
        "SELECT outbox_put('a', '{}', event_key => 'a'), outbox_cancel('a', 'b'), outbox_event_id('a', 'b', 'c')",
        "SELECT balance FROM account WHERE owner = ? FOR UPDATE; UPDATE account SET balance = ?",
        "SELECT FROM account WHERE id = ? AND is_open FOR NO KEY UPDATE; UPDATE account SET balance = 0",
        "SELECT price FROM funds JOIN \"order\" USING (id) FOR UPDATE OF funds; UPDATE account SET balance = 1",
        "INSERT INTO account VALUES (1) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = 1 FOR UPDATE",
        "INSERT INTO account VALUES (?a), (?b) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = ?b FOR UPDATE",
        "INSERT INTO account VALUES (?a) ON CONFLICT DO NOTHING; INSERT INTO account VALUES (?b) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = ?a FOR UPDATE",
        "SELECT balance FROM loan WHERE id = ? FOR UPDATE; UPDATE loan SET balance = ? WHERE owner = ?",
        "SELECT balance FROM lease WHERE id = ? FOR UPDATE; UPDATE lease SET balance = ? WHERE id = ?",
        "SELECT pg_advisory_xact_lock(1); INSERT INTO audit SELECT price FROM \"order\"",
        "INSERT INTO account VALUES (?a), (?b) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id IN (?b, ?a) FOR UPDATE",
        "INSERT INTO account VALUES (abs(?a + 1)) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = abs(?a + 1) FOR UPDATE",
        "WITH e AS (INSERT INTO entry (account) VALUES (?a) RETURNING account) UPDATE account SET balance = balance - 1 FROM e WHERE id = e.account AND balance > 0",
        "INSERT INTO seen VALUES (1, ?) ON CONFLICT (id) DO UPDATE SET at = excluded.at WHERE seen.at <= excluded.at",
        "UPDATE seen SET n = n - 1 WHERE id = 1 AND n > 0 AND at > now()",
        "UPDATE seen SET n = n - 1, at = now() WHERE id = 1 AND n > 0",
        "CREATE TEMP TABLE x (id int); INSERT INTO audit SELECT id FROM x"
      })
  void aHandlerThatOnlyWritesOrLocksWhatItReadsIsConcurrent(String handler) throws SQLException {
    assertThat(mode(handler)).isEqualTo(Mode.READ_COMMITTED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT balance FROM entry ORDER BY id DESC LIMIT 1 FOR UPDATE; INSERT INTO entry_0 (balance) VALUES (?)",
        "SELECT FROM account WHERE id = ? FOR UPDATE; INSERT INTO account VALUES (?)",
        "SELECT FROM account WHERE id = 1 FOR UPDATE; INSERT INTO account VALUES (1) ON CONFLICT (id) DO UPDATE SET balance = 2",
        "SELECT balance FROM account FOR KEY SHARE; UPDATE funds SET balance = ?",
        "SELECT balance FROM account FOR UPDATE SKIP LOCKED; UPDATE account SET balance = ?",
        "SELECT id FROM account ORDER BY balance LIMIT 1 FOR UPDATE; UPDATE account SET balance = 1",
        "SELECT FROM \"order\" FOR UPDATE; UPDATE account SET balance = (SELECT sum(balance) FROM funds)",
        "SELECT pg_advisory_xact_lock(1); SELECT balance FROM account; UPDATE account SET balance = 1",
        "LOCK audit; SELECT balance FROM account; UPDATE account SET balance = 1",
        "SELECT FROM account WHERE id = 1 AND balance > 0 FOR UPDATE; UPDATE account SET balance = 1 WHERE id = 1",
        "UPDATE card SET balance = ? WHERE id = ?; UPDATE card SET fees = fees + 1 WHERE is_empty",
        "UPDATE loan SET balance = ? WHERE id = ?; UPDATE loan SET fees = fees + 1 WHERE is_paid",
        "UPDATE lease SET balance = ? WHERE id = ?; UPDATE lease SET fees = fees + 1 WHERE is_paid",
        "INSERT INTO account VALUES (?a + 1) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = ?a FOR UPDATE",
        "INSERT INTO account VALUES (1) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = 2 FOR UPDATE",
        "INSERT INTO account SELECT ?a WHERE ?b ON CONFLICT DO NOTHING; SELECT FROM account WHERE id = ?a FOR UPDATE",
        "INSERT INTO account VALUES (?a) ON CONFLICT DO NOTHING; SELECT FROM account WHERE id IN (?a, ?b) FOR UPDATE",
        "WITH new AS (INSERT INTO account VALUES (?a) ON CONFLICT DO NOTHING) SELECT FROM account WHERE id = ?a FOR UPDATE",
        "INSERT INTO audit VALUES (1); INSERT INTO room VALUES (1)",
        "SELECT outbox_put('a', '{}', event_key => 'a'); SELECT add_up(1)",
        "WITH paid AS (INSERT INTO audit VALUES (1) RETURNING 1 AS id) SELECT add_up(id) FROM paid",
        "INSERT INTO audit VALUES (1) RETURNING add_up(1)",
        "SELECT add_up(1); SELECT add_up(2)",
        "SELECT lock_and_debit(1)"
      })
  void aLockThatMayCoverTooLittleOrAReadAfterAWriteMeansOneMessageAtATime(String handler)
      throws SQLException {
    assertThat(mode(handler)).isEqualTo(Mode.ONE_AT_A_TIME);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE account SET is_open = false WHERE owner = 1 AND is_open; UPDATE account SET is_open = true WHERE id = 1",
        "DELETE FROM account WHERE owner = 1; INSERT INTO account VALUES (1, 1) ON CONFLICT DO NOTHING",
        "UPDATE account SET owner = 2 WHERE owner = 1",
        "UPDATE account SET owner = 1 WHERE id = 1 AND balance > 0; UPDATE account SET balance = 1 WHERE id = 1 -- allowNoRows",
        "UPDATE account SET owner = 1 WHERE id = 1; INSERT INTO account VALUES (1) ON CONFLICT (id) DO UPDATE SET balance = 1 -- allowNoRows",
        "INSERT INTO account VALUES (?a) ON CONFLICT DO NOTHING; UPDATE account SET balance = 1 WHERE id = ?b -- allowNoRows",
        "INSERT INTO room VALUES (1); INSERT INTO audit VALUES (1)",
        "SELECT debit(?); SELECT outbox_put('a', '{}', event_key => 'a')",
        "INSERT INTO audit VALUES (add_up(1)) RETURNING what",
        "INSERT INTO audit VALUES (1); SELECT debit(1); SELECT debit(2)",
        "INSERT INTO payment VALUES (1)",
        "UPDATE account SET balance = balance - 1 WHERE id = ANY (?) AND balance > 0",
        "UPDATE account SET balance = balance - 1 WHERE id IN (?a, ?b) AND balance > 0",
        "UPDATE account SET balance = balance - 1 FROM unnest(ARRAY[1, 2]) AS n WHERE id = n AND balance > 0",
        "INSERT INTO seen VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET at = excluded.at WHERE seen.at <= excluded.at",
        "INSERT INTO seen (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET at = excluded.at WHERE seen.at <= excluded.at",
        "UPDATE seen SET at = CURRENT_TIMESTAMP WHERE id = 1 AND at < CURRENT_TIMESTAMP"
      })
  void withoutALockOrAReadAfterAWritePostgresDoesTheProving(String handler) throws SQLException {
    assertThat(mode(handler)).isEqualTo(Mode.SERIALIZABLE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ONE_AT_A_TIME  | SELECT id, is_open FROM account WHERE owner = ?; SELECT lock_and_debit(?)
          ONE_AT_A_TIME  | SELECT id FROM funds WHERE id = ?; SELECT take_lock(); UPDATE account SET owner = 1 WHERE id = ?
          REFUSED        | SELECT balance FROM funds WHERE id = ?; SELECT lock_and_debit(?)
          REFUSED        | SELECT lock_and_debit(balance) FROM account
          REFUSED        | SELECT lock_and_debit(id) FROM account WHERE balance > 0
          REFUSED        | SELECT to_json(a) FROM account AS a; SELECT lock_and_debit(?)
          REFUSED        | SELECT is_open FROM account; UPDATE account SET owner = 1; SELECT take_lock()
          ONE_AT_A_TIME  | SELECT lock_and_debit(1); UPDATE account SET owner = 1 WHERE id = 1; TABLE account
          ONE_AT_A_TIME  | SELECT FROM account FOR UPDATE; TABLE account; UPDATE account SET owner = 1; SELECT lock_and_debit(1)
          READ_COMMITTED | TABLE "order"; SELECT take_lock(); INSERT INTO audit VALUES (1)
          REFUSED        | TABLE account; UPDATE account SET balance = ?; SELECT take_lock()
          REFUSED        | SELECT take_lock(); TABLE account; DELETE FROM account
          """)
  void aFunctionThatLocksNeverRunsAtSerializable(Mode mode, String handler) throws SQLException {
    assertThat(mode(handler)).isEqualTo(mode);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SERIALIZABLE   | SELECT balance INTO n FROM account; UPDATE account SET balance = n + 1
          SERIALIZABLE   | IF NOT EXISTS (SELECT FROM public."order" o) THEN INSERT INTO "order" VALUES (1); END IF
          SERIALIZABLE   | UPDATE account SET balance = 1; IF NOT FOUND THEN INSERT INTO account VALUES (1); END IF
          SERIALIZABLE   | n := (SELECT count(*) FROM generate_series(1, 2) AS g, entry); INSERT INTO entry_0 VALUES (n)
          SERIALIZABLE   | UPDATE account SET balance = (SELECT sum(balance) FROM account WHERE id = 1) WHERE owner = 2
          SERIALIZABLE   | IF is_free(1) THEN INSERT INTO audit VALUES (1); END IF
          SERIALIZABLE   | UPDATE account SET is_open = false WHERE owner = 1 AND is_open; UPDATE account SET is_open = true WHERE id = 1
          SERIALIZABLE   | UPDATE account SET balance = balance - 1 WHERE id = ANY (ARRAY[n, 2]) AND balance > 0
          SERIALIZABLE   | FOR share IN SELECT 1 AS lock FROM audit LOOP INSERT INTO audit VALUES (share); END LOOP
          SERIALIZABLE   | INSERT INTO seen VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET at = excluded.at WHERE seen.at <= excluded.at
          SERIALIZABLE   | INSERT INTO seen (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET at = excluded.at WHERE seen.at <= excluded.at
          SERIALIZABLE   | t := now(); UPDATE seen SET at = t WHERE id = 1 AND at <= t
          READ_COMMITTED | INSERT INTO seen VALUES (1, t) ON CONFLICT (id) DO UPDATE SET at = excluded.at WHERE seen.at <= excluded.at
          READ_COMMITTED | UPDATE seen SET n = seen.n - 1, at = now() WHERE id = 1 AND seen.n > 0
          READ_COMMITTED | UPDATE seen SET n = seen.n - 1 WHERE id = 1 AND seen.n > 0 AND at > now()
          ONE_AT_A_TIME  | n := (SELECT balance FROM funds); UPDATE account SET balance = n
          ONE_AT_A_TIME  | INSERT INTO entry VALUES (1); UPDATE account SET balance = (SELECT sum(balance) FROM entry) WHERE id = 1
          ONE_AT_A_TIME  | INSERT INTO audit VALUES (1); UPDATE account SET is_open = false WHERE is_open
          ONE_AT_A_TIME  | DELETE FROM audit; SELECT balance INTO n FROM account WHERE id = 1; UPDATE account SET balance = n WHERE id = 2
          ONE_AT_A_TIME  | DELETE FROM audit; SELECT balance INTO n FROM account WHERE id = 1; IF n > 0 THEN UPDATE account SET balance = 0 WHERE id = 1; END IF
          ONE_AT_A_TIME  | DELETE FROM audit; SELECT balance INTO n FROM account WHERE id = 1; IF n < 0 THEN RETURN; END IF; UPDATE account SET balance = 0 WHERE id = 1
          ONE_AT_A_TIME  | LOCK TABLE audit; PERFORM debit(1)
          ONE_AT_A_TIME  | n := debit(1); EXCEPTION WHEN division_by_zero OR unique_violation THEN NULL
          ONE_AT_A_TIME  | EXECUTE 'SELECT ' || n
          READ_COMMITTED | UPDATE account SET balance = balance - n WHERE id = 1; UPDATE account SET balance = n WHERE id = 2
          READ_COMMITTED | INSERT INTO audit VALUES (concat(extract(year FROM now()), 'FROM audit')) /* FROM audit */
          READ_COMMITTED | UPDATE account SET balance = balance + 1; DELETE FROM audit; RAISE NOTICE USING HINT = 'a'
          READ_COMMITTED | INSERT INTO account VALUES (1) ON CONFLICT (id) DO UPDATE SET balance = 1, owner = 2
          READ_COMMITTED | INSERT INTO account (owner, id) VALUES (abs(n), abs(n) + 1) ON CONFLICT DO NOTHING; UPDATE account SET balance = 1 WHERE id = ABS(n)+1 AND is_open
          READ_COMMITTED | INSERT INTO audit SELECT price FROM "order"
          """)
  void aFunctionIsJudgedByItsWordsHoweverItIsReached(Mode mode, String body) throws SQLException {
    String block = defineBody(body);

    assertThat(mode("SELECT body()")).isEqualTo(mode);
    assertThat(mode("CALL run(id => ?)")).isEqualTo(mode);
    assertThat(mode("DO " + block)).isEqualTo(mode);
    Mode afterWrite = mode == Mode.SERIALIZABLE ? Mode.ONE_AT_A_TIME : mode;
    assertThat(mode("INSERT INTO children VALUES (1)")).isEqualTo(afterWrite);
    assertThat(mode("UPDATE child SET n = 1")).isEqualTo(afterWrite);
    assertThat(mode("DELETE FROM parent")).isEqualTo(afterWrite);
    assertThat(mode("UPDATE child SET id = 1; UPDATE parent SET n = 1"))
        .isEqualTo(Mode.READ_COMMITTED);
  }

  private String defineBody(String body) {
    String block =
        "$$ DECLARE n int; share int; t timestamptz; r record; BEGIN %s; END $$".formatted(body);
    jdbc.execute("CREATE OR REPLACE FUNCTION body() RETURNS void LANGUAGE plpgsql AS " + block);
    return block;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | n     | @insert; @update
          true  | n     | n := 1; @insert; share := n + 1; SELECT n INTO share; @update; n := 2
          true  | n     | IF true THEN @insert; IF n = 1 THEN NULL; ELSE @update; END IF; END IF
          true  | r.id  | @insert; r.other := CASE WHEN r.id = 1 THEN 2 ELSE 3 END; @update
          false | n     | @insert; n := n + 1; @update
          false | n     | @insert; IF true THEN n = 2; END IF; @update
          false | n     | @insert RETURNING owner INTO n; @update
          false | n     | @insert; SELECT 1, 2 INTO share, n; @update
          false | n     | @insert; DECLARE n int DEFAULT 2; BEGIN @update; END
          false | n     | @insert; FOR n IN 1..2 LOOP @update; END LOOP
          false | n     | IF share > 0 THEN @insert; END IF; @update
          false | n     | IF share > 0 THEN @insert; ELSE @update; END IF
          false | r.id  | @insert; r.id := 2; @update
          false | r.id  | @insert; SELECT 2 AS id INTO r; @update
          false | n     | INSERT INTO account (owner, id) VALUES (n, n + 1) ON CONFLICT DO NOTHING; @update
          false | n     | INSERT INTO account SELECT n WHERE share > 0 ON CONFLICT DO NOTHING; @update
          """)
  void anInsertCoversALaterUpdateOnlyIfItIsSureToHaveUsedTheSameKey(
      boolean isCovered, String key, String body) throws SQLException {
    defineBody(
        body.replace(
                "@insert", "INSERT INTO account VALUES (%s) ON CONFLICT DO NOTHING".formatted(key))
            .replace("@update", "UPDATE account SET balance = 1 WHERE id = " + key));

    assertThat(mode("SELECT body()"))
        .isEqualTo(isCovered ? Mode.READ_COMMITTED : Mode.SERIALIZABLE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          concurrently   | log: a
          concurrently   | setVariable: {name: other, constant: 2}
          concurrently   | to: 'sql:SELECT 2 AS key?outputHeader=other'
          one message at | setVariable: {name: key, constant: 2}
          one message at | to: 'sql:SELECT 2?outputHeader=key&outputType=SelectOne'
          one message at | to: 'sql:SELECT 2 AS key?outputType=SelectOne'
          one message at | filter: {constant: true, steps: [setHeader: {name: key, constant: 2}]}
          """)
  void aStepThatMayChangeAParameterEndsThatCover(String mode, String between, @TempDir Path dir)
      throws IOException, SQLException {
    String steps =
        "to: 'sql:INSERT INTO account VALUES (:#key) ON CONFLICT DO NOTHING', %s, to: 'sql:SELECT FROM account WHERE id = :#key FOR UPDATE'";

    assertThat(check(steps.formatted(between), null, dir)).startsWith("runs " + mode);
  }

  @ParameterizedTest
  @CsvSource({
    "'',                SERIALIZABLE,   SERIALIZABLE",
    "FOR KEY SHARE,     ONE_AT_A_TIME,  ONE_AT_A_TIME",
    "FOR SHARE,         ONE_AT_A_TIME,  ONE_AT_A_TIME",
    "FOR NO KEY UPDATE, READ_COMMITTED, READ_COMMITTED",
    "FOR UPDATE,        READ_COMMITTED, READ_COMMITTED"
  })
  void doSelectReadsTheExistingRowUnlessItLocksIt(String lock, Mode inStep, Mode inFunction)
      throws SQLException {
    assumeTrue(session.getMetaData().getDatabaseMajorVersion() >= 19, "DO SELECT is new in 19");
    String read =
        "INSERT INTO account (id) VALUES (1) ON CONFLICT (id) DO SELECT %s RETURNING balance"
            .formatted(lock);
    String write =
        "; INSERT INTO account (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET balance = ";
    jdbc.execute(
        "CREATE OR REPLACE FUNCTION body() RETURNS void LANGUAGE plpgsql AS $$ DECLARE n int; BEGIN %s INTO n %s n + 1; END $$"
            .formatted(read, write));

    assertThat(mode(read + write + "?")).isEqualTo(inStep);
    assertThat(mode("SELECT body()")).isEqualTo(inFunction);
  }

  @Test
  void theQueryOfAJsonArrayIsReadThroughItsViews() throws SQLException {
    assumeTrue(session.getMetaData().getDatabaseMajorVersion() >= 16, "JSON_ARRAY is new in 16");
    String read =
        "SELECT json_array(SELECT balance FROM funds WHERE funds.id = o.id + ?) FROM \"order\" AS o FOR UPDATE";

    assertThat(mode(read)).isEqualTo(Mode.READ_COMMITTED);
    assertThat(mode(read + "; UPDATE account SET balance = ?")).isEqualTo(Mode.ONE_AT_A_TIME);
  }

  @Test
  void withoutATreeNoVerdictIsGuessed() {
    ProxyFactory dropsNotices = new ProxyFactory(session);
    dropsNotices.addAdvice(
        (MethodInterceptor)
            call ->
                call.getMethod().getName().equals("prepareStatement")
                    ? mock(PreparedStatement.class)
                    : call.proceed());
    Catalog catalog = new Catalog((Connection) dropsNotices.getProxy());

    assertThatThrownBy(() -> new SqlModel("SELECT 1", Map.of(), catalog))
        .isInstanceOf(RetryException.class)
        .hasMessageContaining("cannot read PostgreSQL's tree");
  }

  @ParameterizedTest
  @CsvSource({"READ_COMMITTED, SELECT 1", "SERIALIZABLE, INSERT INTO audit VALUES (1)"})
  void theReadsOfARowSecurityPolicyCount(Mode mode, String other) throws SQLException {
    session.createStatement().execute("SET ROLE pg_monitor");
    try {
      assertThat(mode("INSERT INTO own VALUES (1); " + other)).isEqualTo(mode);
    } finally {
      session.createStatement().execute("RESET ROLE");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          log: a                                           |                | concurrently at READ COMMITTED
          to: 'sql:TABLE account'                          |                | at SERIALIZABLE, because handle.camel.yaml:1 reads account
          to: 'sql:TABLE account'                          | READ_COMMITTED | at READ COMMITTED, because spring.datasource
          bean: {beanType: java.lang.Object, method: wait} |                | one message at a time, because handle.camel.yaml runs Java
          bean: {beanType: java.lang.Object, method: wait} | SERIALIZABLE   | concurrently at SERIALIZABLE
          setHeader: {name: CamelSqlQuery, constant: a}    |                | one message at a time, because the header
          to: 'class:java.lang.Object?method=hashCode'     |                | transaction-isolation=TRANSACTION_READ_COMMITTED
          to: 'sql:SELECT lock_and_debit(1)'               |                | by a sequence or clock_timestamp()
          to: 'sql:SELECT lock_and_debit(id) FROM account' |                | 0.13.0, which runs it at SERIALIZABLE, stop that version first
          to: 'sql:TABLE account', to: 'sql:SELECT debit(1)', to: 'sql:SELECT take_lock()' | | handle.camel.yaml: the handler has no safe isolation level
          to: 'sql:TABLE account', to: 'sql:SELECT debit(1)', to: 'sql:SELECT take_lock()' | SERIALIZABLE | concurrently at SERIALIZABLE
          setBody: {simple: '${bean:dataSource.unwrap}'} |                | one message at a time
          """)
  void checkSaysHowAFoldersHandlerRuns(
      String step, String level, String description, @TempDir Path dir)
      throws IOException, SQLException {
    assertThat(check(step, level, dir)).contains(description);
  }

  private String check(String step, String level, Path dir) throws IOException, SQLException {
    Files.writeString(
        dir.resolve("handle.camel.yaml"),
        "- from: {uri: 'direct:handle', steps: [%s]}".formatted(step));
    Files.writeString(
        dir.resolve("topic.properties"),
        level == null ? "" : "spring.datasource.hikari.transaction-isolation=TRANSACTION_" + level);
    FolderCheck check = new FolderCheck(Project.in(List.of(dir)), dir, _ -> {});

    Object mistakes = check.mistakes(database);

    return check.runMode().map(RunMode::description).orElse(mistakes.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          false | CREATE SCHEMA reports; CREATE VIEW reports.all_accounts AS TABLE account
          false | CREATE FUNCTION unrelated() RETURNS int RETURN 1
          false | CREATE TRIGGER unrelated AFTER TRUNCATE ON lease EXECUTE FUNCTION fire()
          true  | CREATE OR REPLACE VIEW funds AS SELECT id, balance FROM account
          true  | ALTER FUNCTION take_lock COST 5
          true  | CREATE FUNCTION debit(text, text) RETURNS int RETURN 1
          true  | CREATE TRIGGER added AFTER DELETE ON entry_0 FOR EACH ROW EXECUTE FUNCTION pay()
          true  | CREATE POLICY added ON account USING (true)
          """)
  void aHandlerIsReadAgainOnlyIfSomethingThatItUsesHasChanged(boolean isOutdated, String change)
      throws SQLException {
    Catalog catalog = new Catalog(session);
    new SqlModel("SELECT lock_and_debit(id) FROM funds", Map.of(), catalog).routines(catalog);
    TableVersions versions = new TableVersions(System::nanoTime);
    TableVersions.Snapshot before = versions.snapshot(catalog);

    session.createStatement().execute("BEGIN;" + change);
    versions.renew(session);
    session.createStatement().execute("ROLLBACK");

    assertThat(before.isOutdated()).isEqualTo(isOutdated);
  }
}
