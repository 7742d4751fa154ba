package io.twinbox.expression;

import com.google.common.collect.MapMaker;
import io.twinbox.expression.Piece.Draft;
import io.twinbox.expression.Piece.Encoded;
import io.twinbox.expression.Piece.Escaped;
import io.twinbox.expression.Piece.Own;
import io.twinbox.expression.Piece.Value;
import java.util.Collection;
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
 * Remembers which parts of a rendered template are inserted values, so that they can be escaped
 * later. Route steps still see ordinary strings. Each string is recognised by object identity, so a
 * copy of it loses this information.
 */
public final class Texts {

  /**
   * Matches the names of headers and fields that hold an idempotency key. Their values are escaped
   * as in older Twinbox versions, because a retry after an upgrade must send the same key.
   */
  public static final Pattern KEY_NAME = Pattern.compile("(?i)(?:idempoten[\\w-]*|request[-_]?id)");

  private static final Pattern ENCODED = Pattern.compile("[\\w.*-]*+[+%][\\w.*+%-]*");

  private static final Pattern OWN_HOST = Pattern.compile("https?://[^/?_]+([/?]|$)");
  private static final String PROPERTY = "callTexts";

  private final Map<Object, Piece> known = new MapMaker().weakKeys().makeMap();

  /**
   * The results of `optional` (true), and of `map` and `list`, which check their values (false).
   */
  private final Map<Object, Boolean> withNulls = new MapMaker().weakKeys().makeMap();

  private boolean buildsKey;

  private Texts() {}

  /** Enables escaping for an exchange. Only calls use it: a handler stores its text unescaped. */
  public static void turnOn(Exchange exchange) {
    exchange.setProperty(PROPERTY, new Texts());
  }

  /** Returns the Texts of the call route that the exchange is running, or null outside a call. */
  public static Texts of(Exchange exchange) {
    return (Texts) exchange.getProperty(PROPERTY);
  }

  public static Expression afterwards(Expression original, BiFunction<Texts, Object, ?> function) {
    return wrap(
        original,
        exchange -> {
          Object result = original.evaluate(exchange, Object.class);
          return of(exchange) == null ? result : function.apply(of(exchange), result);
        });
  }

  /**
   * Keeps JSON unescaped and numbers unformatted while an expression builds an idempotency key. A
   * retry after an upgrade must send the same key as before.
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

  /**
   * Makes an expression escape inserted values even in a handler, where escaping is normally off.
   * This is needed when the handler and the call share a route.
   */
  @SuppressWarnings("ReferenceEquality") // Asks whether the exchange was copied.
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

  public static Expression wrap(Expression original, Function<Exchange, Object> evaluation) {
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

  /** Returns the literal and inserted parts of a rendered template, or null for other values. */
  Piece find(Object value) {
    return value == null ? null : known.get(value);
  }

  /** Marks a map or a list whose nulls may be left out, and optionally those nested in it. */
  Object allowNulls(Object value, boolean alsoNested) {
    if (value instanceof Map || value instanceof Collection) {
      withNulls.put(value, alsoNested);
    }
    return value;
  }

  public boolean isOptional(Object value) {
    return withNulls.getOrDefault(value, false);
  }

  public boolean hasOwnNulls(Object value) {
    return withNulls.containsKey(value);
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
   * Renders a template. JSON, XML and HTML are escaped now, so that later steps can sign or parse
   * the final text. Other text is escaped when it is sent, because its format is unknown until
   * then.
   */
  String join(List<Piece> pieces) {
    String outline = Piece.outlineOf(pieces);
    if (Json.is(outline) && !buildsKey) {
      return remember(Format.JSON.write(pieces));
    }
    if (Xml.is(outline) && !buildsKey) {
      return remember(Format.XML.write(pieces));
    }
    return remember(Html.isWhole(outline) ? Format.HTML.write(pieces) : new Draft(pieces));
  }

  /** Throws if a value is an object, which would be sent as {street=Main 1, city=Bonn}. */
  static void requireText(Object value, String name) {
    switch (value) {
      case Map<?, ?> _ ->
          throw new IllegalArgumentException(
              "The request was not sent, because %s is an object, and text is needed there. Insert its fields one by one. In JSON, leave out the quotes around it. To keep it for later steps, use a variable"
                  .formatted(name.isEmpty() ? "the body" : name));
      case Collection<?> items -> items.forEach(item -> requireText(item, name));
      case Draft draft -> requireText(draft.pieces(), name);
      case Value inserted -> requireText(inserted.object(), name);
      case null, default -> {}
    }
  }

  /** Throws if a header is an object, or a template into which one was inserted. */
  public void requireTextIn(String header, Object value) {
    requireText(value instanceof String ? find(value) : value, "the header " + header);
  }

  /** Returns whether an inserted value decides the host of this URL, which may be null. */
  public boolean choosesHost(Object url) {
    Piece piece = find(url);
    return url != null && (piece == null || !OWN_HOST.matcher(piece.outline()).lookingAt());
  }

  /** Marks a string as written by the route's author, so that it is trusted and not escaped. */
  public Object own(Object constant) {
    return constant instanceof String text && find(text) == null
        ? join(List.of(new Own(text)))
        : constant;
  }

  String trusted(String markup, Format format) {
    return remember(new Escaped(markup, format == Format.HTML ? Html.ANY : Xml.ANY, format));
  }

  /** Marks a string as already URL-encoded, so that templates do not encode it twice. */
  public Object encoded(Object value) {
    return value instanceof String text && ENCODED.matcher(text).matches()
        ? remember(new Encoded(text))
        : value;
  }

  /** Marks a string that is used outside a template, so that it is escaped in a request too. */
  public Object alone(Object value) {
    if (!(value instanceof String text)) {
      return value;
    }
    Piece piece = known.getOrDefault(text, new Value(text, text));
    return remember(new Draft(List.of(piece)));
  }

  /**
   * Escapes the values that were inserted into a template, for use in a URL or a request body.
   *
   * @param formatOf picks the format from the template's literal text, or null for plain text
   */
  public Object escape(Object value, Function<String, Format> formatOf) {
    if (!(find(value) instanceof Draft draft)) {
      return value;
    }
    Format format = formatOf.apply(draft.outline());
    return format == null ? readable(value) : remember(format.write(draft.pieces()));
  }

  /** Rewrites numbers such as 1E+3 as 1000, in a rendered template or in a map's values. */
  Object readable(Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<Object, Object> fields = new LinkedHashMap<>(map);
      fields.replaceAll((name, field) ->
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
