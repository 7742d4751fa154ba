package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.errors.Causes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Applies several messages in one transaction, if the consumer's {@code batch-size} asks for it.
 *
 * <p>This is optimistic: if a message fails, or the commit does, all are rolled back, and the
 * caller applies them one by one.
 */
@Component
@ConditionalOnRouteSet("consume")
class SharedTransaction {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");

  /** Batches grow while they succeed within this time, and shrink otherwise. */
  private static final Duration MAX_DURATION = Duration.ofMillis(100);

  private static final int MIN_SIZE = 2;

  private final TransactionTemplate transaction;
  private final Inbox inbox;
  private final Turns turns;
  private final int maxSize;
  private volatile int size;

  SharedTransaction(
      PlatformTransactionManager transactions,
      Inbox inbox,
      Turns turns,
      ConsumeProperties properties) {
    this.transaction = new TransactionTemplate(transactions);
    this.inbox = inbox;
    this.turns = turns;
    this.maxSize = properties.batchSize();
    this.size = Math.min(MIN_SIZE, maxSize);
  }

  /** How many messages the next batch may have. */
  int size() {
    return size;
  }

  /**
   * Applies the messages in one transaction, skipping those that must wait for an earlier message.
   * Returns the applied messages, or an empty set if the transaction fails.
   */
  Set<Delivery> apply(List<Delivery> messages) {
    Runnable endTurn = () -> {};
    try {
      endTurn = turns.take();
      long start = System.nanoTime();
      Set<Delivery> applied =
          transaction.execute(status -> {
            List<Delivery> notHeldBack = inbox.takeKeys(messages);
            notHeldBack.forEach(delivery -> delivery.source.attempt(delivery));
            return Set.copyOf(notHeldBack);
          });
      resize(System.nanoTime() - start < MAX_DURATION.toNanos());
      return applied;
    } catch (RuntimeException | Error e) {
      log.debug(
          "A batch of {} messages failed. Applying them one by one: {}",
          messages.size(),
          Causes.describe(e));
      resize(false);
      return Set.of();
    } finally {
      endTurn.run();
    }
  }

  private void resize(boolean grow) {
    size = grow ? Math.min(2 * size, maxSize) : Math.max(size / 2, MIN_SIZE);
  }
}
