package io.twinbox.expression;

import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Expression;
import org.apache.camel.language.simple.ast.OtherExpression;
import org.apache.camel.language.simple.ast.SimpleNode;
import org.apache.camel.language.simple.types.SimpleToken;
import org.apache.camel.support.ExpressionAdapter;
import org.apache.camel.util.ObjectHelper;

/** Camel's operator {@code ?:}, which fails where it would replace 0 or false by another value. */
public final class DefaultOperator extends OtherExpression {
  private DefaultOperator(SimpleToken token) {
    super(token);
  }

  /** Replaces Camel's operators, before a parser gives them their operands. */
  public static void useIn(List<SimpleNode> nodes) {
    nodes.replaceAll(node ->
        node instanceof OtherExpression other && other.getLeft() == null
            ? new DefaultOperator(node.getToken())
            : node);
  }

  private SimpleNode lastOperand() {
    return getLeft() instanceof OtherExpression chain ? chain.getRight() : getLeft();
  }

  @Override
  public Expression createExpression(CamelContext camel, String text) {
    Expression left = getLeft().createExpression(camel, text);
    Expression withDefault = super.createExpression(camel, text);
    return new ExpressionAdapter() {
      @Override
      public Object evaluate(Exchange exchange) {
        Object value = left.evaluate(exchange, Object.class);
        boolean isZeroOrFalse = Boolean.FALSE.equals(value) || Integer.valueOf(0).equals(value);
        if (!isZeroOrFalse && ObjectHelper.isNotEmpty(value)) {
          return value;
        }
        Object result = withDefault.evaluate(exchange, Object.class);
        String same = value instanceof Boolean ? "(?i)false" : "-?0+(\\.0*)?";
        if (isZeroOrFalse && !String.valueOf(result).matches(same)) {
          throw new IllegalArgumentException(
              "`?:` would replace %3$s in %1$s by the default. To keep it, write ${iif(%1$s != null,%1$s,%2$s)}. To replace it, write ${iif(%1$s != null && %1$s != %3$s,%1$s,%2$s)}"
                  .formatted(lastOperand(), getRight(), value));
        }
        return result;
      }

      @Override
      public String toString() {
        return DefaultOperator.this.toString();
      }
    };
  }
}
