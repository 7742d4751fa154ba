package io.twinbox.handler.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

public final class BodyEncoder {

  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();

  /** Numbers with a larger exponent are not written out in full, as they could fill the heap. */
  private static final int MAX_SCALE = 100;

  private BodyEncoder() {}

  public static boolean isForm(String contentType) {
    return contentType != null
        && contentType.toLowerCase(Locale.ROOT).startsWith("application/x-www-form-urlencoded");
  }

  static Object encode(Object body, String contentType) {
    if (!(body instanceof Map || body instanceof Collection)) {
      return body;
    }
    if (!isForm(contentType)) {
      return JSON.valueToTree(body).toString();
    }
    StringJoiner form = new StringJoiner("&");
    fields(body)
        .forEach(
            (name, value) -> {
              if (value != null) {
                form.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8));
              }
            });
    return form.toString().getBytes(UTF_8);
  }

  /** Flattens a map into form fields. Nested values get names such as {@code a[b][0]}. */
  public static Map<String, String> fields(Object body) {
    if (!(body instanceof Map)) {
      throw new IllegalArgumentException("A form needs a map as the body");
    }
    Map<String, String> fields = new LinkedHashMap<>();
    JSON.valueToTree(body).properties().forEach(f -> add(f.getKey(), f.getValue(), fields));
    return fields;
  }

  private static void add(String name, JsonNode value, Map<String, String> fields) {
    if (value.isObject()) {
      value.properties().forEach(f -> add(name + "[" + f.getKey() + "]", f.getValue(), fields));
    } else if (value.isArray()) {
      for (int i = 0; i < value.size(); i++) {
        add(name + "[" + i + "]", value.get(i), fields);
      }
    } else if (value.isNumber() && Math.abs(value.decimalValue().scale()) < MAX_SCALE) {
      fields.put(name, value.decimalValue().toPlainString());
    } else {
      fields.put(name, value.isNull() ? null : value.asText());
    }
  }
}
