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
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;

/**
 * Makes messages with an ordering key wait if their subscription has no message ordering. Google's
 * client does not expose that setting, so this class reads it from Pub/Sub's gRPC responses.
 */
class OrderingKeys implements MessageReceiver, ClientInterceptor {

  /** The attribute with which such a message is stored. */
  static final String LOST = "CamelTwinboxUnordered";

  /** overview.sql recognises this text. */
  private static final String WAITS =
      "The subscription has no message ordering, so this message may be out of order. If order does not matter, set twinbox.consume.keep-order=false. Otherwise, see docs/change-a-running-system.md#turn-on-message-ordering";

  private final MessageReceiver next;
  private final boolean keepsOrder;
  private volatile boolean lacksOrdering;

  OrderingKeys(MessageReceiver next, boolean keepsOrder) {
    this.keepsOrder = keepsOrder;
    this.next = next;
  }

  static void requireOrder(PubsubMessage message) {
    if (message.containsAttributes(LOST)) {
      throw new RetryException(Retry.BACKOFF, WAITS);
    }
  }

  @Override
  public void receiveMessage(PubsubMessage message, AckReplyConsumer reply) {
    if (message.getOrderingKey().isEmpty() || !lacksOrdering) {
      next.receiveMessage(message, reply);
    } else if (keepsOrder) {
      next.receiveMessage(message.toBuilder().putAttributes(LOST, "").build(), reply);
    } else {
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
                  lacksOrdering = !messages.getSubscriptionProperties().getMessageOrderingEnabled();
                }
                super.onMessage(response);
              }
            },
            headers);
      }
    };
  }
}
