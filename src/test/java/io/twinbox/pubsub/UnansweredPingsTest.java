package io.twinbox.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.cloud.pubsub.v1.Subscriber;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** This test takes long, because Google's client pings at a fixed interval of 30 seconds. */
@Tag("long")
class UnansweredPingsTest {

  private final AtomicInteger streams = new AtomicInteger();
  private final AtomicInteger pings = new AtomicInteger();

  @Test
  void theStreamToAnEmulatorThatIgnoresPingsStaysOpen() throws Exception {
    Server emulator =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new SilentPubSub())
            .build()
            .start();
    Subscriber subscriber =
        new PubSubClients("127.0.0.1:" + emulator.getPort(), "")
            .newSubscriber("projects/p/subscriptions/idle", (message, reply) -> reply.ack())
            .build();
    try {
      subscriber.startAsync();

      await().atMost(Duration.ofMinutes(3)).until(() -> pings.get() >= 2);

      assertThat(streams).hasValue(1);
    } finally {
      subscriber.stopAsync();
      emulator.shutdownNow();
    }
  }

  private class SilentPubSub extends SubscriberGrpc.SubscriberImplBase {
    @Override
    public StreamObserver<StreamingPullRequest> streamingPull(
        StreamObserver<StreamingPullResponse> responses) {
      streams.incrementAndGet();
      return new StreamObserver<>() {
        @Override
        public void onNext(StreamingPullRequest request) {
          if (request.equals(StreamingPullRequest.getDefaultInstance())) {
            pings.incrementAndGet();
          }
        }

        @Override
        public void onError(Throwable closed) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
