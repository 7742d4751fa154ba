package io.twinbox.consume;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.StreamingPullResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * Removes the ordering keys from messages if the subscription has no message ordering. Google's
 * client does not expose that setting, so this class reads it from Pub/Sub's gRPC responses.
 */
class OrderingKeys implements MessageReceiver, ClientInterceptor {

  private final MessageReceiver next;
  private final Runnable onIgnoredKey;
  private volatile boolean ordered;

  OrderingKeys(MessageReceiver next, Runnable onIgnoredKey) {
    this.onIgnoredKey = onIgnoredKey;
    this.next = next;
  }

  @Override
  public void receiveMessage(PubsubMessage message, AckReplyConsumer reply) {
    if (message.getOrderingKey().isEmpty() || ordered) {
      next.receiveMessage(message, reply);
    } else {
      onIgnoredKey.run();
      next.receiveMessage(message.toBuilder().clearOrderingKey().build(), reply);
    }
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onMessage(R response) {
                // Skip responses without subscription properties, such as keep-alives.
                if (response instanceof StreamingPullResponse messages
                    && messages.hasSubscriptionProperties()) {
                  ordered = messages.getSubscriptionProperties().getMessageOrderingEnabled();
                }
                super.onMessage(response);
              }
            },
            headers);
      }
    };
  }
}
