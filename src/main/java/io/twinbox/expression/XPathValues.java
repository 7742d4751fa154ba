package io.twinbox.expression;

import com.google.common.primitives.Primitives;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.RuntimeCamelException;
import org.apache.camel.model.language.XPathExpression;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/** Makes an XPath without a match null. Camel would return an empty text or list. */
public final class XPathValues {

  private XPathValues() {}

  public static Expression orNull(CamelContext camel, XPathExpression written, Expression xpath) {
    Expression count = inFunction("count", written, camel);
    Expression text = inFunction("string", written, camel);
    return Texts.wrap(
        xpath,
        exchange -> {
          Object value = xpath.evaluate(exchange, Object.class);
          if (value instanceof Boolean hasMatch) {
            if (hasMatch
                && text.evaluate(exchange, String.class).strip().equalsIgnoreCase("false")) {
              throw new IllegalArgumentException(
                  "The XPath matches the text `false`, which Camel would read as true. Write PATH = 'true', or count(PATH) > 0");
            }
            return value;
          }
          int matches =
              value instanceof NodeList nodes ? nodes.getLength() : matches(count, exchange);
          if (matches == 0) {
            return null;
          }
          if (matches > 1 && !(value instanceof NodeList)) {
            throw several();
          }
          if (value instanceof Double number && number.isNaN()) {
            throw new IllegalArgumentException("The XPath's result is not a number");
          }
          return value;
        });
  }

  /** Camel would keep only the first of several matches, or join their texts. */
  public static IllegalArgumentException several() {
    return new IllegalArgumentException(
        "An XPath has several matches, but one value is needed. Use a `split`, sum(PATH), or (PATH)[1] for the first");
  }

  /** Fails if Camel would join several matches, as it does to make 1020 of 10 and 20. */
  static void requireOne(Object value, Class<?> type) {
    // A single element is a NodeList too, of its children. Several elements make valid XML.
    if (value instanceof NodeList nodes
        && !(value instanceof Node)
        && nodes.getLength() > 1
        && (Number.class.isAssignableFrom(Primitives.wrap(type))
            || (type == String.class && !(nodes.item(0) instanceof Element)))) {
      throw several();
    }
  }

  private static int matches(Expression count, Exchange exchange) {
    try {
      return count.evaluate(exchange, Integer.class);
    } catch (RuntimeCamelException e) {
      // A function such as sum() selects no nodes, and has one result.
      return 1;
    }
  }

  private static Expression inFunction(String name, XPathExpression written, CamelContext camel) {
    XPathExpression call = (XPathExpression) written.copyDefinition();
    call.setExpression("%s(%s)".formatted(name, written.getExpression().strip()));
    call.setResultType(String.class);
    call.setResultQName("STRING");
    Expression expression = call.createExpression(camel);
    expression.init(camel);
    return expression;
  }
}
