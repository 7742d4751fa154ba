package io.twinbox.dispatch;

import static com.google.common.util.concurrent.MoreExecutors.directExecutor;

import com.google.api.core.ApiFuture;
import com.google.api.core.ApiFutures;
import com.google.api.gax.rpc.InvalidArgumentException;
import com.google.common.collect.Lists;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.errors.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Publishes events with as few calls as possible.
 *
 * <p>Pub/Sub accepts or refuses a call as a whole. If it refuses one as invalid, the events are
 * sent again in halves until the one at fault is found. Other errors are not the events' fault:
 * events that have no outcome in the end stay in the queue.
 */
final class BatchPublisher {

  /** Pub/Sub accepts no more. */
  private static final int MAX_EVENTS_PER_CALL = 1000;

  record Event(long seq, PubsubMessage message) {}

  /** What Pub/Sub said about an event: its message id or, if Pub/Sub rejected it, the error. */
  record Outcome(long seq, String messageId, String error) {}

  private final Function<List<PubsubMessage>, ApiFuture<PublishResponse>> topic;
  private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();

  BatchPublisher(Function<List<PubsubMessage>, ApiFuture<PublishResponse>> topic) {
    this.topic = topic;
  }

  /**
   * Publishes events without an ordering key side by side, those with the same key in order.
   *
   * @throws ExecutionException the first error, if none of the events has an outcome
   */
  List<Outcome> publish(List<Event> events) throws ExecutionException, InterruptedException {
    Map<String, List<Event>> byKey =
        events.stream().collect(Collectors.groupingBy(event -> event.message().getOrderingKey()));
    List<ApiFuture<Boolean>> calls = new ArrayList<>();
    byKey.forEach((key, ofKey) -> {
      if (key.isEmpty()) {
        Lists.partition(ofKey, MAX_EVENTS_PER_CALL).forEach(part -> calls.add(send(part)));
      } else {
        calls.add(send(ofKey));
      }
    });
    ApiFutures.successfulAsList(calls).get();
    if (outcomes.isEmpty()) {
      // All have failed. ApiFutures.allAsList would log the other ones with their stack traces.
      calls.get(0).get();
    }
    return List.copyOf(outcomes);
  }

  /** Returns whether Pub/Sub has accepted all of the events. */
  private ApiFuture<Boolean> send(List<Event> events) {
    ApiFuture<Boolean> accepted =
        ApiFutures.transform(
            topic.apply(events.stream().map(Event::message).toList()),
            response -> {
              for (int i = 0; i < events.size(); i++) {
                outcomes.add(new Outcome(events.get(i).seq(), response.getMessageIds(i), null));
              }
              return true;
            },
            directExecutor());
    return ApiFutures.catchingAsync(
        accepted,
        InvalidArgumentException.class,
        refusal -> findRefused(events, refusal),
        directExecutor());
  }

  private ApiFuture<Boolean> findRefused(List<Event> events, InvalidArgumentException refusal) {
    if (events.size() == 1) {
      outcomes.add(new Outcome(events.get(0).seq(), null, Causes.describe(refusal)));
      return ApiFutures.immediateFuture(false);
    }
    int half = events.size() / 2;
    List<Event> rest = events.subList(half, events.size());
    boolean ordered = !rest.get(0).message().getOrderingKey().isEmpty();
    return ApiFutures.transformAsync(
        send(events.subList(0, half)),
        // Events behind a refused one of their ordering key have to wait.
        accepted -> ordered && !accepted ? ApiFutures.immediateFuture(false) : send(rest),
        directExecutor());
  }
}
