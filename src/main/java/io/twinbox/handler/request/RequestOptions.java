package io.twinbox.handler.request;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The options in an HTTP step's URI that affect how the outcome of a call is classified.
 *
 * @param expectsConflict whether the URI lists 409 as a successful status
 * @param ownClient whether the URI replaces Twinbox's HTTP client
 * @param ignoresBody whether the route does not get the response's body, so that its size is no
 *     matter
 */
record RequestOptions(
    boolean expectsConflict, boolean ownClient, boolean ignoresBody, List<Integer> finalStatuses) {

  static final String FINAL = "finalStatusCodes";

  private static final Pattern ACCEPTS_409 =
      Pattern.compile("okStatusCodeRange=([^&]*(,|%2C))?409(-409)?(,|%2C|&|$)");
  private static final Pattern OWN_CLIENT =
      Pattern.compile("(?i)[?&](http-?Client|client-?Builder)=");

  private static final Pattern FINAL_OPTION = Pattern.compile("[?&]" + FINAL + "=([^&]*)");

  /** Parses the URI's options. Throws if finalStatusCodes lists a status that must be retried. */
  static RequestOptions of(String uri) {
    List<Integer> statuses =
        FINAL_OPTION
            .matcher(uri)
            .results()
            .flatMap(
                option ->
                    Stream.of(
                        URLDecoder.decode(option.group(1), StandardCharsets.UTF_8).split(",", -1)))
            .map(status -> finalStatus(status.strip()))
            .toList();
    return new RequestOptions(
        ACCEPTS_409.matcher(uri).find(),
        OWN_CLIENT.matcher(uri).find(),
        uri.contains("ignoreResponseBody=true"),
        statuses);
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
