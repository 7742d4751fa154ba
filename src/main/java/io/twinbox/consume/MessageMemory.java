package io.twinbox.consume;

import com.google.protobuf.ByteString;
import io.twinbox.call.request.HeapEstimate;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.route.camel.WatchedStep;
import java.util.Optional;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.model.UnmarshalDefinition;
import org.apache.camel.spi.InterceptStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Estimates how much heap a message needs, and keeps a huge message from crashing one process after
 * another. Such a message is saved as a dead letter before its handler runs. If the process then
 * runs out of memory, no other process retries the message.
 */
@Component
@ConditionalOnRouteSet("consume")
class MessageMemory implements Processor {

  private static final long HEAP = Runtime.getRuntime().maxMemory();

  private static final String CRASHED_AGAIN =
      "It also ended during an earlier one, so this message may cause that, for example with a lookup that exhausts the memory. Read the log and fix the cause before you replay it";

  private final String presumeDead = SqlResources.read("sql/consume/presume-dead.sql");
  private final JdbcTemplate jdbc;
  private final LastCrash crash;
  final HeapShare share;

  MessageMemory(JdbcTemplate jdbc, Optional<HeapShare> share, LastCrash crash) {
    this.crash = crash;
    this.share = share.orElseGet(() -> new HeapShare(1));
    this.jdbc = jdbc;
  }

  /** Estimates the heap that a message's handler needs. A small payload reserves none. */
  void estimate(Delivery delivery, int threads) {
    ByteString payload = delivery.message.getData();
    boolean isSmall =
        (long) payload.size() * HeapEstimate.MAX_GROWTH * threads < share.forPayloads();
    long bytes = isSmall ? 0 : HeapEstimate.ofPayload(payload);
    delivery.isSuspect = crash.mayBeCausedBy(delivery);
    // Only one message at a time may exceed the share, so another crash has one cause.
    delivery.needsMemory(
        delivery.isSuspect && delivery.isStored()
            ? Math.max(bytes, share.forHandlers() + 1)
            : bytes);
  }

  @Override
  public void process(Exchange exchange) {
    Delivery delivery = Delivery.of(exchange);
    boolean isLarge = share.isRisky(delivery.memory());
    if (!isLarge && !delivery.isSuspect) {
      return;
    }
    if (!delivery.isStored()) {
      throw new RetryException(
          Retry.IN_TURN,
          "Stored before its first attempt because "
              + (isLarge ? "it is large" : "the process has crashed"));
    }
    jdbc.update(
        presumeDead,
        "The process ended during the attempt. " + (isLarge ? tooLarge(delivery) : CRASHED_AGAIN),
        delivery.row.id());
  }

  private static boolean fitsWhenParsed(Exchange exchange) {
    Delivery delivery = Delivery.of(exchange);
    if (delivery == null || delivery.memory() <= HEAP) {
      return true;
    }
    int size = delivery.message.getData().size();
    Object body = exchange.getMessage().getBody();
    boolean whole =
        body instanceof byte[] bytes && bytes.length == size
            || body instanceof String text && text.length() > size / 2;
    return !whole || delivery.memory() - (HeapEstimate.COPIES - 2L) * size <= HEAP;
  }

  private static String tooLarge(Delivery delivery) {
    return "The message needs about %d MB of memory, and the heap has %d MB. Give consume more memory, and replay the message"
        .formatted(delivery.memory() >> 20, HEAP >> 20);
  }

  /** Fails an {@code unmarshal} whose result would be larger than the whole heap. */
  @Bean
  static InterceptStrategy roomToParse() {
    return (camel, step, target, next) ->
        step instanceof UnmarshalDefinition
            ? WatchedStep.before(target, MessageMemory::requireRoomToParse)
            : target;
  }

  private static void requireRoomToParse(Exchange exchange) {
    if (!fitsWhenParsed(exchange)) {
      throw new RetryException(Retry.NEVER, tooLarge(Delivery.of(exchange)));
    }
  }
}
