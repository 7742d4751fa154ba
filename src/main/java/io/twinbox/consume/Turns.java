package io.twinbox.consume;

import com.google.common.cache.CacheBuilder;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.GuardedTransactionManager;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import io.twinbox.errors.SqlState;
import io.twinbox.route.camel.WatchedStep;
import io.twinbox.route.camel.WatchedStep.Watcher;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.camel.Exchange;
import org.apache.camel.spi.InterceptStrategy;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives each message its {@link Turn}. Waiting for one is neither a failure nor a lock wait. */
@Component
@ConditionalOnRouteSet("consume")
class Turns {

  /** The first of the advisory lock's two numbers, which spells "twbx". */
  private static final int LOCK_CLASS = 0x74776278;

  private static final int ALL_PLACES = Integer.MAX_VALUE;

  private final HandlerIsolation isolation;
  private final String key;

  /** A message that runs alone takes all places, so only one worker waits in the database. */
  private final Semaphore places = new Semaphore(ALL_PLACES, true);

  /** How often in a row each message has lost a conflict in this process, by message key. */
  private final Map<String, Integer> losses =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Integer>build().asMap();

  Turns(HandlerIsolation isolation, @Value("${twinbox.consumer}") String consumer) {
    this.isolation = isolation;
    key = LOCK_CLASS + ", " + consumer.hashCode();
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
    Turn turn = new Turn(isolation.current(), key, losses.getOrDefault(delivery.key, 0));
    delivery.runsAlone = turn.isAlone();
    Runnable end = take(turn);
    return () -> {
      end.run();
      if (exchange.getException() == null) {
        losses.remove(delivery.key);
      } else if (SqlState.isSerializationFailure(exchange.getException())) {
        losses.merge(delivery.key, 1, Integer::sum);
      }
    };
  }

  /** Gives this thread's next transaction a turn, and returns the action that ends the turn. */
  Runnable take() {
    return take(new Turn(isolation.current(), key, 0));
  }

  private Runnable take(Turn turn) {
    int needed = turn.isAlone() ? ALL_PLACES : 1;
    try {
      places.acquire(needed);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RetryException(
          Retry.IN_TURN, "The process stopped while the message waited for its turn");
    }
    Runnable restore = GuardedTransactionManager.use(turn);
    return () -> {
      restore.run();
      places.release(needed);
    };
  }
}
