package io.twinbox.route;

import io.twinbox.expression.Expr;
import io.twinbox.route.camel.Steps;
import java.util.Set;
import org.apache.camel.CamelContext;
import org.apache.camel.model.AggregationStrategyAwareDefinition;
import org.apache.camel.model.ProcessorDefinition;

/** Recognises the steps that can run a project's Java code, which can use any table. */
final class JavaSteps {

  private static final Set<String> WITHOUT_JAVA =
      RouteFile.words(
          "constant exchangeProperty header jq jsonpath simple tokenize variable xpath xquery xtokenize");

  private JavaSteps() {}

  static boolean runsJava(ProcessorDefinition<?> step, CamelContext camel) {
    String uri = Steps.name(Steps.uri(step), camel);
    return Set.of("bean", "process").contains(step.getShortName())
        || uri.startsWith("bean")
        || uri.startsWith("class")
        || (step instanceof AggregationStrategyAwareDefinition<?> parts
            && (parts.getAggregationStrategyBean() != null
                || parts.getAggregationStrategyRef() != null))
        || namesBean(step.getLabel())
        || Steps.expressions(step).stream()
            .anyMatch(it -> !WITHOUT_JAVA.contains(it.getLanguage()) || namesBean(Steps.text(it)));
  }

  /** Returns whether a text has one of the functions by which Simple reaches a bean. */
  static boolean namesBean(String text) {
    return Expr.of(text).has("bean", "ref", "function", "camelContext", "exchange");
  }
}
