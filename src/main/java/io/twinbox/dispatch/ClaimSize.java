package io.twinbox.dispatch;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.dispatch.BatchPublisher.Event;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.camel.Exchange;
import org.springframework.stereotype.Component;

/**
 * How many events a route claims: fewer if the last ones were large. Otherwise it would lock more
 * than it reads, and leave other threads and processes with nothing to do.
 */
@ConditionalOnRouteSet("dispatch")
@Component("claimSize")
public class ClaimSize {

  private static final int MAX_EVENTS = 2_000;

  /** A little less than {@code read-events.sql} reads, because sizes vary. */
  private static final long TARGET_BYTES = 8_000_000;

  private final Map<String, Integer> byRoute = new ConcurrentHashMap<>();

  public int next(Exchange exchange) {
    return byRoute.getOrDefault(exchange.getFromRouteId(), MAX_EVENTS);
  }

  /** Called with the events that were just read. */
  public void adjust(List<Event> events, Exchange exchange) {
    long bytes = events.stream().mapToLong(event -> event.message().getSerializedSize()).sum();
    long fitting = TARGET_BYTES * events.size() / bytes;
    byRoute.put(exchange.getFromRouteId(), (int) Math.max(1, Math.min(fitting, MAX_EVENTS)));
  }
}
