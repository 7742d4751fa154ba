package io.twinbox.call.request;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.component.http.HttpEndpoint;
import org.apache.camel.support.EndpointHelper;

/**
 * The options in an HTTP step's URI that affect what is sent, and how its outcome is classified.
 *
 * @param method the HTTP method, or null if the URI names none
 * @param query the fields that are meant for the service, or null
 * @param expectsConflict whether the URI lists 409 as a successful status
 * @param ownClient whether the URI replaces Twinbox's HTTP client
 * @param ignoresBody whether the route does not get the response's body, so that its size is no
 *     matter
 * @param allowsAnyKey whether the route says that the request's idempotency keys need no check
 * @param deletesWithBody whether a DELETE has the body, or null if the URI does not say
 */
public record RequestOptions(
    String method,
    String query,
    boolean expectsConflict,
    boolean ownClient,
    boolean ignoresBody,
    boolean allowsAnyKey,
    Boolean deletesWithBody,
    List<Integer> finalStatuses) {

  static final String FINAL = "finalStatusCodes";

  private static final Pattern ACCEPTS_409 =
      Pattern.compile("okStatusCodeRange=([^&]*(,|%2C))?409(-409)?(,|%2C|&|$)");
  private static final Pattern OWN_CLIENT =
      Pattern.compile("(?i)[?&](http-?Client|client-?Builder)=");

  private static final Pattern FINAL_OPTION = Pattern.compile("[?&]" + FINAL + "=([^&]*)");

  public static RequestOptions of(CamelContext camel, String written) {
    String uri = EndpointHelper.resolveEndpointUriPropertyPlaceholders(camel, written);
    HttpEndpoint endpoint = camel.getEndpoint(written, HttpEndpoint.class);
    return new RequestOptions(
        Objects.toString(endpoint.getHttpMethod(), null),
        Queries.asWritten(camel.resolvePropertyPlaceholders(written), endpoint),
        ACCEPTS_409.matcher(uri).find(),
        OWN_CLIENT.matcher(uri).find(),
        uri.contains("ignoreResponseBody=true"),
        uri.contains(IdempotencyKeys.ALLOW_ANY + "=true"),
        uri.contains("deleteWithBody=") ? uri.contains("deleteWithBody=true") : null,
        finalStatuses(uri));
  }

  /** Throws if finalStatusCodes lists a status that must be retried. */
  static List<Integer> finalStatuses(String uri) {
    return FINAL_OPTION
        .matcher(uri)
        .results()
        .flatMap(option ->
            Stream.of(URLDecoder.decode(option.group(1), StandardCharsets.UTF_8).split(",", -1)))
        .map(status -> finalStatus(status.strip()))
        .toList();
  }

  /**
   * Parses one entry of finalStatusCodes, the HTTP statuses after which a call is not retried. 403
   * is not allowed, because a revoked API key would then turn every message into a dead letter.
   */
  private static int finalStatus(String status) {
    if (!status.matches("4\\d\\d")
        || status.equals("403")
        || HttpFailure.TRY_LATER.contains(Integer.valueOf(status))) {
      throw new IllegalArgumentException(
          "`%s` cannot be a final status. %s takes a list such as 404,422, without those that can mean an outage: 401, 403, 407, 408, 425, 429 and 5xx"
              .formatted(status, FINAL));
    }
    return Integer.parseInt(status);
  }
}
