package io.twinbox.call;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lets only one call through every few seconds while the service is away. Otherwise an outage would
 * move the whole subscription into the table of messages that wait.
 */
final class Brake {

  /** Between two calls while the service is away. */
  static final long PAUSE = 3_000;

  private static final int MAX_OUTAGES = 10;

  private int outages;
  private long firstOutage;
  private long nextCall;
  private long nextFreshMessage;

  /** Whether there has been no answer for some calls, or for some time. */
  synchronized boolean isAway() {
    return outages >= MAX_OUTAGES || outages > 0 && now() - firstOutage > PAUSE;
  }

  /** Returns whether a call may begin now. */
  synchronized boolean tryBegin() {
    if (isAway()) {
      if (now() < nextCall) {
        return false;
      }
      nextCall = now() + PAUSE;
    }
    return true;
  }

  /** Waits until a fresh message may begin its call. Returns false if the process stops. */
  synchronized boolean begin(BooleanSupplier running) {
    while (running.getAsBoolean()) {
      if ((!isAway() || now() >= nextFreshMessage) && tryBegin()) {
        nextFreshMessage = nextCall;
        return true;
      }
      try {
        wait(PAUSE / 10);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }

  /**
   * Leaves an unused turn to the stored messages. If all fresh ones wait behind them, only they can
   * find out that the service is back.
   */
  synchronized void passTurn() {
    nextCall = now();
  }

  /** Returns whether the service is back after it was away. */
  synchronized boolean end(boolean outage) {
    boolean wasAway = isAway();
    if (outage) {
      if (outages++ == 0) {
        firstOutage = now();
      }
      return false;
    }
    outages = 0;
    notifyAll();
    return wasAway;
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
