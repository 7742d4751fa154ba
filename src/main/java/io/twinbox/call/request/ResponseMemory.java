package io.twinbox.call.request;

import com.google.common.util.concurrent.Monitor;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The heap that one message has reserved for large responses, until it is applied or stored. The
 * messages of all consumers in this process share an eighth of the heap, and wait when that is used
 * up. The message that began first never waits, so one of them always makes progress.
 */
public final class ResponseMemory {

  /** A response up to this size needs no reservation, so it never waits. */
  public static final int SMALL = 32 * 1024;

  /** The most that a single response may need. */
  static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 2;

  private static final long SHARED_BYTES = MAX_BYTES / 4;
  private static final Monitor LOCK = new Monitor();
  private static final Map<ResponseMemory, Long> RESERVED = new LinkedHashMap<>();

  private volatile boolean hasReserved;

  /** Waits until this many more bytes are available. */
  public void reserve(long bytes) {
    hasReserved = true;
    LOCK.enter();
    try {
      RESERVED.putIfAbsent(this, 0L);
      LOCK.waitForUninterruptibly(LOCK.newGuard(() -> mayHave(bytes)));
      RESERVED.merge(this, bytes, Long::sum);
    } finally {
      LOCK.leave();
    }
  }

  private boolean mayHave(long bytes) {
    return RESERVED.keySet().iterator().next().equals(this)
        || RESERVED.values().stream().reduce(bytes, Long::sum) <= SHARED_BYTES;
  }

  public void release() {
    if (hasReserved) {
      LOCK.enter();
      RESERVED.remove(this);
      LOCK.leave();
    }
  }
}
