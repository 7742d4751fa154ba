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
import java.util.Optional;

/**
 * Extracts fields from a JSON document, exactly as they are written. Message keys for deduplication
 * are built from the values, so the results must never change between versions.
 *
 * @param fields dotted paths that start with the document's name, such as payload.customer.id
 */
public record JsonFields(List<String> fields) {

  /** Limits the length of the requested fields. Other strings in the JSON can have any length. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(100_000).build())
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .build();

  /**
   * Returns the fields' values, or an empty map if the input is not exactly one JSON document. With
   * several documents, two different messages that begin with the same document would get the same
   * key, and count as duplicates.
   */
  public Map<String, String> in(String name, InputStream document) {
    return in(name, document, "").orElse(Map.of());
  }

  /**
   * Returns the fields' values if the input is exactly one JSON document. A null is "".
   *
   * @param unusable the value of a field that is an object or a list, or is repeated
   */
  public Optional<Map<String, String>> in(String name, InputStream document, String unusable) {
    Map<String, String> values = new HashMap<>();
    try (JsonParser json = JSON.createParser(document)) {
      read(json, name, values, unusable);
      return json.nextToken() == null ? Optional.of(values) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Collects the wanted fields from the next JSON value. */
  private void read(JsonParser json, String path, Map<String, String> values, String unusable)
      throws IOException {
    JsonToken token = json.nextToken();
    if (fields.contains(path)) {
      String value = token == JsonToken.VALUE_NULL ? "" : json.getText();
      values.merge(path, token.isScalarValue() ? value : unusable, (_, _) -> unusable);
    }
    if (token == JsonToken.START_OBJECT
        && fields.stream().anyMatch(field -> field.startsWith(path + "."))) {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        read(json, path + "." + json.currentName(), values, unusable);
      }
    } else {
      json.skipChildren();
    }
  }
}
