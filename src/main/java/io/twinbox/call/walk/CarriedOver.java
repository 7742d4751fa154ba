package io.twinbox.call.walk;

import io.twinbox.errors.Finding;
import io.twinbox.route.camel.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RemoveHeaderDefinition;
import org.apache.camel.model.RemoveHeadersDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.EndpointHelper;

/**
 * Finds requests that seem to rely on the response, path, query or method of the previous request.
 * Plain Camel carries these values over, but Twinbox clears them.
 */
record CarriedOver(CamelContext camel) {

  private static final Set<String> PARSE = Set.of("convertBodyTo", "unmarshal");
  private static final Set<String> KEEP_BODY =
      Set.of("convertBodyTo", "log", "setHeader", "setHeaders", "unmarshal");

  List<Finding> find(List<ProcessorDefinition<?>> steps) {
    List<Finding> mistakes = new ArrayList<>();
    for (ProcessorDefinition<?> step : steps) {
      if (isRequest(step)) {
        List<ProcessorDefinition<?>> siblings = Steps.sequence(step);
        List<ProcessorDefinition<?>> before = siblings.subList(0, siblings.indexOf(step));
        List<ProcessorDefinition<?>> own = sinceLastRequest(before);
        int last = before.size() - own.size() - 1;
        if (last >= 0) {
          Request previous =
              new Request(
                  (ToDefinition) before.get(last), sinceLastRequest(before.subList(0, last)));
          compare(previous, new Request((ToDefinition) step, own), mistakes);
        }
      }
    }
    return mistakes;
  }

  /** An HTTP step of a route, and the steps that have run since the previous HTTP step. */
  private record Request(ToDefinition step, List<ProcessorDefinition<?>> preparation) {

    Optional<String> value(String header) {
      return preparation.stream()
          .flatMap(other -> Steps.headers(other).stream())
          .filter(set -> header.equalsIgnoreCase(set.getName()))
          .map(Steps::text)
          .findFirst();
    }

    boolean mentions(String header) {
      return value(header).isPresent()
          || preparation.stream()
              .anyMatch(other ->
                  other instanceof RemoveHeadersDefinition
                      || (other instanceof RemoveHeaderDefinition remove
                          && header.equalsIgnoreCase(remove.getName())));
    }

    String method() {
      return step.getUri().contains("httpMethod=")
          ? step.getUri().replaceFirst(".*httpMethod=(\\w*).*", "$1")
          : value("CamelHttpMethod").orElse(value("CamelHttpQuery").isPresent() ? "GET" : "POST");
    }

    /** Returns whether the route has left the previous HTTP response's body unread and in place. */
    boolean ignoresBody() {
      return preparation.stream()
          .allMatch(other ->
              KEEP_BODY.contains(other.getShortName())
                  && Steps.headers(other).stream()
                      .noneMatch(header -> Steps.text(header).contains("${body")));
    }
  }

  private static void compare(Request previous, Request next, List<Finding> mistakes) {
    boolean parsed = next.preparation.stream().anyMatch(s -> PARSE.contains(s.getShortName()));
    // A GET sends no body, so one that the route has set before it is meant for the next request.
    boolean hasBody = previous.preparation.stream().anyMatch(s -> !Steps.body(s).isEmpty());
    if ((previous.method().equals("GET") ? !hasBody : parsed)
        && previous.step.getVariableReceive() == null
        && next.method().matches("POST|PUT|PATCH")
        && next.step.getVariableSend() == null
        && next.ignoresBody()) {
      mistakes.add(
          Finding.at(
              next.step,
              "this request does not send the response of the one before it",
              "If it should, put `setBody: {simple: \"${body}\"}` before it. To send the payload, keep it in a variable, and set it again."));
    }
    if (previous.step.getUri().equals(next.step.getUri())) {
      Stream.of("CamelHttpPath", "CamelHttpQuery", "CamelHttpMethod")
          .filter(header -> previous.value(header).isPresent() && !next.mentions(header))
          .map(header ->
              Finding.at(
                  next.step,
                  "this request does not get the %s of the one before it".formatted(header),
                  "If it should, set the header again. Otherwise, put `removeHeader: %s` before it."
                      .formatted(header)))
          .forEach(mistakes::add);
    }
  }

  private List<ProcessorDefinition<?>> sinceLastRequest(List<ProcessorDefinition<?>> steps) {
    int first = steps.size();
    while (first > 0 && !isRequest(steps.get(first - 1))) {
      first--;
    }
    return steps.subList(first, steps.size());
  }

  private boolean isRequest(ProcessorDefinition<?> step) {
    return step instanceof ToDefinition to
        && EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, to.getUri())
            .startsWith("http");
  }
}
