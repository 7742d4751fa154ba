package io.twinbox.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import io.twinbox.config.Secrets;
import io.twinbox.errors.Causes;
import io.twinbox.expression.Absent;
import io.twinbox.route.camel.WatchedStep;
import java.util.List;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;

/**
 * Gives an added step its own view of the exchange. Only added steps see their variables and
 * properties. Otherwise, such a value could replace one of Twinbox's, or reach the handler only on
 * a message's first attempt.
 *
 * @param names what the added steps set, apart from attributes, such as "variable.start"
 */
record AddedStep(String route, List<String> names) implements WatchedStep.Watcher {

  /** An earlier failure as Twinbox logs it, which is without secrets and values of the payload. */
  private static final class Described extends Exception {
    private final String type;

    Described(Exception failure, Secrets secrets) {
      super(secrets.values.hide(Causes.describe(failure)));
      type = Throwables.getRootCause(failure).getClass().getName();
      setStackTrace(Throwables.getRootCause(failure).getStackTrace());
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // ${exception} names the original class.
    public String toString() {
      return type + ": " + getMessage();
    }
  }

  @Override
  public Runnable before(Exchange exchange) {
    Exception caught = exchange.getProperty(Exchange.EXCEPTION_CAUGHT, Exception.class);
    if (caught != null) {
      exchange.setProperty(
          Exchange.EXCEPTION_CAUGHT, new Described(caught, Secrets.of(exchange.getContext())));
    }
    swap(exchange);
    return () -> {
      swap(exchange);
      exchange.setProperty(Exchange.EXCEPTION_CAUGHT, caught);
    };
  }

  private void swap(Exchange exchange) {
    for (String name : names) {
      String own = name.substring(name.indexOf('.') + 1);
      if (name.startsWith("variable.")) {
        Object hidden = exchange.getVariable(route + "/" + own);
        exchange.setVariable(route + "/" + own, exchange.getVariable(own));
        exchange.setVariable(own, hidden);
      } else if (name.startsWith("header.")) {
        Object hidden = exchange.getProperty(route + "/" + name);
        exchange.setProperty(route + "/" + name, exchange.getMessage().removeHeader(own));
        if (hidden != null) {
          exchange.getMessage().setHeader(own, hidden);
        }
      } else {
        swapProperty(own, exchange);
      }
      swapProperty(Absent.property(name), exchange);
    }
  }

  private void swapProperty(String name, Exchange exchange) {
    Object hidden = exchange.getProperty(route + "/" + name);
    exchange.setProperty(route + "/" + name, exchange.getProperty(name));
    exchange.setProperty(name, hidden);
  }

  /** Fails the batch, rather than publish it without an attribute, or have Pub/Sub reject it. */
  static Processor requireAttributes(Processor step, List<String> attributes) {
    return exchange -> {
      step.process(exchange);
      for (String name : attributes) {
        String value = exchange.getMessage().getHeader(name, String.class);
        if (!exchange.isFailed() && (value == null || value.getBytes(UTF_8).length > 1024)) {
          throw new IllegalArgumentException(
              "the attribute `%s` is null, or longer than 1,024 bytes".formatted(name));
        }
      }
    };
  }

  /**
   * Puts the failed step into the error. Unlike a handler, publish has no dead letter that names
   * it.
   */
  static Runnable explainInPublish(Exchange exchange) {
    return () -> {
      if (exchange.isFailed()) {
        exchange.setException(
            new IllegalArgumentException(
                "%s: %s. No event is published until you correct this step. %s"
                    .formatted(
                        exchange.removeProperty(Causes.FAILED_STEP),
                        Causes.withoutAdvice(exchange.getException()),
                        AddedExpressions.ATTRIBUTE_OF_EVENT)));
      }
    };
  }
}
