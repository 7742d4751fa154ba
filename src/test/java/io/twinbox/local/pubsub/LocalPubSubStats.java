package io.twinbox.local.pubsub;

import com.google.pubsub.v1.PubsubMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** What the local Pub/Sub has done since it started. */
public final class LocalPubSubStats {
  private static final int MESSAGES_KEPT = 10_000;

  private final LongAdder delivered = new LongAdder();
  private final LongAdder nacked = new LongAdder();
  private final LongAdder extended = new LongAdder();
  private final LongAdder expired = new LongAdder();
  private final Map<String, ArrayDeque<PubsubMessage>> lastMessages = new HashMap<>();

  LocalPubSubStats() {}

  /** The last 10,000 messages published to a topic, by its full name. */
  public List<PubsubMessage> publishedMessages(String topic) {
    synchronized (lastMessages) {
      return List.copyOf(lastMessages.getOrDefault(topic, new ArrayDeque<>()));
    }
  }

  /** Deliveries to subscribers, including redeliveries. */
  public long deliveries() {
    return delivered.sum();
  }

  public long nacks() {
    return nacked.sum();
  }

  /** How often subscribers have asked for more time for a message. */
  public long extendedLeases() {
    return extended.sum();
  }

  /** Ack deadlines that have expired. */
  public long expiredLeases() {
    return expired.sum();
  }

  void published(String topic, List<PubsubMessage> messages) {
    synchronized (lastMessages) {
      ArrayDeque<PubsubMessage> last =
          lastMessages.computeIfAbsent(topic, name -> new ArrayDeque<>());
      last.addAll(messages);
      while (last.size() > MESSAGES_KEPT) {
        last.poll();
      }
    }
  }

  void count(Behaviour.Event event) {
    LongAdder counter =
        switch (event) {
          case DELIVERED -> delivered;
          case NACKED -> nacked;
          case EXTENDED -> extended;
          case EXPIRED -> expired;
        };
    counter.increment();
  }
}
