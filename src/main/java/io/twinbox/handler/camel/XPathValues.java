package io.twinbox.handler.camel;

import io.twinbox.handler.template.Texts;
import java.util.Set;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.RuntimeCamelException;
import org.apache.camel.model.language.XPathExpression;
import org.w3c.dom.NodeList;

/** Makes an XPath without a match null. Camel would return an empty text or list. */
public final class XPathValues {
  private static final String NO_MATCH = "twinboxNoMatch";

  private static final Set<String> EMPTY = Set.of("", "NaN", "null");

  private XPathValues() {}

  public static Expression orNull(CamelContext camel, XPathExpression written, Expression xpath) {
    XPathExpression counting = (XPathExpression) written.copyDefinition();
    counting.setExpression("count(%s)".formatted(Steps.text(written)));
    counting.setResultType(String.class);
    counting.setResultQName("STRING");
    Expression count = counting.createExpression(camel);
    count.init(camel);
    return Texts.wrap(
        xpath,
        exchange -> {
          Object value = xpath.evaluate(exchange, Object.class);
          boolean isEmpty =
              value instanceof NodeList nodes
                  ? nodes.getLength() == 0
                  : EMPTY.contains(String.valueOf(value));
          if (isEmpty && matchesNothing(count, exchange)) {
            exchange.setProperty(NO_MATCH, true);
            return null;
          }
          if (value instanceof Double number && number.isNaN()) {
            throw new IllegalArgumentException("The XPath's result is not a number");
          }
          return value;
        });
  }

  private static boolean matchesNothing(Expression count, Exchange exchange) {
    try {
      return "0".equals(count.evaluate(exchange, String.class));
    } catch (RuntimeCamelException e) {
      // A function such as sum() selects no nodes. Any other error recurs in the XPath itself.
      return false;
    }
  }

  static boolean hadNoMatch(Exchange exchange) {
    return exchange.getProperty(NO_MATCH) != null;
  }
}
