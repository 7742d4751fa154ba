package io.twinbox.local;

import io.twinbox.config.StandIn;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Predicate;
import org.apache.camel.StreamCache;
import org.apache.camel.impl.debugger.BacklogTracer;
import org.apache.camel.spring.boot.CamelContextConfiguration;
import org.apache.camel.support.ExchangeHelper;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** Prepares Camel's tracer in each folder of a local run. Hawtio looks for this bean by name. */
@Component("localTracing")
@ConditionalOnProperty(StandIn.URL)
class LocalTracing implements CamelContextConfiguration {

  /** Camel takes the language from the prefix, and then looks up the whole text as a name. */
  private static final String FILTER = "ref:isTraced";

  @Override
  public void beforeApplicationStart(CamelContext camel) {
    camel.setBacklogTracingStandby(true);
  }

  @Override
  public void afterApplicationStart(CamelContext camel) {
    BacklogTracer tracer = camel.getCamelContextExtension().getContextPlugin(BacklogTracer.class);
    if (tracer == null) {
      return;
    }
    Predicate isTraced = exchange -> !isIdlePoll(exchange) && !isChangedByReading(exchange);
    camel.getRegistry().bind(FILTER, isTraced);
    tracer.setTraceFilter(FILTER);
    tracer.setBacklogSize(BacklogTracer.MAX_BACKLOG_SIZE);
    // Hawtio shows neither, and they hold live objects, such as the pages of a query.
    tracer.setIncludeExchangeProperties(false);
    tracer.setIncludeExchangeVariables(false);
    TracedSteps steps = new TracedSteps(camel, tracer);
    try {
      // Camel's own MBean has the same name, so this replaces it.
      camel.getManagementStrategy().unmanageObject(steps);
      camel.getManagementStrategy().manageObject(steps);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Polls of an empty outbox would push all other steps out of the backlog within seconds. */
  private static boolean isIdlePoll(Exchange exchange) {
    Object body = exchange.getMessage().getBody();
    return String.valueOf(exchange.getFromEndpoint()).startsWith("scheduler://dispatch")
        && (!"publish".equals(ExchangeHelper.getAtRouteId(exchange))
            || (body instanceof Map<?, ?> claim
                && claim.containsKey("events")
                && claim.get("events") == null));
  }

  /** The tracer would drain a buffer, and rewind a stream that a step has begun to read. */
  private static boolean isChangedByReading(Exchange exchange) {
    Object body = exchange.getMessage().getBody();
    return body instanceof ByteBuffer
        || (body instanceof StreamCache stream && stream.position() > 0)
        || exchange.getMessage().getHeaders().values().stream()
            .anyMatch(value -> value instanceof ByteBuffer || value instanceof StreamCache);
  }
}
