package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.route.camel.Steps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.RouteDefinition;

/** A folder's route files besides the handler, the call and copies of built-in routes. */
public final class FurtherFiles {

  final List<ParsedFile> parsed = new ArrayList<>();

  final List<Finding> mistakes = new ArrayList<>();

  FurtherFiles(CamelContext camel, Path dir) {
    for (Path file : in(dir)) {
      try {
        ParsedFile routes = ParsedFile.parse(camel, file);
        routes.unsupported().ifPresentOrElse(mistakes::add, () -> parsed.add(routes));
      } catch (StartupException e) {
        mistakes.addAll(e.findings());
      }
    }
  }

  static List<Path> in(Path dir) {
    return Folders.list(dir, "[!.]*.camel.{yaml,yml}").stream()
        .filter(f -> Stream.of(RouteFile.values()).noneMatch(own -> f.endsWith(own.fileName)))
        .filter(f ->
            EditableRoute.copiedInto(dir).stream().noneMatch(route -> f.equals(route.fileIn(dir))))
        .toList();
  }

  /**
   * Reports the routes that nothing reaches. Plain Camel would not run one that starts at {@code
   * direct:} either, so that is only a warning.
   */
  List<Finding> unused(List<RouteDefinition> used, CamelContext camel) {
    List<Finding> warnings = new ArrayList<>();
    for (ParsedFile file : parsed) {
      for (RouteDefinition route : file.routes()) {
        if (!used.contains(route)) {
          (Steps.entry(route, camel).startsWith("direct:") ? warnings : mistakes)
              .add(
                  Finding.at(
                      route.getInput(),
                      "neither the handler nor the call reaches this route, so it does not run",
                      "Start it at `direct:NAME` and send to it with `to`, or remove it."));
        }
      }
    }
    return warnings;
  }

  /** Reports the route files of a folder that has no handler to run them. */
  public static List<Finding> withoutHandler(Path dir) {
    String problem = "this file would not be used, because the folder has no handle.camel.yaml";
    String remedy = "Move it to a consumer's folder, or remove it.";
    return Folders.hasHandler(dir)
        ? List.of()
        : in(dir).stream().map(file -> new Finding(file.toString(), 1, problem, remedy)).toList();
  }
}
