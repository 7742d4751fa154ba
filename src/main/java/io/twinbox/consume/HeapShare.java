package io.twinbox.consume;

import java.util.concurrent.Semaphore;

/** The part of the heap that each consumer of this process may use for messages. */
public final class HeapShare {

  private final long bytes;
  private final Semaphore oversized = new Semaphore(1);

  public HeapShare(long consumers) {
    bytes = Runtime.getRuntime().maxMemory() / consumers;
  }

  long forPayloads() {
    return Math.min(bytes / 10, 100_000_000);
  }

  /** Returns how many bytes of heap all running handlers may use together. */
  long forHandlers() {
    return bytes / 3;
  }

  boolean isRisky(long needed) {
    return needed > bytes / 2;
  }

  /** Returns the semaphore that lets only one consumer at a time exceed its share of the heap. */
  Semaphore oversized() {
    return oversized;
  }
}
