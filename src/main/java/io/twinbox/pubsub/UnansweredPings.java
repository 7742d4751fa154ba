package io.twinbox.pubsub;

import com.google.pubsub.v1.StreamingPullRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;

/**
 * Keeps a stream open when the Pub/Sub emulator ignores pings, as it does before version 0.8.32.
 * Google's client would close the stream, which cannot be configured, and the emulator would keep
 * delivering messages to the closed stream.
 */
final class UnansweredPings implements ClientInterceptor {

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
      @Override
      public void sendMessage(Q request) {
        super.sendMessage(request);
        if (StreamingPullRequest.getDefaultInstance().equals(request)) {
          // Throw, so that the Pub/Sub client does not wait for a response to its keep-alive ping.
          throw new UnsupportedOperationException("An emulator may not respond to this ping");
        }
      }
    };
  }
}
