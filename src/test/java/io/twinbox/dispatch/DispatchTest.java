package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import com.google.pubsub.v1.PubsubMessage;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.twinbox.local.pubsub.LocalPubSubFaults;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.camel.CamelContext;
import org.apache.camel.ServiceStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** One dispatcher, with a Pub/Sub and a database that fail. */
@ExtendWith(OutputCaptureExtension.class)
class DispatchTest extends OutboxTestBase {

  private ConfigurableApplicationContext dispatcher;

  @BeforeEach
  void startDispatcher() {
    if (dispatcher == null) {
      dispatcher =
          start(
              "dispatch",
              "twinbox.dispatch.max-attempts=3",
              "twinbox.dispatch.poll-interval=20ms",
              "twinbox.dispatch.retry-interval=100ms",
              "logging.level.io.twinbox=INFO");
    }
  }

  @Test
  void anEventIsPublishedOnceWithItsAttributesAndItsId() {
    UUID id = put("Müller €", "{\"type\": \"issued\"}", "customer-1");
    insert(1_200, null);

    awaitEmptyQueue();

    assertPublishedOnce(1_201);
    PubsubMessage message = published(id).get(0);
    assertThat(message.getData().toStringUtf8()).isEqualTo("Müller €");
    assertThat(message.getOrderingKey()).isEqualTo("customer-1");
    assertThat(message.getAttributesMap())
        .isEqualTo(Map.of("type", "issued", "outbox_id", id.toString()));
    assertThat(count("pubsub_outbox_status WHERE state = 'published'")).isEqualTo(1_201);
  }

  @Test
  void eventsKeepTheirOwnAttributesAndOneOfAlmostTenMegabytesIsPublishedToo() {
    List<UUID> ids =
        jdbc.queryForList(
            """
            SELECT outbox_put('orders', repeat('x', size), jsonb_build_object('size', CAST(size AS text)))
            FROM unnest(ARRAY[1, 2, 1, 9900000]) AS size
            """,
            UUID.class);

    awaitEmptyQueue();

    assertThat(ids)
        .extracting(id -> published(id).get(0).getAttributesOrThrow("size"))
        .containsExactly("1", "2", "1", "9900000");
  }

  @Test
  void aRejectedEventDelaysOnlyItsOrderingKeyAndBecomesADeadLetter() {
    pubSub.faults().failPublishWhen(payload("no key 100"), Status.INVALID_ARGUMENT);
    pubSub.faults().failPublishWhen(payload("a 5"), Status.INVALID_ARGUMENT);
    jdbc.execute(insertSql(300, null) + insertSql(10, "a") + insertSql(10, "b"));

    eventually()
        .until(() -> {
          // Skips the backoff.
          jdbc.execute(
              "UPDATE pubsub_outbox_queue SET due_at = now() WHERE due_at > now() AND due_at < 'infinity'");
          return count("pubsub_outbox_status WHERE state = 'dead'") == 2;
        });
    eventually().until(() -> count("pubsub_outbox_done") == 299 + 4 + 10);
    assertThat(count("pubsub_outbox_queue WHERE attempts = 3 AND last_error <> ''")).isEqualTo(2);
    assertThat(count("pubsub_outbox_queue WHERE attempts = 0 AND ordering_key = 'a'")).isEqualTo(5);

    jdbc.execute(
        "SELECT outbox_discard(array_agg(id), 'test') FROM pubsub_outbox_status WHERE state ="
            + " 'dead'");
    awaitEmptyQueue();
    assertOrderedWithinKeys();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UNAVAILABLE         |                                                 | UNAVAILABLE.
          NOT_FOUND           | Resource not found (resource=orders).           | (resource=orders). Create it, or
          PERMISSION_DENIED   | User not authorized to perform this action.     | this action. Grant roles/pubsub.publisher
          PERMISSION_DENIED   | Cloud Pub/Sub API has not been used in project 7 before or it is disabled. | is disabled.}
          FAILED_PRECONDITION | Billing is disabled                             | Billing is disabled.}
          FAILED_PRECONDITION | Publish using the appropriate regional endpoint | endpoint. Set PUBSUB_ENDPOINT
          """)
  @Tag("slow")
  void anOutageHoldsEventsAndCountsAgainstNone(
      Status.Code code, String answer, String reason, CapturedOutput output) {
    LocalPubSubFaults.Rule outage =
        pubSub.faults().failPublishWhen(message -> true, code.toStatus().withDescription(answer));
    insert(10, null);
    insert(5, "a");
    insert(5, "b");

    eventually().until(() -> health().contains(reason));
    eventually().until(() -> outage.hits() > 2);
    assertThat(dispatcher.getBean(MeterRegistry.class).get("twinbox.pubsub.up").gauge().value())
        .isZero();
    eventually().until(() -> output.toString().contains("Cannot publish."));
    String log = output.toString();
    // A call that runs out of time is another problem, after which the outage is logged again.
    List<String> held = log.lines().filter(line -> line.contains("Cannot publish.")).toList();
    long timeouts =
        held.stream().filter(line -> line.matches(".*(DEADLINE_EXCEEDED|took too long).*")).count();
    assertThat(held).hasSizeLessThanOrEqualTo(1 + 2 * (int) timeouts);
    assertThat(log).doesNotContain("\tat ");
    assertThat(count("pubsub_outbox_queue WHERE attempts = 0")).isEqualTo(20);

    outage.close();
    awaitEmptyQueue();
    assertThat(health()).contains("UP");
    // Possibly twice: one route may hear of its failure after the other has succeeded.
    assertThat(output).contains("is available again.");
  }

  /** Another process may have published the events since. */
  @Test
  void problemThatWasNotSeenForAMinuteIsOver() {
    AtomicLong nanos = new AtomicLong();
    Ticker clock =
        new Ticker() {
          @Override
          public long read() {
            return nanos.get();
          }
        };
    PubSubHealthIndicator health = new PubSubHealthIndicator(new SimpleMeterRegistry(), clock);
    health.down(TOPIC_PATH, "Cannot publish.");
    assertThat(health.health().getStatus()).hasToString("DOWN");

    nanos.addAndGet(Duration.ofMinutes(1).toNanos());

    assertThat(health.health().getStatus()).hasToString("UP");
  }

  /** The old subscription remains attached to the deleted topic. */
  @Test
  void eventsOfARecreatedTopicAreHeldUntilItHasASubscription() {
    pubSub.deleteTopic(TOPIC_PATH);
    insert(10, null);
    eventually().until(() -> health().contains("Resource not found"));

    pubSub.createTopic(PROJECT, TOPIC);
    eventually().until(() -> health().contains("no subscription"));
    assertThat(publications()).isEmpty();

    pubSub.createSubscription(PROJECT, "another", TOPIC);
    awaitEmptyQueue();
    assertThat(pubSub.backlog("projects/promises/subscriptions/another")).isEqualTo(10);
  }

  @Test
  void anEventWhoseResponseWasLostIsPublishedAgainWithTheSameId() {
    pubSub.faults().losePublishAnswers(1);
    UUID id = put("x");

    awaitEmptyQueue();

    assertThat(published(id)).hasSize(2);
  }

  @Test
  void aLostDatabaseConnectionLosesNoEvent() {
    LocalPubSubFaults.Hold plain =
        pubSub.faults().holdPublishWhen(message -> message.getOrderingKey().isEmpty());
    LocalPubSubFaults.Hold ordered =
        pubSub.faults().holdPublishWhen(message -> !message.getOrderingKey().isEmpty());
    insert(10, null);
    insert(10, "a");
    eventually().until(() -> plain.calls() >= 1 && ordered.calls() >= 1);

    jdbc.execute(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            + " WHERE datname = current_database() AND pid <> pg_backend_pid()");
    plain.close();
    ordered.close();

    awaitEmptyQueue();
    // The calls that were held are answered on threads of their own.
    eventually().until(() -> publications().values().stream().allMatch(times -> times >= 2));
    assertThat(publications())
        .hasSize(20)
        .allSatisfy((id, times) -> assertThat(times).isEqualTo(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a key"})
  void anEventThatIsBeingPublishedIsNotDiscarded(String key) throws Exception {
    LocalPubSubFaults.Hold calls = pubSub.faults().holdPublishWhen(message -> true);
    put("x", "{}", key.isEmpty() ? null : key);
    eventually().until(() -> calls.calls() >= 1);
    CompletableFuture<Long> discarded =
        CompletableFuture.supplyAsync(() ->
            jdbc.queryForObject(
                "SELECT outbox_discard(array_agg(id), 'test') FROM pubsub_outbox", Long.class));
    awaitBlockedSessions(1);
    calls.close();

    assertThat(discarded.get()).isZero();
    assertThat(count("pubsub_outbox_status WHERE state = 'published'")).isOne();
  }

  /** A call to Pub/Sub has room for 450 of them, and the first claim for 2,000. */
  @Test
  @Tag("slow")
  void backlogOfLargeEventsIsPublishedWithoutPauses() {
    pubSub.createTopic(PROJECT, "large");
    pubSub.createSubscription(PROJECT, "large", "large");
    jdbc.execute(
        "INSERT INTO pubsub_outbox (topic_name, payload) SELECT 'large', convert_to(repeat('x',"
            + " 20000), 'UTF8') FROM generate_series(1, 600)");

    ConfigurableApplicationContext second =
        start("dispatch", "topic.name=large", "twinbox.dispatch.poll-interval=1h");

    awaitEmptyQueue();
    stop(second);
  }

  /** Two of them fill a claim, so each of a route's two threads gets two. */
  @ParameterizedTest
  @ValueSource(strings = {"NULL", "'key ' || i"})
  @Tag("slow")
  void largeEventsAreNotAllClaimedAtOnce(String key) {
    String insert =
        "INSERT INTO pubsub_outbox (topic_name, payload, ordering_key) SELECT 'orders', payload, %s"
            + " FROM convert_to(repeat('x', 3000000), 'UTF8') AS payload, generate_series(1, %d) AS i;";
    jdbc.execute(insert.formatted(key, 1));
    awaitEmptyQueue();

    LocalPubSubFaults.Hold calls = pubSub.faults().holdPublishWhen(message -> true);
    // All are due at once. Otherwise, a poll that begins during the insert claims only the first.
    jdbc.execute(insert.formatted(key, 5) + "UPDATE pubsub_outbox_queue SET due_at = now()");
    eventually().until(() -> calls.calls() >= (key.equals("NULL") ? 2 : 4));
    assertThat(claimed()).isEqualTo(4);

    calls.close();
    awaitEmptyQueue();
    assertPublishedOnce(6);
  }

  @Test
  void aBusyOrderingKeyDoesNotDelayOthers() {
    jdbc.execute(insertSql(5_000, "a busy key") + insertSql(1, "quiet"));

    awaitEmptyQueue();

    assertThat(publishedTexts()).containsSubsequence("quiet 1", "a busy key 5000");
    assertOrderedWithinKeys();
  }

  @Test
  void aRouteThatAnOperatorSuspendsStaysSuspendedAfterAnOutage() throws Exception {
    CamelContext camel = dispatcher.getBean(CamelContext.class);
    LocalPubSubFaults.Rule outage =
        pubSub.faults().failPublishWhen(message -> true, Status.PERMISSION_DENIED);
    put("x");
    eventually().until(() -> outage.hits() > 0);
    camel.getRouteController().suspendRoute("dispatch");
    outage.close();

    put("y", "{}", "a key, whose route runs on");
    eventually().until(() -> count("pubsub_outbox_done") == 1);
    assertThat(camel.getRouteController().getRouteStatus("dispatch"))
        .isEqualTo(ServiceStatus.Suspended);
    assertThat(count("pubsub_outbox_queue")).isOne();

    camel.getRouteController().resumeRoute("dispatch");
    awaitEmptyQueue();
  }

  private String health() {
    return dispatcher.getBean(PubSubHealthIndicator.class).health().toString();
  }

  private static Predicate<PubsubMessage> payload(String text) {
    return message -> message.getData().toStringUtf8().equals(text);
  }
}
