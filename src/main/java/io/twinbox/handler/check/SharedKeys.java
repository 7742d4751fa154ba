package io.twinbox.handler.check;

import io.twinbox.config.Secrets;
import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.request.RequestRunner;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ExpressionNode;
import org.apache.camel.model.LoopDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.support.EndpointHelper;

/**
 * Finds HTTP requests in call.camel.yaml that may send the same idempotency key as an earlier
 * request to the same host.
 */
public final class SharedKeys {

  private static final Pattern SETS_KEY = Pattern.compile("(?i)idempoten|request[-_]?id");

  /** Matches the URI of a request that only reads, can be repeated anyway, or fetches a token. */
  private static final Pattern NEEDS_NO_KEY =
      Pattern.compile(
          "(?i)[?&]httpMethod=(?!POST|PATCH)|/(oauth2?/[^?]*|(access_?)?token|login)/?(\\?|$)");

  private final CamelContext camel;
  private final Map<String, RouteDefinition> routes = new HashMap<>();
  private final Set<Finding> mistakes = new LinkedHashSet<>();

  /** The HTTP method that the route's headers have set for the next request, or null. */
  private String method;

  private SharedKeys(CamelContext camel) {
    this.camel = camel;
  }

  public static boolean needsKey(String uri) {
    return !NEEDS_NO_KEY.matcher(uri).find();
  }

  /**
   * Returns whether this value of twinbox.consume.repeat-call says that the service has no keys.
   */
  public static boolean ignoresKeys(String repeatCall) {
    return repeatCall.matches("(?i)(PT)?0+\\D*");
  }

  static List<Finding> find(CamelContext camel, List<RouteDefinition> routes) {
    if (ignoresKeys(
        Secrets.of(camel).asEnvironment().resolvePlaceholders("${twinbox.consume.repeat-call:}"))) {
      return List.of();
    }
    SharedKeys keys = new SharedKeys(camel);
    routes.forEach(route -> keys.routes.put(Steps.entry(route, camel), route));
    keys.follow(RequestRunner.ENTRY, new HashSet<>());
    return List.copyOf(keys.mistakes);
  }

  private void follow(String entry, Set<String> hosts) {
    // Remove the route from the map while visiting it, because a route may call itself.
    RouteDefinition route = routes.remove(entry);
    if (route != null) {
      walk(route.getOutputs(), hosts);
      routes.put(entry, route);
    }
  }

  /** Checks the steps, and updates the hosts that may have received the current key. */
  private void walk(List<ProcessorDefinition<?>> steps, Set<String> hosts) {
    for (ProcessorDefinition<?> step : steps) {
      if (!Steps.uri(step).isEmpty()) {
        send(step, hosts);
      } else if (step instanceof ChoiceDefinition choice) {
        Set<String> before = Set.copyOf(hosts);
        hosts.clear();
        Steps.branches(choice).forEach(branch -> hosts.addAll(after(branch, before)));
      } else if (step instanceof SplitDefinition || step instanceof LoopDefinition) {
        walk(step.getOutputs(), hosts);
        walk(step.getOutputs(), hosts);
      } else if (step.getShortName().equals("doCatch")) {
        // A doCatch block runs after the service has rejected a request. The service did not act on
        // that request, so the block may send the same idempotency key again.
        hosts.addAll(after(step.getOutputs(), Set.of()));
      } else {
        Steps.headers(step).forEach(this::noteMethod);
        if (setsKey(step)) {
          hosts.clear();
        }
        walk(step.getOutputs(), hosts);
      }
    }
  }

  private Set<String> after(List<ProcessorDefinition<?>> steps, Set<String> before) {
    Set<String> hosts = new HashSet<>(before);

    walk(steps, hosts);

    return hosts;
  }

  private static boolean setsKey(ProcessorDefinition<?> step) {
    return step instanceof ExpressionNode node && SETS_KEY.matcher(Steps.text(node)).find()
        || Steps.headers(step).stream()
            .anyMatch(header -> SETS_KEY.matcher(header.getName() + Steps.text(header)).find());
  }

  private void noteMethod(SetHeaderDefinition header) {

    if ("CamelHttpMethod".equalsIgnoreCase(header.getName())) {
      method = Steps.text(header);
    } else if ("CamelHttpQuery".equalsIgnoreCase(header.getName()) && method == null) {
      method = "GET";
    }
  }

  private void send(ProcessorDefinition<?> step, Set<String> hosts) {
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, Steps.uri(step));
    if (!uri.startsWith("http")) {
      follow(Steps.name(uri), hosts);
      return;
    }
    boolean posts =
        uri.contains("httpMethod=") || method == null || method.matches("(?i)POST|PATCH");
    if (posts && needsKey(uri) && !hosts.add(uri.replaceAll("^\\w+:/*|[/?].*", ""))) {
      mistakes.add(
          Finding.at(
              step,
              "this request has the same Idempotency-Key as an earlier one, so the service may"
                  + " skip it and repeat its first response",
              "Set the header before each request, to `${header.Idempotency-Key}/NAME` or, in a"
                  + " `split`, to `${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}`."
                  + " If the service tells the requests apart anyway, set it to `${header.Idempotency-Key}`."));
    }
    method = null;
  }
}
