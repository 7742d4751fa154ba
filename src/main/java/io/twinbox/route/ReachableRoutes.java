package io.twinbox.route;

import io.twinbox.files.Folders;
import io.twinbox.route.camel.Steps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;

/**
 * The routes of a handler or a call, including the routes in other files that it invokes.
 *
 * @param files the main route file, followed by the other route files in use
 */
public record ReachableRoutes(
    RouteFile kind, List<ParsedFile> files, List<RouteDefinition> routes) {

  static ReachableRoutes of(
      RouteFile kind, ParsedFile own, List<ParsedFile> further, CamelContext camel) {
    List<RouteDefinition> routes = new ArrayList<>(own.routes());
    List<RouteDefinition> others = new ArrayList<>();
    further.forEach(file -> others.addAll(file.routes()));
    // If another file has a route with the same `from` URI as a route in the main file, ignore it.
    // That file may be just a backup copy of the main file.
    List<String> taken = routes.stream().map(route -> Steps.entry(route, camel)).toList();
    others.removeIf(route -> taken.contains(Steps.entry(route, camel)));
    for (int i = 0; i < routes.size(); i++) {
      List<String> targets = targets(Steps.withNested(routes.get(i).getOutputs()), camel);
      others.stream().filter(r -> targets.contains(Steps.entry(r, camel))).forEach(routes::add);
      others.removeAll(routes);
    }
    Stream<ParsedFile> used =
        further.stream()
            .filter(file -> file.hasOnlyBeans() || !Collections.disjoint(file.routes(), routes));
    return new ReachableRoutes(kind, Stream.concat(Stream.of(own), used).toList(), routes);
  }

  /** Returns the steps that run inside the given step, including those of the routes it invokes. */
  public Set<ProcessorDefinition<?>> below(ProcessorDefinition<?> parent, CamelContext camel) {
    Set<ProcessorDefinition<?>> steps = new LinkedHashSet<>(Steps.withNested(parent.getOutputs()));
    for (int size = -1; size < steps.size(); ) {
      size = steps.size();
      List<String> targets = targets(steps, camel);
      steps.addAll(
          Steps.of(routes.stream().filter(r -> targets.contains(Steps.entry(r, camel))).toList()));
    }
    return steps;
  }

  private static List<String> targets(
      Collection<ProcessorDefinition<?>> steps, CamelContext camel) {
    return steps.stream()
        .map(step -> Steps.name(Steps.uri(step), camel))
        .filter(name -> name.startsWith("direct:"))
        .toList();
  }

  List<Path> templates() {
    return files.stream()
        .flatMap(file -> file.mentioned().stream())
        .filter(file -> !Folders.name(file).endsWith(".sql"))
        .distinct()
        .toList();
  }
}
