package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.call.OpenCalls.CallRecord;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.mock.env.MockEnvironment;

/** Tests how calls are recorded in the database, with the permissions of production roles. */
class OpenCallsTest extends TwinboxTest {

  private OpenCalls table;

  @BeforeEach
  void roles() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    repeatCall(Duration.ofHours(23));
  }

  private void repeatCall(Duration setting) {
    table =
        new OpenCalls(
            JdbcClient.create(as("consume")), new CallProperties(setting, null), "ledger", true);
  }

  private DataSource as(String role) {
    DriverManagerDataSource user = (DriverManagerDataSource) dataSource(databaseUrl);
    user.setUrl(databaseUrl + "?options=-c%20role=twinbox_" + role);
    return user;
  }

  private long store(String key, int attempts, int failures, String due) {
    return jdbc.queryForObject(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, published_at, reason, attempts, failures, due_at)
        VALUES ('ledger', ?, ?, '', '{}', now(), '', ?, ?, CAST(? AS timestamptz))
        RETURNING id
        """,
        Long.class,
        key,
        key,
        attempts,
        failures,
        due);
  }

  private void operate(String operation, Map<String, String> arguments) {
    MockEnvironment settings = new MockEnvironment().withProperty("twinbox.consumer", "ledger");
    SqlFile file =
        SqlFile.readAll("operation", settings).stream()
            .filter(candidate -> candidate.name().equals(operation))
            .findAny()
            .orElseThrow();
    assertThat(new SqlOperations(as("maintain"), settings).run(file, arguments, "mia", true).rows())
        .as(operation)
        .containsExactly(Map.of("requested", 1L));
  }

  private CallRecord begin(String key) {
    return table.begin(
        new MessageInfo(key, null, true, null, null), new RouteVersion("route", null), "settings");
  }

  /** Records a failed attempt, as dead-letter.camel.yaml does. */
  private void end(String key, CallRecord attempt, boolean notCarriedOut) {
    end(key, attempt, notCarriedOut, null);
  }

  private void end(String key, CallRecord attempt, boolean notCarriedOut, String refusal) {
    JdbcClient.create(as("consume"))
        .sql(
            SqlResources.read("sql/call/end.sql")
                .replace(":#${properties:twinbox.consumer}", "'ledger'")
                .replace(":#", ":"))
        .param("key", key)
        .param("response", null, Types.VARCHAR)
        .param("refusal", refusal, Types.VARCHAR)
        .param("notCarriedOut", notCarriedOut)
        .param("partlyDone", false)
        .param("hostIsDown", false)
        .param("dead", true)
        .param("reason", "It has failed")
        .param("callBegan", attempt.began())
        .update();
    jdbc.update("UPDATE transactional_inbox_dead_letter SET last_dead_at = now()");
  }

  private String callState() {
    return jdbc.queryForObject("SELECT call_state FROM inbox_message", String.class);
  }

  @Test
  void beginningACallIsNotPlannedAnewForEachMessage() throws SQLException {
    try (Connection connection = as("consume").getConnection()) {
      JdbcClient session = JdbcClient.create(new SingleConnectionDataSource(connection, true));
      table =
          new OpenCalls(session, new CallProperties(Duration.ofHours(23), null), "ledger", true);
      for (int message = 0; message < 20; message++) {
        begin("E" + message);
      }

      assertThat(
              session
                  .sql(
                      "SELECT generic_plans FROM pg_prepared_statements WHERE statement ~ 'FROM call_begin'")
                  .query(long.class)
                  .single())
          .isPositive();
    }
  }

  @Test
  void aFailedAtMostOnceCallStaysFailedUntilAnOperatorMarksItAsNeverMade() {
    repeatCall(Duration.ZERO);
    store("mail", 1, 1, "infinity");
    end("mail", begin("mail"), false);
    assertThat(begin("mail")).returns("It has failed", CallRecord::finalError);

    operate("call-never-made", Map.of("ids", "mail", "reason", "INC-1"));
    assertThat(begin("mail")).returns(null, CallRecord::finalError);
  }

  @Test
  void anOperatorCanRestartAPartlyDoneCall() {
    store("partly", 1, 1, "infinity");
    store("other", 1, 1, "infinity");
    end("partly", begin("partly"), false);
    jdbc.update("UPDATE transactional_inbox_call SET partly_done = true");
    end("other", begin("other"), false);
    assertThat(count("(SELECT DISTINCT group_id FROM twinbox_failure) AS groups")).isEqualTo(2);

    operate("call-never-made", Map.of("ids", "partly,other", "reason", "INC-1"));
    assertThat(count("inbox_dead WHERE key = 'partly' AND replay")).isZero();

    operate("call-start-over", Map.of("ids", "partly", "reason", "It was only a login"));
    assertThat(begin("partly"))
        .returns("partly/2", CallRecord::key)
        .returns(false, CallRecord::partlyDone);
  }

  @ParameterizedTest
  @ValueSource(strings = {"infinity", "tomorrow"})
  void operatorsCanRepairExternalCallsThatWereRefusedOrGotNoResponse(String due) {
    store("refused", 10, 10, "infinity");
    long made = store("made", 10, 10, due);
    long neverMade = store("never-made", 10, 10, due);
    for (String key : new String[] {"refused", "made", "never-made"}) {
      CallRecord call = begin(key);
      assertThat(call).returns(key, CallRecord::key).returns(false, CallRecord::maybeBusy);
      end(key, call, key.equals("refused"));
    }

    operate("call-repeat", Map.of("reason", "INC-1"));
    operate("call-answer", Map.of("id", "stored:" + made, "answer", "found", "reason", "INC-2"));
    operate("call-never-made", Map.of("ids", "stored:" + neverMade, "reason", "INC-3"));

    assertThat(begin("refused")).returns("refused/2", CallRecord::key);
    assertThat(begin("made")).returns("found", CallRecord::response);
    assertThat(begin("never-made")).returns("never-made/2", CallRecord::key);
    assertThat(count("transactional_inbox_dead_letter WHERE replay")).isEqualTo(3);
    assertThat(count("twinbox_audit")).isEqualTo(3);
  }

  @Test
  void aRetriedCallReusesTheRowsThatItsFirstAttemptLookedUp() {
    long id = store("E1", 10, 10, "infinity");
    CallRecord first = begin("E1");
    CallRecord concurrent = begin("E1");
    keep(first, "first");
    assertThatThrownBy(() -> keep(concurrent, "changed")).hasMessageContaining("overtaken");
    end("E1", first, false);
    end("E1", concurrent, true);
    CallRecord repeat = begin("E1");
    assertThat(repeat.keptRows()).contains("first");
    end("E1", repeat, false);

    operate("call-never-made", Map.of("ids", "stored:" + id, "reason", "INC-3"));
    CallRecord attempt = begin("E1");
    assertThat(attempt.keptRows()).isNull();
    keep(attempt, "changed");

    // Simulate that another delivery applies the message, which deletes the record of its call.
    jdbc.execute("DELETE FROM transactional_inbox_call");
    assertThatThrownBy(() -> keep(attempt, "changed")).hasMessageContaining("overtaken");
  }

  @Test
  void onlyOneOfTwoConcurrentCallAttemptsCanSaveItsQueryResults() throws SQLException {
    List<CallRecord> attempts = List.of(begin("E1"), begin("E1"));
    List<CompletableFuture<Boolean>> kept = new ArrayList<>();
    try (Connection gate = dataSource(databaseUrl).getConnection();
        Statement statement = gate.createStatement()) {
      statement.execute("BEGIN; SELECT FROM transactional_inbox_call FOR UPDATE");
      for (CallRecord attempt : attempts) {
        kept.add(
            CompletableFuture.runAsync(
                    () -> keep(attempt, "read at " + attempt.began()),
                    task -> new Thread(task).start())
                .handle((done, failure) -> failure == null));
      }
      awaitBlockedSessions(2);
    }

    assertThat(kept).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyOneOfTwoConcurrentDeliveriesMayMakeAnAtMostOnceCall(boolean wasRefusedBefore)
      throws SQLException {
    repeatCall(Duration.ZERO);
    jdbc.execute("ALTER FUNCTION call_begin SET lock_timeout TO 0");
    if (wasRefusedBefore) {
      end("E1", begin("E1"), true);
    }
    List<CompletableFuture<CallRecord>> deliveries = new ArrayList<>();
    try (Connection gate = dataSource(databaseUrl).getConnection();
        Statement statement = gate.createStatement()) {
      // Force a race between two deliveries of the same message. Locking the call's row makes both
      // start their SQL statements before either can see the other's change.
      statement.execute("BEGIN; SELECT call_prevent('ledger', 'E1')");
      for (int i = 0; i < 2; i++) {
        deliveries.add(
            CompletableFuture.supplyAsync(() -> begin("E1"), task -> new Thread(task).start()));
      }
      awaitBlockedSessions(2);
    }

    assertThat(deliveries)
        .map(CompletableFuture::join)
        .map(CallRecord::forgotten)
        .containsExactlyInAnyOrder(true, false);
    assertThat(count("transactional_inbox_call WHERE open_calls = 1")).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "serializable"})
  void aDuplicateThatArrivesWhileTheOriginalMessageIsBeingCommittedMakesNoSecondCall(
      String isolation) throws SQLException {
    repeatCall(Duration.ZERO);
    jdbc.execute(
        "ALTER DATABASE %s SET default_transaction_isolation TO '%s'"
            .formatted(jdbc.queryForObject("SELECT current_database()", String.class), isolation));
    jdbc.execute("ALTER FUNCTION call_begin SET lock_timeout TO 0");
    begin("E1");
    CompletableFuture<CallRecord> second;
    try (Connection first = as("consume").getConnection()) {
      first.setAutoCommit(false);
      JdbcClient apply = JdbcClient.create(new SingleConnectionDataSource(first, true));
      apply
          .sql(SqlResources.read("sql/consume/take-key-of-call.sql"))
          .params("ledger", "E1", "customer")
          .query()
          .singleRow();
      second = CompletableFuture.supplyAsync(() -> begin("E1"));
      awaitBlockedSessions(1);
      first.commit();
    }

    if (isolation.equals("serializable")) {
      assertThatThrownBy(second::join).matches(SqlState::isSerializationFailure);
    } else {
      assertThat(second.join()).isNull();
    }
    assertThat(count("transactional_inbox_call")).isZero();
  }

  @Test
  void anAtMostOnceCallIsNotRepeatedAfterTheSettingChangesToAllowRepeats() {
    repeatCall(Duration.ZERO);
    end("unknown", begin("unknown"), false);
    end("refused", begin("refused"), true);
    repeatCall(Duration.ofHours(23));

    assertThat(begin("unknown"))
        .returns(true, CallRecord::forgotten)
        .returns(true, CallRecord::atMostOnce);
    end("refused", begin("refused"), false);
    assertThat(begin("refused").forgotten()).as("the new setting's own call").isFalse();
  }

  @Test
  void anAtMostOnceCallIsNotRepeatedAfterADatabaseRestore() {
    repeatCall(Duration.ZERO);
    store("E1", 0, 0, "now");
    jdbc.execute("SELECT call_doubt('ledger', '{E1}', '0', true)");

    assertThat(begin("E1"))
        .returns(true, CallRecord::forgotten)
        .returns(false, CallRecord::maybeBusy);
    assertThat(
            new JdbcTemplate(as("maintain"))
                .queryForObject(
                    "SELECT call_answer_all(array_agg(id), 'sent', 'INC-1') FROM inbox_message",
                    Long.class))
        .isOne();
    assertThat(begin("E1").response()).isEqualTo("sent");
  }

  @Test
  void retryingAnUnfinishedCallDetectsThatItsRouteFilesWereEdited() {
    end("unknown", begin("unknown", "first"), false);
    end("refused", begin("refused", "first"), true);

    assertThat(begin("unknown", "edited").routeChanged()).isTrue();
    assertThat(begin("unknown", "first").routeChanged()).as("rolled back").isFalse();
    assertThat(begin("refused", "edited").routeChanged()).isFalse();
    assertThat(begin("refused", "first").routeChanged()).isTrue();
  }

  private CallRecord begin(String key, String files) {
    return table.begin(
        new MessageInfo(key, null, true, null, null), new RouteVersion("route", files), "settings");
  }

  private void keep(CallRecord attempt, String rows) {
    table.database("E1", attempt, null).keep("{\"debt 1\": {\"rows\": \"%s\"}}".formatted(rows));
  }

  @Test
  void anOperatorCannotRepeatACallThatIsStillRunningOrHasASavedResponse() {
    store("answered by 0.3.0", 1, 1, "infinity");
    begin("answered by 0.3.0");
    jdbc.update(
        "UPDATE transactional_inbox_dead_letter SET last_dead_at = now(), attributes = json_build_object('CamelTwinboxAnswer', '')");
    store("in flight", 1, 1, "tomorrow");
    begin("in flight");

    assertThat(
            jdbc.queryForList(
                "SELECT call_repeat(ARRAY[id], never_made, 'x') FROM inbox_message, unnest('{t,f}'::boolean[]) AS never_made",
                Long.class))
        .containsExactly(0L, 0L, 0L, 0L);
  }

  @Test
  void aCallWithAnUnknownOutcomeIsRepeatedOnlyByTheSameVersionOfItsRoute() {
    begin("unknown");
    end("refused", begin("refused"), true);

    assertThat(
            table
                .begin(
                    new MessageInfo("unknown", null, true, null, null),
                    new RouteVersion("edited", null),
                    "settings")
                .routeChanged())
        .isTrue();
    assertThat(
            table
                .begin(
                    new MessageInfo("refused", null, true, null, null),
                    new RouteVersion("edited", null),
                    "settings")
                .routeChanged())
        .isFalse();
    assertThat(begin("unknown").routeChanged()).as("after a rollback").isFalse();
  }

  @Test
  void aCallWithoutARouteVersionIsRepeatedOnlyIfItHadNoEffect() {
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls) VALUES ('ledger', 'unknown', 1), ('ledger', 'refused', 0)");

    assertThat(begin("unknown").routeChanged()).isTrue();
    assertThat(begin("unknown").routeChanged()).as("in a replay").isTrue();
    assertThat(begin("refused").routeChanged()).isFalse();
  }

  @Test
  void aDuplicateOfAStoredMessageMakesNoCall() {
    store("stored", 1, 1, "tomorrow");

    assertThat(
            table.begin(
                new MessageInfo("stored", null, false, null, null),
                new RouteVersion("route", null),
                "settings"))
        .isNull();
  }

  @Test
  void aRefusalIsNoResponseAndLastsUntilTheNextRequest() {
    store("card", 1, 1, "tomorrow");
    end("card", begin("card"), true, "HTTP 422");
    end("card", begin("card"), true, null);
    assertThat(count("transactional_inbox_call WHERE refusal = 'HTTP 422' AND refused_at < now()"))
        .isOne();
    assertThat(callState()).isEqualTo("not carried out");

    end("card", begin("card"), false, "");
    assertThat(count("transactional_inbox_call WHERE num_nulls(answer, refusal, refused_at) = 3"))
        .isOne();
  }

  @Test
  void aCallIsInFlightUntilAllOfItsConcurrentAttemptsHaveEnded() {
    store("twice", 1, 1, "tomorrow");
    CallRecord first = begin("twice");
    CallRecord second = begin("twice");

    end("twice", second, true);
    // End the same attempt twice, as happens when the database's response is lost.
    end("twice", second, true);
    assertThat(callState()).isEqualTo("in flight");
    end("twice", first, false);
    assertThat(callState()).isEqualTo("unknown");
  }

  @Test
  void aCallInterruptedByACrashGetsAnUnknownOutcomeAfterTenMinutes() {
    store("killed", 1, 1, "tomorrow");
    begin("killed");
    jdbc.update("UPDATE transactional_inbox_call SET running[1] = now() - interval '10 minutes'");

    assertThat(callState()).isEqualTo("unknown");
  }

  @Test
  void aMessageIsNeitherDiscardedNorErasedWhileItsCallIsInFlight() {
    long id = store("stored", 1, 1, "tomorrow");
    CallRecord stored = begin("stored");
    begin("fresh");
    store("called by 0.4.0", 1, 1, "tomorrow");
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, last_called_at) VALUES ('ledger', 'called by 0.4.0', now())");
    JdbcTemplate operator = new JdbcTemplate(as("maintain"));
    String discard = "SELECT inbox_discard(array_agg(id), 'test') FROM inbox_message";

    assertThat(operator.queryForObject(discard, Long.class)).isZero();
    assertThat(
            operator.queryForList(
                "SELECT result FROM twinbox_erase('', '', 'ledger', 'attributes.outbox_id', ARRAY[?, 'fresh', 'called by 0.4.0'], 'test')",
                String.class,
                "stored:" + id))
        .hasSize(3)
        .allMatch(result -> result.startsWith("skipped: its call is in flight"));
    assertThat(count("transactional_inbox")).isZero();

    end("stored", stored, false);
    assertThat(operator.queryForObject(discard, Long.class)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT inbox_discard(array_agg(id), 'test') FROM inbox_message",
        "DELETE FROM transactional_inbox_dead_letter; SELECT twinbox_erase('', '', 'ledger', 'attributes.outbox_id', '{late}', 'test')"
      })
  void noCallBeginsWhileItsMessageIsBeingDiscarded(String repair) throws Exception {
    store("late", 1, 1, "tomorrow");
    jdbc.execute("ALTER FUNCTION call_begin SET lock_timeout TO 0");
    CompletableFuture<CallRecord> call;
    try (Connection operator = dataSource(databaseUrl).getConnection()) {
      operator.setAutoCommit(false);
      new JdbcTemplate(new SingleConnectionDataSource(operator, true)).execute(repair);
      call = CompletableFuture.supplyAsync(() -> begin("late"));
      awaitBlockedSessions(1);
      operator.commit();
    }

    assertThat(call.join()).isNull();
    assertThat(count("transactional_inbox_call")).isZero();
  }
}
