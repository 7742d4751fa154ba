package io.twinbox.handler.template;

import com.google.common.collect.MapMaker;
import io.twinbox.handler.template.Piece.Draft;
import io.twinbox.handler.template.Piece.Encoded;
import io.twinbox.handler.template.Piece.Escaped;
import io.twinbox.handler.template.Piece.Own;
import io.twinbox.handler.template.Piece.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.support.ExpressionAdapter;

/**
 * The strings that one call's templates have made, with their pieces. It knows them by identity, so
 * they are plain strings to every step, and keep their pieces in any variable, header or map.
 */
public final class Texts {

  /** What services call an idempotency key. A key must never change, so it gets no new escaping. */
  public static final Pattern KEY_NAME = Pattern.compile("(?i)(?:idempoten[\\w-]*|request[-_]?id)");

  /** Matches a value that URLEncoder has changed. */
  private static final Pattern ENCODED = Pattern.compile("[\\w.*-]*+[+%][\\w.*+%-]*");

  private static final String PROPERTY = "callTexts";

  private final Map<Object, Piece> known = new MapMaker().weakKeys().makeMap();
  private boolean buildsKey;
  private boolean requiresFields;
  private String missingField;

  private Texts() {}

  /** Only a call escapes values. What a handler stores stays as the route has written it. */
  public static void turnOn(Exchange exchange) {
    exchange.setProperty(PROPERTY, new Texts());
  }

  /** Returns null outside a call. */
  public static Texts of(Exchange exchange) {
    return (Texts) exchange.getProperty(PROPERTY);
  }

  /** Returns an expression that, in a call, passes the original's result through the function. */
  public static Expression afterwards(Expression original, BiFunction<Texts, Object, ?> function) {
    return wrap(
        original,
        exchange -> {
          Object result = original.evaluate(exchange, Object.class);
          return of(exchange) == null ? result : function.apply(of(exchange), result);
        });
  }

  /**
   * A key is made of the result, so its JSON is not escaped yet, and its numbers keep exponents.
   */
  public static Expression forKey(Expression original) {
    return wrap(
        original,
        exchange -> {
          Texts texts = Objects.requireNonNullElseGet(of(exchange), Texts::new);
          texts.buildsKey = true;
          try {
            return original.evaluate(exchange, Object.class);
          } finally {
            texts.buildsKey = false;
          }
        });
  }

  /** Returns an expression that also escapes values when a handler shares its route. */
  public static Expression evenInHandler(Expression original) {
    return wrap(
        original,
        exchange -> {
          Exchange call = of(exchange) == null ? exchange.copy() : exchange;
          if (call != exchange) {
            turnOn(call);
          }
          return original.evaluate(call, Object.class);
        });
  }

  static Expression wrap(Expression original, Function<Exchange, Object> evaluation) {
    return new ExpressionAdapter() {
      @Override
      public void init(CamelContext camel) {
        original.init(camel);
      }

      @Override
      public Object evaluate(Exchange exchange) {
        return evaluation.apply(exchange);
      }

      @Override
      public String toString() {
        return original.toString();
      }
    };
  }

  /** Returns null for anything that no template has made. */
  Piece find(Object value) {
    return value == null ? null : known.get(value);
  }

  /** Notes missing fields until the returned action is run. */
  public Runnable requireFields() {
    requiresFields = true;
    return () -> requiresFields = false;
  }

  void noteIfMissing(Field field, Exchange exchange) {
    if (requiresFields && missingField == null && field != null && field.isMissing(exchange)) {
      missingField = field.source();
    }
  }

  /** Returns the function that has read the first missing field, or null. */
  public String missingField() {
    return missingField;
  }

  boolean buildsKey() {
    return buildsKey;
  }

  boolean isJson(Object value) {
    return find(value) instanceof Escaped escaped && escaped.format() == Format.JSON;
  }

  private String remember(Piece piece) {
    String copy = new String(piece.text().toCharArray());
    known.put(copy, piece);
    return copy;
  }

  /**
   * Returns a template's result. JSON and HTML are escaped at once, so that any step may sign,
   * parse or encode them. Other text waits until its use shows its format.
   */
  String join(List<Piece> pieces) {
    String outline = Piece.outlineOf(pieces);
    if (Json.is(outline) && !buildsKey) {
      return remember(Format.JSON.write(pieces));
    }
    return remember(Html.isWhole(outline) ? Format.HTML.write(pieces) : new Draft(pieces));
  }

  /** Makes a string count as the route's own text. */
  public Object own(Object constant) {
    return constant instanceof String text && find(text) == null
        ? join(List.of(new Own(text)))
        : constant;
  }

  String html(String text) {
    return remember(new Escaped(text, Html.ANY, Format.HTML));
  }

  /** Keeps a result of URLEncoder from being encoded again. */
  public Object encoded(Object value) {
    return value instanceof String text && ENCODED.matcher(text).matches()
        ? remember(new Encoded(text))
        : value;
  }

  /** Makes a string count as a template that consists of it. */
  public Object alone(Object value) {
    if (!(value instanceof String text)) {
      return value;
    }
    Piece piece = known.getOrDefault(text, new Value(text, text, "a value"));
    return remember(new Draft(List.of(piece)));
  }

  /**
   * Escapes what a template has made for its use.
   *
   * @param formatOf gets the outline, and returns null for plain text
   */
  public Object escape(Object value, Function<String, Format> formatOf) {
    if (!(find(value) instanceof Draft draft)) {
      return value;
    }
    Format format = formatOf.apply(draft.outline());
    return format == null ? readable(value) : remember(format.write(draft.pieces()));
  }

  /** Writes out the numbers in a template's result, also in the fields of a map. */
  Object readable(Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<Object, Object> fields = new LinkedHashMap<>(map);
      fields.replaceAll(
          (name, field) ->
              field instanceof String && !KEY_NAME.matcher(name.toString()).find()
                  ? readable(field)
                  : field);
      return fields;
    }
    if (!(find(value) instanceof Draft draft)) {
      return value;
    }
    String copy = new String(draft.readable().toCharArray());
    known.put(copy, draft);
    return copy;
  }
}
