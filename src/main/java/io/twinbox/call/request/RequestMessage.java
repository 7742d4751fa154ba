package io.twinbox.call.request;

import com.google.common.collect.Maps;
import io.twinbox.call.request.WithheldValues.Sent;
import io.twinbox.call.request.WithheldValues.Withheld;
import io.twinbox.expression.Texts;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangePropertyKey;
import org.apache.camel.Message;
import org.apache.camel.StreamCache;
import org.apache.camel.component.http.HttpMethods;
import org.apache.camel.util.CaseInsensitiveMap;

/** Adjusts a Camel message's body and headers before and after an HTTP request. */
final class RequestMessage {

  private final Exchange exchange;
  private final String key;
  private final Map<String, Object> removed;
  final Map<String, Object> headers;
  private final Object body;
  private final Object encoded;
  private final Object ownQuery;

  RequestMessage(Exchange exchange, String key, RequestOptions options) {
    this.exchange = exchange;
    this.key = key;
    Message message = exchange.getMessage();
    if (message.getHeader(Exchange.HTTP_RESPONSE_CODE) != null) {
      // Restore UTF-8, because the previous response has set its own charset.
      exchange.setProperty(ExchangePropertyKey.CHARSET_NAME, StandardCharsets.UTF_8.name());
    }
    removed = WithheldValues.of(exchange).remove(message);
    // Put the idempotency key back if the route has removed it. Without the key, the service would
    // not recognise a retry, and could charge a customer twice.
    message.getHeaders().putIfAbsent(IdempotencyKeys.HEADER, key);
    body = message.getBody();

    // Default to POST if there is a body. For a URI with a query string, Camel would send a GET and
    // silently drop the body. If the route has set the header CamelHttpQuery, assume that it does
    // want a GET.
    if (message.getHeader(Exchange.HTTP_QUERY) == null && !isEmpty(body)) {
      // Pass an enum rather than the string "POST", for which Camel would have to search all its
      // type converters.
      message.getHeaders().putIfAbsent(Exchange.HTTP_METHOD, HttpMethods.POST);
    }
    encoded = Credential.notReadBy(() -> bodyToSend(options));
    message.setBody(encoded);
    ownQuery = message.getHeader(Exchange.HTTP_RAW_QUERY);
    Queries.merge(message, options.query());
    headers = new CaseInsensitiveMap(message.getHeaders());
    // Camel's own headers are not sent, and a key that works must not change.
    Maps.filterKeys(
            headers, name -> !name.startsWith("Camel") && !Texts.KEY_NAME.matcher(name).find())
        .forEach(Texts.of(exchange)::requireTextIn);
  }

  private Object bodyToSend(RequestOptions options) {
    Message message = exchange.getMessage();
    String method =
        Objects.requireNonNullElse(
            options.method(), message.getHeader(Exchange.HTTP_METHOD, "", String.class));
    String type = message.getHeader(Exchange.CONTENT_TYPE, String.class);
    if (method.equalsIgnoreCase("DELETE")
        && !Objects.requireNonNullElse(options.deletesWithBody(), OwnBody.isIn(exchange))) {
      return new byte[0];
    }
    if (BodyEncoder.isForm(type) && !method.matches("(?i)GET|HEAD")) {
      BodyEncoder.requireValues(body, Texts.of(exchange));
    }
    return BodyEncoder.encode(body, type);
  }

  private static boolean isEmpty(Object body) {
    return body == null || body instanceof StreamCache stream && stream.length() == 0;
  }

  /** Lets the route's next steps read the response, but keeps it out of the next request. */
  @SuppressWarnings("ReferenceEquality") // An equal body from another step is not the encoded one.
  void prepareNextSteps(ObservedRequest observed, Object payload) {
    Message message = exchange.getMessage();
    // The merged query may have a secret from the URI, which a log step would print.
    message.removeHeader(Exchange.HTTP_RAW_QUERY);
    exchange.getVariables().keySet().stream()
        .filter(name -> name.endsWith("." + Exchange.HTTP_RAW_QUERY))
        .toList()
        .forEach(exchange::removeVariable);
    if (ownQuery != null) {
      message.setHeader(Exchange.HTTP_RAW_QUERY, ownQuery);
    }
    if (observed.hasBody()) {
      OwnBody.forget(exchange);
    }
    Withheld response = null;
    if (message.getBody() == encoded) {
      // The body is still the encoded request, so undo the encoding for the route's next steps.
      message.setBody(body);
    } else {
      response = new Withheld(message.getBody(), observed.hasBody() ? payload : body);
    }
    Sent sent = new Sent(headers, removed, observed.hasBody() && response != null);
    WithheldValues.afterRequest(exchange, sent, nextKey(observed), response);
  }

  /**
   * Returns the idempotency key for the route's next request. After a request with side effects,
   * this is the original key again, so that suffixes added by the route do not accumulate.
   */
  private Object nextKey(ObservedRequest observed) {
    return observed.isLookup()
        ? removed.getOrDefault(IdempotencyKeys.HEADER, headers.get(IdempotencyKeys.HEADER))
        : key;
  }
}
