package io.twinbox.errors;

import java.time.Duration;

/** Fails an attempt to apply a message, and says when to retry. The error text is safe to log. */
public final class RetryException extends RuntimeException {

  /** When to retry a stored message. Only {@link #COUNTED} counts towards its limit of attempts. */
  public enum Retry {
    /** The message has not failed. Try it as soon as no earlier message holds it back. */
    IN_TURN(0),
    /** Retry within half a second, however often the message has failed. */
    AT_ONCE(1),
    /** Retry within 6 seconds. */
    SOON(3),
    /** Retry with a backoff that grows to at most 24 seconds. */
    SHORT_BACKOFF(4),
    BACKOFF(Integer.MAX_VALUE),
    COUNTED(Integer.MAX_VALUE),
    /** Do not retry. The message becomes a dead letter, which an operator has to deal with. */
    NEVER(Integer.MAX_VALUE);

    /** The number of failures after which a message's backoff stops growing. */
    public final int maxFailures;

    Retry(int maxFailures) {
      this.maxFailures = maxFailures;
    }
  }

  private final Retry retry;
  private final Duration minPause;

  public RetryException(Retry retry, String reason) {
    this(retry, Duration.ZERO, reason);
  }

  public RetryException(Retry retry, Duration minPause, String reason) {
    super(reason);
    this.retry = retry;
    this.minPause = minPause;
  }

  public Retry retry() {
    return retry;
  }

  public Duration minPause() {
    return minPause;
  }
}
