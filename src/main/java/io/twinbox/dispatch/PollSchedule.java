package io.twinbox.dispatch;

/**
 * Decides when the threads of a dispatch route next poll the outbox. Times are in milliseconds.
 *
 * <p>While events arrive, the route polls twice as often as they arrive. When the outbox is idle,
 * the route slows down to the configured poll interval.
 *
 * <p>Polls get slow when a long transaction keeps vacuum from removing published events, because
 * each poll scans them all. So a route waits 20 times as long as its last empty poll took, up to
 * two seconds. This wait at most doubles per poll, so that a single slow poll delays no events.
 */
final class PollSchedule {

  private static final long MIN_WAIT = 10;
  private static final long MAX_WAIT_AFTER_SLOW_CLAIM = 2_000;

  /** Milliseconds of a poll that count as network latency, and not as load on the database. */
  private static final long NETWORK_ALLOWANCE = 10;

  private final long interval;
  private long lastEventAt;
  private long timeBetweenEvents;
  private long slowClaimBackoff;
  private long wait;
  private long nextClaimAt;

  PollSchedule(long interval, long now) {
    this.interval = interval;
    this.lastEventAt = now;
    this.timeBetweenEvents = 2 * interval;
    this.nextClaimAt = now;
  }

  /** Returns the milliseconds until the next poll, or 0 if the calling thread should poll now. */
  synchronized long takeTurn(long now) {
    long left = Math.max(0, nextClaimAt - now);
    if (left == 0) {
      nextClaimAt = now + wait;
    }
    return left;
  }

  synchronized void foundEvents(long now) {
    timeBetweenEvents = (timeBetweenEvents + Math.min(now - lastEventAt, 4 * interval)) / 2;
    lastEventAt = now;
  }

  synchronized void foundNothing(long now, long claimTime) {
    long expected = Math.min(Math.max(timeBetweenEvents, now - lastEventAt) / 2, interval);
    long tooLong = expected < interval ? claimTime - NETWORK_ALLOWANCE : claimTime;
    long wanted = Math.min(20 * tooLong, MAX_WAIT_AFTER_SLOW_CLAIM);
    slowClaimBackoff = Math.max(MIN_WAIT, Math.min(wanted, 2 * slowClaimBackoff));
    waitFor(now, Math.max(expected, slowClaimBackoff));
  }

  synchronized void waitFor(long now, long millis) {
    wait = millis;
    nextClaimAt = now + millis;
  }
}
