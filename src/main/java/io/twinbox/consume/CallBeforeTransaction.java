package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.RestoreCheck;
import io.twinbox.handler.call.Event;
import io.twinbox.handler.call.IdempotentCaller;
import io.twinbox.pubsub.Messages;
import java.util.concurrent.Semaphore;
import org.apache.camel.Exchange;
import org.apache.camel.Predicate;
import org.apache.camel.Processor;
import org.apache.camel.support.SynchronizationAdapter;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The step of the route attempt that calls an external service, and its condition. */
@Component
@ConditionalOnRouteSet("consume")
class CallBeforeTransaction implements Predicate, Processor {

  private final IdempotentCaller calls;
  private final Doubts doubts;
  private final RestoreCheck restoreCheck;
  private final LockWaits lockWaits;
  private final JdbcTemplate jdbc;
  private final TransactionTemplate transaction;

  /** Camel's throttle forgets its count if no message ends for 10 seconds. */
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
    // A rollback would forget the call, and it would be made again.
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      throw Delivery.mishandled();
    }
    Delivery delivery = Delivery.of(exchange);
    delivery.callUnfinished = true;
    doubts.beforeCall(delivery);
    // The repair outbox-republish sets it.
    String createdAt = delivery.message.getAttributesOrDefault("outbox_created_at", null);
    if (createdAt != null && delivery.key != null) {
      calls.republished(delivery.key, createdAt);
    }
    calls.call(
        new Event(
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

  /** Like a handler's transaction, it counts against the limit and does not wait long for locks. */
  private String read(Delivery delivery, ConnectionCallback<String> query) {
    transactions.acquireUninterruptibly();
    try {
      return transaction.execute(
          status -> {
            status.setRollbackOnly();
            lockWaits.watch(DataSourceUtils.getConnection(jdbc.getDataSource()), delivery);
            return jdbc.execute(query);
          });
    } finally {
      transactions.release();
    }
  }
}
