package io.twinbox.call.walk;

import io.twinbox.errors.Finding;
import io.twinbox.expression.MinorUnits;
import io.twinbox.expression.Names;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;

/** Finds the mistakes in a call that arise from several steps together. */
public final class CallCheck {

  private static final Pattern DISPUTED_CURRENCY =
      Pattern.compile(
          "minorUnits\\((?:%s|[^,])*+,\\s*'?(?i:%s)'?\\s*\\)"
              .formatted(Names.FUNCTION, String.join("|", MinorUnits.DISPUTED)));

  private CallCheck() {}

  /** Requires that each step is valid by itself, and that its template file has been read. */
  public static List<Finding> find(
      CamelContext camel, List<RouteDefinition> handler, List<RouteDefinition> call) {
    List<ProcessorDefinition<?>> steps = Steps.of(call);
    List<Finding> mistakes = new ArrayList<>(KeyCheck.find(camel, call));
    mistakes.addAll(new CarriedOver(camel).find(steps));
    mistakes.addAll(new TemplateCheck(camel, steps).find());
    mistakes.addAll(new CredentialReads(camel, steps).find());
    steps.stream()
        .filter(step -> lacksDecimals(step, camel))
        .map(step ->
            Finding.at(
                step,
                "providers differ in the decimals of this currency, so the amount could be off by a factor of 100",
                "Give `minorUnits` your provider's decimals in place of the currency (docs/write-a-request.md#amounts)."))
        .forEach(mistakes::add);
    UnconditionalCall.find(camel, handler, steps).ifPresent(mistakes::add);
    return mistakes;
  }

  private static boolean lacksDecimals(ProcessorDefinition<?> step, CamelContext camel) {
    return Steps.expressions(step).stream()
        .anyMatch(value ->
            DISPUTED_CURRENCY.matcher(camel.resolvePropertyPlaceholders(Steps.text(value))).find());
  }
}
