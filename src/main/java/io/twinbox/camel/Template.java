package io.twinbox.camel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.SimpleExpressionParser;
import org.apache.camel.language.simple.ast.LiteralNode;
import org.apache.camel.language.simple.ast.SimpleNode;
import org.apache.camel.model.language.SimpleExpression;
import org.apache.camel.support.ExpressionAdapter;

/**
 * A simple expression whose values are escaped, so that they cannot change the text around them.
 */
public final class Template extends SimpleExpression {

  /**
   * Values that come from the route or its settings instead of the message. They are not escaped.
   */
  private static final Pattern TRUSTED =
      Pattern.compile("\\$\\{(properties:|env[.:]|sys(env)?[.:]|headers?[.:\\[]CamelHttp)");

  /** Matches a value that URLEncoder has changed. */
  private static final Pattern ENCODED = Pattern.compile("[\\w.*-]*+[+%][\\w.*+%-]*");

  /**
   * @param escaper gets the text before a value, with "_" for earlier values, and returns how to
   *     escape it
   * @param isEncoded gets a value's expression, and tells whether the route has already encoded it
   */
  public Template(
      CamelContext camel,
      String text,
      Function<String, UnaryOperator<String>> escaper,
      Predicate<String> isEncoded) {
    super(text);
    String resolved = camel.resolvePropertyPlaceholders(text).trim();
    setExpressionValue(new Parser(camel, resolved, escaper, isEncoded).parseExpression());
  }

  private static final class Parser extends SimpleExpressionParser {

    private final Function<String, UnaryOperator<String>> escaper;
    private final Predicate<String> isEncoded;

    Parser(
        CamelContext camel,
        String text,
        Function<String, UnaryOperator<String>> escaper,
        Predicate<String> isEncoded) {
      super(camel, text, true, new SimpleFunctions(camel));
      this.escaper = escaper;
      this.isEncoded = isEncoded;
    }

    @Override
    protected Expression doParseExpression() {
      List<Function<Exchange, String>> parts = new ArrayList<>();
      StringBuilder before = new StringBuilder();
      for (SimpleNode node : nodes) {
        Expression part = node.createExpression(camelContext, expression);
        part.init(camelContext);
        UnaryOperator<String> escape =
            node instanceof LiteralNode || TRUSTED.matcher(node.toString()).lookingAt()
                ? UnaryOperator.identity()
                : escaper.apply(before.toString());
        boolean encoded = isEncoded.test(node.toString());
        before.append(node instanceof LiteralNode literal ? literal.getText() : "_");
        parts.add(
            exchange -> {
              String value = part.evaluate(exchange, String.class);
              if (encoded && value != null && ENCODED.matcher(value).matches()) {
                return value;
              }
              return value == null && nodes.size() == 1
                  ? null
                  : escape.apply(value == null ? "" : value);
            });
      }
      return new ExpressionAdapter() {
        @Override
        public Object evaluate(Exchange exchange) {
          if (parts.size() == 1) {
            return parts.get(0).apply(exchange);
          }
          StringBuilder text = new StringBuilder();
          parts.forEach(part -> text.append(part.apply(exchange)));
          return text.toString();
        }

        @Override
        public String toString() {
          return expression;
        }
      };
    }
  }
}
