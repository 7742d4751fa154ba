package io.twinbox.errors;

import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.spi.ExceptionHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Logs a failure of a route in one line. The route tries again by itself, so a failure that goes on
 * is logged every ten seconds. Level DEBUG shows the stack trace.
 */
@Component("logAndRetry")
public class LogAndRetry implements ExceptionHandler {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.routes");

  private final Map<String, Boolean> logged =
      CacheBuilder.newBuilder()
          .expireAfterWrite(Duration.ofSeconds(10))
          .maximumSize(1_000)
          .<String, Boolean>build()
          .asMap();

  /** Logs a line, unless one with the same cause was logged in the last ten seconds. */
  public void warn(String line, String cause) {
    if (logged.putIfAbsent(cause, true) == null) {
      log.warn("{}. Retrying.", line.replaceAll("\\R", " ").replaceFirst("\\.$", ""));
    }
  }

  @Override
  public void handleException(Throwable exception) {
    handleException(null, null, exception);
  }

  @Override
  public void handleException(String message, Throwable exception) {
    handleException(message, null, exception);
  }

  @Override
  public void handleException(String message, Exchange exchange, Throwable exception) {
    String line =
        exchange == null
            ? Causes.describe(exception)
            : "Route %s: %s".formatted(exchange.getFromRouteId(), Causes.describe(exception));
    warn(line, line);
    log.debug("Stack trace", exception);
    if (exchange != null) {
      // A greedy scheduler would take the poll for a successful one, and go on without a pause.
      exchange.setProperty(Exchange.SCHEDULER_POLLED_MESSAGES, false);
    }
  }
}
