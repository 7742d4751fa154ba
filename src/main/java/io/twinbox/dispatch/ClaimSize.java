package io.twinbox.dispatch;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.dispatch.BatchPublisher.Event;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.camel.Exchange;
import org.springframework.stereotype.Component;

/**
 * Decides how many outbox events a thread locks at once. It takes fewer if events are large.
 * Locking more than it can read in one batch would leave other threads and processes idle.
 */
@ConditionalOnRouteSet("dispatch")
@Component("claimSize")
public class ClaimSize {

  private static final int MAX_EVENTS = 2_000;

  /** The target size of a batch. It is below the limit in read-events.sql, as event sizes vary. */
  private static final long TARGET_BYTES = 8_000_000;

  private final Map<String, Integer> byRoute = new ConcurrentHashMap<>();

  public int next(Exchange exchange) {
    return byRoute.getOrDefault(exchange.getFromRouteId(), MAX_EVENTS);
  }

  public void adjust(List<Event> events, Exchange exchange) {
    long bytes = events.stream().mapToLong(event -> event.message().getSerializedSize()).sum();
    long fitting = TARGET_BYTES * events.size() / bytes;
    byRoute.put(exchange.getFromRouteId(), (int) Math.max(1, Math.min(fitting, MAX_EVENTS)));
  }
}
