package io.twinbox.handler.call;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;

/**
 * This pod's share of twinbox.consume.requests-per-second. The clock is divided into slots, which
 * go to the pods in turn. If each pod only kept its own rate, their requests would come in bunches.
 */
final class RequestSlots {

  /** Leaves room for requests that take longer than others to reach the service. */
  private static final double MARGIN = 1.15;

  /** A slot can still be used this late, and so can one that was given back. */
  private static final Duration SLACK = Duration.ofMillis(60);

  private long periodNanos;
  private long offsetNanos;
  private Instant notBefore = Instant.EPOCH;
  private Instant spareUntil = Instant.EPOCH;

  /**
   * @param position of this pod among them, from 0
   */
  void share(double perSecond, int pods, int position) {
    long slot = (long) (1e9 * MARGIN / perSecond);
    periodNanos = slot * pods;
    offsetNanos = slot * position;
  }

  Instant next(Instant now) {
    if (periodNanos == 0 || now.isBefore(spareUntil)) {
      return now;
    }
    Instant earliest = Collections.max(List.of(notBefore, now.minus(SLACK)));
    return earliest.plusNanos(
        Math.floorMod(
            offsetNanos - ChronoUnit.NANOS.between(Instant.EPOCH, earliest), periodNanos));
  }

  /** Takes the next slot, and returns its time. */
  Instant take(Instant now) {
    Instant slot = next(now);
    notBefore = Collections.max(List.of(notBefore, slot.plusNanos(periodNanos / 2)));
    spareUntil = Instant.EPOCH;
    return slot;
  }

  /** Otherwise the limit would also apply to messages that make no request. */
  void giveBack(Instant now) {
    spareUntil = now.plus(SLACK);
  }
}
