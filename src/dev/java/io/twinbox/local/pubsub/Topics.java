package io.twinbox.local.pubsub;

import com.google.protobuf.Timestamp;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import io.grpc.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The topics and subscriptions that exist, by their full names. */
final class Topics {
  private final Map<String, Topic> topics = new ConcurrentHashMap<>();
  private final Map<String, SubscriptionQueue> subscriptions = new ConcurrentHashMap<>();
  private final AtomicLong lastMessageId = new AtomicLong(System.currentTimeMillis() * 1_000);
  private final Behaviour faults;

  Topics(Behaviour faults) {
    this.faults = faults;
  }

  Topic createTopic(Topic topic) {
    Limits.checkName("topics", topic.getName());
    if (topics.putIfAbsent(topic.getName(), topic) != null) {
      throw alreadyExists(topic.getName());
    }
    return topic;
  }

  Topic topic(String name) {
    return found(name, topics.get(name));
  }

  /** Its subscriptions remain, with their messages. */
  void deleteTopic(String name) {
    found(name, topics.remove(name));
    subscriptionsOf(name).forEach(SubscriptionQueue::topicDeleted);
  }

  Subscription createSubscription(Subscription settings) {
    Limits.checkName("subscriptions", settings.getName());
    topic(settings.getTopic());
    Subscription checked = Limits.check(settings);
    SubscriptionQueue queue = new SubscriptionQueue(checked, faults);
    if (subscriptions.putIfAbsent(settings.getName(), queue) != null) {
      throw alreadyExists(settings.getName());
    }
    return checked;
  }

  void deleteSubscription(String name) {
    Status reason = Status.NOT_FOUND.withDescription("The subscription was deleted.");
    found(name, subscriptions.remove(name)).streams().forEach(stream -> stream.close(reason));
  }

  SubscriptionQueue subscription(String name) {
    return found(name, subscriptions.get(name));
  }

  List<SubscriptionQueue> subscriptionsOf(String topic) {
    return subscriptions.values().stream()
        .filter(queue -> queue.settings().getTopic().equals(topic))
        .toList();
  }

  Iterable<SubscriptionQueue> subscriptions() {
    return subscriptions.values();
  }

  int backlog(String subscription) {
    SubscriptionQueue queue = subscriptions.get(subscription);
    return queue == null ? 0 : queue.size();
  }

  /** Without a subscription, the messages are lost, as in the real service. */
  List<String> publish(String topic, List<PubsubMessage> messages) {
    topic(topic);
    Instant now = Instant.now();
    Timestamp time =
        Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build();
    List<PubsubMessage> published = new ArrayList<>(messages.size());
    for (PubsubMessage message : messages) {
      published.add(
          message.toBuilder()
              .setMessageId(Long.toString(lastMessageId.incrementAndGet()))
              .setPublishTime(time)
              .build());
    }
    faults.published(topic, published);
    subscriptionsOf(topic).forEach(queue -> queue.add(published));
    return published.stream().map(PubsubMessage::getMessageId).toList();
  }

  private static <T> T found(String name, T thing) {
    if (thing == null) {
      throw Status.NOT_FOUND
          .withDescription("Resource not found (resource=" + name + ").")
          .asRuntimeException();
    }
    return thing;
  }

  private static RuntimeException alreadyExists(String name) {
    return Status.ALREADY_EXISTS
        .withDescription("Resource already exists in the project (resource=" + name + ").")
        .asRuntimeException();
  }
}
