package io.twinbox.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.api.gax.batching.FlowControlSettings;
import com.google.api.gax.grpc.InstantiatingGrpcChannelProvider;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** These tests take long, because Google's client pings at a fixed interval of 30 seconds. */
@Tag("long")
class UnansweredPingsTest {

  private static final String SUBSCRIPTION = "projects/p/subscriptions/s";

  private final AtomicInteger closedStreams = new AtomicInteger();
  private final AtomicInteger pings = new AtomicInteger();
  private final Queue<AckReplyConsumer> received = new ConcurrentLinkedQueue<>();
  private final MessageReceiver receiver = (message, reply) -> received.add(reply);
  private volatile boolean hasMessages;
  private Server server;
  private Subscriber subscriber;

  @BeforeEach
  void startServer() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new PingedPubSub())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    subscriber.stopAsync();
    server.shutdownNow();
  }

  @Test
  void theStreamToAnEmulatorThatIgnoresPingsStaysOpen() {
    subscriber = new PubSubClients(address(), "").newSubscriber(SUBSCRIPTION, receiver).build();

    runUntilClosedOrPinged(2);

    assertThat(closedStreams).hasValue(0);
  }

  @Test
  void inProductionAStreamThatIgnoresPingsIsClosed() {
    subscriber = productionSubscriberWithRoomForOneMessage();

    runUntilClosedOrPinged(3);

    assertThat(closedStreams).hasPositiveValue();
  }

  @Test
  void inProductionTheStreamOfAFullConsumerStaysOpen() {
    hasMessages = true;
    subscriber = productionSubscriberWithRoomForOneMessage();

    runUntilClosedOrPinged(3);

    assertThat(closedStreams).hasValue(0);
    assertThat(received).hasSize(1);
    received.remove().ack();
    Patience.whileAProcessStarts().until(() -> !received.isEmpty());
    received.remove().ack();
  }

  private void runUntilClosedOrPinged(int times) {
    subscriber.startAsync();
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> closedStreams.get() > 0 || pings.get() >= times);
  }

  private Subscriber productionSubscriberWithRoomForOneMessage() {
    return new PubSubClients(address(), "")
        .newSubscriber(SUBSCRIPTION, receiver)
        .setChannelProvider(
            InstantiatingGrpcChannelProvider.newBuilder()
                .setEndpoint(address())
                .setChannelConfigurator(ManagedChannelBuilder::usePlaintext)
                .setInterceptorProvider(() -> List.of(new UnansweredPings(false)))
                .build())
        .setFlowControlSettings(
            FlowControlSettings.newBuilder().setMaxOutstandingElementCount(1L).build())
        .build();
  }

  private String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** If it has messages, it delivers two and responds to pings. Otherwise, it sends nothing. */
  private class PingedPubSub extends SubscriberGrpc.SubscriberImplBase {
    @Override
    public StreamObserver<StreamingPullRequest> streamingPull(
        StreamObserver<StreamingPullResponse> responses) {
      if (hasMessages) {
        responses.onNext(
            StreamingPullResponse.newBuilder()
                .addReceivedMessages(ReceivedMessage.newBuilder().setAckId("1"))
                .addReceivedMessages(ReceivedMessage.newBuilder().setAckId("2"))
                .build());
      }
      return new StreamObserver<>() {
        @Override
        public void onNext(StreamingPullRequest request) {
          if (request.equals(StreamingPullRequest.getDefaultInstance())) {
            pings.incrementAndGet();
            if (hasMessages) {
              responses.onNext(StreamingPullResponse.getDefaultInstance());
            }
          }
        }

        @Override
        public void onError(Throwable closed) {
          closedStreams.incrementAndGet();
        }

        @Override
        public void onCompleted() {}
      };
    }
  }
}
