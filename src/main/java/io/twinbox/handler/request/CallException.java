package io.twinbox.handler.request;

import java.time.Duration;
import org.apache.hc.core5.http.HttpStatus;

/** Why a message has no response. The text is safe to log and to store. */
public final class CallException extends RuntimeException {

  private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

  private final boolean outage;
  private final boolean effective;
  private final int status;
  private final Duration retryAfter;
  private final boolean isFinal;

  public CallException(
      boolean outage,
      boolean effective,
      String message,
      int status,
      Duration retryAfter,
      boolean isFinal) {
    super(message);
    this.status = status;
    this.retryAfter = retryAfter.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : retryAfter;
    this.isFinal = isFinal;
    this.outage = outage;
    this.effective = effective;
  }

  /** Whether the service is unavailable or busy, which says nothing about the message. */
  public boolean isOutage() {
    return outage;
  }

  /** Some services report a rate limit as 403 with Retry-After, which counts as an outage. */
  public boolean isRateLimit() {
    return status == HttpStatus.SC_TOO_MANY_REQUESTS
        || (status == HttpStatus.SC_FORBIDDEN && outage);
  }

  /** Whether the service may have done what it was asked to. */
  public boolean isEffective() {
    return effective;
  }

  /** The HTTP status that failed the call, or 0 if there was no response. */
  public int status() {
    return status;
  }

  /** Whether the service or the route says that repeating the request will not help. */
  public boolean isFinal() {
    return isFinal;
  }

  /** How long the service asked to wait, up to an hour, or zero. */
  public Duration retryAfter() {
    return retryAfter;
  }
}
