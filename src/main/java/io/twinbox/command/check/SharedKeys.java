package io.twinbox.command.check;

import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.request.RequestRunner;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.ExpressionNode;
import org.apache.camel.model.LoopDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.SetHeaderDefinition;
import org.apache.camel.model.SplitDefinition;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.EndpointHelper;

/**
 * Finds HTTP requests in call.camel.yaml that may send the same idempotency key as an earlier
 * request of that route. This is only a warning, because some services allow the same key on
 * different URL paths.
 */
public final class SharedKeys {

  private static final Pattern SETS_KEY = Pattern.compile("(?i)idempoten|request[-_]?id");
  private static final Pattern METHOD = Pattern.compile("[?&]httpMethod=(\\w+)");

  private final CamelContext camel;
  private final Map<String, RouteDefinition> routes = new HashMap<>();
  private final Set<Finding> warnings = new LinkedHashSet<>();

  /** The HTTP method that the route's headers have set for the next request, or null. */
  private String method;

  private SharedKeys(CamelContext camel) {
    this.camel = camel;
  }

  public static List<Finding> find(CamelContext camel, List<RouteDefinition> routes) {
    SharedKeys keys = new SharedKeys(camel);
    routes.forEach(route -> keys.routes.put(Steps.entry(route, camel), route));
    keys.follow(RequestRunner.ENTRY, false);
    return List.copyOf(keys.warnings);
  }

  private boolean follow(String entry, boolean used) {
    // Remove the route from the map while visiting it, because a route may call itself.
    RouteDefinition route = routes.remove(entry);
    if (route == null) {
      return used;
    }
    boolean usedAfter = walk(route.getOutputs(), used);
    routes.put(entry, route);
    return usedAfter;
  }

  /** Checks the steps. Returns whether a further request might reuse an idempotency key. */
  private boolean walk(List<ProcessorDefinition<?>> steps, boolean usedBefore) {
    boolean used = usedBefore;
    for (ProcessorDefinition<?> step : steps) {
      if (step instanceof ToDefinition to) {
        used = send(step, to.getUri(), used);
      } else if (step instanceof EnrichDefinition enrich) {
        used = send(step, Steps.text(enrich), used);
      } else if (step instanceof ChoiceDefinition choice) {
        used = choose(choice, used);
      } else if (step instanceof SplitDefinition || step instanceof LoopDefinition) {
        used = walk(step.getOutputs(), walk(step.getOutputs(), used));
      } else if (step.getShortName().equals("doCatch")) {
        // A doCatch block runs after the service has rejected a request. The service did not act on
        // that request, so the block may send the same idempotency key again.
        used |= walk(step.getOutputs(), false);
      } else {
        used = walk(step.getOutputs(), used && !setsKey(step));
        Steps.headers(step).forEach(this::noteMethod);
      }
    }
    return used;
  }

  private boolean choose(ChoiceDefinition choice, boolean used) {
    // Do not short-circuit: every branch must be visited to collect its warnings.
    return Steps.branches(choice).stream().map(steps -> walk(steps, used)).toList().contains(true);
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

  private boolean send(ProcessorDefinition<?> step, String endpoint, boolean used) {
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, endpoint);
    if (!uri.startsWith("http")) {
      return follow(Steps.name(uri), used);
    }
    String verb = METHOD.matcher(uri).results().map(m -> m.group(1)).findAny().orElse(method);
    method = null;
    boolean needsKey = verb == null || verb.matches("(?i)POST|PATCH");
    if (needsKey && used) {
      warnings.add(
          Finding.at(
              step,
              "this request has the same Idempotency-Key as an earlier one, so the service may"
                  + " skip it and repeat its first response",
              "Set the header before each request, to `${header.Idempotency-Key}/NAME` or, in a"
                  + " `split`, to `${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}`."));
    }
    return used || needsKey;
  }
}
