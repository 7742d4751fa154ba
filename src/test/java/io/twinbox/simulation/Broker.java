package io.twinbox.simulation;

import static org.springframework.test.util.ReflectionTestUtils.getField;

import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A simulated Pub/Sub with one backlog per consumer, delivered in order per ordering key. */
final class Broker {

  private static final Duration RETENTION = Duration.ofDays(7);

  final Set<Integer> published = new HashSet<>();

  boolean rejectsNext;

  private final World world;
  private final Map<Pod, List<PubsubMessage>> backlogs = new HashMap<>();
  private final Map<Pod, PubsubMessage> lastAcknowledged = new HashMap<>();
  private int lastId;

  Broker(World world) {
    this.world = world;
  }

  void subscribe(Pod consumer) {
    backlogs.put(consumer, new ArrayList<>());
  }

  boolean isSubscribed(Pod consumer) {
    return backlogs.containsKey(consumer);
  }

  List<PubsubMessage> backlog(Pod consumer) {
    return backlogs.getOrDefault(consumer, new ArrayList<>());
  }

  Map<String, Object> publish(List<?> events, List<Pod> consumers) {
    List<Long> accepted = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    List<Long> refused = new ArrayList<>();
    for (Object event : events) {
      PubsubMessage message = (PubsubMessage) getField(event, "message");
      String name =
          (consumers.contains(world.machines.mail) ? "the receipt of order " : "order ")
              + orderIn(message);
      if (rejectsNext) {
        rejectsNext = false;
        refused.add((Long) getField(event, "seq"));
        world.story.tell(Kind.PUBSUB_REJECTS, "Pub/Sub rejects %s.", name);
        break;
      }
      accepted.add((Long) getField(event, "seq"));
      ids.add(Integer.toString(++lastId));
      PubsubMessage stamped =
          message.toBuilder()
              .setMessageId(Integer.toString(lastId))
              .setPublishTime(Timestamps.fromMillis(world.now().toEpochMilli()))
              .build();
      consumers.forEach(consumer -> backlog(consumer).add(stamped));
      published.add(orderIn(message));
      world.story.tell(Kind.PUBLISH, "dispatch publishes %s.", name);
    }
    return Map.of(
        "published", accepted.toArray(Long[]::new),
        "messageIds", ids.toArray(String[]::new),
        "refused", refused.toArray(Long[]::new),
        "errors", refused.stream().map(seq -> "Rejected").toArray(String[]::new));
  }

  List<PubsubMessage> deliverable(Pod consumer) {
    Set<String> keys = new HashSet<>();
    return backlog(consumer).stream()
        .filter(message -> message.getOrderingKey().isEmpty() || keys.add(message.getOrderingKey()))
        .toList();
  }

  void acknowledge(Pod consumer, PubsubMessage message) {
    backlog(consumer).remove(message);
    lastAcknowledged.put(consumer, message);
  }

  void loseLastAcknowledgement(Pod consumer) {
    PubsubMessage message = lastAcknowledged.remove(consumer);
    if (message != null) {
      backlog(consumer).add(0, message);
      world.story.tell(
          Kind.DELIVER_AGAIN,
          "Pub/Sub will deliver order %d to %s again.",
          orderIn(message),
          consumer.name);
    }
  }

  void timeHasPassed() {
    long oldest = world.now().minus(RETENTION).getEpochSecond();
    backlogs.values().forEach(all -> all.removeIf(m -> m.getPublishTime().getSeconds() < oldest));
    lastAcknowledged.clear();
  }

  static int orderIn(PubsubMessage message) {
    return World.orderIn(message.getData().toStringUtf8());
  }
}
