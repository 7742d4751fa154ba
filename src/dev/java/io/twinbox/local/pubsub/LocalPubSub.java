package io.twinbox.local.pubsub;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A Pub/Sub for the local run. Google's clients connect to it as they do to Google's emulator.
 * Unlike the emulator, it enforces the service's limits, redelivers the messages of a closed
 * stream, and can be made to fail. Messages are kept in memory.
 *
 * <p>It supports what Twinbox uses: topics, subscriptions with streaming pull, and ordering keys.
 */
public class LocalPubSub implements AutoCloseable {
  final Topics topics;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("local-pubsub-leases").build());
  private final Server server;

  /** Starts one on a free port. The options are for its server, such as TLS. */
  public LocalPubSub(Behaviour faults, Consumer<NettyServerBuilder> options) {
    topics = new Topics(faults);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            // Limits rejects requests over 10 MB.
            .maxInboundMessageSize(64 * 1024 * 1024)
            .permitKeepAliveTime(5, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addService(new PublisherService(topics, faults))
            .addService(new SubscriberService(topics, faults));
    options.accept(builder);
    try {
      server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    timer.scheduleWithFixedDelay(
        () -> topics.subscriptions().forEach(SubscriptionQueue::takeBackExpired),
        50,
        50,
        TimeUnit.MILLISECONDS);
  }

  /** The value for {@code PUBSUB_EMULATOR_HOST}. */
  public String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  public void createTopic(String project, String topic) {
    topics.createTopic(Topic.newBuilder().setName(topicName(project, topic)).build());
  }

  public void createSubscription(String project, String subscription, String topic) {
    createSubscription(
        Subscription.newBuilder()
            .setName("projects/%s/subscriptions/%s".formatted(project, subscription))
            .setTopic(topicName(project, topic))
            .build());
  }

  public void createSubscription(Subscription subscription) {
    topics.createSubscription(subscription);
  }

  private static String topicName(String project, String topic) {
    return "projects/%s/topics/%s".formatted(project, topic);
  }

  /** Returns how many messages of a subscription are not acknowledged yet, by its full name. */
  public int backlog(String subscription) {
    return topics.backlog(subscription);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    server.shutdown();
    Status reason = Status.UNAVAILABLE.withDescription("The local Pub/Sub is shutting down.");
    for (SubscriptionQueue queue : topics.subscriptions()) {
      queue.streams().forEach(stream -> stream.close(reason));
    }
    try {
      server.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.shutdownNow();
  }
}
