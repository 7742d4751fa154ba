package io.twinbox.consume;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;
import static org.springframework.test.util.ReflectionTestUtils.setField;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.CallThrottle;
import io.twinbox.call.CallThrottle.Permit;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.camel.Exchange;
import org.springframework.beans.factory.BeanFactory;

/** Replaces the worker threads in tests, and processes each message on the caller's thread. */
public final class ManualWorkers {

  private final BeanFactory beans;
  private final BooleanSupplier isAlive;
  private final Deque<Delivery> taken = new ArrayDeque<>();

  public ManualWorkers(BeanFactory beans, BooleanSupplier isAlive) {
    this.beans = beans;
    this.isAlive = isAlive;
    Workers queue =
        mock(
            Workers.class,
            withSettings()
                .stubOnly()
                .defaultAnswer(add -> {
                  taken.add(add.getArgument(0));
                  return null;
                }));
    setField(beans.getBean(StoredMessages.class), "workers", queue);
  }

  /**
   * Delivers the message, and returns whether it was acknowledged.
   *
   * @param consume sends an exchange through consume.camel.yaml
   */
  public boolean deliver(PubsubMessage message, Consumer<Consumer<Exchange>> consume) {
    Source source = new Source(delivery -> consume.accept(delivery::fill), null);
    run(new Delivery(message, beans.getBean(MessageKey.class).of(message), null, source));
    return source.acknowledged;
  }

  /**
   * Tries to apply a stored message that is due, and then the messages that were waiting behind it.
   * Returns whether any message was due.
   *
   * @param replay runs replay.camel.yaml
   */
  public boolean attemptStored(Runnable replay) {
    Queue<Permit> permits = beans.getBean(StoredMessages.class).permits;
    permits.clear();
    permits.add(permit());
    replay.run();
    boolean wasDue = !taken.isEmpty();
    while (!taken.isEmpty()) {
      Delivery stored = taken.remove();
      Source source = new Source(stored.source::attempt, stored.source);
      Delivery delivery = new Delivery(stored.message, stored.key, stored.row, source);
      delivery.call.response = stored.call.response;
      run(delivery);
      stored.source.ack();
    }
    return wasDue;
  }

  /** Returns a permit from a new rate limiter, because the pod's limiter depends on real time. */
  private static Permit permit() {
    return new CallThrottle(Clock.systemUTC()).tryAcquire(true);
  }

  private void run(Delivery delivery) {
    delivery.permit = permit();
    beans.getBean(Workers.class).applyOrStore(List.of(delivery));
  }

  private final class Source implements Delivery.Source {
    private final Consumer<Delivery> route;
    private final Delivery.Source table;
    private boolean acknowledged;

    Source(Consumer<Delivery> route, Delivery.Source table) {
      this.route = route;
      this.table = table;
    }

    @Override
    public void attempt(Delivery delivery) {
      route.accept(delivery);
    }

    /** Returns false, so that a worker does not keep retrying when it cannot store a message. */
    @Override
    public boolean isOpen() {
      return false;
    }

    @Override
    public boolean mayTakeNext() {
      return table != null;
    }

    @Override
    public void tookNext(Map<String, Object> row) {
      table.tookNext(row);
    }

    @Override
    public void ack() {
      acknowledged = isAlive.getAsBoolean();
    }

    @Override
    public void nack() {}
  }
}
