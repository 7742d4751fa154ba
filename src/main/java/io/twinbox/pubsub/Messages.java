package io.twinbox.pubsub;

import com.google.pubsub.v1.PubsubMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.camel.Exchange;
import org.apache.camel.Message;
import org.apache.camel.TypeConverter;
import org.apache.camel.component.google.pubsub.GooglePubsubConstants;
import org.apache.camel.support.DefaultHeaderFilterStrategy;

/** Turns messages of Pub/Sub into messages of Camel, and headers into attributes. */
public final class Messages {

  private static final DefaultHeaderFilterStrategy ATTRIBUTES = new DefaultHeaderFilterStrategy();

  static {
    // Publishers choose the names of attributes, and Camel obeys headers that begin with Camel in
    // any spelling: CAMELSqlQuery would replace the SQL of a step.
    ATTRIBUTES.setLowerCase(true);
    ATTRIBUTES.setInFilterStartsWith("camel", "org.apache.camel", "goog", "x-goog");
    ATTRIBUTES.setOutFilterStartsWith("camel", "org.apache.camel", "goog", "x-goog", "outbox_");
    ATTRIBUTES.setOutFilter(Set.of("authorization", "breadcrumbid"));
  }

  private Messages() {}

  /** Copies a message. Its attributes become headers, unless they could control Camel. */
  public static void copy(PubsubMessage from, Message to) {
    from.getAttributesMap()
        .forEach((name, value) -> {
          if (!ATTRIBUTES.applyFilterToExternalHeaders(name, value, to.getExchange())) {
            to.setHeader(name, value);
          }
        });
    to.setHeader(GooglePubsubConstants.ATTRIBUTES, from.getAttributesMap());
    to.setHeader(GooglePubsubConstants.MESSAGE_ID, from.getMessageId());
    to.setHeader(GooglePubsubConstants.PUBLISH_TIME, from.getPublishTime());
    if (!from.getOrderingKey().isEmpty()) {
      to.setHeader(GooglePubsubConstants.ORDERING_KEY, orderingKey(from));
    }
    to.setBody(from.getData().toByteArray());
  }

  /** Returns the attributes that a route has set, as headers or in Camel's header for them. */
  public static Map<String, String> attributes(Message from) {
    Map<Object, Object> headers = new HashMap<>(from.getHeaders());
    if (from.getHeader(GooglePubsubConstants.ATTRIBUTES) instanceof Map<?, ?> more) {
      headers.putAll(more);
    }
    Exchange exchange = from.getExchange();
    TypeConverter types = exchange.getContext().getTypeConverter();
    Map<String, String> attributes = new HashMap<>();
    headers.forEach((name, value) -> {
      if (value != null
          && !ATTRIBUTES.applyFilterToCamelHeaders(name.toString(), value, exchange)) {
        attributes.put(name.toString(), types.convertTo(String.class, exchange, value));
      }
    });
    return attributes;
  }

  public static boolean isPublished(String header) {
    return !ATTRIBUTES.applyFilterToCamelHeaders(header, "", null);
  }

  /** Returns the ordering key as PostgreSQL can store it, or null if the message has none. */
  public static String orderingKey(PubsubMessage message) {
    return message.getOrderingKey().isEmpty() ? null : message.getOrderingKey().replace('\0', ' ');
  }
}
