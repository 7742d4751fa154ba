package io.twinbox.handler.request;

import java.time.Duration;

/** Why a message has no response. The text is safe to log and to store. */
public final class CallException extends RuntimeException {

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
    this.retryAfter = retryAfter;
    this.isFinal = isFinal;
    this.outage = outage;
    this.effective = effective;
  }

  /** Whether the service is unavailable or busy, which says nothing about the message. */
  public boolean isOutage() {
    return outage;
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

  /** How long the service asked to wait, or zero. */
  public Duration retryAfter() {
    return retryAfter;
  }
}
