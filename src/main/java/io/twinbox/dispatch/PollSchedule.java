package io.twinbox.dispatch;

/**
 * When a dispatch route claims next. Its threads share it. Times are in milliseconds.
 *
 * <p>While events flow, the route looks twice in the time from one to the next. When they stop, it
 * slows down to the poll interval.
 *
 * <p>A claim is quick, except while a long transaction elsewhere keeps vacuum from removing
 * published events: each claim then reads all of them. So a route waits 20 times as long as its
 * last empty claim took, up to two seconds. That wait at most doubles from one claim to the next,
 * so that a single slow one delays no events.
 */
final class PollSchedule {

  private static final long MIN_WAIT = 10;
  private static final long MAX_WAIT_AFTER_SLOW_CLAIM = 2_000;

  /** While events flow, this much of a claim's time is taken for the network's. */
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

  /** Returns how long a thread has to wait. If that is 0, it is its turn. */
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
