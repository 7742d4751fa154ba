package io.twinbox.route;

import io.twinbox.database.SqlResources;
import io.twinbox.errors.StartupException;
import io.twinbox.route.camel.RouteSource;
import java.util.List;
import org.apache.camel.CamelContext;

/** Twinbox's own route files. */
public final class BuiltInRoutes {

  private BuiltInRoutes() {}

  /** Whether Twinbox has a route of this id, which a handler's route would replace. */
  static boolean isOwn(String routeId) {
    return !files("*", routeId).isEmpty();
  }

  public static List<String> files(String set, String routeId) {
    return SqlResources.names("classpath*:routes/%s/%s.camel.yaml".formatted(set, routeId));
  }

  static RouteSource source(String set, String file) {
    String path = "routes/%s/%s".formatted(set, file);
    return new RouteSource("classpath", path, SqlResources.read(path));
  }

  public static void load(CamelContext camel, String set, String file) {
    try {
      camel.addRoutes(ParsedFile.builder(camel, source(set, file)));
    } catch (Exception e) {
      throw new StartupException(CamelErrors.findings(file, e));
    }
  }
}
