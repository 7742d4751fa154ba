package io.twinbox.expression;

import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.language.simple.SimpleExpressionParser;
import org.apache.camel.language.simple.ast.SimpleNode;

/** Parses a Simple expression with Twinbox's functions and its operator {@code ?:}. */
public class ExpressionParser extends SimpleExpressionParser {
  public ExpressionParser(CamelContext camel, String text) {
    super(camel, text, true, new SimpleFunctions(camel));
  }

  @Override
  protected void prepareOtherExpressions(List<SimpleNode> parsed) {
    DefaultOperator.useIn(parsed);
    super.prepareOtherExpressions(parsed);
  }
}
