package io.twinbox.call;

import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.model.RouteDefinition;

/** Finds out from a call's steps whether the message chooses the host of a request. */
final class Hosts {
  private static final Pattern FIXED_HOST =
      Pattern.compile("(https?:[^/$]+|\\$\\{properties:[\\w.-]+})(/|$)");

  private Hosts() {}

  static boolean comeFromData(CamelContext camel, List<RouteDefinition> routes) {
    return Steps.of(routes).stream()
        .flatMap(step -> Steps.headers(step).stream())
        .filter(header -> header.getName().equalsIgnoreCase(Exchange.HTTP_URI))
        .map(header -> Steps.name(Steps.text(header.getExpression()), camel))
        .anyMatch(url -> !FIXED_HOST.matcher(url).lookingAt());
  }
}
