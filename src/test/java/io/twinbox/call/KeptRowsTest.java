package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests when a retried call reuses the rows that its SQL queries read in an earlier attempt. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class KeptRowsTest extends TwinboxTest {

  private static final String ROUTES =
      """
      - from:
          uri: direct:call
          steps:
            - setVariable: {name: name, constant: A}
            - choice:
                when:
                  - simple: ${bodyAs(String)} == 'charge first'
                    steps:
                      - setBody: {constant: '{"total": 100}'}
                      - to: %1$s/charges
                      - to: direct:transfer
                  - simple: ${bodyAs(String)} == 'list first'
                    steps:
                      - to: %1$s/open?httpMethod=GET
                      - to: direct:each
                  - simple: ${bodyAs(String)} == 'search first'
                    steps:
                      - to: %1$s/open?httpMethod=POST
                      - to: direct:each
                otherwise:
                  steps: [to: direct:transfer]
      - from:
          uri: direct:each
          steps:
            - convertBodyTo: {type: String}
            - split:
                tokenize: ','
                steps:
                  - setVariable: {name: name, simple: '${body}'}
                  - to: direct:transfer
      - from:
          uri: direct:transfer
          steps:
            - to:
                uri: sql:SELECT account, cents AS totalCents FROM seller WHERE name = :#${variable.name}?outputType=SelectOne
                variableReceive: seller
            - validate:
                simple: ${variable.seller} != null
            - setHeader: {name: Idempotency-Key, simple: '${header.outbox_id}/${variable.name}'}
            - setBody:
                simple: ${map(to, ${variable.seller[account]}, total, ${variable.seller[totalCents]})}
            - to: %1$s/transfers
      """;

  private static final String TO_A = "E1/A {\"to\":\"a\",\"total\":500}";
  private static final String TO_B = "E1/B {\"to\":\"b\",\"total\":7}";

  private final LocalProvider provider = new LocalProvider(0);

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    jdbc.execute("CREATE TABLE seller (name text, account text, cents int)");
    topicFile("call.camel.yaml", ROUTES.formatted(provider.url()));
    createTopicAndSubscription();
    start("consume", "twinbox.consume.max-attempts=1");
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
    provider.close();
  }

  @BeforeEach
  void twoSellers() {
    eventually().until(() -> backlog() == 0);
    jdbc.execute(
        """
        TRUNCATE seller, effect, transactional_inbox, transactional_inbox_call, transactional_inbox_dead_letter;
        INSERT INTO seller VALUES ('A', 'a', 500), ('B', 'b', 7)
        """);
    provider.reset();
  }

  @Test
  void theColumnNamesOfALookupAreCaseInsensitive() {
    send("transfer");

    awaitEffect();
    assertThat(transfers()).containsExactly(TO_A);
  }

  @Test
  void aRetriedCallLoopsOverTheSameQueryRowsAsItsFirstAttempt() {
    listShrinksAfterBFails();

    send("list first");

    awaitEffect();
    assertThat(transfers()).containsExactly(TO_A, TO_B, TO_B);
  }

  @Test
  void aRetriedCallBecomesADeadLetterIfItsSqlParametersHaveChanged() {
    listShrinksAfterBFails();

    send("search first");

    assertThat(deadLetter()).contains("other values than in an earlier attempt");
    assertThat(transfers()).containsExactly(TO_A, TO_B);
  }

  private void listShrinksAfterBFails() {
    provider.answerWith(request -> {
      if (request.path().equals("/open")) {
        return new Answer(200, transfers().isEmpty() ? "A,B" : "B");
      }
      if (transfers().size() != 2) {
        return null;
      }
      jdbc.execute("UPDATE seller SET cents = 1");
      return new Answer(503, "");
    });
  }

  @Test
  void replayingACallThatFailedHalfwayDoesNotDuplicateItsFirstCharge() {
    jdbc.execute("DELETE FROM seller");
    send("charge first");
    assertThat(deadLetter()).contains("inbox-replay repeats it with the same key");

    replayAfter("INSERT INTO seller VALUES ('A', 'a', 500)");

    awaitEffect();
    assertThat(provider.charges()).map(Number::intValue).containsExactly(100, 500);
  }

  @Test
  void aRequestThatTheServiceRejectedIsRebuiltFromCurrentDataOnReplay() {
    jdbc.execute("UPDATE seller SET account = 'closed'");
    provider.answerWith(request -> isToClosedAccount(request) ? new Answer(400, "") : null);
    send("charge first");
    deadLetter();

    replayAfter("UPDATE seller SET account = 'a'");

    awaitEffect();
    assertThat(transfers()).endsWith(TO_A);
    assertThat(provider.charges()).map(Number::intValue).containsExactly(100, 500);
  }

  @Test
  void aRequestThatMayHaveSucceededIsRetriedUnchangedEvenIfTheDatabaseRowChanges() {
    provider.answerWith(request ->
        switch (transfers().size()) {
          case 1 -> new Answer(503, "");
          case 2 -> new Answer(400, "");
          default -> null;
        });
    send("transfer");
    deadLetter();

    replayAfter("UPDATE seller SET account = 'other'");

    awaitEffect();
    assertThat(transfers()).containsExactly(TO_A, TO_A, TO_A);
  }

  private static boolean isToClosedAccount(Request request) {
    return request.body().contains("closed");
  }

  private void send(String payload) {
    publish(payload, Map.of("outbox_id", "E1"));
  }

  private void awaitEffect() {
    eventually().until(() -> count("effect") == 1);
  }

  private String deadLetter() {
    eventually().until(() -> count("inbox_dead") == 1);
    return jdbc.queryForObject("SELECT last_error FROM inbox_dead", String.class);
  }

  private void replayAfter(String correction) {
    jdbc.execute(correction + "; SELECT inbox_replay(array_agg(id), 'corrected') FROM inbox_dead");
  }

  private List<String> transfers() {
    return provider.requests().stream()
        .filter(request -> request.path().equals("/transfers"))
        .map(request -> request.key() + " " + request.body())
        .toList();
  }
}
