package io.twinbox.call.request;

import com.fasterxml.jackson.annotation.JsonValue;
import io.twinbox.route.camel.WatchedStep.Watcher;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.BufferedHttpEntity;
import org.apache.hc.core5.http.message.BasicHeader;

/**
 * A placeholder for a secret header, whose value is looked up just before each request is sent.
 * Neither the route nor the call's stored record ever contains the value.
 *
 * @param lookup computes the header's value from the request's body, time, method and path
 */
record Credential(
    String header, Function<Map<String, Object>, String> lookup, RequestSequence call) {

  /**
   * True while this thread runs an HTTP step or a log step. These are the only steps that may read
   * a header which holds a credential.
   */
  private static final ThreadLocal<Boolean> IS_PASSED_ON = ThreadLocal.withInitial(() -> false);

  /** Allows an HTTP or log step to read the headers that hold credentials while it runs. */
  static Watcher passedOn(Watcher step) {
    return exchange -> {
      IS_PASSED_ON.set(true);
      try {
        Runnable after = step.before(exchange);
        return () -> {
          try {
            after.run();
          } finally {
            IS_PASSED_ON.remove();
          }
        };
      } catch (Exception e) {
        IS_PASSED_ON.remove();
        throw e;
      }
    };
  }

  /**
   * Aborts the call if a step reads the secret header as ordinary data, because the step would get
   * this placeholder object instead of the secret. HTTP and log steps are exempt.
   */
  void refuseAsData() {
    if (!IS_PASSED_ON.get()) {
      throw call.abort(
          new IllegalStateException(
              LookupStep.READS_CREDENTIAL.formatted(header)
                  + ". "
                  + LookupStep.USE_VARIABLE.formatted(header)));
    }
  }

  static void fill(ClassicHttpRequest request, Map<String, Object> headers) throws IOException {
    Map<String, Object> parts = null;
    for (Map.Entry<String, Object> header : headers.entrySet()) {
      if (header.getValue() instanceof Credential credential
          && credential.header.equalsIgnoreCase(header.getKey())) {
        parts = parts == null ? parts(request) : parts;
        request.setHeader(
            new BasicHeader(
                credential.header, credential.lookup.apply(parts), /* sensitive= */ true));
      }
    }
  }

  /**
   * Forbids reading credential headers while {@code part} runs. An HTTP step may read them, but
   * code that runs within the step, such as an SQL lookup, must not.
   */
  static <T> T notReadBy(Supplier<T> part) {
    IS_PASSED_ON.set(false);
    try {
      return part.get();
    } finally {
      IS_PASSED_ON.set(true);
    }
  }

  private static Map<String, Object> parts(ClassicHttpRequest request) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    if (request.getEntity() != null) {
      request.setEntity(new BufferedHttpEntity(request.getEntity()));
      request.getEntity().writeTo(body);
    }
    return Map.of(
        "body",
        body.toByteArray(),
        "time",
        Instant.now().getEpochSecond(),
        "method",
        request.getMethod(),
        "path",
        request.getPath());
  }

  @JsonValue
  String toJson() {
    refuseAsData();
    return toString();
  }

  @Override
  public String toString() {
    return "(hidden)";
  }
}
