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

  /** The expression that has set the body. If it gives null, Camel would send a GET instead. */
  private String bodySource;

  void requireBody(String source) {
    bodySource = source;
  }

  void withhold(Absent value) {
    used = used == null ? value : used;
  }

  /** A data format would turn a missing body into the text "null". */
  void beforeMarshalling(Exchange exchange, String sentVariable) {
    if (lacksBody(exchange, sentVariable)
        && (sentVariable != null || !Absent.isIntended(bodySource))) {
      String name = sentVariable == null ? Assignments.BODY : "variable." + sentVariable;
      RequiredValues.use(Absent.storedIn(name, "${%s}".formatted(name), exchange), exchange);
    }
  }

  private boolean lacksBody(Exchange exchange, String sentVariable) {
    return sentVariable == null
        ? exchange.getMessage().getBody() == null
            && bodySource != null
            && !Expr.of(bodySource).is("null")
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
    bodySource = null;
    if (used != null) {
      return used.inRequest();
    }
    return lacksBody ? new IllegalArgumentException(NO_BODY) : null;
  }
}
