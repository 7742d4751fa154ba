package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.consume.Lanes.Run;
import io.twinbox.database.Pause;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.handler.call.IdempotentCaller;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;

/** The threads that take fresh and stored messages through the route attempt. */
@Component
@ConditionalOnRouteSet("consume")
class Workers implements DisposableBean {

  private static final int CALLS_AT_ONCE = 64;

  private final ExecutorService threads;
  private final int count;
  private final Lanes lanes;
  private final MessageMemory memory;
  private final IdempotentCaller calls;
  private final SharedTransaction shared;
  private final DeadLetters deadLetters;
  private final Pause pause;
  private final LogAndRetry log;

  Workers(
      LockWaits lockWaits,
      MessageMemory memory,
      IdempotentCaller calls,
      SharedTransaction shared,
      DeadLetters deadLetters,
      Pause consumePause,
      LogAndRetry log) {
    this.memory = memory;
    this.pause = consumePause;
    this.calls = calls;
    this.shared = shared;
    this.deadLetters = deadLetters;
    this.log = log;
    count = calls.hasRoute() ? CALLS_AT_ONCE : lockWaits.maxTransactions();
    // A service's pace may allow so few calls at once that draining lanes would get them all.
    lanes =
        new Lanes(
            calls.pace(),
            pause,
            memory.share.forHandlers(),
            memory.share.oversized(),
            calls.hasRoute() ? 0 : count / 2);
    threads = Executors.newFixedThreadPool(count, new CustomizableThreadFactory("consume-"));
    for (int i = 0; i < count; i++) {
      threads.execute(this::work);
    }
  }

  int count() {
    return count;
  }

  void add(Delivery delivery) {
    delivery.needsMemory(memory.neededFor(delivery.message.getData(), count));
    lanes.add(delivery);
  }

  Lanes lanes() {
    return lanes;
  }

  private void work() {
    try {
      while (!threads.isShutdown()) {
        // A call is made before the transaction, which its message therefore cannot share.
        List<Run> runs = lanes.take(calls.hasRoute() ? 1 : shared.size());
        List<Delivery> messages = runs.get(0).messages();
        if (runs.size() == 1 && (messages.size() == 1 || messages.get(0).isHeldBack())) {
          applyOrStore(messages);
          lanes.release(runs.get(0), true);
        } else {
          attemptTogether(runs);
        }
        pause.end();
      }
    } catch (InterruptedException e) {
      // The process stops.
    }
  }

  private void applyOrStore(List<Delivery> messages) {
    try {
      if (messages.get(0).isHeldBack()) {
        deadLetters.storeHeldBack(messages);
      } else {
        attemptAlone(messages.get(0));
      }
      messages.forEach(delivery -> delivery.source.ack());
    } catch (Exception | Error e) {
      log.handleException(e);
      messages.forEach(delivery -> delivery.source.nack());
    }
    // A handler's bean may have interrupted the thread.
    Thread.interrupted();
  }

  private void attemptAlone(Delivery delivery) throws Exception {
    try {
      delivery.source.attempt(delivery);
      if (!delivery.mayBeAcknowledged()) {
        throw Delivery.mishandled();
      }
    } catch (RuntimeException | Error e) {
      // An edit, or what the handler has left in its exchange, has kept the route from storing it.
      deadLetters.store(delivery, null, e);
    } finally {
      // Without calls, permits only make fresh and stored messages alternate, so each one counts.
      if (calls.hasRoute()) {
        delivery.permit.release();
      }
    }
  }

  private void attemptTogether(List<Run> runs) {
    Set<Delivery> applied =
        shared.apply(runs.stream().flatMap(run -> run.messages().stream()).toList());
    Thread.interrupted();
    for (Run run : runs) {
      boolean finished = applied.containsAll(run.messages());
      for (Delivery delivery : run.messages()) {
        delivery.stopSharing();
        if (finished) {
          delivery.source.ack();
        }
      }
      lanes.release(run, finished);
    }
  }

  @Override
  public void destroy() {
    threads.shutdownNow();
  }
}
