package io.twinbox.consume;

import java.time.Duration;

/**
 * Limits the messages that an application blocks to a fifth of the turn's time. After a wait,
 * messages give up on a lock almost at once, for four times as long.
 */
final class BlockedTime {

  /** An attempt that gives up at once still costs a little, which must not add up without end. */
  private static final long MAX_DEBT = Duration.ofSeconds(10).toNanos();

  private long repaidAt = System.nanoTime();
  private long nextRetry = repaidAt;

  /**
   * @param isQuickRetry whether a stored message has given up at once. Those get only half of the
   *     fifth, so that the rest allows one of them to wait in a row's queue
   */
  synchronized void add(long from, long until, boolean isQuickRetry) {
    if (repaidAt - until < MAX_DEBT) {
      repaidAt = Math.max(repaidAt, from) + 5 * (until - from);
    }
    if (isQuickRetry) {
      nextRetry = Math.min(Math.max(nextRetry, from) + 10 * (until - from), until + MAX_DEBT);
    }
  }

  synchronized boolean isUsedUp() {
    return System.nanoTime() < repaidAt;
  }

  synchronized Duration untilNextRetry() {
    return Duration.ofNanos(Math.max(0, nextRetry - System.nanoTime()));
  }
}
