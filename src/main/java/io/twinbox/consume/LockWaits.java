package io.twinbox.consume;

import com.google.common.collect.MapMaker;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.errors.SqlState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.postgresql.PGConnection;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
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
class LockWaits {

  private static final Duration MAX_WAIT = Duration.ofMillis(500);

  /** The limit for a message that runs alone, and so keeps all others waiting. */
  static final Duration MAX_WAIT_IN_TURN = Duration.ofMillis(300);

  /**
   * The lock wait limit for a transaction that applies a batch of messages. It is shorter, because
   * two batches deadlock if they change the same rows in a different order.
   */
  private static final Duration MAX_BATCH_WAIT = Duration.ofMillis(100);

  private record Transaction(int pid, long began, Duration maxWait, boolean mayWaitLonger) {}

  private final String cancel = SqlResources.read("sql/consume/cancel-lock-waits.sql");
  private final Map<PGConnection, Integer> pids = new MapMaker().weakKeys().makeMap();
  private final Map<Integer, Transaction> running = new ConcurrentHashMap<>();
  private final JdbcClient jdbc;
  private final LogAndRetry log;
  private final Duration lockTimeout;
  private final int maxTransactions;
  private long nextCheck = System.nanoTime();
  private Instant lastCancel = Instant.MIN;

  LockWaits(
      JdbcClient jdbc,
      LogAndRetry log,
      ConsumeProperties properties,
      @Value("${spring.datasource.hikari.maximum-pool-size}") int connections) {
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

  /** Monitors the current transaction's lock waits. {@code delivery} is null for a batch. */
  void watch(Connection connection, Delivery delivery) {
    // Ask the server for the backend's pid, because a pooler gives the driver a made-up one.
    int pid =
        pids.computeIfAbsent(
            session(connection),
            session -> jdbc.sql("SELECT pg_backend_pid()").query(Integer.class).single());
    Duration maxWait =
        delivery == null ? MAX_BATCH_WAIT : delivery.runsAlone ? MAX_WAIT_IN_TURN : MAX_WAIT;
    boolean mayWaitLonger =
        delivery != null && delivery.isStored() && !delivery.runsAlone && maxTransactions > 1;
    running.put(pid, new Transaction(pid, System.nanoTime(), maxWait, mayWaitLonger));
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            running.remove(pid);
          }
        });
  }

  private static PGConnection session(Connection pooled) {
    try {
      return pooled.unwrap(PGConnection.class);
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

  @Scheduled(fixedDelay = 20)
  synchronized void cancelWaits() {
    long now = System.nanoTime();
    List<Transaction> all = List.copyOf(running.values());
    if (now - nextCheck < 0 || all.stream().allMatch(t -> now - t.began < t.maxWait.toNanos())) {
      return;
    }
    // Check less often while no statement is waiting for a lock.
    nextCheck = now + MAX_BATCH_WAIT.toNanos();
    try {
      List<Boolean> waiting =
          jdbc.sql(cancel)
              .param("pids", all.stream().mapToInt(Transaction::pid).toArray())
              .param("patience", all.stream().mapToLong(t -> t.maxWait.toMillis()).toArray())
              .param(
                  "mayStay", all.stream().map(Transaction::mayWaitLonger).toArray(Boolean[]::new))
              .param("lockTimeout", lockTimeout.toMillis())
              .query(Boolean.class)
              .list();
      nextCheck = waiting.isEmpty() ? nextCheck : now;
      lastCancel = waiting.contains(true) ? Instant.now() : lastCancel;
    } catch (DataAccessException e) {
      log.handleException(e);
    }
  }
}
