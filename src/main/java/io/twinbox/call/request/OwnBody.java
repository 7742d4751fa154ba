package io.twinbox.call.request;

import org.apache.camel.Exchange;

/** Remembers the body that a step has set for the next request. A DELETE sends no other body. */
final class OwnBody {
  private static final String PROPERTY = "callOwnBody";

  private OwnBody() {}

  static void mark(Exchange exchange) {
    exchange.setProperty(PROPERTY, exchange.getMessage().getBody());
  }

  /** Returns what to run after a step that may or may not set the body. */
  @SuppressWarnings("ReferenceEquality") // A step can set a body that equals the old one.
  static Runnable markIfReplaced(Exchange exchange) {
    Object before = exchange.getMessage().getBody();
    return () -> {
      if (exchange.getMessage().getBody() != before) {
        mark(exchange);
      }
    };
  }

  @SuppressWarnings("ReferenceEquality") // A step can set a body that equals the old one.
  static boolean isIn(Exchange exchange) {
    return exchange.getMessage().getBody() == exchange.getProperty(PROPERTY);
  }

  static void forget(Exchange exchange) {
    exchange.removeProperty(PROPERTY);
  }
}
