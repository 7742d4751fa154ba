package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.twinbox.call.request.CallException;
import io.twinbox.local.FreePort;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Tests calls from two pods to a payment provider that charges once per idempotency key. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CallTest extends TwinboxTest {

  private static final int PORT = FreePort.next();

  private LocalProvider provider;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    FileSystemUtils.copyRecursively(
        Path.of("src/test/resources/released/0571087-charges"), topicDir);
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    createTopicAndSubscription(true);
    provider = new LocalProvider(PORT);
    for (int pod = 0; pod < 2; pod++) {
      start(
          "consume",
          providerVariable() + "=" + provider.url(),
          "provider.key=secret",
          "twinbox.consume.max-attempts=2");
    }
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    provider.release();
    super.stopEverything();
    provider.close();
  }

  @BeforeEach
  void freshProvider() {
    eventually().until(() -> backlog() == 0);
    jdbc.execute(
        "TRUNCATE charge, transactional_inbox, transactional_inbox_call,"
            + " transactional_inbox_dead_letter");
    provider.reset();
    running().forEach(pod -> throttle(pod).new Permit(false).succeeded());
  }

  private static CallThrottle throttle(ConfigurableApplicationContext pod) {
    return pod.getBean(IdempotentCaller.class).throttle();
  }

  private void invoice(String id) {
    invoice(id, "");
  }

  private void invoice(String id, String orderingKey) {
    publish(
        List.of(
            message(
                "{\"invoice_id\": \"%s\", \"total\": \"119.00\"}".formatted(id),
                Map.of("outbox_id", id, "Authorization", "stolen"),
                orderingKey)));
  }

  private void awaitCharges(int charges) {
    eventually().until(() -> count("charge") == charges && backlog() == 0);
    assertThat(provider.charges()).hasSize(charges);
    assertThat(count("transactional_inbox_call")).isZero();
  }

  private String reasonOfDeadLetter() {
    eventually().until(() -> count("inbox_dead") == 1);
    return jdbc.queryForObject("SELECT last_error FROM inbox_dead", String.class);
  }

  private void repair(String call) {
    assertThat(jdbc.queryForObject("SELECT " + call + " FROM inbox_dead", Long.class)).isOne();
  }

  @Test
  void anEventIsChargedOnceAndADuplicateSendsNoRequest() {
    invoice("INV-1");
    awaitCharges(1);
    invoice("INV-1");
    invoice("INV-2");

    awaitCharges(2);
    assertThat(jdbc.queryForList("SELECT invoice_id || ' ' || charge_id FROM charge", String.class))
        .containsExactly("INV-1 charge-1", "INV-2 charge-2");
    assertThat(provider.requests())
        .hasSize(2)
        .first()
        .returns("INV-1", Request::key)
        .returns("Bearer secret", request -> request.headers().get("authorization"));
  }

  @Test
  void deliveriesToTwoPodsAtTheSameTimeAreChargedOnce() {
    provider.hold();
    invoice("INV-1");
    invoice("INV-1");
    eventually().until(() -> provider.requests().size() >= 2);
    provider.release();

    awaitCharges(1);
  }

  @Test
  void aPodMakesManyCallsConcurrentlyWithoutHoldingDatabaseConnections() {
    provider.hold();
    long deliveries = pubSub.stats().deliveries();
    IntStream.range(0, 300).forEach(i -> invoice("INV-" + i));
    eventually().until(() -> pubSub.stats().deliveries() >= deliveries + 300);
    eventually().until(() -> provider.requests().size() >= 2 * 64);
    // Other routes borrow a connection now and then, so wait for a moment when the pool is idle.
    for (ConfigurableApplicationContext pod : running()) {
      HikariPoolMXBean connections = pod.getBean(HikariDataSource.class).getHikariPoolMXBean();
      eventually().until(() -> connections.getActiveConnections() == 0);
    }
    long calls = count("transactional_inbox_call");
    provider.release();

    awaitCharges(300);
    assertThat(calls).isEqualTo(2 * 64);
  }

  /** A pod must not claim more messages than it can process, as each claim uses up a retry. */
  @Test
  void aPodClaimsOnlyAsManyStoredMessagesAsItCanProcessAtOnce() {
    provider.hold();
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, published_at, reason, attempts, failures, due_at)
        SELECT 'ledger', i, i, convert_to(format('{"invoice_id": "%s", "total": "1.00"}', i), 'UTF8'),
               json_build_object('outbox_id', CAST(i AS text)), now(), '', 0, 1, now()
        FROM generate_series(1, 300) AS i
        """);
    String taken = "transactional_inbox_dead_letter WHERE attempts > 0";
    eventually().until(() -> provider.requests().size() >= 2 * 48);
    long whileHeld = count(taken);
    provider.release();

    awaitCharges(300);
    assertThat(whileHeld).as("three quarters of the two pods' calls").isEqualTo(2 * 48);
  }

  @Test
  @Tag("slow")
  void messagesWaitWhileTheProviderIsUnavailable() {
    provider.close();
    try {
      IntStream.range(0, 400).forEach(i -> invoice("INV-" + i));
      eventually().until(() -> running().stream().allMatch(pod -> throttle(pod).isUnavailable()));
      // Simulate a long outage by raising the failure counts.
      jdbc.update("UPDATE transactional_inbox_dead_letter SET failures = 9");
      eventually().until(() -> count("transactional_inbox_dead_letter WHERE failures = 3") > 0);

      assertThat(count("inbox_message")).as("the others wait in Pub/Sub").isLessThan(300);
      assertThat(count("inbox_message WHERE attempts > 1")).isZero();
      assertThat(jdbc.queryForList("SELECT DISTINCT last_error FROM inbox_failing", String.class))
          .allSatisfy(reason -> assertThat(reason).contains("call.camel.yaml:16: "));
      jdbc.update("UPDATE transactional_inbox_dead_letter SET failures = 1");
    } finally {
      provider = new LocalProvider(PORT);
    }
    awaitCharges(400);
  }

  /**
   * Only a successful call ends the wait for an unavailable provider. Duplicates make no calls, so
   * if they had to wait, they could wait forever.
   */
  @Test
  void duplicatesAreAcknowledgedWhileTheProviderIsUnavailable() {
    invoice("INV-1");
    awaitCharges(1);
    for (ConfigurableApplicationContext pod : running()) {
      for (int i = 0; !throttle(pod).isUnavailable(); i++) {
        throttle(pod).new Permit(false)
            .failed(
                new MessageInfo("key " + i, null, false, null, null),
                new CallException(true, false, "", 0, Duration.ZERO, false));
      }
    }

    IntStream.range(0, 200).forEach(i -> invoice("INV-1", i % 2 == 0 ? "" : "key " + i));

    awaitCharges(1);
    assertThat(provider.requests()).hasSize(1);
  }

  @Test
  @Tag("slow")
  void messagesThatKeepFailingDoNotBlockOtherMessages() {
    provider.answerWith(request -> request.key().startsWith("BAD") ? new Answer(500, "") : null);
    invoice("BAD-first", "customer");
    IntStream.range(0, 50).forEach(i -> invoice("behind-" + i, "customer"));
    eventually().until(() -> count("inbox_message WHERE state = 'held back'") == 50);
    IntStream.range(0, 300).forEach(i -> invoice("BAD-" + i));

    // The failing invoices must not be mistaken for an outage of the provider. Twinbox would then
    // make only one call per second, and these valid invoices would wait for minutes.
    for (int i = 1; i <= 3; i++) {
      invoice("INV-" + i);
      int charges = i;
      eventually().until(() -> count("charge") == charges);
    }

    assertThat(count("inbox_dead")).isZero();
    provider.answerWith(request -> null);
    jdbc.execute(
        "SELECT inbox_discard(array_agg(id), 'test') FROM inbox_message WHERE state = 'held back'");
    eventually()
        .until(() -> {
          jdbc.update(
              "UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE attempts = 0");
          return count("charge") == 304;
        });
    awaitCharges(304);
  }

  @Test
  void callsAreMadeAfterTheTopicsFolderHasMoved() throws IOException {
    Path moved = Files.move(topicDir, Path.of(topicDir + "-moved"));
    try {
      invoice("INV-1");
      awaitCharges(1);
    } finally {
      Files.move(moved, topicDir);
    }
  }

  @Test
  void aPublisherCannotForgeTheProvidersResponseWithAnAttribute() {
    AtomicInteger failures = new AtomicInteger(1);
    provider.answerWith(request -> failures.getAndDecrement() > 0 ? new Answer(503, "") : null);
    publish(
        "{\"invoice_id\": \"INV-1\", \"total\": \"1.00\"}",
        Map.of("outbox_id", "INV-1", "CamelTwinboxAnswer", "{\"id\": \"paid\"}"));

    awaitCharges(1);
  }

  @Test
  void aResponseStoredByAnOlderVersionIsReusedAndCanBeCorrected() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, answer)
        VALUES ('ledger', '1', NULL), ('ledger', '2', '{"id": "corrected"}');
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, published_at, reason, attempts, failures, due_at)
        SELECT 'ledger', i, i, convert_to(format('{"invoice_id": "%s", "total": "1.00"}', i), 'UTF8'),
               json_build_object('CamelTwinboxAnswer', '{"id": "first"}'), now(), '', 0, 1, now()
        FROM generate_series(1, 2) AS i
        """);

    eventually().until(() -> count("charge") == 2);
    assertThat(jdbc.queryForList("SELECT charge_id FROM charge ORDER BY invoice_id", String.class))
        .containsExactly("first", "corrected");
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void aCallWhoseOutcomeIsUnknownIsNotRepeatedAfterItsRouteHasChanged() {
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, route_version) VALUES ('ledger', 'INV-1', 'earlier')");
    invoice("INV-1");

    assertThat(reasonOfDeadLetter())
        .contains("call.camel.yaml or Twinbox has changed", "call-never-made");
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void anOperatorCanRepeatARefusedCallWithANewIdempotencyKey() {
    provider.answerWith(request -> new Answer(402, "{\"error\": {\"code\": \"card_declined\"}}"));
    invoice("INV-1");

    assertThat(reasonOfDeadLetter())
        .endsWith("call.camel.yaml:16: The service answered 402: card_declined");
    assertThat(count("transactional_inbox_call WHERE refusal LIKE 'HTTP 402%card_declined%'"))
        .isOne();
    assertThat(provider.requests()).extracting(Request::key).containsExactly("INV-1", "INV-1");
    provider.answerWith(request -> request.key().equals("INV-1") ? new Answer(402, "") : null);
    repair("call_repeat(array_agg(id), false, 'new card')");
    awaitCharges(1);
    assertThat(provider.requests()).last().returns("INV-1/2", Request::key);
  }

  @Test
  void aHandlerThatFailsIsRepeatedWithoutAnotherCall() {
    jdbc.execute("ALTER TABLE charge RENAME TO mistake");
    try {
      invoice("INV-1");
      assertThat(reasonOfDeadLetter()).contains("handle.camel.yaml:", "\"charge\" does not exist");
    } finally {
      jdbc.execute("ALTER TABLE mistake RENAME TO charge");
    }
    repair("inbox_replay(array_agg(id), 'table renamed')");
    awaitCharges(1);
    assertThat(provider.requests()).hasSize(1);
  }

  private void callWithUnknownOutcome(String age) {
    jdbc.update(
        "INSERT INTO transactional_inbox_call VALUES ('ledger', 'INV-1', 1, 1, now() - CAST(? AS"
            + " interval), NULL, ?)",
        age,
        running().get(0).getBean(IdempotentCaller.class).describe().routeVersion());
    invoice("INV-1");
  }

  @Test
  void aCallWhoseOutcomeIsUnknownIsRepeatedWithTheSameIdempotencyKey() {
    callWithUnknownOutcome("22 hours");
    awaitCharges(1);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("INV-1");
  }

  @Test
  void aCallWhoseIdempotencyKeyMayHaveExpiredWaitsForAnOperatorToSupplyTheResponse() {
    callWithUnknownOutcome("24 hours");
    assertThat(reasonOfDeadLetter())
        .containsSubsequence("The call with key INV-1 ", "may have succeeded at ");
    assertThat(
            jdbc.queryForObject(
                "SELECT call_repeat(array_agg(id), false, 'x') FROM inbox_dead", Long.class))
        .isZero();

    repair("call_answer(min(id), '{\"id\": \"charge-0\"}', 'found it')");
    eventually().until(() -> count("charge WHERE charge_id = 'charge-0'") == 1);
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void aRepublishedEventWhoseIdempotencyKeyMayHaveExpiredBecomesADeadLetter() {
    String payload = "{\"invoice_id\": \"INV\", \"total\": \"119.00\"}";
    String now = Instant.now().toString();
    publish(payload, Map.of("outbox_id", "old", "outbox_created_at", "2020-01-01T00:00:00Z"));
    publish(payload, Map.of("outbox_id", "recent", "outbox_created_at", now));

    assertThat(reasonOfDeadLetter()).containsSubsequence("key old ", "may have succeeded at 20");
    eventually().until(() -> count("charge") == 1);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("recent");
  }

  @Test
  void aCallTooOldToRetrySafelyIsRepeatedOnceAnOperatorConfirmsItHadNoEffect() {
    callWithUnknownOutcome("24 hours");
    reasonOfDeadLetter();
    repair("call_repeat(array_agg(id), true, 'the provider has no such charge')");
    awaitCharges(1);
    assertThat(provider.requests()).extracting(Request::key).containsExactly("INV-1/2");
  }

  @Test
  void theCallsOfAnOrderingKeyAreMadeInTheirOrder() {
    AtomicInteger failures = new AtomicInteger(2);
    provider.answerWith(request ->
        request.key().equals("INV-13") && failures.getAndDecrement() > 0
            ? new Answer(503, "")
            : null);
    IntStream.range(10, 40).forEach(i -> invoice("INV-" + i, "customer"));

    awaitCharges(30);
    assertThat(provider.requests().stream().map(Request::key).toList()).isSorted();
  }

  @Test
  void aServerErrorThatTheProviderMarksAsNotRetryableCausesADeadLetterAtOnce() {
    provider.answerWith(request -> new Answer(500, "", Map.of("Stripe-Should-Retry", "false")));
    invoice("INV-1");

    assertThat(reasonOfDeadLetter()).contains("answered 500", "may still complete the call");
    assertThat(count("inbox_message WHERE call_state = 'unknown'")).isOne();
    assertThat(provider.requests()).hasSize(1);
  }

  @Test
  void redeliveringADiscardedMessageKeepsTheRecordOfItsCall() {
    callWithUnknownOutcome("24 hours");
    reasonOfDeadLetter();
    repair("inbox_discard(array_agg(id), 'refunded by hand')");
    invoice("INV-1");

    eventually().until(() -> backlog() == 0);
    assertThat(count("inbox_message WHERE state = 'discarded' AND call_state = 'unknown'")).isOne();
  }
}
