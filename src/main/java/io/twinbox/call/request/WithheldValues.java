package io.twinbox.call.request;

import java.util.List;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.Message;
import org.apache.camel.util.CaseInsensitiveMap;

/**
 * The headers and body that a route can read, but that its next HTTP request must not send. This
 * keeps untrusted Pub/Sub attributes and leftovers of earlier requests from reaching the service.
 *
 * <p>The record is immutable, because the branches of a {@code split} share it.
 *
 * @param headers the headers, by case-insensitive name
 * @param body the previous response's body, or null
 */
record WithheldValues(Map<String, Object> headers, Withheld body) {

  /** A leftover header or body, such as a response, and what to send in its place. */
  record Withheld(Object value, Object replacement) {

    /** Compares by identity, to notice when the route has set an equal value on purpose. */
    @SuppressWarnings("ReferenceEquality")
    boolean is(Object current) {
      return value == current;
    }
  }

  /**
   * The headers of a request that has been sent.
   *
   * @param removed the headers that were withheld from the request
   * @param usedBody whether the request had a body, so that Content-Type must be reset afterwards
   */
  record Sent(Map<String, Object> headers, Map<String, Object> removed, boolean usedBody) {

    private Map<String, Object> headersOfNextRequest() {
      Map<String, Object> next = new CaseInsensitiveMap(headers);
      OF_ONE_REQUEST.forEach(next::remove);
      if (usedBody) {
        next.put(Exchange.CONTENT_TYPE, JSON);
      }
      return next;
    }
  }

  private static final String PROPERTY = "callLeftovers";
  private static final String JSON = "application/json";

  /** The headers that are cleared after each request. The rest, like Authorization, carry over. */
  private static final List<String> OF_ONE_REQUEST =
      List.of(
          Exchange.HTTP_METHOD,
          Exchange.HTTP_URI,
          Exchange.HTTP_PATH,
          Exchange.HTTP_QUERY,
          Exchange.HTTP_RAW_QUERY);

  static WithheldValues of(Exchange exchange) {
    return exchange.getProperty(PROPERTY, WithheldValues.class);
  }

  static void begin(Exchange exchange, String key) {
    Message message = exchange.getMessage();
    Map<String, Object> headers = new CaseInsensitiveMap();
    message.getHeaders().forEach((name, value) -> headers.put(name, new Withheld(value, null)));
    message.setHeader(IdempotencyKeys.HEADER, key);
    message.setHeader(Exchange.CONTENT_TYPE, JSON);
    headers.remove(IdempotencyKeys.HEADER);
    headers.remove(Exchange.CONTENT_TYPE);
    exchange.setProperty(PROPERTY, new WithheldValues(headers, null));
  }

  /** Lets the next request send these headers, because the route has set them explicitly. */
  void keepHeaders(Exchange exchange, List<String> names) {
    if (names.stream().anyMatch(headers::containsKey)) {
      Map<String, Object> others = new CaseInsensitiveMap(headers);
      names.forEach(others::remove);
      exchange.setProperty(PROPERTY, new WithheldValues(others, body));
    }
  }

  /** Lets the next request send the current body, because a route step has set it on purpose. */
  void keepBody(Exchange exchange) {
    exchange.setProperty(PROPERTY, new WithheldValues(headers, null));
  }

  /** Notes that a response has been parsed, so that the next request does not send the result. */
  void parsed(Exchange exchange, Object original) {
    if (body != null && body.is(original)) {
      Withheld response = new Withheld(exchange.getMessage().getBody(), body.replacement);
      exchange.setProperty(PROPERTY, new WithheldValues(headers, response));
    }
  }

  Map<String, Object> remove(Message message) {
    Map<String, Object> removed = new CaseInsensitiveMap();
    headers.forEach((name, entry) -> {
      Withheld header = (Withheld) entry;
      if (header.is(message.getHeader(name))) {
        removed.put(name, message.removeHeader(name));
        if (header.replacement != null) {
          message.setHeader(name, header.replacement);
        }
      }
    });
    if (body != null && body.is(message.getBody())) {
      message.setBody(body.replacement);
    }
    return removed;
  }

  /**
   * Puts back the headers that were removed before an HTTP request, so that later steps can read
   * them. They are still kept out of the next request.
   *
   * @param key the idempotency key for the following steps
   * @param response the response's body, or null if the message's body is not a response
   */
  static void afterRequest(Exchange exchange, Sent sent, Object key, Withheld response) {
    Map<String, Object> next = sent.headersOfNextRequest();
    Map<String, Object> readable = exchange.getMessage().getHeaders();
    sent.removed.forEach(readable::putIfAbsent);
    next.forEach(readable::putIfAbsent);
    readable.put(IdempotencyKeys.HEADER, key);
    exchange.setProperty(PROPERTY, new WithheldValues(allBut(next, readable), response));
  }

  private static Map<String, Object> allBut(Map<String, Object> next, Map<String, Object> current) {
    Map<String, Object> headers = new CaseInsensitiveMap();
    current.forEach((name, value) -> {
      Withheld header = new Withheld(value, next.get(name));
      if (!header.is(header.replacement)) {
        headers.put(name, header);
      }
    });
    return headers;
  }
}
