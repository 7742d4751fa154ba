package io.twinbox.consume;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.twinbox.config.TracesSwitch;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.route.camel.WatchedStep;
import java.util.Map;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.Route;
import org.apache.camel.spi.InterceptStrategy;
import org.apache.camel.spi.RoutePolicy;
import org.apache.camel.spi.RoutePolicyFactory;
import org.apache.camel.support.RoutePolicySupport;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Conditional;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Creates a span in a message's trace for each attempt to apply it. The span is the current one
 * during the attempt, so that log lines and outgoing HTTP requests carry its id.
 */
@Component
@Conditional(TracesSwitch.class)
class Traces implements RoutePolicyFactory, InterceptStrategy {

  private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();
  private static final String OUTCOME = "twinbox.outcome";

  private final Tracer tracer;
  private final JdbcTemplate jdbc;
  private final String subscription;
  private final String topic;

  Traces(
      OpenTelemetry telemetry,
      JdbcTemplate jdbc,
      @Value("${subscription.name}") String subscription,
      @Value("${topic.name}") String topic) {
    this.tracer = telemetry.getTracer("io.twinbox");
    this.jdbc = jdbc;
    this.subscription = subscription;
    this.topic = topic.isBlank() ? null : topic;
  }

  @Override
  public RoutePolicy createRoutePolicy(CamelContext camel, String routeId, NamedNode route) {
    return routeId.equals("attempt") ? new SpanPerAttempt() : null;
  }

  private Span startSpan(Delivery delivery) {
    Map<String, String> attributes = delivery.message.getAttributesMap();
    // The emitting service's traceparent overrides the one that Google's client has added.
    Context parent = W3C.extract(Context.root(), attributes, new Attributes("googclient_"));
    return tracer
        .spanBuilder("process " + subscription)
        .setParent(W3C.extract(parent, attributes, new Attributes("")))
        .setSpanKind(SpanKind.CONSUMER)
        .setAttribute("messaging.system", "gcp_pubsub")
        .setAttribute("messaging.operation.name", "process")
        .setAttribute("messaging.operation.type", "process")
        .setAttribute("messaging.destination.name", topic)
        .setAttribute("messaging.destination.subscription.name", subscription)
        .setAttribute("messaging.message.id", delivery.message.getMessageId())
        .setAttribute("twinbox.outbox_id", attributes.get("outbox_id"))
        // Assume that the message is a duplicate, until the handler runs or an error occurs.
        .setAttribute(OUTCOME, "duplicate")
        .startSpan();
  }

  void heldBack(Delivery delivery) {
    startSpan(delivery).setAttribute(OUTCOME, "waiting").end();
  }

  private final class SpanPerAttempt extends RoutePolicySupport {

    @Override
    @SuppressWarnings("MustBeClosedChecker") // onExchangeDone closes the scope on this thread.
    public void onExchangeBegin(Route route, Exchange exchange) {
      Delivery delivery = Delivery.of(exchange);
      delivery.beginTrace(startSpan(delivery).makeCurrent());
    }

    @Override
    public void onExchangeDone(Route route, Exchange exchange) {
      if (exchange.getException() != null) {
        failed(exchange.getException());
      }
      Span.current().end();
      Delivery.of(exchange).endTrace();
    }
  }

  @Override
  public Processor wrapProcessorInInterceptors(
      CamelContext camel, NamedNode step, Processor target, Processor next) {
    return switch (String.valueOf(step.getId())) {
      case "apply-handle" -> WatchedStep.before(target, exchange -> handling());
      case "attempt-store" ->
          WatchedStep.before(
              target,
              exchange -> failed(exchange.getProperty(Exchange.EXCEPTION_CAUGHT, Exception.class)));
      default -> target;
    };
  }

  /** Passes the trace context to the outbox's trigger, which adds it to follow-up events. */
  private void handling() {
    Span.current().setAttribute(OUTCOME, "applied");
    ObjectNode trace = JsonNodeFactory.instance.objectNode();
    W3C.inject(Context.current(), trace, ObjectNode::put);
    jdbc.queryForList("SELECT set_config('twinbox.trace', ?, true)", trace.toString());
  }

  /** Records only the error's type in the span, because the error's text may quote the payload. */
  private static void failed(Exception failure) {
    Throwable cause = Throwables.getRootCause(failure);
    if (cause instanceof RetryException wait && wait.retry() == Retry.IN_TURN) {
      Span.current().setAttribute(OUTCOME, "waiting");
    } else {
      Span.current()
          .setAttribute(OUTCOME, "failed")
          .setAttribute("error.type", cause.getClass().getName())
          .setStatus(StatusCode.ERROR);
    }
  }

  private record Attributes(String prefix) implements TextMapGetter<Map<String, String>> {

    @Override
    public Iterable<String> keys(Map<String, String> attributes) {
      return W3C.fields();
    }

    @Override
    public String get(Map<String, String> attributes, String name) {
      return attributes.get(prefix + name);
    }
  }
}
