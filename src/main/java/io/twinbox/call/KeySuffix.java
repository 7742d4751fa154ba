package io.twinbox.call;

import io.twinbox.expression.Texts;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.apache.camel.model.ChoiceDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.model.ToDefinition;

/**
 * Finds the fixed suffix, such as "-charge", that a route appends to the idempotency key. The
 * command {@code call-settle} needs it to recognise calls in a CSV export from the external
 * service, where the keys include the suffix.
 */
final class KeySuffix {

  private static final Pattern FIXED =
      Pattern.compile("(?i)\\$\\{headers?\\.Idempotency-Key}([^${]*)");
  private static final int SEVERAL = 2;

  private KeySuffix() {}

  /**
   * Returns the fixed text that the route appends to idempotency keys, or null if it is unknown.
   * Also returns null if the call may send several requests, because one row of the export would
   * then not prove that the whole call was made.
   */
  static String of(CamelContext camel, List<RouteDefinition> routes) {
    List<String> keys =
        Steps.of(routes).stream()
            .flatMap(step -> Steps.headers(step).stream())
            .filter(header -> Texts.KEY_NAME.matcher(header.getName()).find())
            .map(header -> Steps.text(header.getExpression()))
            .toList();
    if (routes.size() != 1 || keys.size() > 1 || requests(camel, routes.get(0).getOutputs()) > 1) {
      return null;
    }
    if (keys.isEmpty()) {
      // No step sets the idempotency key header. Still return null (suffix unknown) if an
      // expression uses the key, because the expression might append to it.
      return Steps.of(routes).stream()
              .flatMap(step -> Steps.expressions(step).stream())
              .map(Steps::text)
              .anyMatch(Texts.KEY_NAME.asPredicate())
          ? null
          : "";
    }
    Matcher key = FIXED.matcher(keys.get(0));
    return key.matches() ? key.group(1) : null;
  }

  /** Counts the HTTP requests on the longest path through these steps. */
  private static int requests(CamelContext camel, List<ProcessorDefinition<?>> steps) {
    int count = 0;
    for (ProcessorDefinition<?> step : steps) {
      if (step instanceof ChoiceDefinition choice) {
        count +=
            Steps.branches(choice).stream().mapToInt(it -> requests(camel, it)).max().orElse(0);
      } else if (step instanceof ToDefinition to) {
        count += Steps.name(to.getEndpointUri(), camel).startsWith("http") ? 1 : 0;
      } else if (step.getShortName().matches("doTry|enrich")) {
        count += SEVERAL;
      } else {
        count +=
            requests(camel, step.getOutputs())
                * (step.getShortName().equals("filter") ? 1 : SEVERAL);
      }
    }
    return count;
  }
}
