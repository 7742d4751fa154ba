package io.twinbox.handler.call;

import io.twinbox.handler.camel.Steps;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.ToDefinition;

/** Finds out from a call's steps whether all its requests go to the same host. */
final class Hosts {
  private static final Pattern FIXED_HOST = Pattern.compile("^https?:[^/$]+(?=/|$)");

  private Hosts() {}

  static boolean areSeveral(CamelContext camel, List<RouteDefinition> routes) {
    return Steps.of(routes).stream()
            .flatMap(step -> urls(camel, step))
            .map(url -> FIXED_HOST.matcher(url).results().findFirst().map(MatchResult::group))
            .distinct()
            .count()
        > 1;
  }

  private static Stream<String> urls(CamelContext camel, ProcessorDefinition<?> step) {
    String endpoint =
        step instanceof ToDefinition to
            ? to.getEndpointUri()
            : step instanceof EnrichDefinition enrich ? Steps.text(enrich) : "";
    return Stream.concat(
        Stream.of(Steps.name(endpoint, camel)).filter(uri -> uri.startsWith("http")),
        Steps.headers(step).stream()
            .filter(header -> header.getName().equalsIgnoreCase(Exchange.HTTP_URI))
            .map(header -> Steps.name(Steps.text(header.getExpression()), camel)));
  }
}
