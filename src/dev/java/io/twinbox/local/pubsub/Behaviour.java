package io.twinbox.local.pubsub;

import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PubsubMessage;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Supplier;

/** The points at which the local Pub/Sub can be made to misbehave, or be watched. */
public interface Behaviour {

  /** What has happened to a message of a subscription. */
  enum Event {
    DELIVERED,
    NACKED,
    EXTENDED,
    EXPIRED
  }

  boolean redeliversAcknowledged(PubsubMessage message);

  default boolean deliversTwice(PubsubMessage message) {
    return false;
  }

  default boolean sendsKeepAlives() {
    return false;
  }

  default void openStream() {}

  default void publish(
      PublishRequest request,
      StreamObserver<PublishResponse> client,
      Supplier<PublishResponse> work) {
    PublisherService.answer(client, work);
  }

  default void published(String topic, List<PubsubMessage> messages) {}

  default void count(Event event) {}

  /** Returns whether a message is in a share from 0 to 1. It picks by the event's id. */
  static boolean isIn(double share, long seed, PubsubMessage message) {
    String id = message.getAttributesOrDefault("outbox_id", message.getMessageId());
    return (((id.hashCode() + seed) * 0x9e3779b97f4a7c15L) >>> 11) * 0x1.0p-53 < share;
  }
}
