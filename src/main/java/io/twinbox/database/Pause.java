package io.twinbox.database;

import io.twinbox.errors.Causes;
import io.twinbox.errors.LogAndRetry;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.camel.Consumer;
import org.apache.camel.Endpoint;
import org.apache.camel.spi.PollingConsumerPollStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Blocks new work while an operator has paused a route set, or the database is on hold after a
 * restore. The process confirms a pause in the database once all work, including polls, has ended.
 */
public final class Pause implements PollingConsumerPollStrategy, AutoCloseable {

  private record Row(String id, String who, String reason) {}

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.pause");
  private static final Duration BETWEEN_READS = Duration.ofSeconds(5);

  /** Work stops if the pause state is older than this, because a pause may have been missed. */
  private static final Duration MAX_AGE = Duration.ofSeconds(15);

  private static final String REPORT = SqlResources.read("sql/pause/report.sql");
  private static final String READ = SqlResources.read("sql/pause/read.sql");
  private static final String LEAVE = SqlResources.read("sql/pause/leave.sql");
  private static final String PROCESS = ManagementFactory.getRuntimeMXBean().getName();

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new CustomizableThreadFactory("pause-"));
  private final Object reading = new Object();
  private final UUID id = UUID.randomUUID();
  private final JdbcClient jdbc;
  private final String part;
  private final String name;
  private final Hold hold;
  private final LongSupplier clock;
  private volatile Row pause;
  private volatile long readAt;
  private volatile String confirmed;
  private final Set<String> stoppedRoutes = ConcurrentHashMap.newKeySet();

  /** Who last stopped or started a route through JMX, or null if nobody has. */
  private volatile String routesChangedBy;

  private int working;
  private boolean isStopping;

  /**
   * After a hold ends, keeps work blocked until this process has checked for an operator's pause.
   * Otherwise it could miss a pause that has just begun.
   */
  private volatile boolean wasHeld;

  /** Creates an instance that obeys an operator's pause, but ignores database restores. */
  public Pause(JdbcClient jdbc, String part, String name, LongSupplier clock) {
    this(jdbc, part, name, Hold.ignored(jdbc), clock);
  }

  Pause(JdbcClient jdbc, String part, String name, Hold hold, LongSupplier clock) {
    this.hold = hold;
    this.jdbc = jdbc;
    this.part = part;
    this.name = name;
    this.clock = clock;
    this.readAt = clock.getAsLong() - MAX_AGE.toNanos();
  }

  /** Reads the pause state from the database now, and then periodically in the background. */
  @SuppressWarnings("FutureReturnValueIgnored") // The task ends with its executor.
  Pause follow(LogAndRetry failures) {
    Runnable readIfDue =
        () -> {
          try {
            if (isOlderThan(BETWEEN_READS)
                || hold.isUnread()
                || !Objects.equals(confirmed, toConfirm())) {
              refresh();
            }
          } catch (RuntimeException e) {
            String line = "%s cannot check for a pause: %s".formatted(part, Causes.describe(e));
            failures.warn(line, line);
          }
        };
    readIfDue.run();
    thread.scheduleWithFixedDelay(readIfDue, 250, 250, TimeUnit.MILLISECONDS);
    return this;
  }

  public void refresh() {
    synchronized (reading) {
      long now = clock.getAsLong();
      String finished = toConfirm();
      if (hold.isHeld()) {
        wasHeld = true;
      }
      hold.refresh(
          id, beat -> jdbc.sql(REPORT).params(id, part, name, PROCESS, finished, beat).update());
      confirmed = finished;
      if (routesChangedBy != null) {
        jdbc.sql("SELECT twinbox_report_routes(?, ?, ?)")
            .params(id, stoppedRoutes.toArray(String[]::new), routesChangedBy)
            .query()
            .listOfRows();
      }
      Row next = jdbc.sql(READ).params(part, name).query(Row.class).optional().orElse(null);
      boolean hasChanged = !Objects.equals(next, pause);
      synchronized (this) {
        pause = next;
        readAt = now;
        wasHeld = false;
      }
      if (hasChanged) {
        log.info("{}", next == null ? "%s of %s is resumed".formatted(part, name) : describe(next));
      }
    }
  }

  /** Notes that somebody has stopped or started a route. The next heartbeat reports that. */
  public void noteRoute(String route, boolean isStopped, String who) {
    if (isStopped ? stoppedRoutes.add(route) : stoppedRoutes.remove(route)) {
      routesChangedBy = who;
      log.warn(
          "The route {} of {} was {} by {}.", route, name, isStopped ? "stopped" : "started", who);
    }
  }

  private synchronized String toConfirm() {
    return pause != null && working == 0 ? pause.id : null;
  }

  private boolean isOlderThan(Duration age) {
    return clock.getAsLong() - readAt >= age.toNanos();
  }

  private String describe(Row row) {
    return "%s of %s was paused by %s: %s".formatted(part, name, row.who, row.reason);
  }

  public synchronized boolean allowsWork() {
    return pause == null && !isStopping && !hold.isHeld() && !wasHeld && !isOlderThan(MAX_AGE);
  }

  public synchronized void refuseFurtherWork() {
    isStopping = true;
  }

  /** Returns the id of this process's row in the table twinbox_process. */
  public UUID process() {
    return id;
  }

  public Hold hold() {
    return hold;
  }

  /** Returns whether work may begin. If so, the caller must call {@link #end} afterwards. */
  public synchronized boolean tryBegin() {
    boolean allowed = allowsWork();
    working += allowed ? 1 : 0;
    return allowed;
  }

  /**
   * Registers a task as running, even during a pause. The process does not report itself as paused
   * until the task has called {@link #end}. Work that hands over a task must call this before it
   * ends, or a pause could be confirmed in between.
   */
  public synchronized void handOver() {
    working++;
  }

  public synchronized void end() {
    working--;
  }

  /** Returns who has paused this part of Twinbox and why, or null if it is not paused. */
  public String why() {
    if (isOlderThan(BETWEEN_READS)) {
      refresh();
    }
    Row row = pause;
    return row == null ? null : describe(row);
  }

  /** Throws if the route set is paused, so that a long-running route stops early. */
  public void failIfPaused() {
    String why = why();
    if (why != null) {
      throw new IllegalStateException(why);
    }
  }

  @Override
  public boolean begin(Consumer consumer, Endpoint endpoint) {
    return tryBegin();
  }

  @Override
  public void commit(Consumer consumer, Endpoint endpoint, int polledMessages) {
    end();
  }

  @Override
  public boolean rollback(Consumer consumer, Endpoint endpoint, int retries, Exception cause) {
    end();
    return false;
  }

  /** Deregisters this process, so that operators need not wait for its heartbeat to expire. */
  @Override
  public void close() {
    thread.shutdownNow();
    synchronized (this) {
      boolean isReachable = !isOlderThan(BETWEEN_READS.plusSeconds(1));
      readAt -= MAX_AGE.toNanos();
      if (working > 0 || !isReachable) {
        return;
      }
    }
    try {
      synchronized (reading) {
        jdbc.sql(LEAVE).param(id).update();
      }
    } catch (DataAccessException e) {
      log.debug("Could not deregister this process", e);
    }
  }
}
