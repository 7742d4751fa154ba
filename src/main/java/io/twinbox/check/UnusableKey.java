package io.twinbox.check;

import io.twinbox.call.walk.Request;
import io.twinbox.call.walk.Symbols;

/**
 * An idempotency key can change between attempts, is the same for every event, or is that of an
 * earlier request. `allowAnyKey=true` says that a request needs no key.
 *
 * <pre>{@code
 * refused call: setHeader: {name: Idempotency-Key, simple: "${uuid}"}
 * accepted call: setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/a"}
 * both call: to: https://pay.example/charges
 * }</pre>
 */
final class UnusableKey implements Rule {

  static final String EXCEPTION =
      " If a request only reads or logs in, or its service does not use these keys, add allowAnyKey=true to that request (docs/write-a-request.md#rules-for-idempotency-keys).";

  @Override
  public void request(Request request, Report report) {
    if (!request.needsKey()) {
      return;
    }
    if (request.hasKeyWith(Symbols.CHANGES) || request.hasKeyWith(Symbols.LOOKED_UP)) {
      report
          .at(request)
          .add(
              "an idempotency key or request id of this request can change between attempts, so the service could act twice",
              "Build it from `${header.Idempotency-Key}`, without a random value, the time or a message's id."
                  + EXCEPTION);
    } else if (!request.hasKeyWith(Symbols.OF_MESSAGE)) {
      report
          .at(request)
          .add(
              "this request has the same idempotency key for every event, so the service may act only on the first",
              "Write `simple: ${header.Idempotency-Key}/NAME`." + EXCEPTION);
    } else if (request.repeatsKeys()) {
      report
          .at(request)
          .add(
              "this request has the same idempotency key as an earlier one, so the service may skip it and repeat its first response",
              "Set the key before each request, to `${header.Idempotency-Key}/NAME` or, in a `split`, to `${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}`."
                  + EXCEPTION);
    }
  }
}
