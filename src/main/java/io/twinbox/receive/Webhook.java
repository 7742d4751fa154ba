package io.twinbox.receive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import io.twinbox.pubsub.JsonFields;
import io.twinbox.receive.Refusal.Reason;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What a signed request says about its event.
 *
 * @param attributes a JSON object
 */
record Webhook(String eventKey, String attributes) {

  private static final int MAX_KEY_BYTES = 10_000;
  private static final int MAX_ATTRIBUTE_BYTES = 1_024;
  private static final Escaper ESCAPER = new PercentEscaper("-._~/", false);

  /** Reads the fields that the settings name. Event ids depend on it, so it must never change. */
  static Webhook read(ReceiveProperties settings, byte[] body, String webhookId) throws Refusal {
    List<String> fields = new ArrayList<>(settings.keyParts());
    settings.attributeFields().forEach(attribute -> fields.add(attribute[1]));
    Map<String, String> values =
        new HashMap<>(new JsonFields(fields).in("payload", new ByteArrayInputStream(body)));
    values.put(ReceiveProperties.WEBHOOK_ID, webhookId);

    List<String> parts = new ArrayList<>();
    for (String field : settings.keyParts()) {
      String part = values.get(field);
      if (part == null || part.isBlank()) {
        throw new Refusal(Reason.NO_KEY);
      }
      parts.add(storable(part, MAX_KEY_BYTES));
    }
    // Escape colons in the parts, so that different lists of parts never give the same key.
    String key =
        parts.size() == 1
            ? parts.getFirst()
            : parts.stream().map(ESCAPER::escape).collect(Collectors.joining(":"));

    ObjectNode attributes = JsonNodeFactory.instance.objectNode();
    for (String[] attribute : settings.attributeFields()) {
      String value = values.getOrDefault(attribute[1], "");
      if (!value.isEmpty()) {
        attributes.put(attribute[0], storable(value, MAX_ATTRIBUTE_BYTES));
      }
    }
    return new Webhook(storable(key, MAX_KEY_BYTES), attributes.toString());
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
