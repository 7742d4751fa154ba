package io.twinbox.pubsub;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads a few values of a JSON document as they are written. Keys of messages are made of them, so
 * the result must never change.
 *
 * @param fields such as payload.customer.id, where payload is the name of the document
 */
public record JsonFields(List<String> fields) {

  /** The limit applies to these fields. All other strings are skipped without being read. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(100_000).build())
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .build();

  /** Returns none unless it is one JSON document: a second would have its own identity. */
  public Map<String, String> in(String name, InputStream document) {
    Map<String, String> values = new HashMap<>();
    try (JsonParser json = JSON.createParser(document)) {
      read(json, name, values);
      return json.nextToken() == null ? values : Map.of();
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** Reads the next value, which is at this path. A field that occurs twice counts as empty. */
  private void read(JsonParser json, String path, Map<String, String> values) throws IOException {
    JsonToken token = json.nextToken();
    if (fields.contains(path)) {
      boolean usable = token.isScalarValue() && token != JsonToken.VALUE_NULL;
      values.merge(path, usable ? json.getText() : "", (first, second) -> "");
    }
    if (token == JsonToken.START_OBJECT
        && fields.stream().anyMatch(field -> field.startsWith(path + "."))) {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        read(json, path + "." + json.currentName(), values);
      }
    } else {
      json.skipChildren();
    }
  }
}
