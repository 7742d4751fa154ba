package io.twinbox.local.pubsub;

import com.google.protobuf.Empty;
import com.google.pubsub.v1.DeleteTopicRequest;
import com.google.pubsub.v1.ListTopicSubscriptionsRequest;
import com.google.pubsub.v1.ListTopicSubscriptionsResponse;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PublishResponse;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.Topic;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/** google.pubsub.v1.Publisher. Other calls fail with UNIMPLEMENTED. */
final class PublisherService extends PublisherGrpc.PublisherImplBase {
  private final Topics topics;
  private final Behaviour faults;

  PublisherService(Topics topics, Behaviour faults) {
    this.topics = topics;
    this.faults = faults;
  }

  static <T> void answer(StreamObserver<T> client, Supplier<T> work) {
    try {
      client.onNext(work.get());
      client.onCompleted();
    } catch (StatusRuntimeException e) {
      client.onError(e);
    } catch (RuntimeException e) {
      client.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
    }
  }

  @Override
  public void createTopic(Topic request, StreamObserver<Topic> client) {
    answer(client, () -> topics.createTopic(request));
  }

  @Override
  public void deleteTopic(DeleteTopicRequest request, StreamObserver<Empty> client) {
    answer(
        client,
        () -> {
          topics.deleteTopic(request.getTopic());
          return Empty.getDefaultInstance();
        });
  }

  @Override
  public void listTopicSubscriptions(
      ListTopicSubscriptionsRequest request,
      StreamObserver<ListTopicSubscriptionsResponse> client) {
    answer(
        client,
        () ->
            ListTopicSubscriptionsResponse.newBuilder()
                .addAllSubscriptions(
                    topics.subscriptionsOf(topics.topic(request.getTopic()).getName()).stream()
                        .map(queue -> queue.settings().getName())
                        .toList())
                .build());
  }

  @Override
  public void publish(PublishRequest request, StreamObserver<PublishResponse> client) {
    faults.publish(
        request,
        client,
        () -> {
          Limits.check(request);
          return PublishResponse.newBuilder()
              .addAllMessageIds(topics.publish(request.getTopic(), request.getMessagesList()))
              .build();
        });
  }
}
