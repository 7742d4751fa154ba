package io.twinbox.route;

import io.twinbox.route.camel.Steps;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.camel.CamelContext;
import org.apache.camel.NamedNode;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.ToDefinition;

/** Assigns readable ids. A route is named after its `from` URI, and an SQL step after its file. */
final class ReadableIds {

  private final Set<String> taken = new HashSet<>();

  private ReadableIds() {}

  static void assign(CamelContext camel, List<RouteDefinition> routes, boolean nameRoutes) {
    ReadableIds ids = new ReadableIds();
    routes.forEach(ids::reserve);
    routes.forEach(route -> ids.reserve(route.getInput()));
    if (nameRoutes) {
      // Name each route after its `from` URI. The name includes "direct", so that it cannot clash
      // with a built-in route's id. The routes `handle` and `call` need no such prefix.
      routes.forEach(route ->
          ids.name(route, Steps.entry(route, camel).replaceFirst("direct:(handle|call)$", "$1")));
    }
    for (ProcessorDefinition<?> step : Steps.of(routes)) {
      if (step instanceof ToDefinition && GuardedSteps.sqlFile(step) != null) {
        ids.name(step, GuardedSteps.sqlFile(step));
      }
    }
  }

  private void reserve(NamedNode node) {
    taken.add(node.getId());
    node.getChildren().forEach(this::reserve);
  }

  private void name(ProcessorDefinition<?> node, String name) {
    for (int number = 1; node.getId() == null; number++) {
      String id = name.replaceAll("[^\\p{L}\\w.-]", "-") + (number == 1 ? "" : "-" + number);
      if (taken.add(id)) {
        node.setId(id);
      }
    }
  }
}
