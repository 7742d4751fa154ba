package io.twinbox.handler.check;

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

  private static final String HAS_NO_EFFECT =
      "convert\\w+To|log|(un)?marshal|(set|remove)[A-Z]\\w+|transform";
  private static final Set<String> END_EARLY = Set.of("stop", "throwException");

  /** Matches each ${...} in a route's condition, or the whole condition if it has none. */
  private static final Pattern TESTED = Pattern.compile("\\$\\{[^{}]*}( != (null|''))?|^[^{]+$");

  private UnconditionalCall() {}

  static Optional<Finding> find(RouteDefinition handler, List<ProcessorDefinition<?>> call) {
    if (has(call, Set.of("choice", "filter")) || writes(handler.getOutputs(), call)) {
      return Optional.empty();
    }
    return handler.getOutputs().stream()
        .filter(step -> step.getShortName().matches("choice|filter|validate"))
        .filter(step -> call.stream().noneMatch(other -> validatesTheSame(other, step)))
        .findFirst()
        .map(
            step ->
                Finding.at(
                    step,
                    "the handler skips or rejects some events here, but by then call.camel.yaml has already made the call for them",
                    "Begin the call with the same condition. If the call is meant for every event, put its steps into `filter: {constant: true, steps: […]}`."));
  }

  /**
   * Returns whether every event that passes the call gets to a step with an effect. A handler that
   * has read the response may decide anything.
   */
  private static boolean writes(
      List<ProcessorDefinition<?>> steps, List<ProcessorDefinition<?>> call) {
    for (ProcessorDefinition<?> step : steps) {
      if (Steps.expressions(step).stream()
          .anyMatch(value -> Steps.text(value).contains("response"))) {
        return true;
      }
      if (call.stream().anyMatch(other -> validatesTheSame(other, step))) {
        if (step.getShortName().equals("validate")) {
          continue;
        }
        return true;
      }
      if (step.getShortName().matches("choice|filter")) {
        List<List<ProcessorDefinition<?>>> branches =
            step instanceof ChoiceDefinition choice
                ? Steps.branches(choice)
                : List.of(step.getOutputs(), List.of());
        List<List<ProcessorDefinition<?>>> idle =
            branches.stream().filter(branch -> !writes(branch, call)).toList();
        if (idle.isEmpty()
            || idle.stream().anyMatch(branch -> has(Steps.withNested(branch), END_EARLY))) {
          return idle.isEmpty();
        }
      } else if (!step.getShortName().matches(HAS_NO_EFFECT)) {
        return !step.getShortName().matches("stop|throwException|validate");
      }
    }
    return false;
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

  private static boolean has(List<ProcessorDefinition<?>> steps, Set<String> names) {
    return steps.stream().anyMatch(step -> names.contains(step.getShortName()));
  }
}
