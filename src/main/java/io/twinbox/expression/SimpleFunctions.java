package io.twinbox.expression;

import com.google.common.collect.ForwardingMap;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.CollectionExpressionBuilder;
import org.apache.camel.support.LanguageSupport;
import org.apache.camel.util.StringQuoteHelper;

/**
 * Adds the functions {@code minorUnits}, {@code html}, {@code xml} and {@code optional} to Camel's
 * Simple language, and allows {@code map} and {@code list} inside each other.
 *
 * <p>Camel's parser cannot do this: it splits arguments at every comma, even in a nested function,
 * and gives a custom function only one argument. But it looks each function up in a cache before
 * parsing it. So this class replaces that cache, and parses these functions itself.
 */
public final class SimpleFunctions extends ForwardingMap<String, Expression> {

  private static final String NAMES =
      "(map|list|minorUnits|html|xml|optional|"
          + Names.SETTING_PART
          + "|"
          + Names.FILE_PART
          + ")\\(";
  private static final Pattern USE = Pattern.compile("\\{" + NAMES);
  private static final Pattern CALL = Pattern.compile(NAMES + "(.+)\\)", Pattern.DOTALL);

  /** Characters to mask in a nested function call, so that the call stays a single argument. */
  private static final String SEPARATORS = ",'\"";

  private static final String MASKS = "\1\2\3";

  private final Map<String, Expression> functions = new ConcurrentHashMap<>();
  private final CamelContext camel;

  public SimpleFunctions(CamelContext camel) {
    this.camel = camel;
  }

  public static boolean areUsedIn(String text) {
    return USE.matcher(text).find();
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
    Matcher call = CALL.matcher(text.toString());
    if (call.matches()) {
      function = create(call.group(1), arguments(call.group(2)));
      function.init(camel);
      functions.put(call.group(), function);
    }
    return function;
  }

  private Expression create(String name, String[] arguments) {
    if (name.equals("list")) {
      return Texts.afterwards(
          CollectionExpressionBuilder.listExpression(arguments),
          (texts, list) -> texts.allowNulls(list, false));
    }
    if (name.matches("html|xml")) {
      Expression text = argument(String.join(",", arguments));
      return Texts.afterwards(
          Texts.wrap(text, exchange -> Objects.toString(text.evaluate(exchange, String.class), "")),
          (texts, markup) ->
              texts.trusted((String) markup, name.equals("xml") ? Format.XML : Format.HTML));
    }
    if (name.equals("optional")) {
      return Texts.afterwards(
          optional(String.join(",", arguments)), (texts, value) -> texts.allowNulls(value, true));
    }
    if (name.equals(Names.SETTING_PART) || name.equals(Names.FILE_PART)) {
      Expression value = argument(String.join(",", arguments));
      return Texts.wrap(
          value, exchange -> Names.asPart(name, value.evaluate(exchange, String.class)));
    }
    if (name.equals("map")) {
      if (arguments.length % 2 != 0) {
        throw new IllegalArgumentException("`map` needs a value for each name");
      }
      return Texts.afterwards(
          CollectionExpressionBuilder.mapExpression(arguments),
          (texts, map) -> texts.allowNulls(texts.readable(map), false));
    }
    if (arguments.length < 2) {
      throw new IllegalArgumentException(
          "`minorUnits` needs an amount and a currency: ${minorUnits(${body[total]}, EUR)}");
    }
    boolean isOptional = arguments[0].startsWith("${optional(");
    return new MinorUnits(
        argument(arguments[0]),
        argument(arguments[1]),
        List.of(arguments).subList(2, arguments.length),
        isOptional);
  }

  private Expression optional(String text) {
    Field field = Field.of(camel, text);
    if (!LanguageSupport.hasSimpleFunction(text)) {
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

  private static String[] arguments(String text) {
    char[] masked = text.toCharArray();
    int depth = 0;
    for (int i = 0; i < masked.length; i++) {
      if (text.startsWith("${", i)) {
        depth++;
      } else if (depth > 0 && masked[i] == '}') {
        depth--;
      } else if (depth > 0 && SEPARATORS.indexOf(masked[i]) >= 0) {
        masked[i] = MASKS.charAt(SEPARATORS.indexOf(masked[i]));
      }
    }
    return Arrays.stream(StringQuoteHelper.splitSafeQuote(new String(masked), ',', true, false))
        .map(argument -> argument.replace('\1', ',').replace('\2', '\'').replace('\3', '"'))
        .toArray(String[]::new);
  }
}
