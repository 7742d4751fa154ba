package io.twinbox.expression;

import static java.util.Map.entry;

import com.google.common.collect.ForwardingMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.camel.CamelContext;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.CollectionExpressionBuilder;
import org.apache.camel.util.StringHelper;

/**
 * Adds the functions {@code minorUnits}, {@code html}, {@code xml} and {@code optional} to Camel's
 * Simple language, and allows {@code map} and {@code list} inside each other.
 *
 * <p>Camel's parser cannot do this: it splits arguments at every comma, even in a nested function,
 * and gives a custom function only one argument. But it looks each function up in a cache before
 * parsing it. So this class replaces that cache, and parses these functions itself.
 */
public final class SimpleFunctions extends ForwardingMap<String, Expression> {

  /** Creates each function from the texts of its arguments. Some are only for {@link Guards}. */
  private static final Map<String, BiFunction<SimpleFunctions, String[], Expression>> FUNCTIONS =
      Map.ofEntries(
          entry("list", SimpleFunctions::list),
          entry("map", SimpleFunctions::map),
          entry("minorUnits", SimpleFunctions::minorUnits),
          entry("html", (it, text) -> it.markup(text, Format.HTML)),
          entry("xml", (it, text) -> it.markup(text, Format.XML)),
          entry(
              "optional",
              (it, field) ->
                  Texts.afterwards(
                      it.optional(String.join(",", field)),
                      (texts, value) -> texts.allowNulls(value, true))),
          entry(
              "settingPart", (it, value) -> it.ofValue(value, String.class, Guards::inSettingName)),
          entry("filePart", (it, value) -> it.ofValue(value, String.class, Guards::inFileName)),
          entry("isSet", (it, value) -> it.ofValue(value, Object.class, Guards::withOneReading)));

  private final Map<String, Expression> functions = new ConcurrentHashMap<>();
  private final CamelContext camel;

  public SimpleFunctions(CamelContext camel) {
    this.camel = camel;
  }

  static boolean areUsedIn(Expr expression) {
    return expression.has(FUNCTIONS.keySet().toArray(String[]::new));
  }

  @Override
  protected Map<String, Expression> delegate() {
    return functions;
  }

  @Override
  public Expression get(Object text) {
    Expression function = functions.get(text);
    if (function != null) {
      return function;
    }
    String call = text.toString();
    String name = StringHelper.before(call, "(", "");
    if (FUNCTIONS.containsKey(name) && call.endsWith(")") && !call.equals(name + "()")) {
      String inside = call.substring(name.length() + 1, call.length() - 1);
      function = FUNCTIONS.get(name).apply(this, ExprReader.split(inside));
      function.init(camel);
      functions.put(call, function);
    }
    return function;
  }

  private Expression list(String[] items) {
    return Texts.afterwards(
        CollectionExpressionBuilder.listExpression(items),
        (texts, list) -> texts.allowNulls(list, false));
  }

  private Expression map(String[] entries) {
    if (entries.length % 2 != 0) {
      throw new IllegalArgumentException("`map` needs a value for each name");
    }
    return Texts.afterwards(
        CollectionExpressionBuilder.mapExpression(entries),
        (texts, map) -> texts.allowNulls(texts.readable(map), false));
  }

  private Expression markup(String[] arguments, Format format) {
    Expression text = argument(String.join(",", arguments));
    return Texts.afterwards(
        Texts.wrap(text, exchange -> Objects.toString(text.evaluate(exchange, String.class), "")),
        (texts, markup) -> texts.trusted((String) markup, format));
  }

  private Expression minorUnits(String[] arguments) {
    if (arguments.length < 2) {
      throw new IllegalArgumentException(
          "`minorUnits` needs an amount and a currency: ${minorUnits(${body[total]}, EUR)}");
    }
    return new MinorUnits(
        argument(arguments[0]),
        argument(arguments[1]),
        List.of(arguments).subList(2, arguments.length),
        Expr.of(arguments[0]).is("optional"));
  }

  /** Creates a function of one value, which may be null. */
  private <T> Expression ofValue(String[] arguments, Class<T> type, Function<T, Object> function) {
    Expression value = argument(String.join(",", arguments));
    return Texts.wrap(value, exchange -> function.apply(value.evaluate(exchange, type)));
  }

  private Expression optional(String text) {
    Field field = Field.of(Expr.of(text).pieces().getFirst());
    if (Expr.of(text) instanceof Expr.Text) {
      throw new IllegalArgumentException("`optional` needs a field: ${optional(${body[note]})}");
    }
    Expression value = argument(text);

    return Texts.wrap(
        value,
        exchange -> {
          // Do not let Camel convert a null, which ${boolean:…} would turn into false.
          return field != null && field.absence(exchange) != null
              ? null
              : Absent.allowedIn(() -> value.evaluate(exchange, Object.class));
        });
  }

  private Expression argument(String text) {
    Expression argument = camel.resolveLanguage("simple").createExpression(text);
    argument.init(camel);
    return argument;
  }
}
