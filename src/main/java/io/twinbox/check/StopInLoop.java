package io.twinbox.check;

import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.ReachableRoutes;
import io.twinbox.route.camel.Steps;
import org.apache.camel.model.LoopDefinition;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.StopDefinition;

/**
 * A `stop` below a `split`, a `multicast` or a `loop` seems to skip one part, but also skips the
 * remaining ones.
 *
 * <pre>{@code
 * refused handler: split: {simple: "${body}", steps: [stop: {}]}
 * accepted handler: split: {simple: "${body}", steps: [log: a]}
 * }</pre>
 */
final class StopInLoop implements Rule {

  @Override
  public void consumer(ConsumerFolder consumer, Report report) {
    for (ReachableRoutes part : consumer.parts()) {
      for (ProcessorDefinition<?> parent : Steps.of(part.routes())) {
        if (Steps.is(parent, "split", "multicast", "loop")) {
          part.below(parent, consumer.camel()).stream()
              .filter(StopDefinition.class::isInstance)
              .forEach(stop ->
                  report
                      .at(stop)
                      .add(
                          "this `stop` also skips the remaining parts of the `%s` and all steps after it, and the message counts as applied"
                              .formatted(parent.getShortName()),
                          "To skip one part, put its steps into a `filter`, as in `filter: {simple: \"${body[amount]} != 0\", steps: […]}`."
                              + (parent instanceof LoopDefinition
                                  ? " To end the loop early, give it a condition and `doWhile: true`."
                                  : "")));
        }
      }
    }
  }
}
