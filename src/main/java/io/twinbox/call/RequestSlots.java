package io.twinbox.call;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;

/**
 * This pod's share of twinbox.consume.requests-per-second. Time is divided into slots of one
 * request, which go to the pods round-robin. Independent limits would let requests come in bursts.
 */
final class RequestSlots {

  /**
   * The time between requests is multiplied by this factor, so that they stay within the rate limit
   * even if network jitter makes them arrive closer together.
   */
  private static final double MARGIN = 1.15;

  /** How late a request may still use a time slot that the rate limiter has left unused. */
  private static final Duration SLACK = Duration.ofMillis(60);

  private long periodNanos;
  private long offsetNanos;
  private Instant notBefore = Instant.EPOCH;
  private Instant spareUntil = Instant.EPOCH;

  /** Divides the request rate among the pods. {@code position} is this pod's index, from 0. */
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

  Instant reserve(Instant now) {
    Instant slot = next(now);
    notBefore = Collections.max(List.of(notBefore, slot.plusNanos(periodNanos / 2)));
    spareUntil = Instant.EPOCH;
    return slot;
  }

  /** Releases an unused slot, so that messages which send no request are not rate-limited. */
  void cancelReservation(Instant now) {
    spareUntil = now.plus(SLACK);
  }
}
