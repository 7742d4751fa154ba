package io.twinbox.consume;

import io.twinbox.call.Calls;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.pubsub.Messages;
import java.util.concurrent.Semaphore;
import org.apache.camel.Exchange;
import org.apache.camel.Predicate;
import org.apache.camel.Processor;
import org.apache.camel.support.SynchronizationAdapter;
import org.springframework.stereotype.Component;

/** The step of the route attempt that calls an external service, and its condition. */
@Component
@ConditionalOnRouteSet("consume")
class CallStep implements Predicate, Processor {

  private final Calls calls;

  /** Camel's throttle forgets its count if no message ends for 10 seconds. */
  private final Semaphore transactions;

  CallStep(Calls calls, LockWaits lockWaits) {
    this.calls = calls;
    this.transactions = new Semaphore(lockWaits.maxTransactions(), true);
  }

  @Override
  public boolean matches(Exchange exchange) {
    return calls.areNeeded();
  }

  @Override
  public void process(Exchange exchange) {
    Delivery delivery = Delivery.of(exchange);
    // The repair outbox-republish sets it.
    String createdAt = delivery.message.getAttributesOrDefault("outbox_created_at", null);
    if (createdAt != null && delivery.key != null) {
      calls.republished(delivery.key, createdAt);
    }
    calls.call(
        new Calls.Event(
            delivery.key,
            delivery.waitsFor(),
            delivery.isStored(),
            delivery.isStored() ? delivery.row.failedAt() : null),
        delivery.call,
        request -> Messages.copy(delivery.message, request));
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
}
