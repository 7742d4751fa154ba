package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.camel.CamelContext;
import org.apache.camel.support.PluginHelper;
import org.apache.camel.support.ResourceHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/** Tests at-most-once calls with two pods and a mail service that does not deduplicate. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AtMostOnceTest extends TwinboxTest {

  private final LocalProvider service = new LocalProvider(0);

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    jdbc.execute("CREATE TABLE mail (response text CHECK (response <> 'unusable'))");
    topicFile(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - to: "{{provider.url}}/mails"
              - filter:
                  simple: ${header.copy} != null
                  steps:
                    - to: "{{provider.url}}/copies"
        """);
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:INSERT INTO mail VALUES (:#${variable.response})
        """);
    createTopicAndSubscription();
    for (int pod = 0; pod < 2; pod++) {
      start("consume", providerVariable() + "=" + service.url(), "twinbox.consume.repeat-call=0s");
    }
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    service.release();
    super.stopEverything();
    service.close();
  }

  @BeforeEach
  void freshService() {
    eventually().until(() -> backlog() == 0);
    jdbc.execute(
        "TRUNCATE mail, transactional_inbox, transactional_inbox_call, transactional_inbox_dead_letter");
    service.reset();
    respond(200, "sent");
    endOutage();
  }

  private void endOutage() {
    for (int i = 0; i < 3; i++) {
      running()
          .forEach(
              pod -> pod.getBean(IdempotentCaller.class).throttle().new Permit(false).succeeded());
    }
  }

  private void respond(int status, String body) {
    service.answerWith(request -> new Answer(status, body));
  }

  private void mail(String key) {
    publish("{}", Map.of("outbox_id", key));
  }

  private void awaitDead(int messages) {
    eventually().until(() -> backlog() == 0 && count("inbox_dead WHERE NOT replay") == messages);
  }

  private List<String> awaitResponses(int mails) {
    eventually().until(() -> backlog() == 0 && count("mail") == mails);
    return jdbc.queryForList("SELECT response FROM mail", String.class);
  }

  private List<Map<String, Object>> operate(String operation, Map<String, String> options) {
    Environment settings = running().get(0).getEnvironment();
    Map<String, String> arguments = new HashMap<>(options);
    arguments.put("reason", "INC-1");
    return new SqlOperations(dataSource(databaseUrl), settings)
        .run(
            SqlFile.named(operation, SqlFile.readAll("operation", settings)),
            arguments,
            "mia",
            true)
        .rows();
  }

  private Map<String, Object> onlyGroup() {
    List<Map<String, Object>> groups = operate("failures", Map.of());
    assertThat(groups).hasSize(1);
    return groups.get(0);
  }

  @Test
  void anOperatorCanResendARequestThatGotStatus200WithAnErrorInTheBody() {
    respond(200, "unusable");
    mail("a");
    eventually().until(() -> count("inbox_message WHERE call_state = 'carried out'") == 1);
    respond(200, "sent");

    // Twinbox rejects call-resend while a pod is retrying the message, so repeat it until it is
    // accepted.
    eventually()
        .ignoreExceptions()
        .until(() ->
            operate("call-resend", Map.of("id", "a", "refusal", "unusable"))
                .get(0)
                .get("requested")
                .equals(1L));

    assertThat(awaitResponses(1)).containsExactly("sent");
    assertThat(service.requests()).hasSize(2);
  }

  @Test
  void aMailThatGetsA502IsSentOnceDespiteDuplicatesAndReplays() {
    respond(502, "");
    mail("first");
    awaitDead(1);
    Map<String, Object> group = onlyGroup();
    assertThat(group)
        .containsEntry("call_state", "unknown")
        .containsEntry("repairs", "call-answer, call-never-made");
    assertThat((String) group.get("error")).contains("answered 502", "never repeated");

    mail("first");
    awaitDead(1);
    operate("call-repeat", Map.of());
    operate("inbox-replay", Map.of());
    awaitDead(1);

    assertThat(service.requests()).hasSize(1);
    assertThat(onlyGroup())
        .containsEntry("repairs", group.get("repairs"))
        .containsEntry("error", group.get("error"));
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 422, 429})
  void aRequestThatCertainlyHadNoEffectIsRetried(int status) {
    AtomicInteger refusals = new AtomicInteger(2);
    service.answerWith(
        request -> new Answer(refusals.getAndDecrement() > 0 ? status : 200, "sent"));
    mail("first");

    assertThat(awaitResponses(1)).containsExactly("sent");
    assertThat(service.requests()).hasSize(3);
  }

  @Test
  void aRateLimitedRequestIsNotRetriedIfAnEarlierRequestOfTheSameCallSucceeded() {
    service.answerWith(request -> new Answer(request.path().equals("/copies") ? 429 : 200, ""));
    publish("{}", Map.of("outbox_id", "first", "copy", "yes"));
    awaitDead(1);

    assertThat(service.requests()).extracting(Request::path).containsExactly("/mails", "/copies");
    assertOnlyAResponseSettlesIt();
  }

  @Test
  void aSuccessfulRequestIsRecordedBeforeTheNextRequestInCaseTheProcessDies() {
    List<Long> recorded = new CopyOnWriteArrayList<>();
    service.answerWith(request -> {
      recorded.add(count("transactional_inbox_call WHERE partly_done"));
      return new Answer(200, "sent");
    });
    publish("{}", Map.of("outbox_id", "first", "copy", "yes"));
    awaitResponses(1);
    assertThat(recorded).containsExactly(0L, 1L);

    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, partly_done) VALUES ('ledger', 'second', true)");
    mail("second");
    awaitDead(1);
    assertOnlyAResponseSettlesIt();
  }

  private void assertOnlyAResponseSettlesIt() {
    operate("inbox-replay", Map.of());
    awaitDead(1);
    Map<String, Object> group = onlyGroup();
    String key = jdbc.queryForObject("SELECT key FROM inbox_dead", String.class);
    assertThat((String) group.get("error")).startsWith("An earlier request has succeeded");
    for (Object advice :
        List.of(
            group, operate("search", Map.of("for", key)), operate("event", Map.of("ids", key)))) {
      assertThat(advice.toString())
          .contains("call-answer")
          .doesNotContainIgnoringCase("call-never-made", "call again");
    }
    assertThat(operate("call-never-made", Map.of("ids", key)))
        .containsExactly(Map.of("requested", 0L));
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 429})
  void aDuplicateMessageSendsNoRequestWhileTheOriginalsRequestIsInFlight(int status) {
    respond(status, "sent");
    service.hold();
    mail("first");
    eventually().until(() -> service.requests().size() >= 1);
    mail("first");
    eventually().until(() -> count("transactional_inbox_dead_letter WHERE failures > 1") == 1);
    assertThat(service.requests()).hasSize(1);
    respond(200, "sent");
    service.release();

    assertThat(awaitResponses(1)).containsExactly("sent");
    assertThat(service.requests()).hasSize(status == 200 ? 1 : 2);
  }

  @Test
  void aMessageWhoseProcessDiedDuringTheCallBecomesADeadLetter() {
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, running) VALUES ('ledger', 'first', ARRAY[now()])");
    mail("first");
    eventually().until(() -> count("inbox_message WHERE call_state = 'in flight'") == 1);
    jdbc.update("UPDATE transactional_inbox_call SET running[1] = now() - interval '10 minutes'");
    awaitDead(1);

    assertThat((String) onlyGroup().get("error")).startsWith("No result is recorded");
    assertThat(service.requests()).isEmpty();
  }

  @Test
  void aRepublishedEventWithAFutureTimestampCausesNoExternalCall() {
    String later = Instant.now().plusSeconds(3_600).toString();
    publish("{}", Map.of("outbox_id", "first", "outbox_created_at", later));
    awaitDead(1);
    assertThat(service.requests()).isEmpty();

    operate("call-never-made", Map.of("ids", "first"));
    assertThat(awaitResponses(1)).containsExactly("sent");
  }

  @Test
  void aFailedHandlerIsRetriedWithTheSavedResponseInsteadOfANewRequest() {
    respond(200, "unusable");
    mail("first");
    eventually().until(() -> count("transactional_inbox_dead_letter WHERE failures > 1") == 1);
    // Use up the message's attempts, so that its retries do not continue into the next test.
    jdbc.update("UPDATE transactional_inbox_dead_letter SET attempts = 10");
    awaitDead(1);

    assertThat((String) onlyGroup().get("error")).contains("mail_response_check");
    assertThat(service.requests()).hasSize(1);
  }

  private void withAttempt(String steps, Runnable test) throws Exception {
    String shipped =
        Files.readString(Path.of("src/main/resources/routes/consume/attempt.camel.yaml"));
    loadAttempt(shipped.substring(0, shipped.indexOf("steps:")) + "steps: " + steps);
    try {
      test.run();
    } finally {
      loadAttempt(shipped);
    }
  }

  private void loadAttempt(String route) throws Exception {
    for (ConfigurableApplicationContext pod : running()) {
      PluginHelper.getRoutesLoader(pod.getBean(CamelContext.class))
          .updateRoutes(ResourceHelper.fromString("attempt.camel.yaml", route));
    }
  }

  @Test
  void noRequestIsSentIfAnEditedRoutePutsTheCallIntoATransaction() throws Exception {
    respond(200, "unusable");
    withAttempt(
        "[{transacted: {steps: [{process: {ref: callBeforeTransaction}}, {to: 'direct:apply'}]}}]",
        () -> {
          mail("first");
          eventually().until(() -> count("inbox_dead") == 1 || service.requests().size() > 1);
        });

    assertThat(service.requests()).isEmpty();
    assertThat((String) onlyGroup().get("error")).contains("edit-built-in-routes.md");
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 502})
  void aMessageIsNotAppliedIfAnEditedRouteSwallowsTheFailureOfItsCall(int status) throws Exception {
    respond(status, "");
    withAttempt(
        """
        [{doTry: {steps: [{process: {ref: callBeforeTransaction}}], \
        doCatch: [{exception: [java.lang.Exception], steps: [{log: hidden}]}]}}, {to: 'direct:apply'}]
        """,
        () -> {
          mail("first");
          eventually().until(() -> backlog() == 0 && count("inbox_dead") + count("mail") == 1);
        });

    assertThat(count("mail")).isZero();
    assertThat(onlyGroup())
        .containsEntry("call_state", status == 429 ? "not carried out" : "unknown");
  }

  @Test
  void duplicateMessagesThatPileUpDuringAPauseSendEachMailOnlyOnce() throws Exception {
    operate("pause", Map.of());
    eventually().until(() -> count("twinbox_pause_status WHERE confirmed = 2") == 1);
    publish(
        IntStream.range(0, 200)
            .mapToObj(i -> message("{}", Map.of("outbox_id", "mail " + i / 2), ""))
            .toList());
    for (ConfigurableApplicationContext pod : running()) {
      pod.getBean(CamelContext.class).getRouteController().stopRoute("consume");
      pod.getBean(CamelContext.class).getRouteController().startRoute("consume");
    }
    pubSub.expireLeases();
    assertThat(service.requests()).isEmpty();
    operate("resume", Map.of());

    assertThat(awaitResponses(100)).containsOnly("sent");
    eventually().until(() -> count("inbox_message") == 0);
    assertThat(service.requests()).extracting(Request::key).hasSize(100).doesNotHaveDuplicates();
  }

  private String groupOfThree() {
    respond(502, "");
    List.of("first", "second", "third").forEach(this::mail);
    awaitDead(3);
    respond(200, "sent");
    return (String) onlyGroup().get("group");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOperatorCanSupplyOneResponseForAGroupOfFailedCalls(boolean asList) {
    String group = groupOfThree();
    String id = asList ? "first,second,third" : group;

    assertThat(operate("call-answer", Map.of("id", id, "answer", "probably sent")))
        .containsExactly(Map.of("requested", 3L));
    assertThat(awaitResponses(3)).containsOnly("probably sent");
    assertThat(service.requests()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOperatorCanCorrectASuppliedResponseThatMadeTheHandlerFail(boolean byItsFirstId) {
    String first = groupOfThree();
    operate("call-answer", Map.of("id", first, "answer", "unusable"));
    eventually()
        .until(() -> count("inbox_message WHERE last_error LIKE '%mail_response_check%'") == 3);
    jdbc.update("UPDATE transactional_inbox_dead_letter SET due_at = 'infinity', attempts = 10");
    Map<String, Object> group = onlyGroup();
    assertThat(group)
        .containsEntry("call_state", "carried out")
        .containsEntry("at_most_once", true);

    String id = byItsFirstId ? first : (String) group.get("group");
    operate("call-answer", Map.of("id", id, "answer", "probably sent"));

    assertThat(awaitResponses(3)).containsOnly("probably sent");
    assertThat(service.requests()).hasSize(3);
  }

  @Test
  void theCallAnswerCommandAcceptsRetryableCallsOnlyOneAtATime() {
    String group = groupOfThree();
    jdbc.update("UPDATE transactional_inbox_call SET at_most_once = false");

    assertThatThrownBy(() -> operate("call-answer", Map.of("id", group, "answer", "{}")))
        .rootCause()
        .hasMessageContaining("one message at a time");
  }

  @Test
  void failedCallsAreRepeatedAfterAnOperatorMarksThemAsNeverMade() {
    operate("call-never-made", Map.of("ids", groupOfThree()));

    assertThat(awaitResponses(3)).containsOnly("sent");
    assertThat(service.requests()).hasSize(6);
  }

  @Test
  void mostMessagesStayInPubSubWhileTheServiceIsUnavailable() {
    respond(502, "");
    publish(
        IntStream.range(0, 300)
            .mapToObj(i -> message("{}", Map.of("outbox_id", "mail " + i), ""))
            .toList());
    // Each of the two pods detects the outage after five failed calls. Wait for an eleventh call,
    // with which a pod checks whether the service is back.
    eventually().until(() -> count("inbox_dead") > 10);
    respond(200, "sent");
    endOutage();

    eventually().until(() -> backlog() == 0);
    assertThat(count("inbox_dead")).isLessThan(20).isEqualTo(300 - count("mail"));
    assertThat(service.requests()).hasSize(300);
  }
}
