package io.twinbox.pubsub;

import com.google.common.base.Ticker;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;

/**
 * Notices that a subscriber's streams keep closing, as with a wrong endpoint or an exhausted quota.
 * Google's client reopens them forever, silently. An occasional close is normal.
 */
public final class ClosingStreams implements ClientInterceptor {

  private static final int MAX_CLOSES = 5;

  /**
   * If no stream has closed for this long, the subscriber has recovered: Google's client reconnects
   * within 10 seconds, and gives up on a silent server in less than a minute, so a stream must have
   * stayed open.
   */
  private static final long RECOVERED_NANOS = Duration.ofSeconds(60).toNanos();

  private final Ticker clock;
  private int closes;
  private long closedAt;
  private Status reason;

  public ClosingStreams(Ticker clock) {
    this.clock = clock;
  }

  /** If streams keep closing, returns why the last one did. Otherwise returns null. */
  public synchronized Throwable failure() {
    return recentCloses() >= MAX_CLOSES ? reason.asException() : null;
  }

  private int recentCloses() {
    return clock.read() - closedAt < RECOVERED_NANOS ? closes : 0;
  }

  synchronized void closed(Status status) {
    closes = recentCloses() + 1;
    closedAt = clock.read();
    reason = status;
  }

  synchronized void responded() {
    closes = 0;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    ClientCall<Q, R> call = channel.newCall(method, options);
    if (method.getType() == MethodDescriptor.MethodType.UNARY) {
      return call;
    }
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onMessage(R response) {
                responded();
                super.onMessage(response);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                closed(status);
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
