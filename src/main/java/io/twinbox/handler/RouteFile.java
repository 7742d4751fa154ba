package io.twinbox.handler;

import com.google.common.collect.ImmutableSortedSet;
import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.Route;
import org.apache.camel.RuntimeCamelException;

/** One of a consumer's route files: where it starts, and what its steps may use. */
enum RouteFile {
  /** Applies a message, in the transaction that holds the message's key. */
  HANDLE(
      "handle.camel.yaml",
      "direct:handle",
      true,
      "bean class dataformat direct jdbc language log sql validator xslt"),

  /** Calls another system before that transaction begins. Writes nothing, as it may be repeated. */
  CALL(
      "call.camel.yaml",
      "direct:call",
      false,
      "bean class dataformat direct http https language log sql validator xslt");

  final String fileName;
  final String entry;
  final boolean inTransaction;
  final ImmutableSortedSet<String> components;

  RouteFile(String fileName, String entry, boolean inTransaction, String components) {
    this.fileName = fileName;
    this.entry = entry;
    this.inTransaction = inTransaction;
    this.components = words(components);
  }

  /** Whether the route comes from the consumer's folder. Twinbox's own are on the classpath. */
  private boolean isSourceOf(Route route) {
    String location = route.getSourceLocation();
    return location.startsWith("file:") && location.contains("/" + fileName);
  }

  /** Removes the file's routes, which are there if it was loaded before. */
  void removeRoutes(CamelContext camel) {
    for (Route route : List.copyOf(camel.getRoutes())) {
      if (isSourceOf(route)) {
        try {
          camel.getRouteController().stopRoute(route.getRouteId());
          camel.removeRoute(route.getRouteId());
        } catch (Exception e) {
          throw RuntimeCamelException.wrapRuntimeCamelException(e);
        }
      }
    }
  }

  static ImmutableSortedSet<String> words(String text) {
    return ImmutableSortedSet.copyOf(text.strip().split("\\s+"));
  }
}
