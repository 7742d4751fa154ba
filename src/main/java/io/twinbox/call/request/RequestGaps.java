package io.twinbox.call.request;

import io.twinbox.expression.Absent;
import io.twinbox.expression.Expr;
import org.apache.camel.Exchange;
import org.apache.camel.support.ExchangeHelper;

/** Remembers the absent values that a call has used, and then keeps it from sending a request. */
final class RequestGaps {

  private static final String NO_BODY =
      "The request was not sent, because its body is missing or null. Fix the data first, or the name if it is"
          + " misspelt. Only if the request may be skipped, put it into a `filter`";

  /** The first absent value that a step has used. No request is sent after that. */
  private Absent used;

  /** Whether the body comes from data. If that is null, Camel would send a GET instead. */
  private boolean requiresBody;

  private boolean allowsNull;

  /** Notes the expression that has set the body. */
  void requireBody(String source) {
    requiresBody = !Expr.of(source).is("null");
    allowsNull = Absent.isIntended(source);
  }

  void withhold(Absent value) {
    used = used == null ? value : used;
  }

  /** A data format would turn a missing body into the text "null". */
  void beforeMarshalling(Exchange exchange, String sentVariable) {
    if (lacksBody(exchange, sentVariable) && (sentVariable != null || !allowsNull)) {
      String name = sentVariable == null ? Assignments.BODY : "variable." + sentVariable;
      RequiredValues.use(Absent.storedIn(name, "${%s}".formatted(name), exchange), exchange);
    }
  }

  private boolean lacksBody(Exchange exchange, String sentVariable) {
    return sentVariable == null
        ? requiresBody && exchange.getMessage().getBody() == null
        : ExchangeHelper.getVariable(exchange, sentVariable) == null;
  }

  /**
   * Returns why the next request must not be sent, or null.
   *
   * @param sentVariable the variable that is the request's body, or null
   */
  RuntimeException beforeRequest(Exchange exchange, String sentVariable) {
    StepResults.useHeaders(name -> true, exchange);
    boolean lacksBody = lacksBody(exchange, sentVariable);
    requiresBody = false;
    if (used != null) {
      return used.inRequest();
    }
    return lacksBody ? new IllegalArgumentException(NO_BODY) : null;
  }
}
