package io.twinbox.consume;

import com.google.common.collect.MapMaker;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.errors.SqlState;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.postgresql.PGConnection;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Cancels statements that wait too long for a lock. Their messages are stored and retried, which
 * frees the workers for other messages.
 *
 * <p>PostgreSQL's {@code lock_timeout} is unsafe here: a handler's function could catch its error
 * with {@code WHEN OTHERS}, and commit without its work. That clause does not catch a cancellation.
 */
@Component
@ConditionalOnRouteSet("consume")
class LockWaits implements SchedulingConfigurer {

  private static final Duration MAX_WAIT = Duration.ofMillis(500);

  /** The limit for a message that runs alone, and so keeps all others waiting. */
  static final Duration MAX_WAIT_IN_TURN = Duration.ofMillis(300);

  /** The limit for its retry, which may have to outlast the others in a row's queue. */
  private static final Duration MAX_RETRY_IN_TURN = Duration.ofMillis(1500);

  /** The limit for both once the {@link BlockedTime} is used up. */
  private static final Duration MIN_WAIT = Duration.ofMillis(3);

  private static final Duration TICK = Duration.ofMillis(20);

  /**
   * The lock wait limit for a transaction that applies a batch of messages. It is shorter, because
   * two batches deadlock if they change the same rows in a different order.
   */
  private static final Duration MAX_BATCH_WAIT = Duration.ofMillis(100);

  private enum Place {
    BESIDE_OTHERS,
    BEFORE_TURN,
    IN_TURN
  }

  private record Transaction(int pid, long began, Duration maxWait, boolean isRetry, Place place) {}

  final BlockedTime blocked = new BlockedTime();

  private final String cancel = SqlResources.read("sql/consume/cancel-lock-waits.sql");
  private final Map<PGConnection, Integer> pids = new MapMaker().weakKeys().makeMap();
  private final Map<Integer, Transaction> running = new ConcurrentHashMap<>();
  private final JdbcClient jdbc;
  private final LogAndRetry log;
  private final Duration lockTimeout;
  private final int maxTransactions;
  private final DataSource pool;
  private long lastCheck = System.nanoTime();
  private Set<Integer> lastWaiting = Set.of();
  private Instant lastCancel = Instant.MIN;

  LockWaits(
      JdbcClient jdbc,
      DataSource pool,
      LogAndRetry log,
      ConsumeProperties properties,
      @Value("${spring.datasource.hikari.maximum-pool-size}") int connections) {
    this.pool = pool;
    this.jdbc = jdbc;
    this.log = log;
    this.lockTimeout = properties.lockTimeout();
    this.maxTransactions = Math.max(1, Math.min(properties.concurrency(), connections - 1));
    if (maxTransactions < properties.concurrency()) {
      LoggerFactory.getLogger("io.twinbox.consume")
          .warn(
              "Only {} messages are applied at once, because one connection must stay free. Set spring.datasource.hikari.maximum-pool-size={}",
              maxTransactions,
              properties.concurrency() + 4);
    }
  }

  /**
   * Returns how many transactions may run at once. The limit keeps one pool connection free, which
   * is needed to cancel statements that wait for a lock.
   */
  int maxTransactions() {
    return maxTransactions;
  }

  /**
   * Monitors the current transaction's lock waits, and returns what to run once it has its turn.
   *
   * @param delivery null for a batch
   */
  Runnable watch(Delivery delivery, boolean runsAlone) {
    // Ask the server for the backend's pid, because a pooler gives the driver a made-up one.
    int pid =
        pids.computeIfAbsent(
            session(), _ -> jdbc.sql("SELECT pg_backend_pid()").query(Integer.class).single());
    boolean isRetry = delivery != null && delivery.isStored();
    BiConsumer<Duration, Place> begin =
        (maxWait, place) ->
            running.put(pid, new Transaction(pid, System.nanoTime(), maxWait, isRetry, place));
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            running.remove(pid);
          }
        });
    if (!runsAlone) {
      begin.accept(delivery == null ? MAX_BATCH_WAIT : MAX_WAIT, Place.BESIDE_OTHERS);
      return () -> {};
    }
    begin.accept(MAX_WAIT_IN_TURN, Place.BEFORE_TURN);
    Duration maxWait =
        delivery == null ? MAX_BATCH_WAIT : isRetry ? MAX_RETRY_IN_TURN : MAX_WAIT_IN_TURN;
    return () -> begin.accept(blocked.isUsedUp() ? MIN_WAIT : maxWait, Place.IN_TURN);
  }

  private PGConnection session() {
    try {
      return DataSourceUtils.getConnection(pool).unwrap(PGConnection.class);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether the failure comes from a cancelled lock wait, rather than from a statement timeout. */
  boolean cancelled(Throwable failure) {
    if (!SqlState.isCancelled(failure)) {
      return false;
    }
    // Synchronize, because cancelWaits() may have cancelled a query but not yet set lastCancel.
    synchronized (this) {
      return lastCancel.isAfter(Instant.now().minusSeconds(5));
    }
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar tasks) {
    tasks.addTriggerTask(
        this::cancelWaits,
        _ -> Instant.now().plus(blocked.isUsedUp() ? Duration.ofMillis(1) : TICK));
  }

  /**
   * A wait in the turn is watched from its start. Others are checked less often until one is seen.
   */
  private boolean isDue(Transaction it, Duration maxWait, long now) {
    long age = now - it.began;
    boolean isInTurn = it.place == Place.IN_TURN;
    return age >= Math.min(maxWait.toNanos(), isInTurn ? TICK.toNanos() : Long.MAX_VALUE)
        && (lastWaiting.contains(it.pid)
            || now - lastCheck >= Math.min(age / 4, MAX_BATCH_WAIT.toNanos()));
  }

  synchronized void cancelWaits() {
    long now = System.nanoTime();
    List<Transaction> all = List.copyOf(running.values());
    // A message that wants to run alone waits for the others, and all later ones wait behind it.
    boolean isTurnWanted = all.stream().anyMatch(it -> it.place == Place.BEFORE_TURN);
    Function<Transaction, Duration> maxWait =
        it -> isTurnWanted && it.place == Place.BESIDE_OTHERS ? TICK : it.maxWait;
    if (all.stream().noneMatch(it -> isDue(it, maxWait.apply(it), now))) {
      return;
    }
    Map<Integer, Boolean> waiting = new HashMap<>();
    try {
      jdbc.sql(cancel)
          .param("pids", all.stream().mapToInt(Transaction::pid).toArray())
          .param("patience", all.stream().map(maxWait).mapToLong(Duration::toMillis).toArray())
          .param("mayStay", all.stream().map(this::mayWaitLonger).toArray(Boolean[]::new))
          .param("lockTimeout", lockTimeout.toMillis())
          .param("turn", Turns.LOCK_CLASS)
          .query((ResultSet row) -> {
            waiting.put(row.getInt("pid"), row.getBoolean("cancelled"));
          });
    } catch (DataAccessException e) {
      log.handleException(e);
    }
    long end = System.nanoTime();
    for (Transaction it : all) {
      if (it.place == Place.IN_TURN && waiting.containsKey(it.pid)) {
        long from = lastWaiting.contains(it.pid) ? Math.max(it.began, lastCheck) : it.began;
        blocked.add(from, end, it.isRetry && it.maxWait.equals(MIN_WAIT));
      }
    }
    lastCheck = end;
    lastWaiting = waiting.keySet();
    lastCancel = waiting.containsValue(true) ? Instant.now() : lastCancel;
  }

  private boolean mayWaitLonger(Transaction it) {
    return it.isRetry && it.place == Place.BESIDE_OTHERS && maxTransactions > 1;
  }
}
