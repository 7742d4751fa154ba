package io.twinbox.dispatch;

import com.google.api.core.ApiFuture;
import com.google.api.core.ApiFutures;
import com.google.api.gax.rpc.ApiException;
import com.google.api.gax.rpc.PermissionDeniedException;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.dispatch.BatchPublisher.Event;
import io.twinbox.dispatch.BatchPublisher.Outcome;
import io.twinbox.pubsub.Messages;
import io.twinbox.pubsub.PubSubClients;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.camel.Exchange;
import org.apache.camel.component.google.pubsub.GooglePubsubEndpoint;
import org.apache.camel.support.DefaultProducer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes events of the outbox. Takes those of {@link EventRows} and returns the parameters of
 * {@code settle.sql}.
 */
public class TopicProducer extends DefaultProducer {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.dispatch");
  private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(30);

  private final PubSubClients clients;
  private final String topic;
  private final Duration timeout;
  private final PubSubHealthIndicator health;
  private TopicAdminClient client;
  private volatile Instant subscribedUntil = Instant.MIN;

  public TopicProducer(
      GooglePubsubEndpoint endpoint,
      PubSubClients clients,
      Duration timeout,
      PubSubHealthIndicator health) {
    super(endpoint);
    this.clients = clients;
    this.topic =
        "projects/%s/topics/%s".formatted(endpoint.getProjectId(), endpoint.getDestinationName());
    this.timeout = timeout;
    this.health = health;
  }

  @Override
  protected void doStart() throws Exception {
    super.doStart();
    client = clients.newTopicClient(timeout);
  }

  @Override
  protected void doStop() throws Exception {
    client.close();
    super.doStop();
  }

  @Override
  public void process(Exchange exchange) throws Exception {
    List<?> rows = exchange.getMessage().getBody(List.class);
    Map<String, String> attributes = Messages.attributes(exchange.getMessage());
    List<Event> events = rows.stream().map(row -> with(attributes, (Event) row)).toList();
    List<Outcome> outcomes;
    try {
      outcomes = publish(events, exchange);
      health.up(topic);
    } catch (EventsHeldException e) {
      // The topic may have been deleted, and may be created again without a subscription.
      subscribedUntil = Instant.MIN;
      health.down(topic, "Cannot publish. " + e.getMessage());
      throw e;
    }
    List<Outcome> published = outcomes.stream().filter(o -> o.error() == null).toList();
    List<Outcome> refused = outcomes.stream().filter(o -> o.error() != null).toList();
    if (!refused.isEmpty()) {
      log.warn(
          "Pub/Sub rejected {} of {} events: {}",
          refused.size(),
          events.size(),
          refused.get(0).error());
    }
    exchange
        .getMessage()
        .setBody(
            Map.of(
                "published", published.stream().map(Outcome::seq).toArray(Long[]::new),
                "messageIds", published.stream().map(Outcome::messageId).toArray(String[]::new),
                "refused", refused.stream().map(Outcome::seq).toArray(Long[]::new),
                "errors", refused.stream().map(Outcome::error).toArray(String[]::new)));
  }

  /** An event's own attributes win in any case, because a consumer's headers ignore case. */
  private static Event with(Map<String, String> attributes, Event event) {
    if (attributes.isEmpty()) {
      return event;
    }
    Map<String, String> added = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    added.putAll(attributes);
    event.message().getAttributesMap().keySet().forEach(added::remove);
    return new Event(event.seq(), event.message().toBuilder().putAllAttributes(added).build());
  }

  private List<Outcome> publish(List<Event> events, Exchange exchange)
      throws EventsHeldException, InterruptedException {
    requireSubscription();
    try {
      return new BatchPublisher(messages -> send(messages, exchange)).publish(events);
    } catch (ExecutionException e) {
      throw new EventsHeldException(topic, e.getCause());
    }
  }

  /**
   * The time counts from the start of the exchange, before the events were claimed. A process that
   * was suspended in between may have lost its claim, and publishes nothing.
   */
  private ApiFuture<PublishResponse> send(List<PubsubMessage> messages, Exchange exchange) {
    if (exchange.getClock().elapsed() > timeout.toMillis()) {
      return ApiFutures.immediateFailedFuture(new TimeoutException("Publishing took too long"));
    }
    return client
        .publishCallable()
        .futureCall(PublishRequest.newBuilder().setTopic(topic).addAllMessages(messages).build());
  }

  /** Pub/Sub drops what is published to a topic without a subscription. */
  private void requireSubscription() throws EventsHeldException {
    if (Instant.now().isBefore(subscribedUntil)) {
      return;
    }
    try {
      if (!client.listTopicSubscriptions(topic).iterateAll().iterator().hasNext()) {
        throw new EventsHeldException(
            topic + " has no subscription, and Pub/Sub would drop the events. Create one.");
      }
    } catch (PermissionDeniedException e) {
      // Without the permission pubsub.topics.get there is no way to know.
    } catch (ApiException e) {
      throw new EventsHeldException(topic, e);
    }
    subscribedUntil = Instant.now().plus(BETWEEN_CHECKS);
  }
}
