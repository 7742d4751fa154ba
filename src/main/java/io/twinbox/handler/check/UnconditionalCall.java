package io.twinbox.handler.check;

import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.ValidateDefinition;
import org.apache.camel.model.language.ExpressionDefinition;

/**
 * Finds a call that is made for events which the handler skips or rejects. The call runs before the
 * handler, so a customer could be charged without a ledger entry.
 */
final class UnconditionalCall {
  private static final String HAS_NO_EFFECT =
      "convert\\w+To|log|(un)?marshal|(set|remove)[A-Z]\\w+|transform";
  private static final String CONDITIONAL = "choice|filter|validate";
  private static final String EXISTS = " exists";

  /**
   * Finds the last name in each ${...}, such as `type` in ${body[type]}. Group 2 is set if the
   * condition only requires that value to exist.
   */
  private static final Pattern VALUE =
      Pattern.compile("[.\\[{]['\"]?([\\w-]+)['\"]?]?}( != (?:null|''))?");

  /** The names that the call's conditions test, and those that the handler derives from them. */
  private final Set<String> tested = new HashSet<>();

  private UnconditionalCall() {}

  static Optional<Finding> find(RouteDefinition handler, List<ProcessorDefinition<?>> call) {
    UnconditionalCall check = new UnconditionalCall();
    conditions(call).flatMap(UnconditionalCall::names).forEach(check::addTested);
    if (check.tested.contains("true") || onlyReads(call)) {
      return Optional.empty();
    }
    List<ProcessorDefinition<?>> steps = Steps.of(List.of(handler));
    check.addAliases(call);
    check.addAliases(steps);
    return steps.stream()
        .filter(step -> !conditions(List.of(step)).allMatch(check::isInCall))
        .findFirst()
        .filter(step -> !check.writes(handler.getOutputs()))
        .map(
            step ->
                Finding.at(
                    step,
                    "the handler skips or rejects some events here, but by then call.camel.yaml has already made the call for them",
                    "Begin the call with the same condition. If the call is meant for those events too, put its steps into `filter: {constant: true, steps: [...]}`."));
  }

  private static boolean onlyReads(List<ProcessorDefinition<?>> call) {
    String method = "";
    for (ProcessorDefinition<?> step : call) {
      for (SetHeaderDefinition header : Steps.headers(step)) {
        if ("CamelHttpMethod".equalsIgnoreCase(header.getName())) {
          method = Steps.text(header);
        }
      }
      String uri = Steps.uri(step);
      if (uri.matches("(http|\\{\\{).*")) {
        if (!(uri.contains("httpMethod=") ? uri : "httpMethod=" + method)
            .matches("(?i).*httpMethod=(GET|HEAD)\\b.*")) {
          return false;
        }
        method = "";
      }
    }
    return true;
  }

  private static Stream<ExpressionDefinition> conditions(List<ProcessorDefinition<?>> steps) {
    return steps.stream()
        .filter(step -> step.getShortName().matches(CONDITIONAL))
        .flatMap(step -> Steps.expressions(step).stream());
  }

  /** Returns the names of the values that an expression reads, or else its whole text. */
  private static Stream<String> names(ExpressionDefinition value) {
    String text = Steps.asSimple(value).orElse(Steps.text(value));
    List<String> names =
        VALUE
            .matcher(text)
            .results()
            .map(it -> it.group(1) + (it.group(2) == null ? "" : EXISTS))
            .toList();
    return names.isEmpty() ? Stream.of(text) : names.stream();
  }

  private void addTested(String name) {
    tested.addAll(List.of(name, name + EXISTS));
  }

  /** Lets a header or a variable stand for the values that it is made of, and the reverse. */
  private void addAliases(List<ProcessorDefinition<?>> steps) {
    for (ProcessorDefinition<?> step : steps) {
      Steps.assignments(step)
          .forEach(
              (target, value) -> {
                String name = target.substring(target.indexOf('.') + 1);
                if (tested.contains(name)) {
                  names(value).forEach(this::addTested);
                } else if (value != null && isInCall(value)) {
                  addTested(name);
                }
              });
    }
  }

  private boolean isInCall(ExpressionDefinition condition) {
    return names(condition).allMatch(tested::contains);
  }

  /**
   * Returns whether every event that passes the call gets to a step with an effect. A handler that
   * has read the response may decide anything.
   */
  private boolean writes(List<ProcessorDefinition<?>> steps) {
    for (ProcessorDefinition<?> step : steps) {
      List<ExpressionDefinition> conditions = Steps.expressions(step);
      if (conditions.stream().anyMatch(value -> Steps.text(value).contains("response"))) {
        return true;
      }
      if (step.getShortName().matches("choice|filter")) {
        List<List<ProcessorDefinition<?>>> branches =
            step instanceof ChoiceDefinition choice
                ? Steps.branches(choice)
                : List.of(step.getOutputs(), List.of());
        // A branch without an effect is harmless if the call has kept its events away.
        List<List<ProcessorDefinition<?>>> idle =
            IntStream.range(0, branches.size())
                .filter(
                    i ->
                        i < conditions.size()
                            ? !isInCall(conditions.get(i))
                            : conditions.stream().noneMatch(this::isInCall))
                .mapToObj(branches::get)
                .filter(branch -> !writes(branch))
                .toList();
        if (idle.isEmpty() && branches.stream().anyMatch(this::writes)) {
          return true;
        }
        if (idle.stream()
            .flatMap(branch -> Steps.withNested(branch).stream())
            .anyMatch(it -> it.getShortName().matches("stop|throwException"))) {
          return false;
        }
      } else if (!step.getShortName().matches(HAS_NO_EFFECT)
          && !(step instanceof ValidateDefinition && isInCall(conditions.get(0)))) {
        return !step.getShortName().matches("stop|throwException|validate");
      }
    }
    return false;
  }
}
