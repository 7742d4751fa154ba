package io.twinbox.command.check;

import io.twinbox.config.Edition;
import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ExpressionNode;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;

/**
 * Finds a call that is made for every event, although the handler skips or rejects some events. The
 * call runs before the handler, so a customer could be charged without a ledger entry.
 */
final class UnconditionalCall {

  private static final Set<String> KEEP_EVENT = Set.of("convertBodyTo", "log", "unmarshal");
  private static final Set<String> CONDITIONS = Set.of("choice", "filter", "validate");
  private static final Set<String> END_EARLY = Set.of("stop", "throwException");

  /** Matches each ${...} in a route's condition, or the whole condition if it has none. */
  private static final Pattern TESTED = Pattern.compile("\\$\\{[^{}]*}( != (null|''))?|^[^{]+$");

  private UnconditionalCall() {}

  static Optional<Finding> find(RouteDefinition handler, List<RouteDefinition> call) {
    List<ProcessorDefinition<?>> steps = Steps.of(call);
    if (has(steps, Set.of("choice", "filter"))) {
      return Optional.empty();
    }
    return handler.getOutputs().stream()
        .filter(step -> !KEEP_EVENT.contains(step.getShortName()))
        .findFirst()
        .filter(UnconditionalCall::leavesOutEvents)
        .filter(step -> steps.stream().noneMatch(other -> validatesTheSame(other, step)))
        .map(
            step ->
                Finding.at(
                        step,
                        "the handler skips or rejects some events here, but by then call.camel.yaml has already made the call for them",
                        "Begin the call with the same condition.")
                    .asNoteBefore(has(steps, CONDITIONS) ? Edition.V0_9 : Edition.V0_7));
  }

  /** Returns whether a step of the call validates a value that the handler's condition tests. */
  private static boolean validatesTheSame(
      ProcessorDefinition<?> ofCall, ProcessorDefinition<?> ofHandler) {
    String conditions = Steps.expressions(ofHandler).stream().map(Steps::text).toList().toString();
    return ofCall.getShortName().equals("validate")
        && TESTED
            .matcher(Steps.text((ExpressionNode) ofCall))
            .results()
            .anyMatch(value -> conditions.contains(value.group()));
  }

  private static boolean leavesOutEvents(ProcessorDefinition<?> step) {
    if (step instanceof ChoiceDefinition choice) {
      return has(Steps.withNested(List.of(choice)), END_EARLY)
          && choice.getWhenClauses().stream()
              .noneMatch(when -> readsResponse(Steps.text(when.getExpression())));
    }
    return CONDITIONS.contains(step.getShortName())
        && !readsResponse(Steps.text((ExpressionNode) step));
  }

  private static boolean readsResponse(String condition) {
    return condition.contains("variable");
  }

  private static boolean has(List<ProcessorDefinition<?>> steps, Set<String> names) {
    return steps.stream().anyMatch(step -> names.contains(step.getShortName()));
  }
}
