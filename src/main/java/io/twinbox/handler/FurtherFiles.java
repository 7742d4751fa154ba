package io.twinbox.handler;

import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.RouteDefinition;

/** A folder's route files besides the handler, the call and copies of built-in routes. */
final class FurtherFiles {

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
        .filter(
            f ->
                EditableRoute.copiedInto(dir).stream()
                    .noneMatch(route -> f.equals(route.fileIn(dir))))
        .toList();
  }

  List<Finding> unused(List<ParsedFile> usedFiles, List<RouteDefinition> usedRoutes) {
    List<Finding> warnings = new ArrayList<>();
    for (ParsedFile file : parsed) {
      if (!usedFiles.contains(file)) {
        warnings.add(unused(file.path()));
        continue;
      }
      for (RouteDefinition route : file.routes()) {
        if (!usedRoutes.contains(route)) {
          warnings.add(
              Finding.at(
                  route.getInput(),
                  "neither the handler nor the call reaches this route, so it is not started",
                  "Send to it with `to: direct:NAME`, or remove it."));
        }
      }
    }
    return warnings;
  }

  static boolean isNamedLikeBuiltIn(Path file) {
    return RouteLoader.isOwn(Folders.name(file).split("\\.")[0]);
  }

  static Finding unused(Path file) {
    return isNamedLikeBuiltIn(file)
        ? new Finding(
            file.toString(),
            1,
            "this file is not used, because a copy of a built-in route needs the name and the note that `twinbox edit-route` gives it",
            "Move it away, run `twinbox edit-route ROUTE FOLDER`, and add your steps to the new file (docs/edit-built-in-routes.md).")
        : new Finding(
            file.toString(),
            1,
            "neither a handler nor a call reaches a route of this file, so it is not used",
            "Start its routes at `direct:NAME` and send to them with `to`, or remove the file.");
  }
}
