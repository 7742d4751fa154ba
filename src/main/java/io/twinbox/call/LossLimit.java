package io.twinbox.call;

import java.time.Duration;
import java.time.Instant;

/**
 * Slows down at-most-once calls ({@code repeat-call=0s}) during an outage, because each call with
 * an unknown outcome turns its message into a dead letter.
 *
 * <p>There are five credits at first. Each call spends one, and each success earns two. Without
 * credit, one trial call is made at a time, with a growing backoff.
 */
final class LossLimit {

  private static final int MAX_CREDIT = 5;
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

  /** Under five minutes, or the alert TwinboxCallsFailing would clear between two retries. */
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

  /** Stops counting a call against the limit. Use only if the service did not act on it. */
  void refund() {
    credit = Math.min(credit + 1, MAX_CREDIT);
  }

  void succeeded() {
    credit = Math.min(credit + 2, MAX_CREDIT);
    backoff = FIRST_BACKOFF;
  }
}
