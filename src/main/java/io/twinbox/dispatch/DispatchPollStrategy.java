package io.twinbox.dispatch;

import com.google.common.primitives.Longs;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Pause;
import io.twinbox.errors.Causes;
import io.twinbox.errors.LogAndRetry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.camel.Consumer;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.spi.ExceptionHandler;
import org.apache.camel.spi.PollingConsumerPollStrategy;
import org.springframework.stereotype.Component;

/** Makes a dispatch route wait for its {@link PollSchedule}, and for the end of a pause. */
@ConditionalOnRouteSet("dispatch")
@Component("dispatchPollStrategy")
public class DispatchPollStrategy implements PollingConsumerPollStrategy, ExceptionHandler {

  /** A longer sleep would delay a shutdown, and the second thread of a backlog. */
  private final long maxSleepMillis;

  private final Map<Endpoint, PollSchedule> schedules = new ConcurrentHashMap<>();
  private final DispatchProperties properties;
  private final Pause pause;
  private final LogAndRetry log;

  DispatchPollStrategy(DispatchProperties properties, Pause dispatchPause, LogAndRetry log) {
    this.properties = properties;
    this.pause = dispatchPause;
    this.log = log;
    this.maxSleepMillis = Longs.constrainToRange(properties.pollInterval().toMillis(), 100, 500);
  }

  @Override
  public boolean begin(Consumer consumer, Endpoint endpoint) {
    long left = pause.allowsWork() ? schedule(endpoint).takeTurn(now()) : maxSleepMillis;
    try {
      TimeUnit.MILLISECONDS.sleep(Math.min(left, maxSleepMillis));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return left == 0 && pause.tryBegin();
  }

  /** Called by the routes right after a claim, which says whether there is more to publish. */
  public void claimed(Exchange exchange) {
    boolean more = (Boolean) exchange.getMessage().getBody(Map.class).get("more");
    exchange.setProperty(Exchange.SCHEDULER_POLLED_MESSAGES, more);
    if (more) {
      schedule(exchange.getFromEndpoint()).foundEvents(now());
    } else {
      schedule(exchange.getFromEndpoint()).foundNothing(now(), exchange.getClock().elapsed());
    }
  }

  @Override
  public void commit(Consumer consumer, Endpoint endpoint, int polledMessages) {
    pause.end();
    if (polledMessages > 0) {
      schedule(endpoint).waitFor(now(), 0);
    }
  }

  @Override
  public boolean rollback(Consumer consumer, Endpoint endpoint, int retries, Exception cause) {
    pause.end();
    schedule(endpoint).waitFor(now(), properties.retryInterval().toMillis());
    return false;
  }

  @Override
  public void handleException(String message, Exchange exchange, Throwable exception) {
    // Otherwise Camel takes the poll for a successful one.
    exchange.setProperty(Exchange.SCHEDULER_POLLED_MESSAGES, false);
    schedule(exchange.getFromEndpoint()).waitFor(now(), properties.retryInterval().toMillis());
    // PubSubHealthIndicator has logged those.
    if (!Causes.any(exception, EventsHeldException.class::isInstance)) {
      log.handleException(message, exchange, exception);
    }
  }

  @Override
  public void handleException(String message, Throwable exception) {
    log.handleException(message, exception);
  }

  @Override
  public void handleException(Throwable exception) {
    log.handleException(exception);
  }

  private PollSchedule schedule(Endpoint route) {
    return schedules.computeIfAbsent(
        route, first -> new PollSchedule(properties.pollInterval().toMillis(), now()));
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
