package io.twinbox.consume;

import io.twinbox.call.IdempotentCaller;
import io.twinbox.call.MessageInfo;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.RestoreCheck;
import io.twinbox.pubsub.Messages;
import java.util.concurrent.Semaphore;
import org.apache.camel.Exchange;
import org.apache.camel.Predicate;
import org.apache.camel.Processor;
import org.apache.camel.support.SynchronizationAdapter;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Makes the consumer's call to an external service, if it has such a call. This is a step of the
 * built-in route {@code attempt}, and runs before the message's transaction begins.
 */
@Component
@ConditionalOnRouteSet("consume")
class CallBeforeTransaction implements Predicate, Processor {

  private final IdempotentCaller calls;
  private final Doubts doubts;
  private final RestoreCheck restoreCheck;
  private final LockWaits lockWaits;
  private final JdbcTemplate jdbc;
  private final TransactionTemplate transaction;

  /**
   * Limits concurrent transactions, because there are more workers than connections. Camel's
   * throttle cannot be used: it forgets its count if no message finishes for 10 seconds.
   */
  private final Semaphore transactions;

  CallBeforeTransaction(
      IdempotentCaller calls,
      Doubts doubts,
      RestoreCheck restoreCheck,
      LockWaits lockWaits,
      JdbcTemplate jdbc,
      PlatformTransactionManager manager) {
    this.calls = calls;
    this.doubts = doubts;
    this.restoreCheck = restoreCheck;
    this.lockWaits = lockWaits;
    this.jdbc = jdbc;
    this.transaction = new TransactionTemplate(manager);
    this.transactions = new Semaphore(lockWaits.maxTransactions(), true);
  }

  @Override
  public boolean matches(Exchange exchange) {
    return calls.hasRoute();
  }

  @Override
  public void process(Exchange exchange) {
    // Each call to the external service is recorded in the database, so that it is not made twice.
    // A rollback would erase that record, so refuse to make the call inside a transaction.
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      throw Delivery.mishandled();
    }
    Delivery delivery = Delivery.of(exchange);
    delivery.callUnfinished = true;
    doubts.beforeCall(delivery);
    // Detect a republished event: only the command `outbox-republish` sets outbox_created_at.
    String createdAt = delivery.message.getAttributesOrDefault("outbox_created_at", null);
    if (createdAt != null && delivery.key != null) {
      calls.republished(delivery.key, createdAt);
    }
    calls.call(
        new MessageInfo(
            delivery.key,
            delivery.waitsFor(),
            delivery.isStored(),
            delivery.isStored() ? delivery.row.failedAt() : null,
            Messages.orderingKey(delivery.message)),
        delivery.permit,
        delivery.call,
        request -> {
          restoreCheck.called(delivery.key);
          Messages.copy(delivery.message, request);
        },
        query -> read(delivery, query));
    delivery.callUnfinished = false;
    transactions.acquireUninterruptibly();
    exchange
        .getExchangeExtension()
        .addOnCompletion(
            new SynchronizationAdapter() {
              @Override
              public void onDone(Exchange done) {
                transactions.release();
              }
            });
  }

  /** Runs a call's SQL lookup, with the same limits on concurrency and lock waits as a handler. */
  private String read(Delivery delivery, ConnectionCallback<String> query) {
    transactions.acquireUninterruptibly();
    try {
      return transaction.execute(status -> {
        status.setRollbackOnly();
        lockWaits.watch(delivery, false);
        return jdbc.execute(query);
      });
    } finally {
      transactions.release();
    }
  }
}
