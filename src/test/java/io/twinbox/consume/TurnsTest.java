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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Tests handlers beside other messages, reloads and an application's transactions. */
@Tag("slow")
class TurnsTest extends TwinboxTest {

  private static final String TURN = "pg_locks WHERE classid = %d".formatted(0x74776278);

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
            .formatted(count));
    inApplication("SELECT pg_advisory_lock(1)");
    publish("large");

    int rivals = 0;
    for (; rivals < 10 && count("invoice WHERE name = 'large'") == 0; rivals++) {
      // Once the large message has its snapshot, a rival takes the next number, unless it must
      // wait.
      awaitSessionsAtGate(1);
      String began =
          jdbc.queryForObject(
              "SELECT CAST(max(xact_start) AS text) FROM pg_stat_activity WHERE query LIKE 'SELECT pass%'",
              String.class);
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
      inApplication("SELECT pg_advisory_unlock(1)");
      eventually()
          .until(() -> count("pg_stat_activity WHERE xact_start = '%s'".formatted(began)) == 0);
      inApplication("SELECT pg_advisory_lock(1)");
    }

    assertThat(count("invoice WHERE name = 'large'")).isOne();
    int numbers = rivals + 1;
    eventually().until(() -> count("counter WHERE n = " + numbers) == 1);
  }

  @Test
  void aTableThatTheHandlerTruncatesIsNotLockedInAdvanceBecauseTwoMessagesWouldDeadlock()
      throws Exception {
    consume(
        "SELECT pass(:#name); TRUNCATE discount; INSERT INTO discount VALUES (1); INSERT INTO invoice SELECT :#name, amount FROM discount");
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
  void oneWorkerWaitsForTheTurnAsLongAsItTakes() throws Exception {
    consume(
        "INSERT INTO invoice VALUES (:#name, any_discount())",
        "twinbox.consume.lock-timeout=100ms");
    inApplication("SELECT pg_advisory_lock(%d, %d)".formatted(0x74776278, "ledger".hashCode()));

    IntStream.range(0, 5).forEach(i -> publish("event-" + i));

    eventually().until(() -> count(TURN + " AND waitstart < now() - interval '1 second'") > 0);
    assertThat(count(TURN + " AND NOT granted")).isOne();
    assertThat(count("inbox_message")).isZero();
    inApplication("SELECT pg_advisory_unlock_all()");
    awaitInvoices("true", 5);
  }

  @Test
  void aMessageThatAnApplicationBlocksGivesUpItsTurnAndLaterSeesWhatThatHasWritten()
      throws Exception {
    consume(
        "SELECT FROM counter WHERE id = :#name FOR UPDATE; INSERT INTO invoice VALUES (:#name, any_discount())",
        "twinbox.consume.lock-timeout=1h");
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
