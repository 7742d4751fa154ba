package io.twinbox.call.request;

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
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.apache.camel.http.base.HttpOperationFailedException;
import org.apache.camel.util.CaseInsensitiveMap;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.utils.DateUtils;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.apache.hc.core5.http.HttpHeaders;

/** Decides if a failed HTTP request is an outage, and if the service may have acted on it. */
final class HttpFailure {

  private static final int FORBIDDEN = 403;
  private static final int CONFLICT = 409;

  /** Statuses treated as an outage: wrong credentials, timeout, too early, too many requests. */
  static final Set<Integer> TRY_LATER = Set.of(401, 407, 408, 425, 429);

  /** Matches responses which say that a request with the same idempotency key is still running. */
  private static final Pattern IN_PROGRESS =
      Pattern.compile(
          "(?i)key.in.use|processed or in progress|in-progress request"
              + "|request[^\"]{0,80}is.(still.)?(outstanding|being.processed)"
              + "|request.(is.)?((still|already|currently).)?(in.(progress|flight)|being.processed)"
              + "|idempoten[^\"]{0,80}(in.(progress|flight)|concurrent)|concurrent.idempoten");

  private static final Pattern EXISTS =
      Pattern.compile("(?i)creation.conflict|already.(exists|(been.)?created)");

  /** Matches responses saying that another request has already used the idempotency key. */
  private static final Pattern KNOWN_KEY =
      Pattern.compile("(?i)idempoten|duplicate.request|already.processed");

  private static final List<Class<? extends IOException>> NOT_SENT =
      List.of(
          ConnectException.class,
          ConnectTimeoutException.class,
          ConnectionRequestTimeoutException.class,
          NoRouteToHostException.class,
          SSLHandshakeException.class,
          UnknownHostException.class);

  /** Matches error codes in a JSON response. Other text is not logged: it may be personal data. */
  private static final Pattern CODE =
      Pattern.compile(
          "\"(?:(?:decline|error|reason|result)?_?(?:code|type)|error|reason|status)\"\\s*:\\s*(?:\"([\\w.:/-]{1,80})\"|(\\d{1,8}))",
          Pattern.CASE_INSENSITIVE);

  private HttpFailure() {}

  /**
   * Returns whether the failure is the service's fault, so that a later retry should succeed.
   *
   * @param maybeBusy whether an earlier request with the same idempotency key may still be running
   * @param expectsConflict whether the route lists 409 as a successful status
   */
  static boolean isOutage(Throwable failure, boolean maybeBusy, boolean expectsConflict) {
    if (!(failure instanceof HttpOperationFailedException response)) {
      return Causes.any(failure, IOException.class::isInstance);
    }
    int status = response.getStatusCode();
    if (status == CONFLICT) {
      // Retry after an "already in progress" response even on the first attempt, because a
      // duplicate of this message may be sending the same request.
      return bodyContains(response, IN_PROGRESS)
          || maybeBusy && !(expectsConflict || bodyContains(response, EXISTS));
    }
    return status >= 500
        || (status == FORBIDDEN && !header(response, HttpHeaders.RETRY_AFTER).isEmpty())
        || TRY_LATER.contains(status)
        || maybeBusy && bodyContains(response, IN_PROGRESS);
  }

  /** Returns whether the service has certainly not acted on a request with this idempotency key. */
  static boolean isWithoutEffect(Throwable failure) {
    if (!(failure instanceof HttpOperationFailedException response)) {
      return Causes.any(
          failure, cause -> NOT_SENT.stream().anyMatch(type -> type.isInstance(cause)));
    }
    int status = response.getStatusCode();
    // Only the redirects 307 and 308 prove that the service did not act. A 303 can follow success.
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

  /**
   * Returns whether Stripe has marked a 5xx response as not worth retrying. Stripe would return the
   * same error for every request with the same idempotency key.
   */
  static boolean isFinal(Throwable failure) {
    return status(failure) >= 500 && header(failure, "Stripe-Should-Retry").equals("false");
  }

  static Duration retryAfter(Throwable failure) {
    String value = header(failure, HttpHeaders.RETRY_AFTER);
    if (value.matches("\\d{1,9}(\\.\\d+)?")) {
      return Duration.ofMillis(Math.round(Double.parseDouble(value) * 1000));
    }
    Instant date = DateUtils.parseStandardDate(value);
    Instant now = Instant.now();
    return date == null || date.isBefore(now) ? Duration.ZERO : Duration.between(now, date);
  }

  /** Describes a failed request. Never quotes an invalid URL, which may contain a token. */
  static String describe(Throwable failure, UnaryOperator<String> hideCredentials) {
    if (Throwables.getRootCause(failure) instanceof URISyntaxException invalid) {
      return "The URL is not valid: " + invalid.getReason();
    }
    if (Causes.any(
        failure,
        cause ->
            cause instanceof SSLHandshakeException
                && String.valueOf(cause.getMessage()).contains("handshake_failure"))) {
      return Causes.describe(failure)
          + ". The server may need a client certificate, or offer only ciphers that Twinbox does not use, such as those with CBC";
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
        .formatted(
            response.getStatusCode(), codes.isEmpty() ? "" : ": " + hideCredentials.apply(codes));
  }
}
