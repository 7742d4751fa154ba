package io.twinbox.handler.call;

import java.time.Duration;
import java.time.Instant;

/**
 * Limits how many dead letters an outage causes with {@code repeat-call=0s}, where every call with
 * an unknown outcome becomes one.
 *
 * <p>Each call spends a credit, and a success earns two. So a backlog starts with five calls, and
 * speeds up only while they succeed. Without credit, single probes are sent with a growing backoff.
 */
final class LossLimit {

  private static final int MAX_CREDIT = 5;
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

  /** Probes stay under five minutes apart, so that the alert TwinboxCallsFailing keeps firing. */
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(4);

  private int credit = MAX_CREDIT;
  private Duration backoff = FIRST_BACKOFF;
  private Instant lastCall = Instant.MIN;

  Instant nextCall() {
    return credit > 0 ? Instant.MIN : lastCall.plus(backoff);
  }

  void reserve(Instant now) {
    lastCall = now;
    if (credit > 0) {
      credit--;
    } else {
      Duration doubled = backoff.multipliedBy(2);
      backoff = doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
    }
  }

  /**
   * Gives back the credit that a call spent when it began. Use this only if the call has certainly
   * changed nothing at the external service.
   */
  void refund() {
    credit = Math.min(credit + 1, MAX_CREDIT);
  }

  void succeeded() {
    credit = Math.min(credit + 2, MAX_CREDIT);
    backoff = FIRST_BACKOFF;
  }
}
