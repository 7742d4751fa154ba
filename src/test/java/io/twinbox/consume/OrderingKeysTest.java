package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.twinbox.testing.TwinboxTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class OrderingKeysTest extends TwinboxTest {

  /**
   * Pub/Sub's keep-alive responses omit the flag that says that a subscription is ordered. Twinbox
   * must not conclude from them that ordering is off.
   */
  @Test
  void aPubSubKeepAliveResponseDoesNotEraseTheOrderingKeyOfAWaitingMessage() {
    createTopicAndSubscription(true);
    pubSub.faults().sendKeepAlives();
    publish(List.of(message("event", Map.of(), "customer")));
    List<PubsubMessage> received = new ArrayList<>();
    OrderingKeys keys = new OrderingKeys((message, reply) -> received.add(message), () -> {});
    List<StreamingPullResponse> responses = new CopyOnWriteArrayList<>();
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(pubSub.endpoint()).usePlaintext().build();
    try {
      SubscriberGrpc.newStub(ClientInterceptors.intercept(channel, keys))
          .streamingPull(collect(responses))
          .onNext(
              StreamingPullRequest.newBuilder()
                  .setSubscription(SUBSCRIPTION_PATH)
                  .setStreamAckDeadlineSeconds(600)
                  .build());
      eventually().until(() -> responses.size() >= 2);
    } finally {
      channel.shutdownNow();
    }

    keys.receiveMessage(responses.get(0).getReceivedMessages(0).getMessage(), null);

    assertThat(responses.get(1).hasSubscriptionProperties()).isFalse();
    assertThat(received).extracting(PubsubMessage::getOrderingKey).containsExactly("customer");
  }

  private static <T> StreamObserver<T> collect(List<T> responses) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        responses.add(response);
      }

      @Override
      public void onError(Throwable closed) {}

      @Override
      public void onCompleted() {}
    };
  }
}
