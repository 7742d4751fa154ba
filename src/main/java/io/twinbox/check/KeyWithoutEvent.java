package io.twinbox.check;

import io.twinbox.call.walk.Request;
import io.twinbox.call.walk.Symbols;

/**
 * An idempotency key lacks the event's id, so two events can have the same key, and the service
 * would act on only one.
 *
 * <pre>{@code
 * refused call: setHeader: {name: Idempotency-Key, simple: "refund-${header.order_id}"}
 * accepted call: setHeader: {name: Idempotency-Key, simple: "refund-${header.Idempotency-Key}"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class KeyWithoutEvent implements Rule.Waivable {

  @Override
  public void request(Request request, Report report) {
    // Nothing shows which of several keys the service uses.
    if (request.needsKey()
        && !request.keys().stream().allMatch(key -> key.contains(Symbols.OF_EVENT))
        && !report.hasMistakeAt(request.step())) {
      report
          .at(request)
          .add(
              "an idempotency key or request id of this request lacks the event's id, so of two events with the same key, such as two refunds of one order, the service would act on only one",
              "In a new call, build it from `${header.Idempotency-Key}`. Do not change a key that is in production and differs for each event, because a retry would then be made twice.");
    }
  }
}
