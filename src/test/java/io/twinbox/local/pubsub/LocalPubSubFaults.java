package io.twinbox.local.pubsub;

import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PubsubMessage;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.events.Event;

/** Makes the local Pub/Sub fail in the ways that the real one does. */
public final class LocalPubSubFaults implements Behaviour {

  private record Share(double share, long seed) {
    /** Picks the same messages each time, by their event's id. */
    boolean includes(PubsubMessage message) {
      return Behaviour.isIn(share, seed, message);
    }
  }

  /** Fails publish calls until it is used up or closed. */
  public final class Rule implements AutoCloseable {
    private final Predicate<PubsubMessage> message;
    private final Status status;
    private final boolean afterwards;
    private final int times;
    private final AtomicInteger hits = new AtomicInteger();

    private Rule(Predicate<PubsubMessage> message, Status status, boolean afterwards, int times) {
      this.message = message;
      this.status = status;
      this.afterwards = afterwards;
      this.times = times;
      rules.add(this);
    }

    /** How many calls it has failed. */
    public int hits() {
      return hits.get();
    }

    @Override
    public void close() {
      rules.remove(this);
    }

    private boolean appliesTo(PublishRequest request) {
      return request.getMessagesList().stream().anyMatch(message)
          && hits.getAndUpdate(n -> Math.min(n + 1, times)) < times;
    }
  }

  /** Keeps publish calls waiting until it is closed. */
  public final class Hold implements AutoCloseable {
    private final Predicate<PubsubMessage> message;
    private final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private Hold(Predicate<PubsubMessage> message) {
      this.message = message;
      holds.add(this);
    }

    /** How many calls it has kept waiting. */
    public int calls() {
      return calls.get();
    }

    @Override
    public void close() {
      holds.remove(this);
      released.complete(null);
    }
  }

  private static final Share NONE = new Share(0, 0);

  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final List<Hold> holds = new CopyOnWriteArrayList<>();
  private volatile Share redelivered = NONE;
  private volatile Share twice = NONE;
  private volatile Status streamError;
  private volatile boolean keepAlives;

  final LocalPubSubStats stats = new LocalPubSubStats();

  LocalPubSubFaults() {}

  @Override
  public void published(String topic, List<PubsubMessage> messages) {
    stats.published(topic, messages);
  }

  @Override
  public void count(Event event) {
    stats.count(event);
  }

  /** Redelivers a share of the messages, from 0 to 1, after they were acknowledged. */
  public void redeliverAcknowledged(double share, long seed) {
    redelivered = new Share(share, seed);
  }

  /** Delivers a share of the messages without an ordering key twice at the same time. */
  public void deliverTwice(double share, long seed) {
    twice = new Share(share, seed);
  }

  /** Fails the next publish calls. */
  public Rule failPublish(int calls, Status status) {
    return new Rule(message -> true, status, false, calls);
  }

  /** Fails each publish call that has a matching message. */
  public Rule failPublishWhen(Predicate<PubsubMessage> message, Status status) {
    return new Rule(message, status, false, Integer.MAX_VALUE);
  }

  /** Publishes, but reports a failure: what a client sees when the response is lost. */
  public Rule losePublishAnswers(int calls) {
    return new Rule(message -> true, Status.UNAVAILABLE, true, calls);
  }

  /** Keeps each publish call that has a matching message waiting. */
  public Hold holdPublishWhen(Predicate<PubsubMessage> message) {
    return new Hold(message);
  }

  /** Closes each new stream of a subscriber at once. */
  public void closeStreams(Status status) {
    streamError = status;
  }

  /** Follows each response by an empty one, such as clients from 1.147 on get for a keep-alive. */
  public void sendKeepAlives() {
    keepAlives = true;
  }

  /** Ends all faults. */
  public void clear() {
    streamError = null;
    keepAlives = false;
    rules.clear();
    holds.forEach(Hold::close);
    redelivered = NONE;
    twice = NONE;
  }

  @Override
  public void openStream() {
    Status error = streamError;
    if (error != null) {
      throw error.asRuntimeException();
    }
  }

  @Override
  public boolean sendsKeepAlives() {
    return keepAlives;
  }

  @Override
  public boolean redeliversAcknowledged(PubsubMessage message) {
    return redelivered.includes(message);
  }

  @Override
  public boolean deliversTwice(PubsubMessage message) {
    return twice.includes(message);
  }

  /** Answers a publish call as the rules and holds say. */
  @Override
  public void publish(
      PublishRequest request,
      StreamObserver<PublishResponse> client,
      Supplier<PublishResponse> work) {
    Rule rule = rules.stream().filter(r -> r.appliesTo(request)).findFirst().orElse(null);
    Runnable answer =
        () ->
            PublisherService.answer(
                client,
                () -> {
                  PublishResponse response = rule == null || rule.afterwards ? work.get() : null;
                  if (rule != null) {
                    throw rule.status.asRuntimeException();
                  }
                  return response;
                });
    for (Hold hold : holds) {
      if (request.getMessagesList().stream().anyMatch(hold.message)) {
        hold.calls.incrementAndGet();
        hold.released.thenRunAsync(answer);
        return;
      }
    }
    answer.run();
  }
}
