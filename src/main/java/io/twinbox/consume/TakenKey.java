package io.twinbox.consume;

import io.twinbox.route.camel.WatchedStep;
import io.twinbox.route.camel.WatchedStep.Watcher;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks a message's inbox key during its transaction, to enforce two rules even if users edit the
 * built-in routes. A new key is committed only if the handler has succeeded exactly once. The
 * handler never runs for a key that was already in the inbox.
 */
final class TakenKey implements TransactionSynchronization {

  private enum State {
    NEW,
    DUPLICATE,
    HANDLING,
    HANDLED,
    FAILED
  }

  private final Delivery delivery;
  private State state = State.NEW;

  private TakenKey(Delivery delivery) {
    this.delivery = delivery;
  }

  /**
   * Tracks a message until its transaction ends. The message counts as new unless the inbox turns
   * out to contain its key already.
   */
  static TakenKey register(Delivery delivery) {
    TakenKey key = new TakenKey(delivery);
    TransactionSynchronizationManager.bindSynchronizedResource(delivery, key);
    TransactionSynchronizationManager.registerSynchronization(key);
    return key;
  }

  static TakenKey of(Delivery delivery) {
    return (TakenKey) TransactionSynchronizationManager.getResource(delivery);
  }

  void inserted(boolean isNew) {
    state = isNew ? State.NEW : State.DUPLICATE;
  }

  boolean awaitsHandler() {
    return state == State.NEW;
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    if (state != State.HANDLED && state != State.DUPLICATE) {
      throw Delivery.mishandled();
    }
  }

  @Override
  public void afterCommit() {
    delivery.committed();
  }

  static Processor guardHandler(Processor step) {
    return new WatchedStep(step, TakenKey::beforeHandler);
  }

  private static Runnable beforeHandler(Exchange exchange) {
    TakenKey key = of(Delivery.of(exchange));
    if (key != null && key.state == State.HANDLING) {
      // Allow a handler to call itself recursively.
      return Watcher.NOTHING;
    }
    if (key == null || !key.awaitsHandler()) {
      throw Delivery.mishandled();
    }
    key.state = State.HANDLING;
    return () -> key.state = exchange.isFailed() ? State.FAILED : State.HANDLED;
  }
}
