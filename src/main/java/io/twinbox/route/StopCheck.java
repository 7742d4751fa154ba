package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.route.camel.Steps;
import java.util.List;
import org.apache.camel.CamelContext;
import org.apache.camel.model.LoopDefinition;
import org.apache.camel.model.StopDefinition;

/**
 * Finds a {@code stop} below a step that has several parts. It looks as if it skips one part, but
 * it also ends the remaining parts. In a {@code split}, {@link StepCheck}'s stopOnException does
 * that.
 */
final class StopCheck {

  private StopCheck() {}

  static List<Finding> find(ReachableRoutes part, CamelContext camel) {
    return Steps.of(part.routes()).stream()
        .filter(step -> step.getShortName().matches("split|multicast|loop"))
        .flatMap(parent ->
            part.below(parent, camel).stream()
                .filter(StopDefinition.class::isInstance)
                .map(stop ->
                    Finding.at(
                        stop,
                        "this `stop` also skips the remaining parts of the `%s` and all steps after it, and the message counts as applied"
                            .formatted(parent.getShortName()),
                        "To skip one part, put its steps into a `filter`, as in `filter: {simple: \"${body[amount]} != 0\", steps: […]}`."
                            + (parent instanceof LoopDefinition
                                ? " To end the loop early, give it a condition and `doWhile: true`."
                                : ""))))
        .distinct()
        .toList();
  }
}
