package io.twinbox.dispatch;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.protobuf.UnsafeByteOperations;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.dispatch.BatchPublisher.Event;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.camel.component.sql.DefaultRowMapperFactory;
import org.springframework.jdbc.core.RowMapper;

/**
 * Maps the rows of {@code read-events.sql} to Pub/Sub messages. This class must not be a Spring
 * bean, because Camel would then use it for every SQL statement.
 */
public final class EventRows extends DefaultRowMapperFactory {

  private final ObjectReader json = new ObjectMapper().readerForMapOf(String.class);

  @Override
  public RowMapper<Event> newColumnRowMapper() {
    // Cache the parsed JSON, because the events of a batch often have identical attributes.
    Map<String, Map<String, String>> parsed = new HashMap<>();
    return (row, number) ->
        new Event(
            row.getLong("seq"),
            PubsubMessage.newBuilder()
                .setData(UnsafeByteOperations.unsafeWrap(row.getBytes("payload")))
                .putAllAttributes(parsed.computeIfAbsent(row.getString("attributes"), this::parse))
                .putAttributes("outbox_id", row.getObject("id").toString())
                .setOrderingKey(Objects.requireNonNullElse(row.getString("ordering_key"), ""))
                .build());
  }

  private Map<String, String> parse(String attributes) {
    try {
      return json.readValue(attributes);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
