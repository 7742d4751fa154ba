package io.twinbox.receive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import io.twinbox.pubsub.JsonFields;
import io.twinbox.receive.ReceiveProperties.Attribute;
import io.twinbox.receive.Refusal.Reason;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Reads an event's key and attributes. Event ids depend on the keys, so they must never change. */
final class EventFields {

  private static final int MAX_KEY_BYTES = 10_000;
  private static final int MAX_ATTRIBUTE_BYTES = 1_024;
  private static final Escaper ESCAPER = new PercentEscaper("-._~/", false);

  /** Marks a field that cannot be read as text. No event is stored with this value. */
  private static final String UNREADABLE = "\0";

  private final List<String> keyParts;
  private final List<Attribute> attributes;
  private final JsonFields json;

  EventFields(ReceiveProperties settings) {
    keyParts = settings.keyParts();
    attributes = settings.attributeFields();
    json =
        new JsonFields(
            Stream.concat(keyParts.stream(), attributes.stream().map(Attribute::field)).toList());
  }

  /** Returns the values of all fields that the settings name. */
  Map<String, String> read(byte[] body, String webhookId) {
    Map<String, String> values =
        new HashMap<>(
            json.in("payload", new ByteArrayInputStream(body), UNREADABLE)
                .orElseGet(() -> Maps.toMap(json.fields(), _ -> UNREADABLE)));
    values.put(ReceiveProperties.WEBHOOK_ID, webhookId);
    return values;
  }

  String eventKey(Map<String, String> values) throws Refusal {
    StringJoiner key = new StringJoiner(":");
    for (String field : keyParts) {
      String part = values.get(field);
      if (part == null || part.isBlank() || part.equals(UNREADABLE)) {
        throw new Refusal(Reason.NO_KEY);
      }
      // Escape colons in the parts, so that different lists of parts never give the same key.
      key.add(keyParts.size() == 1 ? part : ESCAPER.escape(storable(part, MAX_KEY_BYTES)));
    }
    return storable(key.toString(), MAX_KEY_BYTES);
  }

  /** Returns them as JSON. A missing one is refused, because consumers might skip the event. */
  String attributes(Map<String, String> values) throws Refusal {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (Attribute attribute : attributes) {
      String value = values.getOrDefault(attribute.field(), "");
      if (!value.isEmpty()) {
        object.put(attribute.name(), storable(value, MAX_ATTRIBUTE_BYTES));
      } else if (!attribute.isOptional()) {
        throw new Refusal(Reason.NO_ATTRIBUTE);
      }
    }
    return object.toString();
  }

  /** The database would refuse such a value too, but would quote it in its own log. */
  private static String storable(String value, int maxBytes) throws Refusal {
    if (value.indexOf(0) >= 0
        || !UTF_8.newEncoder().canEncode(value)
        || value.getBytes(UTF_8).length > maxBytes) {
      throw new Refusal(Reason.UNUSABLE_VALUE);
    }
    return value;
  }
}
