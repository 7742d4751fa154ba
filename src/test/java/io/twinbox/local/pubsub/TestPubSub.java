package io.twinbox.local.pubsub;

import com.google.pubsub.v1.PubsubMessage;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.util.List;
import java.util.function.Consumer;

/** The local Pub/Sub, with the faults and statistics that tests need. */
public final class TestPubSub extends LocalPubSub {

  private final LocalPubSubFaults faults;

  private TestPubSub(LocalPubSubFaults faults, Consumer<NettyServerBuilder> options) {
    super(faults, options);
    this.faults = faults;
  }

  public static TestPubSub start() {
    return start(server -> {});
  }

  public static TestPubSub start(Consumer<NettyServerBuilder> options) {
    return new TestPubSub(new LocalPubSubFaults(), options);
  }

  public LocalPubSubFaults faults() {
    return faults;
  }

  public LocalPubSubStats stats() {
    return faults.stats;
  }

  /** Publishes messages at once, whatever their ordering keys. */
  public void addBacklog(String topic, List<PubsubMessage> messages) {
    topics.publish(topic, messages);
  }

  /** Takes back all messages that are being handled, as if their clients had fallen silent. */
  public void expireLeases() {
    topics.subscriptions().forEach(SubscriptionQueue::expireLeases);
  }

  /** Deletes a topic, by its full name. Its subscriptions remain. */
  public void deleteTopic(String topic) {
    topics.deleteTopic(topic);
  }
}
