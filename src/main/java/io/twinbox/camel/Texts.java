package io.twinbox.camel;

import com.google.common.collect.MapMaker;
import io.twinbox.camel.Piece.Kind;
import io.twinbox.camel.Piece.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.camel.Exchange;

/**
 * The strings that one call's templates have made, with their pieces. It knows them by identity, so
 * they are plain strings to every step, and keep their pieces in any variable, header or map.
 */
public final class Texts {

  /** What services call an idempotency key. */
  public static final Pattern KEY_NAME = Pattern.compile("(?i)(?:idempoten[\\w-]*|request[-_]?id)");

  /** Matches a value that URLEncoder has changed. */
  private static final Pattern ENCODED = Pattern.compile("[\\w.*-]*+[+%][\\w.*+%-]*");

  private static final String PROPERTY = "callTexts";

  private final Map<Object, Piece> known = new MapMaker().weakKeys().makeMap();

  private Texts() {}

  /** Only a call escapes values. What a handler stores stays as the route has written it. */
  public static void turnOn(Exchange exchange) {
    exchange.setProperty(PROPERTY, new Texts());
  }

  /** Returns null outside a call. */
  public static Texts of(Exchange exchange) {
    return (Texts) exchange.getProperty(PROPERTY);
  }

  /** Returns null for anything that no template has made. */
  Piece find(Object value) {
    return value == null ? null : known.get(value);
  }

  /** Returns a string that stands for the piece. */
  String remember(Piece piece) {
    String copy = new String(piece.raw().toCharArray());
    known.put(copy, piece);
    return copy;
  }

  /** Returns a string that counts as the route's own text. */
  public String own(String text) {
    return remember(Text.own(text));
  }

  /** As {@link #own}, for a string that may be known as HTML already. */
  public String constant(String text) {
    return find(text) == null ? own(text) : text;
  }

  /** Returns a string that is not encoded again. */
  public String encoded(String value) {
    return ENCODED.matcher(value).matches() ? remember(new Value(value, Kind.URL_ENCODED)) : value;
  }

  /** Returns the value, escaped in the format if a template has made it. */
  private Object write(Object value, Format format) {
    return find(value) instanceof Text text ? own(format.write(List.of(text))) : value;
  }

  /** Escapes a body if its beginning shows its format. The Content-Type may not be set yet. */
  public Object earlyBody(Object body, boolean mayBeForm) {
    Format format =
        find(body) instanceof Text text ? Format.ofStart(text.fullOutline(), mayBeForm) : null;
    return format == null ? body : write(body, format);
  }

  /** Returns a body as it is sent. */
  public Object body(Object body, String contentType) {
    if (!(find(body) instanceof Text text)) {
      return fields("", body);
    }
    Format format = Format.ofBody(text.fullOutline(), contentType);
    // The text may be in another format later.
    return format == Format.TEXT
        ? remember(new Text(text.pieces(), text.readable(), text.isEscaped()))
        : write(body, format);
  }

  /** Returns a header as it is sent. Any header may be an idempotency key, so only JSON changes. */
  public Object header(String name, Object value) {
    if (!(find(value) instanceof Text text) || text.isConstant() || KEY_NAME.matcher(name).find()) {
      return value;
    }
    Format format = Format.ofHeader(name);
    if (format != null) {
      return write(value, format);
    }
    return Json.isWhole(text.fullOutline()) ? write(value, Format.JSON) : value;
  }

  /** Makes the templates in a map or a list readable. If none changes, it is the same object. */
  Object fields(String name, Object value) {
    Object copy = value;
    if (value instanceof Map<?, ?> map) {
      Map<Object, Object> fields = new LinkedHashMap<>();
      map.forEach((key, field) -> fields.put(key, fields(String.valueOf(key), field)));
      copy = fields;
    } else if (value instanceof Collection<?> list) {
      List<Object> items = new ArrayList<>();
      list.forEach(item -> items.add(fields(name, item)));
      copy = items;
    } else if (find(value) instanceof Text text && !KEY_NAME.matcher(name).find()) {
      copy = text.readable();
    }
    return copy == null || copy.equals(value) ? value : copy;
  }
}
