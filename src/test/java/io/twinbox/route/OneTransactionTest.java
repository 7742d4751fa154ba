package io.twinbox.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.consume.DeadLetters;
import io.twinbox.consume.Deliveries;
import io.twinbox.start.HandlerReload;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.UUID;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.spi.CamelEvent;
import org.apache.camel.support.EventNotifierSupport;
import org.apache.camel.support.PluginHelper;
import org.apache.camel.support.ResourceHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests that a message commits in one transaction, and leaves no state in its SQL session. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OneTransactionTest extends TwinboxTest {

  private static final String SCHEMA =
      """
      CREATE FUNCTION check_effect() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN
        ASSERT new.what <> 'fails', 'fails on purpose';
        IF new.what = 'warns' THEN RAISE WARNING 'warns on purpose'; END IF;
        RETURN new;
      END $$;
      CREATE TRIGGER check_effect BEFORE INSERT ON effect FOR EACH ROW EXECUTE FUNCTION check_effect();
      CREATE TABLE once (n int UNIQUE DEFERRABLE INITIALLY DEFERRED);
      CREATE SEQUENCE order_id;
      CREATE TABLE cannot_reset (pid int);
      """;

  private static final String HANDLER =
      """
      - from: {uri: "direct:handle", steps: [%s]}
      - from: {uri: "direct:post", steps: [POST]}
      """;

  private ApplicationContext twinbox;

  /** How many of the handler's rows were visible to other sessions when the handler returned. */
  private long effectsAfterHandler;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    createTopicAndSubscription();
    jdbc.execute(SCHEMA);
    topicFile("comment.sql", "INSERT INTO effect VALUES ('posted') -- why");
    topicFile("semicolon.sql", "INSERT INTO effect VALUES ('posted');\n");
    twinbox =
        start(
            "consume",
            "twinbox.reload=true",
            "spring.datasource.hikari.connection-init-sql=SELECT 1 / (1 - count(*)) FROM cannot_reset WHERE pid = pg_backend_pid()");
    twinbox
        .getBean(CamelContext.class)
        .getManagementStrategy()
        .addEventNotifier(
            new EventNotifierSupport() {
              @Override
              public void notify(CamelEvent event) {
                if (event instanceof CamelEvent.ExchangeSentEvent sent
                    && sent.getEndpoint().getEndpointUri().equals("direct://handle")) {
                  effectsAfterHandler = count("effect");
                }
              }

              @Override
              public boolean isStarted() {
                return true;
              }
            });
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
  }

  @BeforeEach
  void forgetEarlierMessages() {
    jdbc.execute("DELETE FROM effect; DELETE FROM transactional_inbox");
    effectsAfterHandler = -1;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST",
        "{to: 'sql:file:{{twinbox.topic-dir}}/comment.sql'}",
        "{to: 'sql:file:{{twinbox.topic-dir}}/semicolon.sql'}",
        "{choice: {when: [{constant: true, steps: [POST]}], otherwise: {steps: [THROW]}}}",
        "{choice: {when: [{constant: false, steps: [THROW]}], otherwise: {steps: [POST]}}}",
        "{filter: {constant: true, steps: [{step: {steps: [POST]}}]}}"
      })
  void nothingIsCommittedBeforeTheHandlerHasReturned(String steps) throws Exception {
    handle(steps);

    assertThat(apply()).isNull();
    assertThat(effectsAfterHandler).isZero();
    assertThat(effects()).containsExactly("posted");
    assertThat(count("transactional_inbox")).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST, {to: \"sql:INSERT INTO effect VALUES ('fails')\"}",
        "POST, THROW",
        "{to: 'direct:post'}, THROW",
        "{choice: {when: [{constant: true, steps: [POST]}]}}, THROW",
        "{choice: {when: [{constant: true, steps: [POST, THROW]}]}}",
        "{filter: {constant: true, steps: [POST]}}, THROW",
        "{split: {tokenize: ',', steps: [{to: 'sql:INSERT INTO effect VALUES (:#${body})'}]}}",
        "{loop: {constant: 2, steps: [{to: 'sql:INSERT INTO effect VALUES (CAST(1 / (1 - :#${exchangeProperty.CamelLoopIndex}) AS text))'}]}}",
        "{multicast: {steps: [POST, THROW]}}",
        "{doTry: {steps: [{to: 'direct:post'}], doFinally: {steps: [THROW]}}}",
        "{doTry: {steps: [THROW], doCatch: [{exception: [java.lang.Exception], steps: [POST]}], doFinally: {steps: [THROW]}}}",
        "{doTry: {steps: [{log: fine}], doFinally: {steps: [POST]}}}, THROW",
        "{doTry: {steps: [POST], doFinally: {steps: [THROW]}}}",
        "{doTry: {steps: [{to: 'sql:SELECT :#missing'}], doCatch: [{exception: [java.lang.Exception], steps: [{log: caught}]}]}}, POST",
        "{filter: {simple: \"${body} contains ','\", steps: [{split: {tokenize: ',', steps: [{to: 'direct:handle'}]}}]}}, {to: 'sql:INSERT INTO effect VALUES (:#${body})'}",
        "{to: \"sql:INSERT INTO effect VALUES ('a'), ('b') RETURNING what?outputType=SelectOne\"}",
        "{to: \"sql:INSERT INTO effect VALUES ('a') RETURNING CAST('no cursor on purpose' AS refcursor)\"}",
        "POST, {to: \"sql:SELECT CAST('no cursor on purpose' AS refcursor)\"}",
        "{to: \"sql:INSERT INTO effect VALUES ('warns')?template.ignoreWarnings=false\"}"
      })
  void aHandlersSqlChangesAreRolledBackIfALaterStepFails(String steps) throws Exception {
    handle(steps);

    assertThat(apply())
        .containsAnyOf(
            "on purpose", "division by zero", "[missing]", "not unique", "does not exist");
    assertThat(effects()).isEmpty();
    assertThat(count("transactional_inbox")).isZero();
  }

  @Test
  void aHandlerIsRolledBackIfItsResultCannotBeConvertedToItsOutputType() throws Exception {
    load(
        "- route: {outputType: {urn: 'java:java.util.UUID'}, from: {uri: 'direct:handle', steps: [POST]}}");

    assertThat(apply()).isNotNull();
    assertThat(effects()).isEmpty();
  }

  @Test
  void aFailedCommitIsNotBlamedOnTheLastStatement() throws Exception {
    handle("{to: 'sql:INSERT INTO once VALUES (1), (1)'}, POST");

    assertThat(apply()).contains("once_n_key").doesNotContain("handle.camel.yaml");
    assertThat(effects()).isEmpty();
  }

  @Test
  void aHandlersDatabaseSessionSettingsDoNotLeakToTheNextMessage() throws Exception {
    handle(
        "{to: \"sql:INSERT INTO effect VALUES (current_setting('TimeZone') || left(set_config('TimeZone', 'Antarctica/Troll', false), 0))\"}");

    // Apply more messages than the pool has connections, so that a connection is reused.
    for (int i = 0; i < 13; i++) {
      assertThat(apply()).isNull();
    }
    assertThat(effects()).hasSize(13).doesNotContain("Antarctica/Troll");
  }

  @Test
  void aFailingStepAfterTheHandlerRollsBackTheHandlersChanges() throws Exception {
    handle("POST");
    String route =
        new ClassPathResource("routes/consume/apply.camel.yaml").getContentAsString(UTF_8);
    String step =
        "- throwException: {exceptionType: java.lang.Exception, message: fails on purpose}";
    replaceApply(route + " ".repeat(20) + step);
    try {
      assertThat(apply()).contains("fails on purpose");
    } finally {
      replaceApply(route);
    }

    assertThat(effects()).isEmpty();
    assertThat(count("transactional_inbox")).isZero();
  }

  private void replaceApply(String route) throws Exception {
    PluginHelper.getRoutesLoader(twinbox.getBean(CamelContext.class))
        .updateRoutes(ResourceHelper.fromString("apply.camel.yaml", route));
  }

  @ParameterizedTest
  @ValueSource(strings = {"currval('order_id')", "lastval()"})
  void aHandlerCannotReadASequenceValueLeftByAnEarlierUseOfItsConnection(String function)
      throws Exception {
    handle("{to: \"sql:INSERT INTO effect SELECT %s\"}".formatted(function));
    // The pool gives a thread its previous connection, so the handler gets this same session.
    twinbox.getBean(JdbcTemplate.class).execute("SELECT nextval('order_id')");

    assertThat(apply()).contains("is not yet defined in this session");
    assertThat(effects()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST", "THROW"})
  void aHandlersAdvisoryLockEndsWithItsTransaction(String lastStep) throws Exception {
    handle("{to: 'sql:SELECT pg_advisory_lock(7)'}, " + lastStep);

    apply();

    assertThat(count("pg_locks WHERE locktype = 'advisory' AND objid = 7")).isZero();
  }

  @Test
  void aSessionThatCannotBeResetIsClosed() throws Exception {
    handle("{to: 'sql:INSERT INTO cannot_reset VALUES (pg_backend_pid())'}, POST");

    assertThat(apply()).contains("division by zero");
    // The message was committed despite the error, so its retry will be skipped as a duplicate.
    assertThat(count("transactional_inbox")).isOne();
    assertThat(count("cannot_reset")).isOne();
    eventually().until(() -> count("pg_stat_activity JOIN cannot_reset USING (pid)") == 0);
  }

  private void handle(String steps) throws Exception {
    load(HANDLER.formatted(steps));
  }

  private void load(String routes) throws Exception {
    topicFile(
        "handle.camel.yaml",
        routes
            .replace("POST", "{to: \"sql:INSERT INTO effect VALUES ('posted')?noop=true\"}")
            .replace(
                "THROW",
                "{throwException: {exceptionType: java.lang.Exception, message: fails on purpose}}"));
    assertThat(twinbox.getBean(HandlerReload.class).reload(twinbox.getBean(CamelContext.class)))
        .isEmpty();
  }

  private String apply() {
    Exchange exchange =
        twinbox
            .getBean(ProducerTemplate.class)
            .request("direct:apply", Deliveries.fresh(UUID.randomUUID().toString(), "works,fails"));
    Exception failure = exchange.getException();
    return failure == null ? null : DeadLetters.reason(exchange, failure);
  }
}
