package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.Subscription;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.twinbox.testing.TwinboxTest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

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
    OrderingKeys keys = new OrderingKeys((message, reply) -> received.add(message), false);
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

  @Test
  @Tag("slow")
  void withoutMessageOrderingEventsWithAnOrderingKeyWaitUntilOrderIsNotWanted() {
    stop(receiveOutOfOrder());

    start("consume", "twinbox.consume.keep-order=false");

    eventually().until(() -> count("inbox_message") == 0);
    assertThat(effects()).containsExactlyInAnyOrder("free", "cancel", "plan");
  }

  @Test
  @Tag("slow")
  void waitingEventsAreAppliedInOrderOnceTheyAreRepublishedToAnOrderedSubscription() {
    stop(receiveOutOfOrder());
    jdbc.execute("TRUNCATE transactional_inbox_consumer");
    pubSub.createSubscription(
        Subscription.newBuilder()
            .setName(SUBSCRIPTION_PATH.replaceFirst("[^/]+$", "ordered"))
            .setTopic("projects/%s/topics/%s".formatted(PROJECT, TOPIC))
            .setEnableMessageOrdering(true)
            .build());
    start("consume", "subscription.name=ordered");

    publish(
        Stream.of("plan", "cancel", "later")
            .map(id ->
                message(
                    id,
                    Map.of("outbox_id", id, "outbox_created_at", Instant.now().toString()),
                    "customer"))
            .toList());

    eventually().until(() -> count("effect") == 4);
    assertThat(jdbc.queryForList("SELECT what FROM effect ORDER BY ctid", String.class))
        .containsExactly("free", "plan", "cancel", "later");
  }

  private ConfigurableApplicationContext receiveOutOfOrder() {
    createTopicAndSubscription(false);
    ConfigurableApplicationContext consumer = start("consume");
    for (String id : List.of("cancel", "plan")) {
      publish(List.of(message(id, Map.of("outbox_id", id), "customer")));
      eventually().until(() -> count("inbox_message WHERE key = '%s'".formatted(id)) == 1);
    }
    publish("free", Map.of("outbox_id", "free"));
    eventually().until(() -> count("effect") == 1 && backlog() == 0);
    assertThat(count("inbox_failing WHERE last_error LIKE '%keep-order=false%'")).isPositive();
    return consumer;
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
