package io.twinbox.handler.request;

import io.twinbox.handler.request.WithheldValues.Sent;
import io.twinbox.handler.request.WithheldValues.Withheld;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangePropertyKey;
import org.apache.camel.Message;
import org.apache.camel.StreamCache;
import org.apache.camel.component.http.HttpMethods;
import org.apache.camel.util.CaseInsensitiveMap;

/** Prepares a Camel message for an HTTP step, and afterwards for the steps that follow. */
final class RequestMessage {

  private final Exchange exchange;
  private final String key;
  private final Map<String, Object> removed;
  final Map<String, Object> headers;
  private final Object body;
  private final Object encoded;

  RequestMessage(Exchange exchange, String key) {
    this.exchange = exchange;
    this.key = key;
    Message message = exchange.getMessage();
    if (message.getHeader(Exchange.HTTP_RESPONSE_CODE) != null) {
      // Restore UTF-8, because the previous response has set its own charset.
      exchange.setProperty(ExchangePropertyKey.CHARSET_NAME, StandardCharsets.UTF_8.name());
    }
    removed = WithheldValues.of(exchange).remove(message);
    // Restore the idempotency key if the route removed it, or a repeat could charge twice.
    message.getHeaders().putIfAbsent(IdempotencyKeys.HEADER, key);
    body = message.getBody();
    String type = message.getHeader(Exchange.CONTENT_TYPE, String.class);
    encoded = Credential.notReadBy(() -> BodyEncoder.encode(body, type));
    message.setBody(encoded);
    // Default to POST. If the URI has a query, Camel would send a GET and silently drop the body.
    // A GET is intended only if the route has set the query in a header.
    if (message.getHeader(Exchange.HTTP_QUERY) == null && !isEmpty(body)) {
      // Use the enum, because Camel would search all its type converters for a string.
      message.getHeaders().putIfAbsent(Exchange.HTTP_METHOD, HttpMethods.POST);
    }
    headers = new CaseInsensitiveMap(message.getHeaders());
  }

  private static boolean isEmpty(Object body) {
    return body == null || body instanceof StreamCache stream && stream.length() == 0;
  }

  /** Lets the route's next steps read the response, but keeps it out of the next request. */
  void prepareNextSteps(ObservedRequest observed, Object payload) {
    Message message = exchange.getMessage();
    Withheld response = null;
    if (message.getBody() == encoded) {
      // Restore the unencoded body, because no response has replaced it.
      message.setBody(body);
    } else {
      response = new Withheld(message.getBody(), observed.hasBody() ? payload : body);
    }
    Sent sent = new Sent(headers, removed, observed.hasBody() && response != null);
    WithheldValues.afterRequest(exchange, sent, nextKey(observed), response);
  }

  /** Resets the idempotency key after a write request, so that suffixes do not accumulate. */
  private Object nextKey(ObservedRequest observed) {
    return observed.isLookup()
        ? removed.getOrDefault(IdempotencyKeys.HEADER, headers.get(IdempotencyKeys.HEADER))
        : key;
  }
}
