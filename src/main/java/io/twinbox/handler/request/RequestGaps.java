package io.twinbox.handler.request;

import static io.twinbox.handler.template.Absent.Reason.MISSING;
import static io.twinbox.handler.template.Absent.Reason.OPTIONAL;
import static io.twinbox.handler.template.Absent.Reason.UNKNOWN;

import io.twinbox.config.Edition;
import io.twinbox.handler.template.Absent;
import org.apache.camel.Exchange;
import org.apache.camel.support.ExchangeHelper;

/** Remembers the absent values that a call has used, and then keeps it from sending a request. */
final class RequestGaps {

  private static final String NO_BODY =
      "The request was not sent, because its body is missing or null. Fix the data first, or the name if it is"
          + " misspelt. Only if the request may be skipped, put it into a `filter`";

  /** The first absent value that a step has used. No request is sent after that. */
  private Absent used;

  /**
   * In edition 0.9, the first missing field that a step has stored as null. That edition allows
   * other nulls, so from then on, a null that nothing explains is taken for this field.
   */
  private Absent stored;

  /** Whether the body comes from data. If that is null, Camel would send a GET instead. */
  private boolean requiresBody;

  void requireBody(boolean isRequired) {
    requiresBody = isRequired;
  }

  void stored(Absent value) {
    if (stored == null && value.reason() == MISSING) {
      stored = value;
    }
  }

  void usedNull() {
    used = used == null ? stored : used;
  }

  void used(Absent value, Exchange exchange) {
    if (coversAll(exchange) ? value.reason() != OPTIONAL : value.reason() == MISSING) {
      used = used == null ? value : used;
    } else if (value.reason() == UNKNOWN) {
      usedNull();
    }
  }

  /**
   * Returns why the next request must not be sent, or null.
   *
   * @param sentVariable the variable that is the request's body, or null
   */
  RuntimeException beforeRequest(Exchange exchange, String sentVariable) {
    Absent.inHeaders(Absent.ALL_HEADERS, exchange).forEach(header -> used(header, exchange));
    boolean lacksBody =
        sentVariable == null
            ? requiresBody && exchange.getMessage().getBody() == null
            : ExchangeHelper.getVariable(exchange, sentVariable) == null;
    requiresBody = false;
    if (lacksBody) {
      usedNull();
    }
    if (used != null) {
      return used.inRequest();
    }
    return lacksBody && coversAll(exchange) ? new IllegalArgumentException(NO_BODY) : null;
  }

  private static boolean coversAll(Exchange exchange) {
    return Edition.includes(exchange.getContext(), Edition.V0_10);
  }
}
