package io.twinbox.expression;

import com.google.common.collect.Iterables;
import io.twinbox.expression.Absent.Reason;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.SimpleExpressionParser;
import org.apache.camel.support.builder.ExpressionBuilder;

/** A template's reference to a header or field, such as <code>${body[lines][0][sku]}</code>. */
record Field(String source, String rootName, Expression root, List<String> keys) {

  /** Matches a reference to a field, unless {@code ?:} follows and gives the field a default. */
  private static final Pattern PATH =
      Pattern.compile(
          "(?U)\\$\\{(?:(?:int|integer|long|boolean|string):)?(body|(?:header|variable|exchangeProperty)s?[.:][\\w-]+)((?:\\??(?:\\[[^\\]$]+]|\\.get\\([^)$]+\\)))+|(?=}))[^{}]*}(?!.* \\?: )");

  private static final String HEADERS = "headers";

  private static final Pattern HEADER =
      Pattern.compile("(?U)\\$\\{headers?[.:]([\\w-]+)}(?!.* \\?: )");

  private static final Pattern KEY =
      Pattern.compile("(?:\\[|\\.get\\()['\"]?(.*?)['\"]?[\\])](?=[?.\\[]|$)");

  /** Returns the field that a function reads first, or null. A ternary's condition is no field. */
  static Field of(CamelContext camel, String function) {
    if (function.contains(" ? ")) {
      return null;
    }
    Matcher header = HEADER.matcher(function);
    if (header.lookingAt()) {
      return new Field(
          header.group(), HEADERS, ExpressionBuilder.headersExpression(), List.of(header.group(1)));
    }
    Matcher path = PATH.matcher(function);
    if (!path.lookingAt()) {
      return null;
    }
    // Use Camel's own parser, because a Template for the root would look for its own root again.
    Expression root =
        new SimpleExpressionParser(camel, "${" + path.group(1) + "}", true, null).parseExpression();
    root.init(camel);
    return new Field(
        path.group(),
        path.group(1),
        root,
        KEY.matcher(path.group(2)).results().map(key -> key.group(1)).toList());
  }

  /**
   * Returns why the field is absent, or null if it has a value. A list index that is out of range
   * is left for Camel to report.
   */
  Absent absence(Exchange exchange) {
    Object value = root.evaluate(exchange, Object.class);
    if (value == null) {
      return keys.isEmpty()
          ? Absent.storedIn(rootName, source, exchange)
          : new Absent(source, Reason.MISSING);
    }
    for (String key : keys) {
      if (value instanceof Map<?, ?> fields) {
        if (!fields.containsKey(key)) {
          return new Absent(source, Reason.MISSING);
        }
        value = fields.get(key);
      } else if (value instanceof List<?> items && key.matches("\\d{1,9}")) {
        value = Iterables.get(items, Integer.parseInt(key), "out of range");
      } else {
        break;
      }
    }
    if (value == null && rootName.equals(HEADERS)) {
      // A lookup that finds no row sets its outputHeader to null.
      return Absent.storedIn("header." + keys.get(0), source, exchange);
    }
    return value == null ? new Absent(source, Reason.NULL) : null;
  }
}
