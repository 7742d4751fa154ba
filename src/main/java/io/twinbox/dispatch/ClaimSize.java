package io.twinbox.dispatch;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.dispatch.BatchPublisher.Event;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.camel.Exchange;
import org.springframework.stereotype.Component;

/**
 * Decides how many outbox events to claim (lock) at once: fewer if recent events were large. Reads
 * are limited in bytes, so a larger claim would lock events that other threads could publish.
 */
@ConditionalOnRouteSet("dispatch")
@Component("claimSize")
public class ClaimSize {

  private static final int MAX_EVENTS = 2_000;

  /** Below the byte limit of read-events.sql, to leave room for larger than average events. */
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
