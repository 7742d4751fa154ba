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

  /** The inbox's table has the same limit. */
  private static final int MAX_BYTES = 512;

  /** Longer lists are hashed, so that a service accepts them as an Idempotency-Key. */
  private static final int MAX_LIST_LENGTH = 200;

  private static final String ATTRIBUTES = "attributes.";
  private static final Escaper ESCAPER = new PercentEscaper("-._~/", false);

  private final List<String> parts;
  private final List<String> fields;

  /** The attribute that is the whole key, or null. */
  private final String attribute;

  public MessageKey(KeyProperties properties) {
    parts = properties.parts();
    fields = parts.stream().filter(part -> part.startsWith("payload.")).toList();
    boolean isAttribute = parts.size() == 1 && parts.get(0).startsWith(ATTRIBUTES);
    attribute = isAttribute ? parts.get(0).substring(ATTRIBUTES.length()) : null;
  }

  /** The expression of {@code idempotentConsumer}. */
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
      // Half a surrogate pair would be stored as a question mark.
      if (value.isBlank() || value.indexOf('\0') >= 0 || !UTF_8.newEncoder().canEncode(value)) {
        return null;
      }
      values.add(value);
    }
    if (values.size() == 1) {
      return values.get(0).getBytes(UTF_8).length <= MAX_BYTES ? values.get(0) : null;
    }
    // A value never contains a colon, and neither does a hash.
    String list = values.stream().map(ESCAPER::escape).collect(Collectors.joining(":"));
    return list.length() <= MAX_LIST_LENGTH
        ? list
        : Hashing.sha256().hashString(list, UTF_8).toString();
  }

  /**
   * Lets a handler that reads the key's attribute see a key that an operator has assigned.
   *
   * @param key of the stored message, or null
   */
  public PubsubMessage withKey(PubsubMessage message, String key) {
    return attribute == null || key == null
        ? message
        : message.toBuilder().putAttributes(attribute, key).build();
  }

  /** Says what is wrong with a message that has no key. */
  public String requirement() {
    if (attribute != null) {
      return "The message's attribute '%s' must be its idempotency key: 1 to %d bytes, not blank, without NUL"
          .formatted(attribute, MAX_BYTES);
    }
    return "The message needs %s as its idempotency key (twinbox.consume.key): %s, without NUL%s"
        .formatted(
            String.join(" and ", parts),
            parts.size() == 1 ? "1 to %d bytes, not blank".formatted(MAX_BYTES) : "none blank",
            fields.isEmpty()
                ? ""
                : ". The payload must be one JSON object, and a field a string, number or boolean");
  }
}
