package io.twinbox.call.request;

import java.time.Duration;
import org.apache.hc.core5.http.HttpStatus;

/** Thrown when a call to an external service fails. The error text is safe to log and to store. */
public final class CallException extends RuntimeException {

  private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

  private final boolean outage;
  private final boolean mayHaveBeenMade;
  private final int status;
  private final Duration retryAfter;
  private final boolean isFinal;

  public CallException(
      boolean outage,
      boolean mayHaveBeenMade,
      String message,
      int status,
      Duration retryAfter,
      boolean isFinal) {
    super(message);
    this.status = status;
    this.retryAfter = retryAfter.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : retryAfter;
    this.isFinal = isFinal;
    this.outage = outage;
    this.mayHaveBeenMade = mayHaveBeenMade;
  }

  /** Returns whether the service is unavailable or busy, so that the message is not at fault. */
  public boolean isOutage() {
    return outage;
  }

  /** Returns whether the service reported a rate limit: status 429, or 403 with Retry-After. */
  public boolean isRateLimit() {
    return status == HttpStatus.SC_TOO_MANY_REQUESTS
        || (status == HttpStatus.SC_FORBIDDEN && outage);
  }

  /** Returns whether the external service may have acted on the request despite the failure. */
  public boolean mayHaveBeenMade() {
    return mayHaveBeenMade;
  }

  /** Returns the HTTP status that failed the call, or 0 if there was no response. */
  public int status() {
    return status;
  }

  public boolean isFinal() {
    return isFinal;
  }

  /** Returns the delay from the Retry-After header, capped at an hour, or zero if there is none. */
  public Duration retryAfter() {
    return retryAfter;
  }
}
