package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.errors.SqlState;
import io.twinbox.route.camel.WatchedStep;
import io.twinbox.route.camel.WatchedStep.Watcher;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.camel.Exchange;
import org.apache.camel.spi.InterceptStrategy;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives each message its {@link Turn}. Waiting for one is neither a failure nor a lock wait. */
@Component
@ConditionalOnRouteSet("consume")
class Turns {

  /** The first of the advisory lock's two numbers, which spells "twbx". */
  static final int LOCK_CLASS = 0x74776278;

  private static final String HOLDERS = SqlResources.read("sql/consume/turn-holders.sql");

  /** The turn of this thread's transaction, until its opening has been sent. */
  private static final ThreadLocal<Turn> UNOPENED = new ThreadLocal<>();

  private final HandlerIsolation isolation;
  private final Conflicts conflicts;
  private final LockWaits lockWaits;
  private final SessionReset sessionReset;
  private final JdbcTemplate jdbc;
  private final String consumer;

  /** Of the messages that run alone, only the next one waits in the database. */
  private final ReentrantLock next = new ReentrantLock(true);

  Turns(
      HandlerIsolation isolation,
      LockWaits lockWaits,
      SessionReset sessionReset,
      JdbcTemplate jdbc,
      @Value("${twinbox.consumer}") String consumer) {
    this.isolation = isolation;
    this.conflicts = new Conflicts(consumer, System::nanoTime);
    this.lockWaits = lockWaits;
    this.sessionReset = sessionReset;
    this.jdbc = jdbc;
    this.consumer = consumer;
  }

  @Bean
  static InterceptStrategy applyInTurn(ObjectProvider<Turns> turns) {
    return (camel, step, target, next) ->
        "attempt-apply".equals(step.getId())
            ? new WatchedStep(target, turns.getObject()::beforeApply)
            : target;
  }

  private Runnable beforeApply(Exchange exchange) {
    // A shared transaction has its turn already, and a message without a key is never applied.
    Delivery delivery = Delivery.of(exchange);
    if (TransactionSynchronizationManager.isActualTransactionActive() || delivery.key == null) {
      return Watcher.NOTHING;
    }
    Turn turn = conflicts.turnFor(isolation.current(), delivery.key);
    Runnable end = take(turn);
    return () -> {
      end.run();
      conflicts.count(turn, delivery.key, exchange.getException());
    };
  }

  /** Gives this thread's next transaction a turn, and returns the action that ends the turn. */
  Runnable take() {
    return take(conflicts.turnFor(isolation.current(), ""));
  }

  private Runnable take(Turn turn) {
    try {
      if (turn.isAlone()) {
        next.lockInterruptibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw stopped();
    }
    UNOPENED.set(turn);
    Runnable restore = GuardedTransactionManager.use(turn);
    return () -> {
      restore.run();
      letNextWait();
    };
  }

  private static RetryException stopped() {
    return new RetryException(
        Retry.IN_TURN, "The process stopped while the message waited for its turn");
  }

  private void letNextWait() {
    UNOPENED.remove();
    if (next.isHeldByCurrentThread()) {
      next.unlock();
    }
  }

  /**
   * Waits for the turn, and runs a transaction's first statement in the same round trip. That is
   * the one that takes the key, because no copy of the route may run SQL before it.
   *
   * @param delivery null for a batch
   * @param first runs the given statements, followed by its own
   */
  <T> T open(Delivery delivery, Function<List<String>, T> first) {
    Turn turn = UNOPENED.get();
    if (turn == null) {
      return first.apply(List.of());
    }
    if (turn.waits()) {
      // After a failure, the session may still have the turn.
      sessionReset.afterTransaction();
    }
    try {
      Runnable hasTurn = lockWaits.watch(delivery, turn.isAlone());
      T result = await(turn, first);
      hasTurn.run();
      return result;
    } finally {
      letNextWait();
    }
  }

  private <T> T await(Turn turn, Function<List<String>, T> first) {
    while (!Thread.currentThread().isInterrupted()) {
      long start = System.nanoTime();
      try {
        return first.apply(turn.opening());
      } catch (DataAccessException e) {
        boolean hasTimedOut = SqlState.isLockTimeout(e);
        if (!hasTimedOut || System.nanoTime() - start < Turn.MAX_WAIT.toNanos()) {
          if (turn.locksTables() && (hasTimedOut || SqlState.isCancelled(e))) {
            conflicts.leaveTablesAlone();
          }
          throw e;
        }
      }
      jdbc.execute("ROLLBACK; SELECT pg_advisory_unlock_all()");
      conflicts.warn(
          "The messages of {} have waited 10 seconds for their turn. It is held by {}. If that process is frozen, end its session with pg_terminate_backend(pid), or wait until PostgreSQL ends it after two minutes. Otherwise, make the handler faster, or let it run concurrently",
          jdbc.queryForObject(HOLDERS, String.class, LOCK_CLASS, consumer.hashCode()));
    }
    throw stopped();
  }
}
