package io.twinbox.assumptions;

import com.google.pubsub.v1.DeleteSubscriptionRequest;
import com.google.pubsub.v1.DeleteTopicRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.twinbox.local.pubsub.TestPubSub;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The local Pub/Sub with an interceptor, so that a test can deny calls and change responses. */
final class FaultyPubSub implements ServerInterceptor, AutoCloseable {
  final TestPubSub standIn = TestPubSub.start(server -> server.intercept(this));

  /** The topics and subscriptions that have been created, and not deleted. */
  final Set<String> resources = ConcurrentHashMap.newKeySet();

  volatile String deniedMethod = "";
  volatile Consumer<Object> onRequest = request -> {};

  /** Returns null to drop a response. */
  volatile UnaryOperator<StreamingPullResponse> edit = response -> response;

  String endpoint() {
    return standIn.endpoint();
  }

  @Override
  @SuppressWarnings("unchecked")
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getBareMethodName();
    if (deniedMethod.equals(method)) {
      call.close(Status.PERMISSION_DENIED, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    ServerCall<Q, R> edited =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(R response) {
            R sent = response instanceof StreamingPullResponse r ? (R) edit.apply(r) : response;
            if (sent != null) {
              super.sendMessage(sent);
            }
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(edited, headers)) {
      @Override
      public void onMessage(Q request) {
        track(request);
        onRequest.accept(request);
        super.onMessage(request);
      }
    };
  }

  private void track(Object request) {
    if (request instanceof Topic topic) {
      resources.add(topic.getName());
    } else if (request instanceof Subscription subscription) {
      resources.add(subscription.getName());
    } else if (request instanceof DeleteTopicRequest deletion) {
      resources.remove(deletion.getTopic());
    } else if (request instanceof DeleteSubscriptionRequest deletion) {
      resources.remove(deletion.getSubscription());
    }
  }

  @Override
  public void close() {
    standIn.close();
  }
}
