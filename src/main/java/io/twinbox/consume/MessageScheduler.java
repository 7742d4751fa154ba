package io.twinbox.consume;

import static com.google.common.collect.Iterators.filter;

import com.google.common.primitives.Longs;
import io.twinbox.call.CallThrottle;
import io.twinbox.call.CallThrottle.Permit;
import io.twinbox.database.Pause;
import io.twinbox.pubsub.Messages;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Decides which message a worker gets next. Each ordering key has a queue, which only one worker
 * serves at a time, so that its messages stay in order. A message without an ordering key gets its
 * own queue.
 *
 * <p>Queues take turns, but stored messages and the queues in {@link #draining} go first. See "How
 * a message gets a thread" in docs/architecture.md.
 */
final class MessageScheduler {

  /**
   * The messages that a worker is processing. They stay at the head of their queue until {@link
   * #release} is called.
   */
  record Assignment(KeyQueue queue, List<Delivery> messages) {}

  record KeyQueue(String key, Deque<Delivery> messages) {
    Delivery head() {
      return messages.element();
    }
  }

  /**
   * The maximum number of messages that wait in memory behind a stored message with the same
   * ordering key. It is also the batch size for saving waiting messages to the database.
   */
  private static final int MAX_HELD_BACK = 100;

  private final Map<String, KeyQueue> byKey = new HashMap<>();
  private final Deque<KeyQueue> ready = new ArrayDeque<>();

  /** Lets only one idle worker at a time wait for work, so that a message does not wake all. */
  private final Object idleWorkers = new Object();

  /**
   * The ordering keys whose messages run first, so that other pods can take these keys over.
   * Pub/Sub reassigns a key only when this pod holds none of its messages.
   */
  private final Set<String> draining = new HashSet<>();

  private final int maxDraining;
  private final CallThrottle throttle;
  private final Pause pause;
  private final long memoryLimit;
  private final Semaphore oversized;
  private long memoryInUse;
  private boolean storedAreWaiting;

  /**
   * Creates an empty scheduler.
   *
   * @param oversized lets only one message at a time exceed the memory limit
   * @param maxDraining how many ordering keys may have priority at once; fewer than the workers
   */
  MessageScheduler(
      CallThrottle throttle, Pause pause, long memoryLimit, Semaphore oversized, int maxDraining) {
    this.oversized = oversized;
    this.maxDraining = maxDraining;
    this.throttle = throttle;
    this.pause = pause;
    this.memoryLimit = memoryLimit;
  }

  synchronized void add(Delivery delivery) {
    String key = Messages.orderingKey(delivery.message);
    KeyQueue queue = byKey.get(key);
    if (queue == null) {
      queue = new KeyQueue(key, new ArrayDeque<>(List.of(delivery)));
      if (key != null) {
        byKey.put(key, queue);
      }
      makeReady(queue);
    } else if (!delivery.isStored()) {
      queue.messages.addLast(delivery);
    } else if (queue.head().isStored() && queue.messages.size() <= MAX_HELD_BACK) {
      // Put this stored message first, because it must be applied before the messages from Pub/Sub.
      // The previous first message has already been applied, so overtaking it is harmless.
      queue.messages.addFirst(delivery);
    } else {
      // Give the stored message its own queue, so that newer messages with its ordering key do not
      // pile up in memory behind it. The order is safe, because the database holds them back.
      makeReady(new KeyQueue(null, new ArrayDeque<>(List.of(delivery))));
    }
  }

  private void makeReady(KeyQueue queue) {
    while (!queue.messages.isEmpty() && !queue.head().isStored() && !queue.head().source.isOpen()) {
      queue.messages.remove().source.nack();
    }
    if (queue.messages.isEmpty()) {
      byKey.remove(queue.key);
      draining.remove(queue.key);
    } else if (queue.head().isStored()
        || draining.contains(queue.key) && queue.head().memory() == 0) {
      ready.addFirst(queue);
    } else {
      ready.addLast(queue);
    }
    notifyAll();
  }

  /**
   * Nacks the queued messages of a subscription that has stopped. If a worker is busy with a queue,
   * that queue's messages are nacked later, in {@link #release}.
   */
  synchronized void giveBack() {
    List<KeyQueue> queues = List.copyOf(ready);
    ready.clear();
    queues.forEach(this::makeReady);
  }

  /**
   * Waits for the next message to process, and returns it with any others that can share its
   * transaction. The worker must call {@link Pause#end} afterwards, because an operator's pause
   * waits for all running work to end.
   */
  List<Assignment> take(int limit) throws InterruptedException {
    synchronized (idleWorkers) {
      return awaitAssignments(limit);
    }
  }

  private synchronized List<Assignment> awaitAssignments(int limit) throws InterruptedException {
    KeyQueue queue = removeNext();
    while (queue == null) {
      if (ready.isEmpty()) {
        wait();
      } else {
        TimeUnit.NANOSECONDS.timedWait(this, nanosUntilPermit());
      }
      queue = removeNext();
    }
    Delivery first = queue.head();
    if (first.isHeldBack()) {
      Stream<Delivery> held = queue.messages.stream().takeWhile(Delivery::isHeldBack);
      return List.of(new Assignment(queue, held.limit(MAX_HELD_BACK).toList()));
    }
    memoryInUse += first.memory();
    return limit > 1 && first.mayShare()
        ? assignBatch(queue, limit)
        : List.of(new Assignment(queue, List.of(first)));
  }

  /**
   * Takes the next queue whose first message the free heap and the rate limit allow, or null.
   *
   * <p>A message that was already claimed from the database starts even during a pause, because it
   * could otherwise lose one of its attempts.
   */
  private KeyQueue removeNext() {
    boolean paused = !pause.tryBegin();
    KeyQueue next =
        firstThatFitsInMemory(filter(byPriority(), queue -> !paused || queue.head().isStored()));
    if (next != null && acquireMemoryAndPermit(next)) {
      ready.remove(next);
      if (paused) {
        pause.handOver();
      }
      return next;
    }
    if (!paused) {
      pause.end();
    }
    return null;
  }

  /**
   * Returns the ready queues in the order in which to try them. During an outage of the external
   * service, the order is sometimes reversed, so that the newest message tests whether the service
   * is back.
   */
  private Iterator<KeyQueue> byPriority() {
    return throttle.newestIsNext() && !ready.isEmpty() && !ready.element().head().isStored()
        ? ready.descendingIterator()
        : ready.iterator();
  }

  /** Lets small messages overtake a large one that waits for memory, but keeps large ones FIFO. */
  private KeyQueue firstThatFitsInMemory(Iterator<KeyQueue> queues) {
    boolean largeMessageWaits = false;
    while (queues.hasNext()) {
      KeyQueue queue = queues.next();
      long memory = queue.head().memory();
      boolean fits =
          memoryInUse + memory <= memoryLimit
              || (memoryInUse == 0 && oversized.availablePermits() > 0);
      if (memory == 0 || (fits && !largeMessageWaits)) {
        return queue;
      }
      largeMessageWaits = true;
    }
    return null;
  }

  private boolean acquireMemoryAndPermit(KeyQueue queue) {
    boolean isOversized = queue.head().memory() > memoryLimit;
    if (isOversized && !oversized.tryAcquire()) {
      return false;
    }
    boolean acquired = acquirePermit(queue);
    if (isOversized && !acquired) {
      oversized.release();
    }
    return acquired;
  }

  /**
   * Returns whether the rate limiter lets the queue's first message start. A stored message already
   * has a permit. A message that must wait for an earlier one needs none, as it makes no call yet.
   */
  private boolean acquirePermit(KeyQueue queue) {
    Delivery first = queue.head();
    if (first.isStored() || first.isHeldBack()) {
      return true;
    }
    boolean storedGoFirst = storedAreWaiting && throttle.storedAreNext();
    first.permit = storedGoFirst ? null : throttle.tryAcquire(false);
    return first.permit != null;
  }

  /**
   * Waits until the rate limit allows external calls for stored messages. They take turns with
   * messages from Pub/Sub. Claim the messages only afterwards, as a claim could expire meanwhile.
   */
  synchronized List<Permit> awaitPermitsForStored(int limit, Duration timeout)
      throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    storedAreWaiting = true;
    try {
      for (long left = timeout.toNanos(); left > 0; left = end - System.nanoTime()) {
        List<Permit> permits = permitsForStored(limit);
        if (!permits.isEmpty()) {
          return permits;
        }
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, nanosUntilPermit()));
      }
      return List.of();
    } finally {
      storedAreWaiting = false;
      notifyAll();
    }
  }

  /** Poll the rate limiter at least every 50 ms, because it does not wake waiting workers. */
  private long nanosUntilPermit() {
    long nanos = pause.allowsWork() ? throttle.nanosUntilPermit() : Long.MAX_VALUE;
    return Longs.constrainToRange(nanos, 2_000_000, 50_000_000);
  }

  /**
   * Returns the call permits that are available for stored messages, without waiting. The caller
   * may claim one stored message for each permit.
   */
  synchronized List<Permit> permitsForStored(int limit) {
    boolean storedMayGo =
        throttle.storedAreNext() || ready.isEmpty() || ready.getLast().head().isStored();
    List<Permit> permits = new ArrayList<>();
    while (storedMayGo && permits.size() < limit && pause.allowsWork()) {
      Permit permit = throttle.tryAcquire(true);
      if (permit == null) {
        break;
      }
      permits.add(permit);
    }
    return permits;
  }

  private List<Assignment> assignBatch(KeyQueue first, int limit) {
    List<Assignment> assignments = new ArrayList<>();
    int room = limit;
    for (KeyQueue queue = first; queue != null; ) {
      Assignment assignment =
          new Assignment(
              queue, queue.messages.stream().limit(room).takeWhile(Delivery::mayShare).toList());
      assignments.add(assignment);
      room -= assignment.messages.size();
      boolean more = room > 0 && !ready.isEmpty() && ready.element().head().mayShare();
      queue = more ? ready.remove() : null;
    }
    return assignments;
  }

  /** Called when a worker stops working on its messages. Unfinished messages stay queued. */
  synchronized void release(Assignment assignment, boolean finished) {
    for (Delivery delivery : assignment.messages) {
      memoryInUse -= delivery.memory();
      if (delivery.memory() > memoryLimit) {
        oversized.release();
      }
      if (finished) {
        assignment.queue.messages.remove(delivery);
      }
    }
    if (assignment.messages.get(0).holdsBackLaterMessages()) {
      assignment.queue.messages.stream()
          .takeWhile(next -> next.memory() == 0)
          .forEach(Delivery::holdBack);
    }
    if (assignment.queue.key != null && draining.size() < maxDraining) {
      draining.add(assignment.queue.key);
    }
    makeReady(assignment.queue);
  }
}
