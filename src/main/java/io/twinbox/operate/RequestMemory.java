package io.twinbox.operate;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps the requests of the console and of scripts from filling the heap together. Eight run at a
 * time, and only one of them may be large.
 */
final class RequestMemory implements AutoCloseable {

  static final class BusyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BusyException() {
      super("Twinbox is busy with other requests, and has not run this one. Try again.");
    }
  }

  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Semaphore RUNNING = new Semaphore(8, true);
  private static final ReentrantLock LARGE = new ReentrantLock(true);
  private static final ThreadLocal<Boolean> IS_OPEN = ThreadLocal.withInitial(() -> false);

  private RequestMemory() {}

  static RequestMemory open() {
    // Waiting requests must not take the threads that the health probes need.
    if (RUNNING.getQueueLength() > 64
        || !Uninterruptibles.tryAcquireUninterruptibly(RUNNING, PATIENCE)) {
      throw new BusyException();
    }
    IS_OPEN.set(true);
    return new RequestMemory();
  }

  /** Waits until this thread's request, if it has one, is the only large one. */
  static void grow() {
    if (IS_OPEN.get()
        && !LARGE.isHeldByCurrentThread()
        && !Uninterruptibles.tryLockUninterruptibly(LARGE, PATIENCE)) {
      throw new BusyException();
    }
  }

  @Override
  public void close() {
    if (LARGE.isHeldByCurrentThread()) {
      LARGE.unlock();
    }
    IS_OPEN.remove();
    RUNNING.release();
  }
}
