package io.twinbox.route;

import io.twinbox.files.Snapshot;
import io.twinbox.route.camel.RouteSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The built-in routes of which a folder can have a copy. Their step ids must never change. */
public enum EditableRoute {
  PRODUCE("produce", "a folder with a query.sql"),
  PUBLISH("dispatch", "the topic's own folder"),
  CONSUME("consume", "a consumer's folder"),
  APPLY("consume", "a consumer's folder");

  public static final Logger log = LoggerFactory.getLogger("io.twinbox.routes");

  public final String id = name().toLowerCase(Locale.ROOT);
  public final String routeSet;
  public final String folderKind;

  EditableRoute(String routeSet, String folderKind) {
    this.routeSet = routeSet;
    this.folderKind = folderKind;
  }

  public static Optional<EditableRoute> named(String id) {
    return Stream.of(values()).filter(route -> route.id.equals(id)).findFirst();
  }

  public static List<EditableRoute> copiedInto(Path dir) {
    return Stream.of(values()).filter(route -> route.hasCopyIn(dir)).toList();
  }

  public Path fileIn(Path dir) {
    return dir.resolve(id + ".camel.yaml");
  }

  public boolean hasCopyIn(Path dir) {
    return Snapshot.exists(fileIn(dir));
  }

  public String newCopy() {
    return CopiedYaml.of(original());
  }

  RouteSource original() {
    return BuiltInRoutes.source(routeSet, id + ".camel.yaml");
  }

  /**
   * Adds this version's route to Camel, with the steps that a guarded copy adds, if there is one.
   */
  public void load(CamelContext camel, RouteCopy copy) {
    ParsedFile original =
        ParsedFile.parse(camel, copy == null ? Path.of(id) : copy.file.path(), this::original);
    if (copy != null) {
      copy.addStepsTo(original.routes().get(0));
    }
    original.addTo(camel, original.routes());
  }
}
