package io.twinbox.pubsub;

import com.google.pubsub.v1.StreamingPullRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * Keeps a healthy stream open. Google's client closes its stream if it reads no response within 15
 * seconds of a ping, which cannot be configured. This class turns that check off in two cases:
 *
 * <ul>
 *   <li>The consumer is full, so flow control has blocked the thread that would read the response.
 *   <li>The server is an emulator. Before version 0.8.32, Google's emulator ignores pings, and
 *       keeps delivering messages to a closed stream.
 * </ul>
 */
final class UnansweredPings implements ClientInterceptor {

  private final boolean isEmulator;

  UnansweredPings(boolean isEmulator) {
    this.isEmulator = isEmulator;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
      private volatile boolean readerIsBusy;

      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onMessage(R response) {
                readerIsBusy = true;
                try {
                  super.onMessage(response);
                } finally {
                  readerIsBusy = false;
                }
              }
            },
            headers);
      }

      @Override
      public void sendMessage(Q request) {
        super.sendMessage(request);
        if ((isEmulator || readerIsBusy)
            && StreamingPullRequest.getDefaultInstance().equals(request)) {
          // Throw, so that the Pub/Sub client does not wait for a response to its keep-alive ping.
          throw new UnsupportedOperationException("No response to this ping is expected in time");
        }
      }
    };
  }
}
