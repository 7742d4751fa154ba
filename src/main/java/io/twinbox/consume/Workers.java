package io.twinbox.consume;

import io.twinbox.call.IdempotentCaller;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.consume.MessageScheduler.Assignment;
import io.twinbox.database.Pause;
import io.twinbox.errors.LogAndRetry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;

/** The threads that apply or store each message, and acknowledge it only after that commit. */
@Component
@ConditionalOnRouteSet("consume")
class Workers implements DisposableBean {

  private static final int MAX_CONCURRENT_CALLS = 64;

  private final ExecutorService threads;
  private final int count;
  final MessageScheduler scheduler;
  private final MessageMemory memory;
  private final IdempotentCaller calls;
  private final SharedTransaction shared;
  private final DeadLetters deadLetters;
  private final HandlerIsolation isolation;
  private final Pause pause;
  private final LogAndRetry log;

  Workers(
      LockWaits lockWaits,
      MessageMemory memory,
      IdempotentCaller calls,
      SharedTransaction shared,
      DeadLetters deadLetters,
      HandlerIsolation isolation,
      Pause consumePause,
      LogAndRetry log) {
    this.memory = memory;
    this.isolation = isolation;
    this.pause = consumePause;
    this.calls = calls;
    this.shared = shared;
    this.deadLetters = deadLetters;
    this.log = log;
    count = calls.hasRoute() ? MAX_CONCURRENT_CALLS : lockWaits.maxTransactions();
    // If the consumer calls an external service, all ordering keys take equal turns. A key with
    // priority could use up the service's whole rate limit.
    scheduler =
        new MessageScheduler(
            calls.throttle(),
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
    memory.estimate(delivery, count);
    scheduler.add(delivery);
  }

  MessageScheduler lanes() {
    return scheduler;
  }

  private void work() {
    try {
      while (!threads.isShutdown()) {
        // If the consumer calls an external service, do not batch messages into one transaction,
        // because each message's call must happen before its transaction begins.
        List<Assignment> assignments = scheduler.take(calls.hasRoute() ? 1 : shared.size());
        List<Delivery> messages = assignments.get(0).messages();
        if (assignments.size() == 1 && (messages.size() == 1 || messages.get(0).isHeldBack())) {
          isolation.run(() -> applyOrStore(messages));
          scheduler.release(assignments.get(0), true);
        } else {
          isolation.run(() -> attemptTogether(assignments));
        }
        pause.end();
      }
    } catch (InterruptedException e) {
      // An interrupt means that the process is stopping, so let the thread end.
    }
  }

  void applyOrStore(List<Delivery> messages) {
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
    // Clear the interrupt flag, which a handler's bean may have set, so that the worker goes on.
    Thread.interrupted();
  }

  private void attemptAlone(Delivery delivery) throws Exception {
    try {
      delivery.source.attempt(delivery);
      if (!delivery.mayBeAcknowledged()) {
        throw Delivery.mishandled();
      }
    } catch (RuntimeException | Error e) {
      // Normally the built-in route stores a failed message. Do it here if that route has failed
      // too, for example because a user has edited it, or the handler has left bad state in the
      // exchange.
      deadLetters.store(delivery, null, e);
    } finally {
      // A consumer without external calls never uses its permits. Do not give them back, because
      // stored messages and new ones would then stop taking turns.
      if (calls.hasRoute()) {
        delivery.permit.release();
      }
    }
  }

  private void attemptTogether(List<Assignment> assignments) {
    Set<Delivery> applied =
        shared.apply(
            assignments.stream().flatMap(assignment -> assignment.messages().stream()).toList());
    Thread.interrupted();
    for (Assignment assignment : assignments) {
      boolean finished = applied.containsAll(assignment.messages());
      for (Delivery delivery : assignment.messages()) {
        delivery.stopSharing();
        if (finished) {
          delivery.source.ack();
        }
      }
      scheduler.release(assignment, finished);
    }
  }

  @Override
  public void destroy() {
    threads.shutdownNow();
  }
}
