package io.twinbox.bench;

import com.google.pubsub.v1.ListTopicSubscriptionsRequest;
import com.google.pubsub.v1.ListTopicSubscriptionsResponse;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.PubsubMessage;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A Pub/Sub stand-in that only counts events, so that it uses as little CPU as possible. */
final class Recorder extends PublisherGrpc.PublisherImplBase implements AutoCloseable {

  private final Set<String> events = ConcurrentHashMap.newKeySet();
  private final AtomicLong messages = new AtomicLong();
  private final Server server;

  Recorder() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .maxInboundMessageSize(64 * 1024 * 1024)
            .addService(this)
            .build()
            .start();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  long messages() {
    return messages.get();
  }

  long events() {
    return events.size();
  }

  void reset() {
    events.clear();
    messages.set(0);
  }

  @Override
  public void publish(PublishRequest request, StreamObserver<PublishResponse> client) {
    PublishResponse.Builder response = PublishResponse.newBuilder();
    for (PubsubMessage message : request.getMessagesList()) {
      events.add(message.getAttributesOrThrow("outbox_id"));
      // Generate message ids with as many digits as real Pub/Sub ids.
      response.addMessageIds(Long.toString(10_000_000_000_000_000L + messages.incrementAndGet()));
    }
    client.onNext(response.build());
    client.onCompleted();
  }

  @Override
  public void listTopicSubscriptions(
      ListTopicSubscriptionsRequest request,
      StreamObserver<ListTopicSubscriptionsResponse> client) {
    client.onNext(ListTopicSubscriptionsResponse.newBuilder().addSubscriptions("any").build());
    client.onCompleted();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
