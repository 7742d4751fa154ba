package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockingDetails;

import io.twinbox.local.FreePort;
import io.twinbox.pubsub.PubSubClients;
import io.twinbox.pubsub.PubSubHealthIndicator;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.Consumer;
import org.apache.camel.spi.RouteController;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

@Tag("slow")
class SubscriptionConsumerTest extends TwinboxTest {

  @Test
  void aMissingSubscriptionIsReportedAndReadOnceItExists() {
    pubSub.createTopic(PROJECT, TOPIC);
    ConfigurableApplicationContext twinbox = start("consume");
    PubSubHealthIndicator health = twinbox.getBean(PubSubHealthIndicator.class);
    eventually().until(() -> health.health().getStatus().equals(Status.DOWN));
    assertThat(health.health().getDetails().toString())
        .contains(SUBSCRIPTION_PATH)
        .contains("Create it");
    // The next attempt to subscribe fails, as if there were no credentials for a moment.
    Consumer consumer = twinbox.getBean(CamelContext.class).getRoute("consume").getConsumer();
    PubSubClients failing = mock(PubSubClients.class);
    ReflectionTestUtils.setField(consumer, "clients", failing);
    eventually()
        .until(() ->
            check(twinbox).startsWith("DOWN")
                && !mockingDetails(failing).getInvocations().isEmpty());
    ReflectionTestUtils.setField(consumer, "clients", twinbox.getBean(PubSubClients.class));

    pubSub.createSubscription(PROJECT, SUBSCRIPTION, TOPIC);
    publish("event", Map.of("outbox_id", "late"));

    eventually().until(() -> effects().equals(List.of("event")));
    eventually().until(() -> health.health().getStatus().equals(Status.UP));
    assertThat(consumer)
        .as("the longest extension of a lease, which only minutes of waiting would show")
        .hasFieldOrPropertyWithValue(
            "subscriber.maxDurationPerAckExtension", Duration.ofMinutes(1));
  }

  @Test
  void streamsThatKeepClosingAreReportedUntilOneDelivers() {
    createTopicAndSubscription();
    pubSub.faults().closeStreams(io.grpc.Status.RESOURCE_EXHAUSTED.withDescription("No quota"));
    ConfigurableApplicationContext twinbox = start("consume");
    eventually()
        .untilAsserted(
            () -> assertThat(check(twinbox)).contains("DOWN", "keeps closing", "No quota"));

    pubSub.faults().clear();
    publish("event", Map.of("outbox_id", "late"));

    eventually().until(() -> effects().equals(List.of("event")));
    assertThat(check(twinbox)).startsWith("UP");
  }

  @Test
  @Tag("long")
  void aWrongEndpointIsReported() {
    ConfigurableApplicationContext twinbox =
        start("consume", "pubsub.emulator.host=127.0.0.1:" + FreePort.next());

    eventually()
        .untilAsserted(() -> assertThat(check(twinbox)).contains("DOWN", "PUBSUB_ENDPOINT"));
  }

  /** The health, without waiting for the next check. */
  private static String check(ConfigurableApplicationContext twinbox) {
    if (twinbox.getBean(CamelContext.class).getRoute("consume").getConsumer()
            instanceof SubscriptionConsumer consumer
        && consumer.isStarted()) {
      consumer.check();
    }
    return twinbox.getBean(PubSubHealthIndicator.class).health().toString();
  }

  @Test
  void aStoppedRouteFinishesWhatHasBegunAndGivesBackTheRest() throws Exception {
    createTopicAndSubscription();
    jdbc.execute(
        "CREATE FUNCTION gated(what text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN IF what = 'event 0' THEN %s END IF; RETURN what; END $$"
            .formatted(PASS_GATE));
    topicFile("post.sql", "INSERT INTO effect VALUES (gated(convert_from(:#${body}, 'UTF8')))");
    publish(
        IntStream.range(0, 100)
            .mapToObj(i -> message("event " + i, Map.of("outbox_id", "id-" + i), ""))
            .toList());
    RouteController routes;
    ConfigurableApplicationContext second;
    CompletableFuture<Void> stopped;
    try (Connection gate = dataSource(databaseUrl).getConnection();
        Statement statement = gate.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(1)");
      ConfigurableApplicationContext first = start("consume", "twinbox.consume.concurrency=1");
      routes = first.getBean(CamelContext.class).getRouteController();
      awaitSessionsAtGate(1);
      eventually().until(() -> pubSub.stats().deliveries() >= 100);

      second = start("consume");

      // Another pod has the others at once: no lease has to end first.
      stopped = run(() -> routes.stopRoute("consume"));
      eventually().until(() -> count("effect") == 99);
      assertThat(stopped).isNotDone();
    }
    stopped.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(count("effect")).isEqualTo(100);
    stop(second);

    routes.startRoute("consume");
    publish("afterwards", Map.of("outbox_id", "afterwards"));
    eventually().until(() -> count("effect") == 101 && backlog() == 0);
    assertThat(pubSub.stats().expiredLeases()).isZero();
  }

  @Test
  void aStoppedRouteSendsTheAcknowledgementsThatAreUnderWay() throws Exception {
    createTopicAndSubscription();
    RouteController routes = start("consume").getBean(CamelContext.class).getRouteController();
    CompletableFuture<Long> sender = new CompletableFuture<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    // The client logs this after it has taken them from its queue, and before it sends them.
    Logger client = Logger.getLogger("ack-batch");
    client.setLevel(Level.FINER);
    client.setFilter(line -> {
      if (line.getMessage().startsWith("Sending {0} ACKs") && line.getParameters()[0].equals(1)) {
        sender.complete(line.getLongThreadID());
        gate.join();
      }
      return false;
    });
    CompletableFuture<Void> stopped;
    try {
      publish("event", Map.of("outbox_id", "last"));
      long thread = sender.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
      stopped = run(() -> routes.stopRoute("consume"));
      eventually().until(() -> stopped.isDone() || isWaitedFor(thread));
    } finally {
      gate.complete(null);
      client.setLevel(null);
      client.setFilter(null);
    }

    stopped.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(backlog()).isZero();
  }

  private static boolean isWaitedFor(long thread) {
    return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
        .anyMatch(other -> other.getLockOwnerId() == thread);
  }

  @Test
  void aRouteCanBeRestartedAgainAndAgain() throws Exception {
    createTopicAndSubscription();
    RouteController routes =
        start("consume", "twinbox.consume.concurrency=2")
            .getBean(CamelContext.class)
            .getRouteController();

    for (int i = 0; i < 5; i++) {
      routes.stopRoute("consume");
      routes.startRoute("consume");
    }

    publish("event", Map.of("outbox_id", "afterwards"));
    eventually().until(() -> effects().equals(List.of("event")));
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().startsWith("consume-"))
        .hasSizeLessThanOrEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void laterMessagesOfAnOrderingKeyDoNotWaitUnlessOrderIsWanted(boolean ordered) throws Exception {
    createTopicAndSubscription(ordered);
    topicFile(
        "post.sql",
        "INSERT INTO effect SELECT what FROM convert_from(:#${body}, 'UTF8') AS what WHERE 1 /"
            + " strpos(what, 'paid') = 1");
    start("consume", "twinbox.consume.keep-order=false", "twinbox.consume.max-attempts=1");

    publish(
        Stream.of("issued", "paid")
            .map(text -> message(text, Map.of("outbox_id", text), "customer"))
            .toList());

    eventually().until(() -> count("inbox_dead WHERE holds_back = 0") == 1 && backlog() == 0);
    eventually().until(() -> count("effect") >= 1);
    assertThat(effects()).containsExactly("paid");
  }

  private interface Operation {
    void run() throws Exception;
  }

  private static CompletableFuture<Void> run(Operation operation) {
    return CompletableFuture.runAsync(() -> {
      try {
        operation.run();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    });
  }
}
