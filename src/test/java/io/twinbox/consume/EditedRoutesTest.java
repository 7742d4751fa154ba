package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.COLLECTION;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.support.PluginHelper;
import org.apache.camel.support.ResourceHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests edits of the built-in routes that only a team's own build can make. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EditedRoutesTest extends TwinboxTest {

  private static final String MISHANDLED =
      "The built-in routes did not apply the message exactly once. See docs/edit-built-in-routes.md";

  private static final Map<String, String> SHORT =
      Map.of(
          "ODD", "simple: \"${header.outbox_id} == 'odd'\"",
          "OTHER", "simple: \"${header.outbox_id} != 'odd'\"",
          "CATCH",
              "doCatch: [{exception: [java.lang.Exception], steps: [{setBody: {constant: x}}]}]",
          "ONCE",
              "idempotentRepository: inbox, removeOnFailure: false, expression: {ref: messageKey}",
          "HANDLE", "{to: 'direct:handle'}",
          "ATTEMPT", "{to: 'direct:attempt'}",
          "APPLY", "{to: 'direct:apply'}");

  private final Set<Path> edited = new HashSet<>();
  private CamelContext camel;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    createTopicAndSubscription();
    jdbc.execute(
        """
        CREATE FUNCTION gated(what text) RETURNS text LANGUAGE plpgsql AS $$
        BEGIN IF what = 'gated' THEN PASS_GATE END IF; RETURN what; END $$
        """
            .replace("PASS_GATE", PASS_GATE));
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - filter:
                  simple: ${bodyAs(String)} == 'ignored'
                  steps: [stop: {}]
              - to: sql:INSERT INTO effect VALUES (gated(convert_from(:#${body}, 'UTF8')))?noop=true
              - filter:
                  simple: ${bodyAs(String)} == 'fails'
                  steps: [throwException: {exceptionType: java.lang.Exception, message: on purpose}]
        """);
    camel =
        start(
                "dispatch,consume",
                "twinbox.consume.concurrency=1",
                "twinbox.consume.batch-size=20",
                "twinbox.consume.max-attempts=1",
                "twinbox.dispatch.retry-interval=100ms",
                "logging.level.io.twinbox.consume=DEBUG")
            .getBean(CamelContext.class);
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
  }

  @AfterEach
  void reset() throws Exception {
    undoEdits();
    awaitAcknowledgements();
    jdbc.execute(
        "DELETE FROM effect; DELETE FROM transactional_inbox; DELETE FROM transactional_inbox_dead_letter");
  }

  @Test
  void anIgnoredEndpointOptionIsLoggedWithoutItsValue(CapturedOutput output) throws Exception {
    String options = "$0$1ackMode: NONE\n$1serviceAccountKey: top-secret\n";
    load("consume", Files.readString(file("consume")).replaceFirst("( +)projectId: .*\n", options));

    send("acknowledged", "event");

    assertThat(effects()).containsExactly("event");
    assertThat(backlog()).isZero();
    assertThat(output)
        .contains("The option ackMode of the endpoint google-pubsub has no effect")
        .contains("The option serviceAccountKey")
        .doesNotContain("top-secret", "The option exceptionHandler", "The option projectId");
  }

  @Test
  void routeHeadersArePublishedAsAttributesUnlessTheirNameIsTakenOrReserved() throws Exception {
    StringBuilder steps = new StringBuilder();
    for (String name :
        "OUTBOX_ID outbox_created_at TYPE kind CAMELOwn googOwn Authorization breadcrumbId"
            .split(" ", -1)) {
      steps.append("{setHeader: {name: %s, constant: header}}, ".formatted(name));
    }
    steps.append(
        """
        {setHeader: {name: absent, simple: '${header.missing}'}}, \
        {setHeader: {name: rows, simple: '${body.size}'}}, \
        {setBody: {constant: '{"outbox_id": "map", "zone": "b"}'}}, {unmarshal: {json: {}}}, \
        {setHeader: {name: CamelGooglePubsubAttributes, simple: '${body}'}}, \
        {setBody: {simple: '${variable.events}'}}\
        """);
    insertBefore(
        "publish", "publish-send", "{setVariable: {name: events, simple: '${body}'}}, " + steps);

    UUID id = put("event", "{\"type\": \"own\", \"kind\": \"own\"}", null);

    assertThat(attributesOf(id))
        .isEqualTo(
            Map.of(
                "outbox_id",
                id.toString(),
                "type",
                "own",
                "kind",
                "own",
                "rows",
                "1",
                "zone",
                "b"));
  }

  @Test
  void anEventThatTheHandlerIgnoresIsStillRecordedInTheInbox() {
    send("ignored", "ignored");

    assertThat(count("transactional_inbox")).isOne();
    assertThat(count("inbox_message")).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          consume | event | {filter: {OTHER, steps: [ATTEMPT]}}
          consume | event | {filter: {ODD, steps: [{stop: {}}]}}, ATTEMPT
          consume | event | {choice: {when: [{ODD, steps: [{log: dropped}]}], otherwise: {steps: [ATTEMPT]}}}
          consume | event | {filter: {ODD, steps: [{rollback: {markRollbackOnly: true}}]}}, ATTEMPT
          attempt | event | {filter: {OTHER, steps: [APPLY]}}
          attempt | fails | {doTry: {steps: [APPLY], CATCH}}
          apply   | event | {transacted: {steps: [{filter: {OTHER, steps: [{idempotentConsumer: {ONCE, steps: [HANDLE]}}]}}]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [{filter: {OTHER, steps: [HANDLE]}}]}}]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [{filter: {ODD, steps: [{stop: {}}]}}, HANDLE]}}]}}
          apply   | fails | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [{doTry: {steps: [HANDLE], CATCH}}]}}]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [HANDLE, {filter: {ODD, steps: [HANDLE]}}]}}]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [HANDLE, {filter: {ODD, steps: [{rollback: {markRollbackOnly: true}}]}}]}}]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [HANDLE, {filter: {ODD, steps: [{rollback: {markRollbackOnlyLast: true}}]}}]}}]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [{choice: {when: [{ODD, steps: [{wireTap: {uri: 'direct:handle'}}]}], otherwise: {steps: [HANDLE]}}}]}}]}}
          """)
  void aBatchedMessageBecomesADeadLetterIfAUserEditsABuiltInRouteToSkipIt(
      String route, String payload, String steps, CapturedOutput output) throws Exception {
    replaceSteps(route, steps);
    int logged = output.length();

    sendTogether(payload);

    assertThat(effects()).containsExactly("gated", "other");
    assertOddIsADeadLetter();
    assertThat(output.toString().substring(logged))
        .contains("A batch of 2 messages failed", "is now a dead letter");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          attempt | event | {log: nothing}
          apply   | event | {transacted: {steps: [HANDLE]}}
          apply   | event | {transacted: {steps: [{idempotentConsumer: {ONCE, steps: [{log: nothing}]}}]}}
          apply   | fails | {doTry: {steps: [{to: 'sql:SELECT 1 / 0'}], CATCH}}
          """)
  void replayingADeadLetterDoesNotLoseItIfAnEditedBuiltInRouteSkipsIt(
      String route, String payload, String steps) throws Exception {
    replaceSteps(route, steps);

    send("odd", payload);
    assertOddIsADeadLetter();
    replay();
    eventually().until(() -> count("transactional_inbox_dead_letter WHERE failures = 2") == 1);

    assertOddIsADeadLetter();
    assertThat(effects()).isEmpty();
  }

  @Test
  void aSkippedMessageIsAppliedOnceTheRouteIsCorrected() throws Exception {
    replaceSteps("consume", "{log: nothing}");
    send("odd", "event");
    assertOddIsADeadLetter();

    undoEdits();
    replay();

    eventually().until(() -> effects().equals(List.of("event")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"consume", "attempt", "apply"})
  void aFailedMessageIsNotLostIfAnEditedRouteMarksTheExceptionAsHandled(String route)
      throws Exception {
    String handled =
        "- onException: {exception: [java.lang.Exception], handled: {constant: true}, steps: [{log: handled}]}\n";
    load(route, handled + Files.readString(file(route)));

    send("odd", "fails");

    assertThat(count("inbox_dead")).isOne();
    assertThat(count("transactional_inbox")).isZero();
    assertThat(effects()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{wireTap: {uri: 'direct:attempt'}}", "{threads: {poolSize: 1}}, ATTEMPT"})
  void aMessageThatAnEditedRouteMovesToAnotherThreadIsAppliedOnce(String steps) throws Exception {
    replaceSteps(
        "consume",
        "{choice: {when: [{ODD, steps: [%s]}], otherwise: {steps: [ATTEMPT]}}}".formatted(steps));

    sendTogether("event");
    replay();

    eventually().until(() -> count("transactional_inbox") == 3);
    assertThat(effects()).containsExactly("event", "gated", "other");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          dead-letter-is-stored | {stop: {}}
          dead-letter-is-stored | {rollback: {markRollbackOnly: true}}
          dead-letter-store     | {setBody: {simple: "${null}"}}, {stop: {}}
          """)
  void aFailedMessageIsNotAcknowledgedIfAnEditedRouteDoesNotStoreIt(String before, String steps)
      throws Exception {
    insertBefore("dead-letter", before, counter() + steps);

    publish("fails", Map.of("outbox_id", "odd"));
    awaitSecondRun();
    assertThat(backlog()).isOne();

    undoEdits();
    awaitAcknowledgements();
    assertThat(count("inbox_dead")).isOne();
  }

  @Test
  void aStoredMessageIsNotLostIfAUserEditsTheReplayRouteToSkipIt() throws Exception {
    send("odd", "fails");
    insertBefore("replay", "replay-attempt", "{stop: {}}");

    replay();

    eventually().until(() -> count("transactional_inbox_dead_letter WHERE due_at > now()") == 1);
    assertThat(count("transactional_inbox")).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          publish-send   | {stop: {}}
          publish-send   | {to: "sql:classpath:sql/dispatch/settle.sql"}
          publish-settle | {stop: {}}
          """)
  void anEventStaysInTheOutboxIfAnEditedRouteSkipsPublishingOrRecordingTheResult(
      String before, String steps) throws Exception {
    insertBefore("publish", before, counter() + steps);

    UUID id = put("event");
    awaitSecondRun();
    assertThat(count("pubsub_outbox_queue")).isOne();

    undoEdits();
    assertThat(attributesOf(id)).containsOnlyKeys("outbox_id");
  }

  private void assertOddIsADeadLetter() {
    assertThat(jdbc.queryForList("SELECT last_error FROM inbox_dead", String.class))
        .singleElement()
        .asString()
        .endsWith(MISHANDLED);
    assertThat(count("transactional_inbox WHERE idempotency_key = 'odd'")).isZero();
  }

  private void send(String key, String payload) {
    publish(payload, Map.of("outbox_id", key));
    awaitAcknowledgements();
  }

  /** Publishes two messages while the only worker is busy, so that they form a batch. */
  private void sendTogether(String payload) throws Exception {
    try (Connection gate = dataSource(databaseUrl).getConnection();
        Statement statement = gate.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(1)");
      publish("gated", Map.of("outbox_id", "gated"));
      awaitSessionsAtGate(1);
      publish(
          List.of(
              message(payload, Map.of("outbox_id", "odd"), ""),
              message("other", Map.of("outbox_id", "other"), "")));
      MessageScheduler lanes = camel.getRegistry().findSingleByType(Workers.class).lanes();
      eventually()
          .untilAsserted(() -> assertThat(lanes).extracting("ready", COLLECTION).hasSize(2));
    }
    awaitAcknowledgements();
  }

  private void awaitAcknowledgements() {
    eventually().until(() -> count("pubsub_outbox_queue") == 0 && backlog() == 0);
  }

  private void replay() {
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET due_at = now(), replay = true");
  }

  /** Returns a step that counts its runs, also in a transaction that is rolled back. */
  private String counter() {
    jdbc.execute("DROP SEQUENCE IF EXISTS runs; CREATE SEQUENCE runs");
    return "{to: \"sql:SELECT nextval('runs')?noop=true\"}, ";
  }

  private void awaitSecondRun() {
    eventually().until(() -> count("runs WHERE last_value > 1") == 1);
  }

  private Map<String, String> attributesOf(UUID id) {
    awaitAcknowledgements();
    return published().stream()
        .map(PubsubMessage::getAttributesMap)
        .filter(attributes -> id.toString().equals(attributes.get("outbox_id")))
        .findFirst()
        .orElseThrow();
  }

  private void replaceSteps(String route, String steps) throws Exception {
    String text = Files.readString(file(route));
    for (Map.Entry<String, String> word : SHORT.entrySet()) {
      steps = steps.replace(word.getKey(), word.getValue());
    }
    load(route, text.substring(0, text.indexOf("steps:")) + "steps: [" + steps + "]");
  }

  private void insertBefore(String route, String stepId, String steps) throws Exception {
    String text = Files.readString(file(route));
    MatchResult step =
        Pattern.compile("( +)- \\w+:\n +id: " + stepId + "\n")
            .matcher(text)
            .results()
            .findFirst()
            .orElseThrow();
    String added = step.group(1) + "- step: {steps: [" + steps + "]}\n";
    load(route, text.replace(step.group(), added + step.group()));
  }

  private void undoEdits() throws Exception {
    for (Path file : edited) {
      update(file, Files.readString(file));
    }
    edited.clear();
  }

  private void load(String route, String text) throws Exception {
    edited.add(file(route));
    update(file(route), text);
  }

  private void update(Path file, String text) throws Exception {
    PluginHelper.getRoutesLoader(camel)
        .updateRoutes(ResourceHelper.fromString(file.getFileName().toString(), text));
  }

  private static Path file(String route) {
    String set = route.equals("publish") ? "dispatch" : "consume";
    return Path.of("src/main/resources/routes", set, route + ".camel.yaml");
  }
}
