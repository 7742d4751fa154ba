package io.twinbox.handler.check;

import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import java.util.ArrayList;
import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;

/** Finds the mistakes in a call that arise from several steps together. */
public final class CallCheck {

  private CallCheck() {}

  /** Requires that each step is valid by itself, and that its template file has been read. */
  public static List<Finding> find(
      CamelContext camel, List<RouteDefinition> handler, List<RouteDefinition> call) {
    List<ProcessorDefinition<?>> steps = Steps.of(call);
    List<Finding> mistakes = new ArrayList<>(SharedKeys.find(camel, call));
    mistakes.addAll(new CarriedOver(camel).find(steps));
    mistakes.addAll(new TemplateCheck(camel, steps).find());
    mistakes.addAll(new CredentialReads(camel, steps).find());
    UnconditionalCall.find(camel, handler, steps).ifPresent(mistakes::add);
    return mistakes;
  }
}
