package io.twinbox.consume;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.handler.camel.WatchedStep;
import java.io.IOException;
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

  /** Heap bytes needed per payload byte, as decoding, parsing and SQL binding each make copies. */
  private static final int COPIES = 8;

  /** A parsed document needs at most this many times the memory of its text. */
  private static final int MAX_GROWTH = 40;

  private static final JsonFactory JSON = new JsonFactory();

  private final String presumeDead = SqlResources.read("sql/consume/presume-dead.sql");
  private final JdbcTemplate jdbc;
  final HeapShare share;

  MessageMemory(JdbcTemplate jdbc, Optional<HeapShare> share) {
    this.share = share.orElseGet(() -> new HeapShare(1));
    this.jdbc = jdbc;
  }

  /** Estimates the heap that a handler needs. Returns 0 for a payload too small to matter. */
  long neededFor(ByteString payload, int threads) {
    long size = payload.size();
    return size * MAX_GROWTH * threads < share.forPayloads()
        ? 0
        : size * COPIES + parsedSize(payload);
  }

  /** Estimates the heap for a parsed JSON document's maps, lists and values, without their text. */
  private static long parsedSize(ByteString payload) {
    long bytes = 0;
    try (JsonParser json = JSON.createParser(payload.newInput())) {
      JsonToken previous = null;
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        bytes +=
            switch (token) {
              case START_OBJECT -> 60;
              case FIELD_NAME -> previous == JsonToken.START_OBJECT ? 120 : 45;
              case START_ARRAY -> 84;
              case END_ARRAY -> previous == JsonToken.START_ARRAY ? -56 : 0;
              case VALUE_STRING, VALUE_NUMBER_FLOAT -> 44;
              case VALUE_NUMBER_INT -> json.getTextLength() > 2 ? 20 : 4;
              default -> 0;
            };
        previous = token;
      }
      return bytes;
    } catch (IOException e) {
      // The payload is not JSON, so estimate from its size.
      return Math.max(bytes, payload.size() * (long) COPIES);
    }
  }

  @Override
  public void process(Exchange exchange) {
    Delivery delivery = Delivery.of(exchange);
    if (!share.isRisky(delivery.memory())) {
      return;
    }
    if (!delivery.isStored()) {
      throw new RetryException(
          Retry.IN_TURN, "Stored before its first attempt because it is large");
    }
    jdbc.update(
        presumeDead,
        "The process ended during the attempt. " + tooLarge(delivery),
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
    return !whole || delivery.memory() - (COPIES - 2L) * size <= HEAP;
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
