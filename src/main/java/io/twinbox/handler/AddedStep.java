package io.twinbox.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.RateLimiter;
import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.WatchedStep;
import java.util.List;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.model.SetHeaderDefinition;

/**
 * Keeps an added step's variables from all other steps. Otherwise, one could replace a variable of
 * Twinbox, or reach the handler only on a message's first attempt.
 */
final class AddedStep implements WatchedStep.Watcher {

  private final String route;
  private final List<String> variables;
  private final boolean onlyObserves;
  private final RateLimiter warnings = RateLimiter.create(1 / 60.0);

  /** If the step only observes, a failure is logged, and the route continues. */
  AddedStep(String route, List<String> variables, boolean onlyObserves) {
    this.route = route;
    this.variables = variables;
    this.onlyObserves = onlyObserves;
  }

  @Override
  public Runnable before(Exchange exchange) {
    swapVariables(exchange);
    return () -> {
      swapVariables(exchange);
      if (onlyObserves && exchange.isFailed()) {
        Object place = exchange.removeProperty(Causes.FAILED_STEP);
        if (warnings.tryAcquire()) {
          EditableRoute.log.warn(
              "The added step at {} failed, and was skipped: {}",
              place,
              Causes.describe(exchange.getException()));
        }
        exchange.setException(null);
      }
    };
  }

  private void swapVariables(Exchange exchange) {
    for (String name : variables) {
      Object hidden = exchange.getVariable(route + "/" + name);
      exchange.setVariable(route + "/" + name, exchange.getVariable(name));
      exchange.setVariable(name, hidden);
    }
  }

  /** Fails the batch, rather than publish it without the attribute, or have Pub/Sub reject it. */
  static Processor requireAttribute(Processor step, SetHeaderDefinition header) {
    return exchange -> {
      step.process(exchange);
      String value = exchange.getMessage().getHeader(header.getName(), String.class);
      if (!exchange.isFailed() && (value == null || value.getBytes(UTF_8).length > 1024)) {
        throw new IllegalArgumentException(
            Finding.at(
                    header,
                    "the attribute `%s` is null, or longer than 1,024 bytes"
                        .formatted(header.getName()),
                    "Correct the step.")
                .toString());
      }
    };
  }
}
