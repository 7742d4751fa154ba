package io.twinbox.route;

import com.google.common.util.concurrent.RateLimiter;
import io.twinbox.errors.Causes;
import io.twinbox.route.camel.WatchedStep;
import org.apache.camel.Exchange;

/** Logs the failure of a step that only observes, such as a meter, and lets the route continue. */
final class SkippedOnFailure implements WatchedStep.Watcher {

  private final RateLimiter warnings = RateLimiter.create(1 / 60.0);

  @Override
  public Runnable before(Exchange exchange) {
    return () -> {
      if (exchange.isFailed()) {
        Object place = exchange.removeProperty(Causes.FAILED_STEP);
        if (warnings.tryAcquire()) {
          EditableRoute.log.warn(
              "The step at {} failed, and was skipped: {}",
              place,
              Causes.withoutAdvice(exchange.getException()));
        }
        exchange.setException(null);
      }
    };
  }
}
