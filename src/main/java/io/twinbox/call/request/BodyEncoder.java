package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.twinbox.expression.Texts;
import io.twinbox.expression.Xml;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.hc.core5.http.ContentType;

public final class BodyEncoder {

  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();

  /** Numbers with a larger exponent are not written out in full, as they could fill the heap. */
  private static final int MAX_SCALE = 100;

  private static final String NULL_IN_FORM =
      "The request was not sent, because its form would leave out a field that is null. Fix the data first. If a field may be absent, list the fields in `map`, with `optional` around that one. Only if all may be absent, set the body to ${optional(${body})}";

  private BodyEncoder() {}

  public static boolean isForm(String contentType) {
    return contentType != null
        && contentType.toLowerCase(Locale.ROOT).startsWith("application/x-www-form-urlencoded");
  }

  /** Writes a map or a list as JSON or a form, and text in the charset that it declares. */
  static Object encode(Object body, String contentType) {
    ContentType type = ContentType.parseLenient(contentType);
    Charset declared = type == null ? null : type.getCharset();
    if (body instanceof String text
        && isForm(contentType)
        && declared != null
        && !declared.equals(UTF_8)
        && text.matches("(?s).*%[C-F]\\w%[89AB].*")) {
      throw new IllegalArgumentException(
          "The request was not sent, because a form template is encoded in UTF-8. For %s, build the form with `map`"
              .formatted(declared));
    }
    if (!(body instanceof Map || body instanceof Collection)) {
      return body instanceof String text
          ? encode(text, declared == null ? Xml.charsetOf(text) : declared)
          : body;
    }
    if (!isForm(contentType)) {
      return encode(toJson(body), declared);
    }
    Charset charset = declared == null ? UTF_8 : declared;
    StringJoiner form = new StringJoiner("&");
    fields(body)
        .forEach((name, value) -> {
          if (value != null) {
            requireEncodable(name + value, charset);
            form.add(URLEncoder.encode(name, charset) + "=" + URLEncoder.encode(value, charset));
          }
        });
    return form.toString().getBytes(UTF_8);
  }

  private static Object encode(String text, Charset charset) {
    if (charset == null || charset.equals(UTF_8)) {
      return text;
    }
    requireEncodable(text, charset);
    return text.getBytes(charset);
  }

  private static void requireEncodable(String text, Charset charset) {
    if (!charset.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "The request was not sent, because its body has a character that %s lacks"
              .formatted(charset));
    }
  }

  static String toJson(Object body) {
    return JSON.valueToTree(body).toString();
  }

  /** A form cannot say null, and without its amount, a refund is usually a full one. */
  static void requireValues(Object body, Texts texts) {
    Collection<?> values =
        body instanceof Map<?, ?> map
            ? map.values()
            : body instanceof Collection<?> list ? list : List.of();
    for (Object value : texts.isOptional(body) ? List.of() : values) {
      if (value == null && !texts.hasOwnNulls(body)) {
        throw new IllegalArgumentException(NULL_IN_FORM);
      }
      requireValues(value, texts);
    }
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
