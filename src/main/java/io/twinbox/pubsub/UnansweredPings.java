package io.twinbox.pubsub;

import com.google.pubsub.v1.StreamingPullRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;

/**
 * Keeps a stream open although the server does not answer pings. Google's client closes such a
 * stream, and has no setting against that. Google's emulator answers only since version 0.8.32, and
 * older ones go on handing messages to the closed stream.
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
          // The client ignores a ping that fails, and waits for no answer to it.
          throw new UnsupportedOperationException("An emulator may not answer this ping");
        }
      }
    };
  }
}
