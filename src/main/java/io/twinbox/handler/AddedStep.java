package io.twinbox.handler;

import com.google.common.util.concurrent.RateLimiter;
import io.twinbox.errors.Causes;
import io.twinbox.handler.camel.WatchedStep;
import java.util.List;
import org.apache.camel.Exchange;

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
}
