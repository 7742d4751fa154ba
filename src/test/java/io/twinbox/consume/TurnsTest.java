package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests handlers beside other messages, reloads and an application's transactions. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TurnsTest extends TwinboxTest {

  private static final String TURN = "pg_locks WHERE classid = %d".formatted(0x74776278);

  private static final String KEY = "%d, %d".formatted(0x74776278, "ledger".hashCode());

  /** The gate asks for a lock, so a handler with it has to name this level. */
  private static final String SERIALIZABLE =
      "spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE";

  private static final String LOCKS_ITS_ROW =
      "SELECT FROM counter WHERE id = :#name FOR UPDATE; INSERT INTO invoice VALUES (:#name, any_discount())";

  @AutoClose private Connection application;

  @BeforeEach
  void createTables() throws SQLException {
    jdbc.execute(
        """
        CREATE TABLE discount AS SELECT 20 AS amount;
        CREATE TABLE counter AS SELECT id, 0 AS n FROM generate_series(1, 2) AS id;
        CREATE TABLE invoice (name text, total int);
        CREATE FUNCTION stable_discount() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (TABLE discount); END';
        CREATE FUNCTION any_discount() RETURNS int LANGUAGE plpgsql AS $$ DECLARE n int; BEGIN EXECUTE 'TABLE dis' || 'count' INTO n; RETURN n; END $$;
        CREATE FUNCTION pass(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN IF name = 'large' THEN %s END IF; END $$
        """
            .formatted(PASS_GATE));
    application = jdbc.getDataSource().getConnection();
    createTopicAndSubscription();
  }

  private void consume(String sql, String... settings) throws IOException {
    topicFile("post.sql", sql);
    topicFile("topic.properties", "twinbox.consume.max-attempts=1");
    start("consume", settings);
  }

  private void publish(String name) {
    publish("{}", Map.of("outbox_id", name, "name", name));
  }

  private void inApplication(String sql) throws SQLException {
    application.createStatement().execute(sql);
  }

  private void awaitInvoices(String condition, int count) {
    eventually().until(() -> count("invoice WHERE " + condition) + count("inbox_dead") >= count);
    assertThat(count("inbox_dead")).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "coalesce((TABLE discount), 0)",
        "amount FROM discount",
        "coalesce(stable_discount(), 0)",
        "coalesce(any_discount(), 0) FROM counter WHERE id = 1"
      })
  void aTableDoesNotLookEmptyWhileItIsReloaded(String discount) throws Exception {
    consume("INSERT INTO invoice SELECT :#name, 100 - " + discount);
    publish("before");
    awaitInvoices("true", 1);

    inApplication("BEGIN; TRUNCATE discount; INSERT INTO discount VALUES (20)");
    publish("during");
    eventually()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> count("pg_locks WHERE NOT granted") > 0);
    inApplication("COMMIT");

    awaitInvoices("true", 2);
    assertThat(jdbc.queryForList("SELECT total FROM invoice", Integer.class))
        .containsExactly(80, 80);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMessageThatWouldLoseEveryConflictIsAppliedInTheEnd(boolean losesToApplication)
      throws Exception {
    String count = "UPDATE counter SET n = n + 1 WHERE id = 1";
    consume(
        "SELECT pass(:#name) FROM discount; %s; INSERT INTO invoice VALUES (:#name)"
            .formatted(count),
        SERIALIZABLE);
    inApplication("SELECT pg_advisory_lock(1)");
    publish("large");

    int rivals = 0;
    for (; rivals < 10 && count("invoice WHERE name = 'large'") == 0; rivals++) {
      // Once the large message has its snapshot, a rival takes the next number, unless it must
      // wait.
      awaitSessionsAtGate(1);
      if (losesToApplication) {
        CompletableFuture<?> update = CompletableFuture.runAsync(() -> jdbc.execute(count));
        eventually().until(() -> update.isDone() || count("pg_locks WHERE NOT granted") > 0);
      } else {
        String name = "small-" + rivals;
        publish(name);
        eventually()
            .until(() ->
                count("invoice WHERE name = '%s'".formatted(name))
                        + count(TURN + " AND mode = 'ExclusiveLock'")
                    > 0);
      }
      letOneAttemptPass();
    }

    assertThat(count("invoice WHERE name = 'large'")).isOne();
    int numbers = rivals + 1;
    eventually().until(() -> count("counter WHERE n = " + numbers) == 1);
  }

  @Test
  void aTableThatTheHandlerTruncatesIsNotLockedInAdvanceBecauseTwoMessagesWouldDeadlock()
      throws Exception {
    consume(
        "SELECT pass(:#name); TRUNCATE discount; INSERT INTO discount VALUES (1); INSERT INTO invoice SELECT :#name, amount FROM discount",
        SERIALIZABLE);
    publish("first");
    awaitInvoices("total = 1", 1);
    inApplication("SELECT pg_advisory_lock(1)");
    publish("large");
    awaitSessionsAtGate(1);

    publish("small");

    awaitInvoices("total = 1", 2);
    inApplication("SELECT pg_advisory_unlock(1)");
    awaitInvoices("total = 1", 3);
  }

  @Test
  void oneWorkerWaitsForTheTurnAsLongAsItTakesAndSaysWhoHasIt(CapturedOutput log) throws Exception {
    consume(
        "INSERT INTO invoice VALUES (:#name, any_discount())",
        "twinbox.consume.lock-timeout=100ms");
    inApplication("SELECT pg_advisory_lock(%s)".formatted(KEY));

    IntStream.range(0, 5).forEach(i -> publish("event-" + i));

    int holder = application.unwrap(PGConnection.class).getBackendPID();
    eventually().until(() -> log.getAll().contains("It is held by pid " + holder));
    eventually().until(() -> count(TURN + " AND waitstart < now() - interval '1 second'") > 0);
    assertThat(count(TURN + " AND NOT granted")).isOne();
    assertThat(count("inbox_message")).isZero();
    inApplication("SELECT pg_advisory_unlock_all()");
    awaitInvoices("true", 5);
  }

  @Test
  void aMessageThatAnApplicationBlocksGivesUpItsTurnAndLaterSeesWhatThatHasWritten()
      throws Exception {
    consume(LOCKS_ITS_ROW, "twinbox.consume.lock-timeout=1h");
    inApplication(
        "BEGIN; SELECT FROM counter WHERE id = 1 FOR UPDATE; UPDATE discount SET amount = 30");
    publish("1");
    eventually().until(() -> count("inbox_message") == 1);
    awaitBlockedSessions(1);

    publish("2");

    awaitInvoices("name = '2'", 1);
    inApplication("COMMIT");
    awaitInvoices("name = '1' AND total = 30", 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"amount FROM discount", "any_discount()"})
  void aMessageBeginsAfterItsWaitForTheTurn(String discount) throws Exception {
    jdbc.execute("ALTER TABLE invoice ADD at timestamptz DEFAULT now()");
    consume("INSERT INTO invoice SELECT :#name, " + discount);
    // This is how another process runs a message alone, at READ COMMITTED.
    inApplication("BEGIN; SELECT pg_advisory_xact_lock(%s)".formatted(KEY));
    publish("second");
    awaitBlockedSessions(1);

    inApplication(
        "UPDATE discount SET amount = 30; INSERT INTO invoice VALUES ('first', 0, clock_timestamp()); COMMIT");

    awaitInvoices("true", 2);
    assertThat(jdbc.queryForList("SELECT total FROM invoice ORDER BY at", Integer.class))
        .containsExactly(0, 30);
  }

  @Test
  void theNextMessageAlreadyWaitsInTheDatabase() throws Exception {
    consume("SELECT pass(:#name); INSERT INTO invoice VALUES (:#name, any_discount())");
    inApplication("SELECT pg_advisory_lock(1)");
    publish("large");
    awaitSessionsAtGate(1);

    IntStream.range(0, 3).forEach(i -> publish("small-" + i));

    eventually().until(() -> count(TURN + " AND NOT granted") == 1);
    inApplication("SELECT pg_advisory_unlock(1)");
    awaitInvoices("true", 4);
  }

  @Test
  void mostMessagesForALockedRowGiveUpAtOnce() throws Exception {
    consume(LOCKS_ITS_ROW);
    inApplication("BEGIN; SELECT FROM counter WHERE id = 1 FOR UPDATE");
    Set<String> longWaits = new HashSet<>();

    IntStream.range(0, 30).forEach(i -> publish("{}", Map.of("outbox_id", "id-" + i, "name", "1")));
    publish("2");

    eventually()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          longWaits.addAll(poll(jdbc, it -> it.queryForList(waitsLongerThan(200), String.class)));
          return count("inbox_message") == 30 && count("invoice") == 1;
        });
    assertThat(longWaits).hasSizeLessThan(10);
    inApplication("COMMIT");
    awaitInvoices("true", 31);
  }

  private static String waitsLongerThan(int millis) {
    return "SELECT waitstart FROM pg_locks WHERE locktype = 'transactionid' AND waitstart < now() - interval '%d ms'"
        .formatted(millis);
  }

  @Test
  void aRetryCanWinARowThatIsNeverFree() throws Exception {
    consume(LOCKS_ITS_ROW);
    inApplication("BEGIN; SELECT FROM counter WHERE id = 1 FOR UPDATE");
    publish("1");

    eventually().until(() -> count("(%s) AS w".formatted(waitsLongerThan(800))) > 0);
    try (Connection next = jdbc.getDataSource().getConnection()) {
      CompletableFuture<?> queued =
          CompletableFuture.runAsync(() ->
              new JdbcTemplate(new SingleConnectionDataSource(next, true))
                  .execute("BEGIN; SELECT FROM counter WHERE id = 1 FOR UPDATE"));
      awaitBlockedSessions(2);
      inApplication("COMMIT");
      queued.get();

      assertThat(count("invoice")).isOne();
    }
  }

  @Test
  void afterATablesLockHasTimedOutTheApplicationIsLeftAlone(CapturedOutput log) throws Exception {
    String count = "UPDATE counter SET n = n + 1 WHERE id = 1";
    consume(
        "SELECT pass(:#name); %s; INSERT INTO invoice VALUES (:#name)".formatted(count),
        SERIALIZABLE);
    try (Connection open = jdbc.getDataSource().getConnection()) {
      open.createStatement().execute("BEGIN; UPDATE counter SET n = 1 WHERE id = 2");
      inApplication("SELECT pg_advisory_lock(1)");
      publish("large");

      for (int losses = 0; losses < 7; losses++) {
        awaitSessionsAtGate(1);
        jdbc.execute(count);
        letOneAttemptPass();
      }
      inApplication("SELECT pg_advisory_unlock(1)");

      awaitInvoices("true", 1);
    }
    assertThat(log.getAll()).containsOnlyOnce("the tables that it may lock: public.counter");
  }

  private void letOneAttemptPass() throws SQLException {
    String began =
        jdbc.queryForObject(
            "SELECT CAST(max(xact_start) AS text) FROM pg_stat_activity WHERE query LIKE 'SELECT pass%' AND state = 'active'",
            String.class);
    inApplication("SELECT pg_advisory_unlock(1)");
    eventually()
        .until(() -> count("pg_stat_activity WHERE xact_start = '%s'".formatted(began)) == 0);
    inApplication("SELECT pg_advisory_lock(1)");
  }

  @Test
  void messagesThatAllChangeOneRowSoonStopConflicting(CapturedOutput log) throws Exception {
    jdbc.execute("CREATE SEQUENCE attempts");
    consume(
        "SELECT nextval('attempts'), pg_sleep(0.005) FROM discount; UPDATE counter SET n = n + 1 WHERE id = 1; INSERT INTO invoice VALUES (:#name)");

    publish(
        IntStream.range(0, 200)
            .mapToObj(i -> message("{}", Map.of("outbox_id", "id-" + i, "name", "a"), ""))
            .toList());

    awaitInvoices("true", 200);
    assertThat(count("counter WHERE n = 200")).isOne();
    assertThat(jdbc.queryForObject("SELECT last_value FROM attempts", Long.class)).isLessThan(260);
    assertThat(log.getAll()).containsOnlyOnce("lose conflicts, so they run one at a time");
  }

  @Test
  void theErrorForAnOldSerializableTransactionSaysHowToFindIt() throws Exception {
    String reads =
        IntStream.range(0, 100)
            .mapToObj("TABLE t%d"::formatted)
            .collect(Collectors.joining(" UNION "));
    IntStream.range(0, 100).forEach(i -> jdbc.execute("CREATE TABLE t%d (n int)".formatted(i)));
    try (Connection old = jdbc.getDataSource().getConnection()) {
      old.createStatement().execute("BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE counter");

      Throwable failure =
          catchThrowable(() -> {
            for (int i = 0; i < 1000; i++) {
              inApplication(
                  "BEGIN ISOLATION LEVEL SERIALIZABLE; %s; INSERT INTO invoice VALUES (''); COMMIT"
                      .formatted(reads));
            }
          });

      assertThat(failure).matches(SqlState::isTransient);
      String advised = Causes.describe(failure).split("`", -1)[1];
      assertThat(jdbc.queryForList(advised).stream().map(row -> row.get("pid")))
          .contains(old.unwrap(PGConnection.class).getBackendPID());
    }
  }
}
