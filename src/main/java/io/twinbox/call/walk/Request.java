package io.twinbox.call.walk;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.twinbox.call.request.IdempotencyKeys;
import io.twinbox.route.camel.Steps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.camel.Exchange;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.language.ExpressionDefinition;
import org.apache.camel.util.StringHelper;

/**
 * An HTTP request that a call can send. Its texts are {@link Symbols}, in which | separates what
 * the branches of a route have set.
 *
 * @param method is {@link #IMPLIED} if the route names none
 * @param host is in lower case, with any port but 443
 * @param url has no slashes after its scheme
 * @param headers those that the route has set for it
 * @param keys its idempotency keys
 * @param needsKey whether the service could act twice on a repeat, unless it recognises the keys
 * @param repeatsKeys whether an earlier request for the same event has these keys
 */
public record Request(
    ProcessorDefinition<?> step,
    String method,
    String host,
    String url,
    Map<String, String> headers,
    String body,
    Set<String> keys,
    boolean needsKey,
    boolean repeatsKeys,
    Way way) {

  public static final String IMPLIED = "";

  /**
   * How the route gets to a request.
   *
   * @param conditions those that can keep an event from it
   * @param constants what the route has found values to be equal to
   * @param previous the request before it, or null
   * @param preparation the steps since that request
   */
  public record Way(
      List<ExpressionDefinition> conditions,
      Map<String, String> constants,
      Request previous,
      List<ProcessorDefinition<?>> preparation) {}

  /** Returns whether this is the method on every way. With a query string, Camel sends a GET. */
  public boolean hasMethod(String... methods) {
    String implied = headers.containsKey(Exchange.HTTP_QUERY) ? "GET" : "POST";
    return Splitter.on('|')
        .splitToStream(method)
        .allMatch(it -> List.of(methods).contains(it.equals(IMPLIED) ? implied : it));
  }

  /** Returns whether it may do more than read, or fetch a token. */
  public boolean hasEffect() {
    return !hasMethod("GET", "HEAD") && !IdempotencyKeys.fetchesToken(url, body);
  }

  /** Returns whether a repeat does no harm. A PUT to another path creates a second resource. */
  boolean isIdempotent() {
    return hasMethod("GET", "HEAD", "PUT", "DELETE", "OPTIONS")
        && !(method.contains("PUT") && StringHelper.before(url, "?").contains(Symbols.CHANGES));
  }

  /**
   * Returns whether the handler has to act on it. `filter: {constant: true}` says that it need not.
   */
  public boolean needsBooking() {
    return hasEffect() && way.conditions.stream().noneMatch(it -> Steps.text(it).equals("true"));
  }

  /** Returns whether one event can cause both requests, with the same keys. */
  public boolean collidesWith(Request other) {
    return needsKey
        && other.needsKey
        && host.equals(other.host)
        && keys.equals(other.keys)
        && Maps.difference(way.constants, other.way.constants).entriesDiffering().isEmpty();
  }

  public boolean hasKeyWith(String mark) {
    return keys.stream().anyMatch(key -> key.contains(mark));
  }

  Request with(boolean needs, boolean repeats) {
    return new Request(step, method, host, url, headers, body, keys, needs, repeats, way);
  }
}
