package io.twinbox.consume;

import com.google.api.core.ApiService;
import com.google.api.gax.batching.FlowControlSettings;
import com.google.api.gax.core.FixedExecutorProvider;
import com.google.api.gax.core.InstantiatingExecutorProvider;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriberShutdownSettings;
import com.google.common.base.Ticker;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.CallProperties;
import io.twinbox.call.IdempotentCaller;
import io.twinbox.errors.Causes;
import io.twinbox.pubsub.ClosingStreams;
import io.twinbox.pubsub.PubSubClients;
import io.twinbox.pubsub.PubSubErrors;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.RuntimeCamelException;
import org.apache.camel.component.google.pubsub.GooglePubsubEndpoint;
import org.apache.camel.spi.Registry;
import org.apache.camel.support.DefaultConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Feeds a route with the messages of a subscription, and answers each when the route has ended. */
public class SubscriptionConsumer extends DefaultConsumer {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");
  private static final int SECONDS_BETWEEN_CHECKS = 5;

  /** Less than camel.main.shutdown-timeout. */
  private static final Duration MAX_TIME_TO_STOP = Duration.ofSeconds(20);

  /**
   * The client drops a message silently that it has held for this long, and goes on with the next
   * one of its ordering key. By then Pub/Sub has dropped it too.
   */
  private static final Duration MAX_LEASE = Duration.ofDays(31);

  /** How long the messages of a killed process wait. The client would choose up to 10 minutes. */
  private static final Duration MAX_EXTENSION = Duration.ofMinutes(1);

  /** The client acknowledges every 100 ms, so this also limits a process to 20,000 per second. */
  private static final long MAX_MESSAGES = 2_000;

  private final PubSubClients clients;
  private final PubSubHealthIndicator health;
  private final String subscription;
  private final ConsumeProperties properties;
  private final Workers workers;
  private final MessageKey keys;
  private final long maxMessages;
  private final long maxBytes;

  private AckScheduler acks;
  private AtomicBoolean open;
  private Subscriber subscriber;
  private ClosingStreams streams;

  public SubscriptionConsumer(
      GooglePubsubEndpoint endpoint,
      Processor route,
      PubSubClients clients,
      PubSubHealthIndicator health,
      ConsumeProperties properties) {
    super(endpoint, route);
    this.clients = clients;
    this.health = health;
    this.subscription =
        "projects/%s/subscriptions/%s"
            .formatted(endpoint.getProjectId(), endpoint.getDestinationName());
    this.properties = properties;
    Registry beans = endpoint.getCamelContext().getRegistry();
    this.workers = beans.mandatoryFindSingleByType(Workers.class);
    this.keys = beans.mandatoryFindSingleByType(MessageKey.class);
    this.maxBytes = beans.mandatoryFindSingleByType(MessageMemory.class).share.forPayloads();
    // A pod that held the whole backlog would leave the other pods' shares of the rate unused.
    Double rate = beans.mandatoryFindSingleByType(CallProperties.class).requestsPerSecond();
    boolean isLimited =
        rate != null && beans.mandatoryFindSingleByType(IdempotentCaller.class).hasRoute();
    this.maxMessages = isLimited ? (long) Math.min(10 + 4 * rate, MAX_MESSAGES) : MAX_MESSAGES;
  }

  @Override
  protected void doStart() throws Exception {
    super.doStart();
    acks = new AckScheduler();
    open = new AtomicBoolean(true);
    subscribe();
    acks.scheduleWithFixedDelay(
        this::check, SECONDS_BETWEEN_CHECKS, SECONDS_BETWEEN_CHECKS, TimeUnit.SECONDS);
  }

  private void subscribe() {
    AtomicBoolean whileOpen = open;
    OrderingKeys receiver =
        new OrderingKeys(
            (message, reply) -> receive(message, new Reply(reply, whileOpen)),
            properties.keepOrder());
    streams = new ClosingStreams(Ticker.systemTicker());
    // With one stream. The client stops several one after the other, and each would go on receiving
    // what the others give back, which uses up delivery attempts.
    subscriber =
        clients
            .newSubscriber(subscription, receiver, receiver, streams)
            .setMaxAckExtensionPeriodDuration(MAX_LEASE)
            .setMaxDurationPerAckExtensionDuration(MAX_EXTENSION)
            // It only hands messages to the workers.
            .setExecutorProvider(
                InstantiatingExecutorProvider.newBuilder().setExecutorThreadCount(1).build())
            .setSystemExecutorProvider(FixedExecutorProvider.create(acks))
            .setFlowControlSettings(
                FlowControlSettings.newBuilder()
                    .setMaxOutstandingElementCount(maxMessages)
                    .setMaxOutstandingRequestBytes(maxBytes)
                    .build())
            .setSubscriberShutdownSettings(
                SubscriberShutdownSettings.newBuilder()
                    .setMode(SubscriberShutdownSettings.ShutdownMode.WAIT_FOR_PROCESSING)
                    .setTimeout(MAX_TIME_TO_STOP)
                    .build())
            .build();
    subscriber.startAsync();
  }

  /** Subscribes again if the subscription could not be read. The client itself retries outages. */
  synchronized void check() {
    Throwable outage = streams.failure();
    if (subscriber.state() == ApiService.State.FAILED && isRunAllowed()) {
      health.down(
          subscription,
          "%s cannot be read. %s Retrying every %d seconds."
              .formatted(
                  subscription,
                  PubSubErrors.explain(subscriber.failureCause(), "roles/pubsub.subscriber"),
                  SECONDS_BETWEEN_CHECKS));
      try {
        subscribe();
      } catch (RuntimeException e) {
        // It would end the periodic check.
        getExceptionHandler().handleException(e);
      }
    } else if (outage != null) {
      health.down(
          subscription,
          "%s cannot be read. Its stream keeps closing: %s Check the network, PUBSUB_ENDPOINT and the project's quotas."
              .formatted(subscription, PubSubErrors.explain(outage, "roles/pubsub.subscriber")));
    } else {
      health.up(subscription);
    }
  }

  private void receive(PubsubMessage received, Reply reply) {
    PubsubMessage message = received;
    // Publishers choose attributes, but no responses.
    if (message.containsAttributes(StoredMessages.RESPONSE)) {
      message = message.toBuilder().removeAttributes(StoredMessages.RESPONSE).build();
    }
    Delivery delivery = new Delivery(message, keys.of(message), null, reply);
    if (!properties.keepOrder()) {
      delivery.ignoreOrder();
    }
    workers.add(delivery);
  }

  private final class Reply implements Delivery.Source {
    private final AckReplyConsumer pubSub;
    private final AtomicBoolean open;

    Reply(AckReplyConsumer pubSub, AtomicBoolean open) {
      this.pubSub = pubSub;
      this.open = open;
    }

    @Override
    public void attempt(Delivery delivery) {
      Exchange exchange = createExchange(false);
      try {
        delivery.fill(exchange);
        getProcessor().process(exchange);
        if (exchange.getException() != null) {
          throw exchange.getException();
        }
      } catch (Exception e) {
        throw RuntimeCamelException.wrapRuntimeCamelException(e);
      } finally {
        releaseExchange(exchange, false);
      }
    }

    @Override
    public boolean isOpen() {
      return open.get();
    }

    @Override
    public void ack() {
      pubSub.ack();
    }

    @Override
    public void nack() {
      pubSub.nack();
    }
  }

  /** Finishes the messages that are being handled, and gives back the rest. */
  @Override
  protected void doStop() throws Exception {
    if (subscriber == null) {
      // Camel also stops a route that it has built, but never started.
      super.doStop();
      return;
    }
    ApiService client;
    synchronized (this) {
      open.set(false);
      client = subscriber.stopAsync();
    }
    workers.lanes().giveBack();
    try {
      client.awaitTerminated(MAX_TIME_TO_STOP.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException | IllegalStateException e) {
      log.debug("Subscriber for {} did not stop cleanly: {}", subscription, Causes.describe(e));
    }
    acks.shutdown();
    super.doStop();
  }
}
