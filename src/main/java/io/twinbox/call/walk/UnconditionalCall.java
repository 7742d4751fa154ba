package io.twinbox.call.walk;

import io.twinbox.call.request.IdempotencyKeys;
import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ProcessorDefinitionHelper;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.ToDefinition;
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
  private static final String PROBLEM =
      "the handler skips or rejects some events here, but by then call.camel.yaml has already made the call for them";
  private static final String REMEDY =
      "Begin the call with the same condition, around all its requests. If a request is meant for those events too, put it into `filter: {constant: true, steps: [...]}`.";
  private static final String EXISTS = " exists";

  /**
   * Finds the last name in each ${...}, such as `type` in ${body[type]}. Group 2 is set if the
   * condition only requires that value to exist.
   */
  private static final Pattern VALUE =
      Pattern.compile("(?U)[.\\[{]['\"]?([\\w-]+)['\"]?]?}( != (?:null|''))?");

  private final CamelContext camel;

  /** The handler's routes by their entry URI, except those that are being visited. */
  private final Map<String, RouteDefinition> routes = new HashMap<>();

  /** The names that a request's conditions test, and those that the routes derive from them. */
  private final Set<String> tested = new HashSet<>();

  private UnconditionalCall(CamelContext camel, List<RouteDefinition> handler) {
    this.camel = camel;
    handler.forEach(route -> routes.put(Steps.entry(route, camel), route));
  }

  static Optional<Finding> find(
      CamelContext camel, List<RouteDefinition> handler, List<ProcessorDefinition<?>> call) {
    List<ProcessorDefinition<?>> steps = Steps.of(handler);
    for (ProcessorDefinition<?> request : changingRequests(call)) {
      UnconditionalCall check = new UnconditionalCall(camel, handler);
      conditions(guards(request, call)).flatMap(UnconditionalCall::names).forEach(check::addTested);
      check.addAliases(call);
      check.addAliases(steps);
      if (!check.tested.contains("true") && !check.writes("direct:handle")) {
        for (ProcessorDefinition<?> step : steps) {
          if (!conditions(List.of(step)).allMatch(check::isInCall)) {
            return Optional.of(Finding.at(step, PROBLEM, REMEDY));
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Leaves out the requests that only read, or fetch a token. */
  private static List<ProcessorDefinition<?>> changingRequests(List<ProcessorDefinition<?>> call) {
    List<ProcessorDefinition<?>> requests = new ArrayList<>();
    String method = "";
    for (ProcessorDefinition<?> step : call) {
      for (SetHeaderDefinition header : Steps.headers(step)) {
        if ("CamelHttpMethod".equalsIgnoreCase(header.getName())) {
          method = Steps.text(header);
        }
      }
      String uri = Steps.uri(step);
      if (uri.matches("(http|\\{\\{).*")) {
        String options = uri.contains("httpMethod=") ? uri : "httpMethod=" + method;
        if (!options.matches("(?i).*httpMethod=(GET|HEAD)\\b.*")
            && !IdempotencyKeys.fetchesToken(Steps.name(uri), "")) {
          requests.add(step);
        }
        method = "";
      }
    }
    return requests;
  }

  /** Returns the steps that can keep an event from a request, and those of the other routes. */
  private static List<ProcessorDefinition<?>> guards(
      ProcessorDefinition<?> request, List<ProcessorDefinition<?>> call) {
    return call.stream()
        .filter(step ->
            !Objects.equals(
                    ProcessorDefinitionHelper.getRoute(step),
                    ProcessorDefinitionHelper.getRoute(request))
                || Steps.withNested(List.of(step)).contains(request)
                || (call.indexOf(step) < call.indexOf(request)
                    && has(List.of(step), "stop|throwException|validate")))
        .toList();
  }

  private static boolean has(List<ProcessorDefinition<?>> steps, String kinds) {
    return Steps.withNested(steps).stream().anyMatch(step -> step.getShortName().matches(kinds));
  }

  private boolean writes(String entry) {
    // Remove the route while visiting it, because a route may call itself.
    RouteDefinition route = routes.remove(entry);
    boolean writes = route == null || writes(route.getOutputs());
    routes.put(entry, route);
    return writes;
  }

  private boolean hasEffect(ProcessorDefinition<?> step) {
    String uri = Steps.name(Steps.uri(step), camel);
    if (uri.startsWith("direct:")) {
      return writes(uri);
    }
    if (uri.matches("(?s)sql\\b.*")
        && camel.getEndpoint(Steps.uri(step)) instanceof SqlEndpoint sql) {
      boolean keepsResult =
          sql.getOutputHeader() != null
              || (step instanceof ToDefinition to && to.getVariableReceive() != null);
      return !keepsResult
          || !new SqlText(sql.getQuery()).code().matches("(?isU)\\s*SELECT\\b.*\\bFROM\\b.*");
    }
    return !step.getShortName().matches(HAS_NO_EFFECT) && !uri.matches("(log|micrometer):.*");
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
          .forEach((target, value) -> {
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
                .filter(i ->
                    i < conditions.size()
                        ? !isInCall(conditions.get(i))
                        : conditions.stream().noneMatch(this::isInCall))
                .mapToObj(branches::get)
                .filter(branch -> !writes(branch))
                .toList();
        if (idle.isEmpty() && branches.stream().anyMatch(this::writes)) {
          return true;
        }
        if (idle.stream().anyMatch(branch -> has(branch, "stop|throwException"))) {
          return false;
        }
      } else if (hasEffect(step)
          && !(step instanceof ValidateDefinition && isInCall(conditions.get(0)))) {
        return !step.getShortName().matches("stop|throwException|validate");
      }
    }
    return false;
  }
}
