package io.twinbox.consume;

import static com.google.common.collect.Iterators.filter;

import com.google.common.primitives.Longs;
import io.twinbox.database.Pause;
import io.twinbox.handler.call.Pace;
import io.twinbox.handler.call.Pace.Permit;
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
 * Decides which message begins next. Each ordering key has a lane, and so has each message without
 * one. One thread at a time works on a lane, and a lane that has to wait holds up no other.
 *
 * <p>Fresh and stored messages take turns. A stored one is only taken from its table when it has
 * its turn, because another process takes it again after a minute.
 *
 * <p>Lanes take turns too, but a few keep theirs until they are empty. Pub/Sub can give an ordering
 * key to a new process only while this one holds none of its messages.
 */
final class Lanes {

  /** The first messages of a lane, which is closed until they are {@link #release released}. */
  record Run(Lane lane, List<Delivery> messages) {}

  record Lane(String key, Deque<Delivery> messages) {}

  /** So many fresh messages may wait behind the stored ones of their key, or be stored together. */
  private static final int MAX_HELD_BACK = 100;

  private final Map<String, Lane> byKey = new HashMap<>();
  private final Deque<Lane> open = new ArrayDeque<>();

  /** Idle threads queue here, so that a change wakes only one of them. */
  private final Object nextToTake = new Object();

  /** The ordering keys whose lanes keep their turn. */
  private final Set<String> draining = new HashSet<>();

  private final int maxDraining;
  private final Pace pace;
  private final Pause pause;
  private final long memoryLimit;
  private final Semaphore oversized;
  private long memoryInUse;
  private boolean storedAreWaiting;

  /**
   * @param oversized is held while a message needs more than the memory limit
   * @param maxDraining how many lanes may keep their turn; fewer than there are threads
   */
  Lanes(Pace pace, Pause pause, long memoryLimit, Semaphore oversized, int maxDraining) {
    this.oversized = oversized;
    this.maxDraining = maxDraining;
    this.pace = pace;
    this.pause = pause;
    this.memoryLimit = memoryLimit;
  }

  synchronized void add(Delivery delivery) {
    String key = Messages.orderingKey(delivery.message);
    Lane lane = byKey.get(key);
    if (lane == null) {
      lane = new Lane(key, new ArrayDeque<>(List.of(delivery)));
      if (key != null) {
        byKey.put(key, lane);
      }
      open(lane);
    } else if (!delivery.isStored()) {
      lane.messages.addLast(delivery);
    } else if (isStored(lane) && lane.messages.size() <= MAX_HELD_BACK) {
      lane.messages.addFirst(delivery);
    } else {
      // More would leave no room for other keys. So they are stored too, while it runs beside them.
      open(new Lane(null, new ArrayDeque<>(List.of(delivery))));
    }
  }

  private void open(Lane lane) {
    while (!lane.messages.isEmpty()
        && !isStored(lane)
        && !lane.messages.element().source.isOpen()) {
      lane.messages.remove().source.nack();
    }
    if (lane.messages.isEmpty()) {
      byKey.remove(lane.key);
      draining.remove(lane.key);
    } else if (isStored(lane)
        || draining.contains(lane.key) && lane.messages.element().memory() == 0) {
      open.addFirst(lane);
    } else {
      open.addLast(lane);
    }
    notifyAll();
  }

  /** Gives back the messages of sources that have closed, unless their lanes are busy. */
  synchronized void giveBack() {
    List<Lane> lanes = List.copyOf(open);
    open.clear();
    lanes.forEach(this::open);
  }

  /**
   * Waits for a message that may begin, and adds others that can share its transaction. They count
   * as work until {@link Pause#end}.
   */
  List<Run> take(int most) throws InterruptedException {
    synchronized (nextToTake) {
      return awaitRuns(most);
    }
  }

  private synchronized List<Run> awaitRuns(int most) throws InterruptedException {
    Lane lane = removeNext();
    while (lane == null) {
      if (open.isEmpty()) {
        wait();
      } else {
        TimeUnit.NANOSECONDS.timedWait(this, nanosUntilPermit());
      }
      lane = removeNext();
    }
    Delivery first = lane.messages.element();
    if (first.isHeldBack()) {
      Stream<Delivery> held = lane.messages.stream().takeWhile(Delivery::isHeldBack);
      return List.of(new Run(lane, held.limit(MAX_HELD_BACK).toList()));
    }
    memoryInUse += first.memory();
    return most > 1 && first.mayShare()
        ? shared(lane, most)
        : List.of(new Run(lane, List.of(first)));
  }

  /** A stored message begins even during a pause, because taking it has counted its attempt. */
  private Lane removeNext() {
    boolean paused = !pause.tryBegin();
    Lane next = firstThatFitsInMemory(filter(inOrder(), lane -> !paused || isStored(lane)));
    if (next != null && acquireMemoryAndPermit(next)) {
      open.remove(next);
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

  /** Stored messages come first, then the oldest lanes, unless the pace probes with the newest. */
  private Iterator<Lane> inOrder() {
    return pace.newestIsNext() && !open.isEmpty() && !isStored(open.element())
        ? open.descendingIterator()
        : open.iterator();
  }

  /** Small messages overtake a large one that waits for memory. Other large ones do not. */
  private Lane firstThatFitsInMemory(Iterator<Lane> lanes) {
    boolean largeOneWaits = false;
    while (lanes.hasNext()) {
      Lane lane = lanes.next();
      long memory = lane.messages.element().memory();
      boolean fits =
          memoryInUse + memory <= memoryLimit
              || (memoryInUse == 0 && oversized.availablePermits() > 0);
      if (memory == 0 || (fits && !largeOneWaits)) {
        return lane;
      }
      largeOneWaits = true;
    }
    return null;
  }

  private boolean acquireMemoryAndPermit(Lane lane) {
    int needed = lane.messages.element().memory() > memoryLimit ? 1 : 0;
    if (!oversized.tryAcquire(needed)) {
      return false;
    }
    boolean acquired = acquirePermit(lane);
    oversized.release(acquired ? 0 : needed);
    return acquired;
  }

  /** A stored message has its permit already, and one that is held back makes no call. */
  private boolean acquirePermit(Lane lane) {
    if (isStored(lane) || lane.messages.element().isHeldBack()) {
      return true;
    }
    boolean storedGoFirst = storedAreWaiting && pace.storedAreNext();
    Delivery first = lane.messages.element();
    first.permit = storedGoFirst ? null : pace.tryAcquire(false);
    return first.permit != null;
  }

  /** Waits for a permit to call. Meanwhile, stored messages get every second permit. */
  synchronized List<Permit> awaitPermitsForStored(int most, Duration patience)
      throws InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    storedAreWaiting = true;
    try {
      for (long left = patience.toNanos(); left > 0; left = end - System.nanoTime()) {
        List<Permit> permits = permitsForStored(most);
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

  /** At most 50 ms, because a permit may be released in the meantime. */
  private long nanosUntilPermit() {
    long nanos = pause.allowsWork() ? pace.nanosUntilPermit() : Long.MAX_VALUE;
    return Longs.constrainToRange(nanos, 2_000_000, 50_000_000);
  }

  /** Returns a permit for each stored message that may be taken now. */
  synchronized List<Permit> permitsForStored(int most) {
    boolean inTurn = pace.storedAreNext() || open.isEmpty() || isStored(open.getLast());
    List<Permit> permits = new ArrayList<>();
    while (inTurn && permits.size() < most && pause.allowsWork()) {
      Permit permit = pace.tryAcquire(true);
      if (permit == null) {
        break;
      }
      permits.add(permit);
    }
    return permits;
  }

  private static boolean isStored(Lane lane) {
    return lane.messages.element().isStored();
  }

  private List<Run> shared(Lane first, int most) {
    List<Run> runs = new ArrayList<>();
    int room = most;
    for (Lane lane = first; lane != null; ) {
      Run run =
          new Run(lane, lane.messages.stream().limit(room).takeWhile(Delivery::mayShare).toList());
      runs.add(run);
      room -= run.messages.size();
      boolean more = room > 0 && !open.isEmpty() && open.element().messages.element().mayShare();
      lane = more ? open.remove() : null;
    }
    return runs;
  }

  /**
   * Opens a lane again.
   *
   * @param finished whether the run's messages leave the lane, or are taken once more
   */
  synchronized void release(Run run, boolean finished) {
    for (Delivery delivery : run.messages) {
      memoryInUse -= delivery.memory();
      if (delivery.memory() > memoryLimit) {
        oversized.release();
      }
      if (finished) {
        run.lane.messages.remove(delivery);
      }
    }
    if (run.messages.get(0).holdsBackItsLane()) {
      run.lane.messages.stream().takeWhile(next -> next.memory() == 0).forEach(Delivery::holdBack);
    }
    if (run.lane.key != null && draining.size() < maxDraining) {
      draining.add(run.lane.key);
    }
    open(run.lane);
  }
}
