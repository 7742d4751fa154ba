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
  record Withheld(Object value, Object replacement) {}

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
    if (body != null && body.value == original) {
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
          if (message.getHeader(name) == header.value) {
            removed.put(name, message.removeHeader(name));
            if (header.replacement != null) {
              message.setHeader(name, header.replacement);
            }
          }
        });
    if (body != null && message.getBody() == body.value) {
      message.setBody(body.replacement);
    }
    return removed;
  }

  /**
   * Notes what a request has left in the message.
   *
   * @param key what the route reads as the key from now on
   * @param sent the headers of the request
   * @param removed the headers that were withheld from it
   * @param usedBody whether it had a body, to which its Content-Type belonged
   * @param response null if the message has none as its body
   */
  static void collect(
      Exchange exchange,
      Object key,
      Map<String, Object> sent,
      Map<String, Object> removed,
      boolean usedBody,
      Withheld response) {
    Map<String, Object> next = new CaseInsensitiveMap(sent);
    OF_ONE_REQUEST.forEach(next::remove);
    if (usedBody) {
      next.put(Exchange.CONTENT_TYPE, JSON);
    }
    Map<String, Object> current = exchange.getMessage().getHeaders();
    removed.forEach(current::putIfAbsent);
    next.forEach(current::putIfAbsent);
    current.put(IdempotencyKeys.HEADER, key);
    Map<String, Object> headers = new CaseInsensitiveMap();
    current.forEach(
        (name, value) -> {
          if (value != next.get(name)) {
            headers.put(name, new Withheld(value, next.get(name)));
          }
        });
    exchange.setProperty(PROPERTY, new WithheldValues(headers, response));
  }
}
