package io.twinbox.check;

import io.twinbox.call.walk.Request;
import io.twinbox.expression.Expr;
import io.twinbox.route.Booking;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.camel.Steps;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.language.ExpressionDefinition;

/**
 * Follows a handler for the events that reach one request of its call. Conditions are compared by
 * the values that they test. {@link Booking} finds the remaining differences at run time.
 */
final class HandlerWalk {

  private static final String EXISTS = " exists";

  private final CamelContext camel;

  /** The handler's routes by their entry URI, except those that are being visited. */
  private final Map<String, RouteDefinition> routes = new HashMap<>();

  /** The names that the request's conditions test, and those that the routes derive from them. */
  private final Set<String> tested = new HashSet<>();

  HandlerWalk(ConsumerFolder consumer, Request request) {
    camel = consumer.camel();
    consumer.handlerDefinitions().forEach(route -> routes.put(Steps.entry(route, camel), route));
    request.way().conditions().stream().flatMap(HandlerWalk::names).forEach(this::addTested);
    Steps.of(consumer.callDefinitions()).forEach(this::addAliases);
    Steps.of(consumer.handlerDefinitions()).forEach(this::addAliases);
  }

  /** Returns the last name of each value that an expression reads, or else its whole text. */
  private static Stream<String> names(ExpressionDefinition value) {
    List<String> names =
        names(Steps.asSimple(value).map(Expr::condition).orElse(new Expr.Text(""))).toList();
    return names.isEmpty() ? Stream.of(Steps.text(value)) : names.stream();
  }

  private static Stream<String> names(Expr value) {
    if (value instanceof Expr.Read read) {
      return Stream.of(read.keys().isEmpty() ? read.name().unquoted() : read.keys().getLast());
    }
    boolean onlyExists =
        value.is("!=") && Set.of("null", "''").contains(value.parts().getLast().source());
    return value.parts().stream()
        .flatMap(HandlerWalk::names)
        .map(it -> onlyExists ? it + EXISTS : it);
  }

  private void addTested(String name) {
    tested.addAll(List.of(name, name + EXISTS));
  }

  /** Lets a header or a variable stand for the values that it is made of, and the reverse. */
  private void addAliases(ProcessorDefinition<?> step) {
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

  boolean isInCall(ExpressionDefinition condition) {
    return names(condition).allMatch(tested::contains);
  }

  boolean writes(String entry) {
    // Remove the route while visiting it, because a route may call itself.
    RouteDefinition route = routes.remove(entry);
    boolean writes = route == null || writes(route.getOutputs());
    routes.put(entry, route);
    return writes;
  }

  /**
   * Returns whether every event that passes the call gets to a step with an effect. A handler that
   * has read the response may decide anything.
   */
  private boolean writes(List<ProcessorDefinition<?>> steps) {
    for (ProcessorDefinition<?> step : steps) {
      String uri = Steps.name(Steps.uri(step), camel);
      List<ExpressionDefinition> conditions = Steps.conditions(step);
      if (Booking.readsResponse(step, camel) || Booking.writes(step, camel)) {
        return true;
      } else if (Steps.is(step, "choice", "filter")) {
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
        } else if (idle.stream()
            .flatMap(it -> Steps.withNested(it).stream())
            .anyMatch(it -> Steps.is(it, "stop", "throwException"))) {
          return false;
        }
      } else if (Steps.is(step, "stop", "throwException")
          || !conditions.stream().allMatch(this::isInCall)) {
        return false;
      } else if (uri.startsWith("direct:") ? writes(uri) : writes(step.getOutputs())) {
        return true;
      }
    }
    return false;
  }
}
