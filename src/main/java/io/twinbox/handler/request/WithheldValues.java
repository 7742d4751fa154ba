package io.twinbox.handler.request;

import java.util.List;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.Message;
import org.apache.camel.util.CaseInsensitiveMap;

/**
 * What a call's route can read, but its next request must not send: the message's attributes, which
 * publishers choose, and what remains of the last request and its response.
 *
 * <p>It is immutable, because the parts of a {@code split} share it.
 *
 * @param headers by name, in any case
 * @param body the response
 */
record WithheldValues(Map<String, Object> headers, Withheld body) {

  /**
   * The next request sends the replacement instead of the value, unless the route sets another one.
   */
  record Withheld(Object value, Object replacement) {

    /** By identity: an equal value that the route has set since is meant to be sent. */
    boolean is(Object current) {
      return value == current;
    }
  }

  /**
   * What a request was made of.
   *
   * @param removed the headers that were withheld from it
   * @param usedBody whether it had a body, to which its Content-Type belonged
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

  /** Headers that are meant for one request. Others, such as Authorization, are meant for all. */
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

  /** Prepares a message for its first request. */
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

  /** Notes that the route has set these headers, perhaps to the values that they had. */
  void keepHeaders(Exchange exchange, List<String> names) {
    if (names.stream().anyMatch(headers::containsKey)) {
      Map<String, Object> others = new CaseInsensitiveMap(headers);
      names.forEach(others::remove);
      exchange.setProperty(PROPERTY, new WithheldValues(others, body));
    }
  }

  /** Notes that the route has set the body, perhaps to the response. */
  void keepBody(Exchange exchange) {
    exchange.setProperty(PROPERTY, new WithheldValues(headers, null));
  }

  /** Notes that a step has parsed the body. A parsed response is withheld like the original. */
  void parsed(Exchange exchange, Object original) {
    if (body != null && body.is(original)) {
      Withheld response = new Withheld(exchange.getMessage().getBody(), body.replacement);
      exchange.setProperty(PROPERTY, new WithheldValues(headers, response));
    }
  }

  /** Takes the withheld values out of the message, and returns the headers that it has removed. */
  Map<String, Object> remove(Message message) {
    Map<String, Object> removed = new CaseInsensitiveMap();
    headers.forEach(
        (name, entry) -> {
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
   * Notes what a request has left in the message.
   *
   * @param key what the route reads as the key from now on
   * @param response null if the message has none as its body
   */
  static void afterRequest(Exchange exchange, Sent sent, Object key, Withheld response) {
    Map<String, Object> next = sent.headersOfNextRequest();
    Map<String, Object> readable = exchange.getMessage().getHeaders();
    sent.removed.forEach(readable::putIfAbsent);
    next.forEach(readable::putIfAbsent);
    readable.put(IdempotencyKeys.HEADER, key);
    exchange.setProperty(PROPERTY, new WithheldValues(allBut(next, readable), response));
  }

  /** Withholds each header of the message that the next request should not have. */
  private static Map<String, Object> allBut(Map<String, Object> next, Map<String, Object> current) {
    Map<String, Object> headers = new CaseInsensitiveMap();
    current.forEach(
        (name, value) -> {
          Withheld header = new Withheld(value, next.get(name));
          if (!header.is(header.replacement)) {
            headers.put(name, header);
          }
        });
    return headers;
  }
}
