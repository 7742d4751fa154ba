package io.twinbox.consume;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.CallThrottle.Permit;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import java.io.UncheckedIOException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.camel.Body;
import org.apache.camel.Consumer;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.RuntimeCamelException;
import org.apache.camel.spi.PollingConsumerPollStrategy;
import org.apache.camel.support.service.ServiceHelper;
import org.springframework.stereotype.Component;

/** Tells the route {@code replay} when to claim stored messages, and hands them to the workers. */
@Component("storedMessages")
@ConditionalOnRouteSet("consume")
public class StoredMessages implements PollingConsumerPollStrategy {

  /** The message attribute in which Twinbox 0.3.0 saved the external service's response. */
  static final String RESPONSE = "CamelTwinboxAnswer";

  private static final Duration MAX_PERMIT_WAIT = Duration.ofMillis(250);

  /** How long to keep applying one ordering key's stored messages before other keys get a turn. */
  private static final Duration TIME_SLICE = Duration.ofMillis(250);

  private static final TypeReference<Map<String, String>> STRING_MAP = new TypeReference<>() {};

  private final ObjectMapper json = new ObjectMapper();
  private final Workers workers;
  private final BlockedTime blocked;
  private final MessageKey keys;
  private final ProducerTemplate routes;
  private final Pause pause;
  private final Duration pollInterval;
  private final boolean keepsOrder;
  private volatile Consumer replay;

  /** Rate-limit permits that were acquired in advance, for the stored messages being fetched. */
  final Queue<Permit> permits = new ConcurrentLinkedQueue<>();

  private int inProgress;
  private long bytesInProgress;
  private boolean mayBeMore;

  StoredMessages(
      Workers workers,
      LockWaits lockWaits,
      MessageKey keys,
      ProducerTemplate routes,
      Pause consumePause,
      ConsumeProperties properties) {
    this.pollInterval = properties.pollInterval();
    this.keepsOrder = properties.keepOrder();
    this.pause = consumePause;
    this.workers = workers;
    this.blocked = lockWaits.blocked;
    this.keys = keys;
    this.routes = routes;
  }

  @Override
  public boolean begin(Consumer consumer, Endpoint endpoint) {
    replay = consumer;
    try {
      Thread.sleep(blocked.untilNextRetry());
      int free = awaitNextPoll();
      if (free > 0) {
        permits.addAll(workers.scheduler.awaitPermitsForStored(free, MAX_PERMIT_WAIT));
        if (permits.isEmpty()) {
          wakePoller();
        }
      }
      boolean begins = !permits.isEmpty() && pause.tryBegin();
      if (!begins) {
        release(permits);
      }
      return begins;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Waits until the next poll is due, and returns how many stored messages to claim. The number
   * leaves a quarter of the workers free for messages from Pub/Sub.
   */
  @SuppressWarnings("WaitNotInLoop") // Camel's scheduler calls this method in a loop.
  private synchronized int awaitNextPoll() throws InterruptedException {
    if (!mayBeMore) {
      wait(pollInterval.toMillis());
    }
    mayBeMore = false;
    return bytesInProgress > 1_000_000 ? 0 : Math.max(1, workers.count() * 3 / 4) - inProgress;
  }

  private synchronized void wakePoller() {
    mayBeMore = true;
    notifyAll();
  }

  /** Returns how many stored messages {@code take.sql} may claim. */
  public int room() {
    return permits.size();
  }

  public void start(@Body List<Map<String, Object>> rows) {
    rows.forEach(row -> start(row, permits, System.nanoTime() + TIME_SLICE.toNanos()));
    if (!rows.isEmpty()) {
      wakePoller();
    }
  }

  private static void release(Queue<Permit> unused) {
    unused.forEach(Permit::release);
    unused.clear();
  }

  private void start(Map<String, Object> row, Queue<Permit> available, long endOfTimeSlice) {
    Delivery delivery = toDelivery(row, new StoredSource(row, endOfTimeSlice));
    delivery.permit = available.poll();
    count(row, 1);
    pause.handOver();
    workers.add(delivery);
  }

  private synchronized void count(Map<String, Object> row, int change) {
    inProgress += change;
    bytesInProgress += change * (long) ((byte[]) row.get("payload")).length;
  }

  private Delivery toDelivery(Map<String, Object> row, StoredSource source) {
    Map<String, String> attributes;
    try {
      attributes = json.readValue((String) row.get("attributes"), STRING_MAP);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
    String response = attributes.remove(RESPONSE);
    if (!keepsOrder) {
      attributes.remove(OrderingKeys.LOST);
    }
    String key = (String) row.get("idempotency_key");
    PubsubMessage message =
        PubsubMessage.newBuilder()
            .setMessageId((String) row.get("message_id"))
            .setData(UnsafeByteOperations.unsafeWrap((byte[]) row.get("payload")))
            .putAllAttributes(attributes)
            .setOrderingKey(Objects.toString(row.get("ordering_key"), ""))
            .setPublishTime(Timestamps.fromDate((Timestamp) row.get("published_at")))
            .build();
    Instant failedAt =
        row.get("millis_since_failure") instanceof Long millis
            ? Instant.now().minusMillis(millis)
            : null;
    boolean assigned = key != null && !key.equals(keys.of(message));
    Delivery delivery =
        new Delivery(
            keys.withKey(message, key),
            key,
            new Delivery.Row(
                (Long) row.get("id"),
                failedAt,
                assigned,
                Boolean.TRUE.equals(row.get("has_lost_attempt"))),
            source);
    delivery.call.response = response;
    return delivery;
  }

  /**
   * Runs the attempt for a message that was claimed from the table of stored messages. If the
   * attempt records no result, the claim expires, and the message can be picked up again.
   */
  private final class StoredSource implements Delivery.Source {

    private final Map<String, Object> row;
    private final long endOfTimeSlice;
    private final int holdCountAtClaim = pause.hold().count();
    private final Queue<Permit> permitForNext = new ArrayDeque<>();
    private boolean hasNext;

    StoredSource(Map<String, Object> row, long endOfTimeSlice) {
      this.row = row;
      this.endOfTimeSlice = endOfTimeSlice;
    }

    @Override
    public void attempt(Delivery delivery) {
      Exchange exchange = routes.send("direct:attempt", delivery::fill);
      if (exchange.getException() != null) {
        throw RuntimeCamelException.wrapRuntimeCamelException(exchange.getException());
      }
    }

    @Override
    public boolean isOpen() {
      return !routes.getCamelContext().isStopping() && !routes.getCamelContext().isStopped();
    }

    @Override
    public boolean isOutdated() {
      return holdCountAtClaim != pause.hold().count();
    }

    @Override
    public boolean mayTakeNext() {
      return row.get("ordering_key") != null
          && System.nanoTime() - endOfTimeSlice < 0
          && ServiceHelper.isStarted(replay)
          && permitForNext.addAll(workers.scheduler.permitsForStored(1));
    }

    @Override
    public void tookNext(Map<String, Object> next) {
      start(next, permitForNext, endOfTimeSlice);
      hasNext = true;
    }

    @Override
    public void ack() {
      count(row, -1);
      pause.end();
      release(permitForNext);
      if (!hasNext) {
        wakePoller();
      }
    }

    @Override
    public void nack() {
      ack();
    }
  }

  @Override
  public void commit(Consumer consumer, Endpoint endpoint, int polledMessages) {
    endPoll();
  }

  @Override
  public boolean rollback(Consumer consumer, Endpoint endpoint, int retries, Exception cause) {
    endPoll();
    return false;
  }

  /** Releases unused call permits, or the throttle would count them as unanswered calls. */
  private void endPoll() {
    release(permits);
    pause.end();
  }
}
