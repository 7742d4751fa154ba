package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a call route that reads a database row to decide whether and what to send. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LookupTest extends TwinboxTest {

  private final LocalProvider provider = new LocalProvider(0);

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    jdbc.execute(
        """
        CREATE TABLE debt (customer text, card text, total numeric);
        ALTER TABLE effect ADD CHECK (what <> 'no card');
        CREATE FUNCTION write_if(wanted boolean) RETURNS boolean LANGUAGE plpgsql
        AS 'BEGIN IF wanted THEN DELETE FROM debt; END IF; RETURN true; END'
        """);
    topicFile(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - doTry:
                  steps:
                    - to:
                        uri: sql:file:{{twinbox.topic-dir}}/debt.sql?outputType=SelectOne
                        variableReceive: debt
                  doCatch:
                    - exception: [java.lang.Exception]
                      steps: [removeHeader: unused]
              - filter:
                  simple: ${header.asks} == 'true'
                  steps:
                    - setHeader: {name: CamelHttpMethod, constant: GET}
                    - to: %1$s/customers
              - filter:
                  simple: ${header.asks} != null && ${variable.debt} == null
                  steps:
                    - setBody: {constant: no card}
              - filter:
                  simple: ${variable.debt} != null
                  steps:
                    - setHeader:
                        name: Idempotency-Key
                        simple: ${header.Idempotency-Key}/${variable.debt[card]}
                    - setBody: {variable: debt}
                    - to: %1$s/charges
        """
            .formatted(provider.url()));
    topicFile(
        "debt.sql",
        "SELECT card, total FROM debt WHERE customer = :#customer AND write_if(card = 'bad');");
    topicFile(
        "post.sql", "INSERT INTO effect VALUES (coalesce(:#${variable.response}, 'no request'))");
    createTopicAndSubscription();
    start("consume", "twinbox.consume.max-attempts=1");
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    provider.release();
    super.stopEverything();
    provider.close();
  }

  @BeforeEach
  void oneDebt() {
    eventually().until(() -> backlog() == 0);
    jdbc.execute(
        """
        TRUNCATE debt, effect, transactional_inbox, transactional_inbox_call, transactional_inbox_dead_letter;
        INSERT INTO debt VALUES ('C1', 'visa', 119.50)
        """);
    provider.reset();
  }

  private void collect() {
    publish("{}", Map.of("outbox_id", "E1", "customer", "C1"));
  }

  private void awaitEffect(String effect) {
    eventually().untilAsserted(() -> assertThat(effects()).containsExactly(effect));
  }

  @Test
  void aCallRetriedAfterALostResponseReusesTheSqlResultsOfItsFirstAttempt() {
    provider.answerWith(request -> {
      boolean first = provider.requests().size() == 1;
      provider.loseAnswers(first ? 1 : 0);
      jdbc.execute("UPDATE debt SET card = 'amex', total = 5");
      return null;
    });
    collect();

    awaitEffect("{\"id\": \"charge-1\"}");
    assertThat(provider.requests())
        .extracting(request -> request.key() + " " + request.body())
        .hasSize(2)
        .containsOnly("E1/visa {\"card\":\"visa\",\"total\":119.50}");
    assertThat(provider.charges()).hasSize(1);
    assertThat(count("transactional_inbox_call")).isZero();
  }

  @Test
  void aDuplicateDeliveryReusesTheQueryResultsOfTheCallThatIsStillRunning() {
    provider.hold();
    collect();
    eventually().until(() -> provider.requests().size() >= 1);
    // TRUNCATE would block if the lookup's transaction were still open.
    jdbc.execute("TRUNCATE debt");
    collect();
    eventually().until(() -> provider.requests().size() >= 2);
    provider.release();

    awaitEffect("{\"id\": \"charge-1\"}");
    assertThat(provider.requests()).extracting(Request::key).containsOnly("E1/visa");
  }

  @Test
  void replayingACallThatTheServiceRefusedRerunsItsSqlLookup() {
    provider.answerWith(request -> request.key().endsWith("visa") ? new Answer(400, "{}") : null);
    collect();
    eventually().until(() -> count("inbox_dead") == 1);
    jdbc.execute(
        "UPDATE debt SET card = 'amex'; SELECT inbox_replay(array_agg(id), 'new card') FROM inbox_dead");

    awaitEffect("{\"id\": \"charge-1\"}");
    assertThat(provider.requests()).extracting(Request::key).containsExactly("E1/visa", "E1/amex");
  }

  @ParameterizedTest
  @CsvSource({"false, 0, not carried out", "true, 0, not carried out", "false, 1, unknown"})
  void ifACallsSqlQueryFoundNoRowReplayingTheMessageRunsTheQueryAgain(
      String asks, int openCalls, String state) {
    jdbc.execute("TRUNCATE debt");
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, route_version) VALUES ('ledger', 'E1', ?, ?)",
        openCalls,
        running().get(0).getBean(IdempotentCaller.class).describe().routeVersion());
    provider.answerWith(request -> new Answer(200, request.path()));
    publish("{}", Map.of("outbox_id", "E1", "customer", "C1", "asks", asks));
    eventually().until(() -> count("inbox_dead WHERE last_error LIKE '%effect_what_check%'") == 1);
    assertThat(jdbc.queryForObject("SELECT call_state FROM inbox_message", String.class))
        .isEqualTo(state);

    jdbc.execute(
        "INSERT INTO debt VALUES ('C1', 'visa', 5); SELECT inbox_replay(array_agg(id), 'new card') FROM inbox_dead");

    awaitEffect("/charges");
  }

  @Test
  void aLockTimeoutInACallsSqlQueryCausesARetryEvenIfTheRouteCatchesIt() throws SQLException {
    try (Connection migration = dataSource(databaseUrl).getConnection();
        Statement statement = migration.createStatement()) {
      statement.execute("BEGIN; LOCK debt");
      collect();
      eventually()
          .until(() -> count("inbox_message WHERE last_error LIKE 'Waiting for a lock%'") == 1);
    }

    awaitEffect("{\"id\": \"charge-1\"}");
  }

  @Test
  void aLookupThatWritesThroughAFunctionCausesADeadLetter() {
    jdbc.execute("UPDATE debt SET card = 'bad'");
    collect();

    eventually().until(() -> count("inbox_dead") == 1);
    assertThat(jdbc.queryForObject("SELECT last_error FROM inbox_dead", String.class))
        .isEqualTo(
            "debt.sql in call.camel.yaml:6: ERROR: cannot execute DELETE in a read-only transaction."
                + " A call only reads. Write in handle.camel.yaml");
    assertThat(count("debt")).isOne();
    assertThat(provider.requests()).isEmpty();
  }
}
