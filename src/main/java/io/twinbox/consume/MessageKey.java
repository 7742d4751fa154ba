package io.twinbox.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.escape.Escaper;
import com.google.common.hash.Hashing;
import com.google.common.net.PercentEscaper;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.KeyProperties;
import io.twinbox.pubsub.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.springframework.stereotype.Component;

/**
 * Finds the key of a message. Inboxes keep keys forever, so their format must never change. The SQL
 * function {@code inbox_message_key} computes the same key for repairs.
 */
@Component
@ConditionalOnRouteSet("consume")
public class MessageKey implements Expression {

  /** The maximum size of a message key, which the inbox table also enforces. */
  private static final int MAX_BYTES = 512;

  /** A composite key above this length is hashed, so that it fits an Idempotency-Key header. */
  private static final int MAX_LIST_LENGTH = 200;

  private static final String ATTRIBUTES = "attributes.";
  private static final Escaper ESCAPER = new PercentEscaper("-._~/", false);

  private final List<String> parts;
  private final List<String> fields;

  /** The attribute that holds the whole message key, or null if no single attribute does. */
  private final String attribute;

  public MessageKey(KeyProperties properties) {
    parts = properties.parts();
    fields = parts.stream().filter(part -> part.startsWith("payload.")).toList();
    boolean isAttribute = parts.size() == 1 && parts.get(0).startsWith(ATTRIBUTES);
    attribute = isAttribute ? parts.get(0).substring(ATTRIBUTES.length()) : null;
  }

  /** Gives the message key to Camel's {@code idempotentConsumer} step. */
  @Override
  public <T> T evaluate(Exchange exchange, Class<T> type) {
    return type.cast(Delivery.of(exchange).key);
  }

  /** Returns the key, or null if the message has no usable key. */
  public String of(PubsubMessage message) {
    Map<String, String> payload =
        fields.isEmpty()
            ? Map.of()
            : new JsonFields(fields).in("payload", message.getData().newInput());
    List<String> values = new ArrayList<>();
    for (String part : parts) {
      String value =
          part.startsWith(ATTRIBUTES)
              ? message.getAttributesOrDefault(part.substring(ATTRIBUTES.length()), "")
              : part.equals("message-id") ? message.getMessageId() : payload.getOrDefault(part, "");
      // Reject invalid UTF-16 too, because PostgreSQL would store it as a question mark.
      if (value.isBlank() || value.indexOf('\0') >= 0 || !UTF_8.newEncoder().canEncode(value)) {
        return null;
      }
      values.add(value);
    }
    if (values.size() == 1) {
      return values.get(0).getBytes(UTF_8).length <= MAX_BYTES ? values.get(0) : null;
    }
    // Escape colons in the values, so that different lists of values never give the same key.
    String list = values.stream().map(ESCAPER::escape).collect(Collectors.joining(":"));
    return list.length() <= MAX_LIST_LENGTH
        ? list
        : Hashing.sha256().hashString(list, UTF_8).toString();
  }

  /** Copies the key into its attribute, so that the handler also sees manually assigned keys. */
  public PubsubMessage withKey(PubsubMessage message, String key) {
    return attribute == null || key == null
        ? message
        : message.toBuilder().putAttributes(attribute, key).build();
  }

  public String requirement() {
    if (attribute != null) {
      return "The message's attribute '%s' must contain its message key: 1 to %d bytes, not blank, without NUL"
          .formatted(attribute, MAX_BYTES);
    }
    return "The message needs %s as its message key (twinbox.consume.key): %s, without NUL%s"
        .formatted(
            String.join(" and ", parts),
            parts.size() == 1 ? "1 to %d bytes, not blank".formatted(MAX_BYTES) : "none blank",
            fields.isEmpty()
                ? ""
                : ". The payload must be one JSON object, and a field a string, number or boolean");
  }
}
