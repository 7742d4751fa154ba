package io.twinbox.call.request;

import io.twinbox.config.SecretValues;
import io.twinbox.config.Secrets;
import io.twinbox.errors.Causes;
import org.apache.camel.Exchange;
import org.apache.camel.component.direct.DirectConsumerNotAvailableException;

/** Describes why a call has failed, without the secrets of its settings and requests. */
final class CallReport {

  /** The last HTTP error whose status code the route marks as non-retryable. */
  Exception finalRefusal;

  /** The host to name in error messages, or null if the route names it itself. */
  String chosenHost;

  ObservedRequest lastRequest;
  String refusal;

  /** Keeps the last error response, and throws a {@link CallException} if there is a failure. */
  void end(Exchange exchange, Exception failure, boolean outage, boolean mayHaveBeenMade) {
    SecretValues secrets = Secrets.of(exchange.getContext()).values;
    if (lastRequest != null) {
      refusal = failure == null ? "" : lastRequest.refusal(secrets);
    }
    if (failure != null) {
      String step = exchange.getProperty(Causes.FAILED_STEP, String.class);
      boolean namesHost = chosenHost != null && (outage || HttpFailure.status(failure) > 0);
      throw new CallException(
          outage
              // Camel throws this while it reloads a route, so the message is not at fault.
              || Causes.any(failure, DirectConsumerNotAvailableException.class::isInstance),
          mayHaveBeenMade,
          (step == null ? "" : step + ": ")
              + secrets.hide(
                  HttpFailure.describe(
                      failure,
                      codes -> lastRequest == null ? codes : lastRequest.hideIn(codes, secrets)))
              + (namesHost ? " (host %s)".formatted(chosenHost) : ""),
          HttpFailure.status(failure),
          HttpFailure.retryAfter(failure),
          HttpFailure.isFinal(failure) || Causes.any(failure, cause -> cause.equals(finalRefusal)));
    }
  }
}
