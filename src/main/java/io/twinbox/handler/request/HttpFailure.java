package io.twinbox.handler.request;

import com.google.common.base.Throwables;
import io.twinbox.errors.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.apache.camel.http.base.HttpOperationFailedException;
import org.apache.camel.util.CaseInsensitiveMap;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.utils.DateUtils;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.apache.hc.core5.http.HttpHeaders;

/**
 * Classifies a failed HTTP request: whether it is an outage, and whether it may have taken effect.
 */
final class HttpFailure {

  private static final int FORBIDDEN = 403;
  private static final int CONFLICT = 409;

  /** Wrong credentials, timeout, too early, too many requests. */
  static final Set<Integer> TRY_LATER = Set.of(401, 407, 408, 425, 429);

  /** How services say that an earlier request with the key is still running. */
  private static final Pattern IN_PROGRESS =
      Pattern.compile(
          "(?i)key.in.use|processed or in progress|in-progress request"
              + "|request[^\"]{0,80}is.(still.)?(outstanding|being.processed)"
              + "|request.(is.)?((still|already|currently).)?(in.(progress|flight)|being.processed)"
              + "|idempoten[^\"]{0,80}(in.(progress|flight)|concurrent)|concurrent.idempoten");

  /** How they say that it has been carried out. */
  private static final Pattern EXISTS =
      Pattern.compile("(?i)creation.conflict|already.(exists|(been.)?created)");

  /** How they say that they know the key, for example with other parameters. */
  private static final Pattern KNOWN_KEY =
      Pattern.compile("(?i)idempoten|duplicate.request|already.processed");

  /** These happen before the request is sent. */
  private static final List<Class<? extends IOException>> NOT_SENT =
      List.of(
          ConnectException.class,
          ConnectTimeoutException.class,
          ConnectionRequestTimeoutException.class,
          NoRouteToHostException.class,
          SSLHandshakeException.class,
          UnknownHostException.class);

  /** Fields whose values say why a request was refused. Other text may be about a person. */
  private static final Pattern CODE =
      Pattern.compile(
          "\"(?:(?:decline|error|reason|result)?_?(?:code|type)|error|reason|status)\"\\s*:\\s*(?:\"([\\w.:/-]{1,80})\"|(\\d{1,8}))",
          Pattern.CASE_INSENSITIVE);

  private HttpFailure() {}

  /**
   * Whether the service is to blame, and the same request will succeed later.
   *
   * @param maybeBusy whether the service may still be processing an earlier request with this key
   * @param expectsConflict whether the route names 409 as a result
   */
  static boolean isOutage(Throwable failure, boolean maybeBusy, boolean expectsConflict) {
    if (!(failure instanceof HttpOperationFailedException response)) {
      return Causes.any(failure, IOException.class::isInstance);
    }
    int status = response.getStatusCode();
    if (status == CONFLICT) {
      // Even the first request may have been overtaken by that of a second delivery.
      return bodyContains(response, IN_PROGRESS)
          || maybeBusy && !(expectsConflict || bodyContains(response, EXISTS));
    }
    return status >= 500
        || (status == FORBIDDEN && !header(response, HttpHeaders.RETRY_AFTER).isEmpty())
        || TRY_LATER.contains(status)
        || maybeBusy && bodyContains(response, IN_PROGRESS);
  }

  /** Whether the service has certainly done nothing with this key. */
  static boolean isWithoutEffect(Throwable failure) {
    if (!(failure instanceof HttpOperationFailedException response)) {
      return Causes.any(
          failure, cause -> NOT_SENT.stream().anyMatch(type -> type.isInstance(cause)));
    }
    int status = response.getStatusCode();
    // Other redirects may lead to the result of the request.
    return status == 307
        || status == 308
        || TRY_LATER.contains(status)
        || status / 100 == 4
            && !bodyContains(response, KNOWN_KEY)
            && !bodyContains(response, IN_PROGRESS)
            && !(status == CONFLICT && bodyContains(response, EXISTS));
  }

  private static boolean bodyContains(HttpOperationFailedException response, Pattern words) {
    return response.getResponseBody() != null && words.matcher(response.getResponseBody()).find();
  }

  /** Returns the status of the response, or 0 if there was none. */
  static int status(Throwable failure) {
    return Throwables.getRootCause(failure) instanceof HttpOperationFailedException response
        ? response.getStatusCode()
        : 0;
  }

  private static String header(Throwable failure, String name) {
    return Throwables.getRootCause(failure) instanceof HttpOperationFailedException response
        ? new CaseInsensitiveMap(response.getResponseHeaders()).getOrDefault(name, "").toString()
        : "";
  }

  /** Stripe stores a server error under its key, and repeats it. */
  static boolean isFinal(Throwable failure) {
    return status(failure) >= 500 && header(failure, "Stripe-Should-Retry").equals("false");
  }

  /** Returns the response's {@code Retry-After}, which is in seconds or a date, or zero. */
  static Duration retryAfter(Throwable failure) {
    String value = header(failure, HttpHeaders.RETRY_AFTER);
    if (value.matches("\\d{1,9}(\\.\\d+)?")) {
      return Duration.ofMillis(Math.round(Double.parseDouble(value) * 1000));
    }
    Instant date = DateUtils.parseStandardDate(value);
    Instant now = Instant.now();
    return date == null || date.isBefore(now) ? Duration.ZERO : Duration.between(now, date);
  }

  /**
   * Returns the status and the codes of a response, or what went wrong with the connection. It
   * never quotes an invalid URL, which may contain a token.
   */
  static String describe(Throwable failure) {
    if (Throwables.getRootCause(failure) instanceof URISyntaxException invalid) {
      return "The URL is not valid: " + invalid.getReason();
    }
    if (!(Throwables.getRootCause(failure) instanceof HttpOperationFailedException response)) {
      return Causes.describe(failure)
          .replaceFirst("Invalid url: .*", "The URL is not valid: It has no scheme or no host");
    }
    String codes =
        response.getResponseBody() == null
            ? ""
            : CODE.matcher(response.getResponseBody())
                .results()
                .map(code -> code.group(1) == null ? code.group(2) : code.group(1))
                .distinct()
                .limit(5)
                .collect(Collectors.joining(", "));
    return "The service answered %d%s"
        .formatted(response.getStatusCode(), codes.isEmpty() ? "" : ": " + codes);
  }
}
