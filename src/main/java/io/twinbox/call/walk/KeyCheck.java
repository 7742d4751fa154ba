package io.twinbox.call.walk;

import io.twinbox.errors.Finding;
import java.util.List;
import java.util.Objects;
import org.apache.camel.CamelContext;
import org.apache.camel.model.RouteDefinition;

/** Finds the requests of a call whose idempotency keys can change, or do not tell them apart. */
public final class KeyCheck {
  public static final String EXCEPTION =
      " If a request only reads, or its service does not use these keys, add allowAnyKey=true to that request (docs/write-a-request.md#rules-for-idempotency-keys).";

  private KeyCheck() {}

  static List<Finding> find(CamelContext camel, List<RouteDefinition> call) {
    CallKeys requests = new CallKeys(camel, call);
    return requests.all.stream()
        .map(request -> check(request, requests.colliding.contains(request)))
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  private static Finding check(CallKeys.Request request, boolean collides) {
    String keys = request.keys().toString();
    if (keys.contains(Symbols.CHANGES)) {
      return Finding.at(
          request.step(),
          "an idempotency key or request id of this request can change between attempts, so the service could act twice",
          "Build it from `${header.Idempotency-Key}`, without a random value, the time or a message's id."
              + EXCEPTION);
    } else if (!keys.contains(Symbols.OF_MESSAGE)) {
      return Finding.at(
          request.step(),
          "this request has the same idempotency key for every event, so the service may act only on the first",
          "Write `simple: ${header.Idempotency-Key}/NAME`." + EXCEPTION);
    }
    return collides
        ? Finding.at(
            request.step(),
            "this request has the same idempotency key as an earlier one, so the service may skip it and repeat its first response",
            "Set the key before each request, to `${header.Idempotency-Key}/NAME` or, in a `split`, to `${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}`."
                + EXCEPTION)
        : null;
  }
}
