package io.twinbox.local.pubsub;

import static io.twinbox.local.pubsub.PublisherService.answer;

import com.google.protobuf.Empty;
import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.DeleteSubscriptionRequest;
import com.google.pubsub.v1.ModifyAckDeadlineRequest;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.PullResponse;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.SubscriberGrpc;
import com.google.pubsub.v1.Subscription;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** google.pubsub.v1.Subscriber. Other calls fail with UNIMPLEMENTED. */
final class SubscriberService extends SubscriberGrpc.SubscriberImplBase {
  private final Topics topics;
  private final Behaviour faults;

  SubscriberService(Topics topics, Behaviour faults) {
    this.topics = topics;
    this.faults = faults;
  }

  @Override
  public void createSubscription(Subscription request, StreamObserver<Subscription> client) {
    answer(client, () -> topics.createSubscription(request));
  }

  @Override
  public void deleteSubscription(DeleteSubscriptionRequest request, StreamObserver<Empty> client) {
    answer(
        client,
        () -> {
          topics.deleteSubscription(request.getSubscription());
          return Empty.getDefaultInstance();
        });
  }

  @Override
  public StreamObserver<StreamingPullRequest> streamingPull(
      StreamObserver<StreamingPullResponse> client) {
    return new StreamingPull(
        topics, faults, (ServerCallStreamObserver<StreamingPullResponse>) client);
  }

  @Override
  public void pull(PullRequest request, StreamObserver<PullResponse> client) {
    client.onError(
        Status.UNIMPLEMENTED
            .withDescription(
                "Twinbox's local Pub/Sub has no Pull. Use StreamingPull, which the subscribers of Google's client libraries use by default.")
            .asException());
  }

  @Override
  public void acknowledge(AcknowledgeRequest request, StreamObserver<Empty> client) {
    answer(
        client,
        () -> {
          topics.subscription(request.getSubscription()).acknowledge(request.getAckIdsList());
          return Empty.getDefaultInstance();
        });
  }

  @Override
  public void modifyAckDeadline(ModifyAckDeadlineRequest request, StreamObserver<Empty> client) {
    answer(
        client,
        () -> {
          Limits.checkAckDeadline(request.getAckDeadlineSeconds(), 0);
          topics
              .subscription(request.getSubscription())
              .modifyAckDeadline(request.getAckIdsList(), request.getAckDeadlineSeconds());
          return Empty.getDefaultInstance();
        });
  }
}
