package io.twinbox.call;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Learns the rate that a service allows. When a quarter of the last 32 calls have got a 429, the
 * limit drops a little below the rate that the service accepted in the last second. It then rises,
 * slowly at first. Occasional 429s are ignored, because they concern single customers or objects.
 *
 * <p>Camel's throttle and resilience4j's RateLimiter cannot be used, because they need a fixed
 * rate.
 */
final class AdaptiveRateLimit {

  private static final Duration SECOND = Duration.ofSeconds(1);

  /**
   * Threads often wake up a little late. If a call starts at most this late, the next call keeps
   * its planned time, so that the delays do not lower the rate.
   */
  private static final Duration SLACK = Duration.ofMillis(20);

  /** The time that a lowered rate limit takes to double. After that, it rises ever faster. */
  private static final double RECOVERY_MILLIS = 4_000;

  /** The start times of the calls in the last second, except for calls that got HTTP status 429. */
  private final Deque<Instant> accepted = new ArrayDeque<>();

  /** A bit for each of the last 32 responses, which is set for a 429. */
  private int refusals;

  private double allowed = Double.POSITIVE_INFINITY;
  private Instant recoversFrom = Instant.EPOCH;
  private Instant pausedUntil = Instant.EPOCH;
  private Instant lastCall = Instant.EPOCH;

  private double perSecond(Instant now) {
    long since = now.toEpochMilli() - recoversFrom.toEpochMilli();
    double periods = Math.max(0, since) / RECOVERY_MILLIS;
    return Math.max(0.8 * allowed, 0.5) * Math.pow(2, periods * periods);
  }

  private long nanosPerCall(Instant now) {
    return allowed == Double.POSITIVE_INFINITY ? 0 : (long) (1e9 / perSecond(now));
  }

  Instant nextCall(Instant now) {
    return latest(lastCall.plusNanos(nanosPerCall(now)), pausedUntil);
  }

  void reserve(Instant now) {
    lastCall = latest(lastCall.plusNanos(nanosPerCall(now)), now.minus(SLACK));
  }

  void cancelReservation(Instant now) {
    lastCall = lastCall.minusNanos(nanosPerCall(now));
  }

  void began(Instant now) {
    accepted.add(now);
    while (accepted.element().isBefore(now.minus(SECOND))) {
      accepted.remove();
    }
  }

  void accepted() {
    refusals <<= 1;
  }

  void exceeded(Instant began, Instant now) {
    accepted.removeLastOccurrence(began);
    refusals = refusals << 1 | 1;
    if (Integer.bitCount(refusals) >= Integer.SIZE / 4) {
      allowed = accepted.size();
      // Pause briefly, because the service's current rate-limit window may not have ended yet.
      pauseUntil(now.plusMillis(100));
      recoversFrom = pausedUntil;
    }
  }

  void pauseUntil(Instant end) {
    pausedUntil = latest(pausedUntil, end);
  }

  private static Instant latest(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
