package io.twinbox.check;

import io.twinbox.call.walk.Request;
import io.twinbox.call.walk.Symbols;

/**
 * The URL or the body of a POST or PATCH, or the path of a PUT, has a random value or the time. If
 * the service takes its key from there, it acts twice on a repeat.
 *
 * <pre>{@code
 * refused call: setBody: {simple: "${map(customerTransactionId, ${uuid})}"}
 * accepted call: setBody: {simple: "${map(customerTransactionId, ${header.Idempotency-Key})}"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class ChangingRequest implements Rule.Waivable {

  @Override
  public void request(Request request, Report report) {
    if (request.needsKey()
        && (request.url() + request.body()).contains(Symbols.CHANGES)
        && !report.hasMistakeAt(request.step())) {
      report
          .at(request)
          .add(
              "this request's URL or body has a random value, the time or a message's id, so a repeat would differ, and the service could act twice",
              "Build an id from `${header.Idempotency-Key}`, and take a time from the event.");
    }
  }
}
