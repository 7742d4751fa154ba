package io.twinbox.handler.request;

import com.fasterxml.jackson.annotation.JsonValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.function.Function;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.BufferedHttpEntity;

/**
 * Stands in a message for a header that is looked up just before each request is sent. So neither
 * the route nor the record of the call ever has its value.
 *
 * @param lookup gets the request's body, time, method and path
 */
record Credential(String header, Function<Map<String, Object>, String> lookup) {

  /** Gives the request the values of the credentials among a message's headers. */
  static void fill(ClassicHttpRequest request, Map<String, Object> headers) throws IOException {
    Map<String, Object> parts = null;
    for (Map.Entry<String, Object> header : headers.entrySet()) {
      if (header.getValue() instanceof Credential credential
          && credential.header.equalsIgnoreCase(header.getKey())) {
        parts = parts == null ? parts(request) : parts;
        request.setHeader(credential.header, credential.lookup.apply(parts));
      }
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
  @Override
  public String toString() {
    return "(hidden)";
  }
}
