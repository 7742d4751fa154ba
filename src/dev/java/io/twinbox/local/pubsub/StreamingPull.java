package io.twinbox.local.pubsub;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.StreamingPullResponse.SubscriptionProperties;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;

/**
 * A subscriber's open stream. It only delivers messages: Google's Java client acknowledges them
 * with separate calls.
 */
final class StreamingPull implements StreamObserver<StreamingPullRequest> {
  private static final int RESPONSE_BYTES = 500_000;

  private final Topics topics;
  private final Behaviour faults;
  private final ServerCallStreamObserver<StreamingPullResponse> client;
  private volatile SubscriptionQueue queue;
  private StreamingPullRequest opening;
  private StreamingPullResponse.Builder response;
  private int responseBytes;
  private int outstandingMessages;
  private long outstandingBytes;
  private boolean closed;

  StreamingPull(
      Topics topics, Behaviour faults, ServerCallStreamObserver<StreamingPullResponse> client) {
    this.topics = topics;
    this.faults = faults;
    this.client = client;
    client.setOnReadyHandler(() -> {
      if (queue != null) {
        queue.deliver();
      }
    });
    client.setOnCancelHandler(() -> close(null));
  }

  @Override
  public void onNext(StreamingPullRequest request) {
    if (opening != null) {
      // A keep-alive.
      answerKeepAlive();
      return;
    }
    opening = request;
    try {
      faults.openStream();
      SubscriptionQueue subscription = topics.subscription(request.getSubscription());
      Limits.checkAckDeadline(request.getStreamAckDeadlineSeconds(), 10);
      response = newResponse(subscription);
      queue = subscription;
      subscription.open(this);
    } catch (StatusRuntimeException e) {
      client.onError(e);
    }
  }

  private static StreamingPullResponse.Builder newResponse(SubscriptionQueue queue) {
    // Without this the client does not keep the order of a key.
    return StreamingPullResponse.newBuilder()
        .setSubscriptionProperties(
            SubscriptionProperties.newBuilder()
                .setMessageOrderingEnabled(queue.settings().getEnableMessageOrdering()));
  }

  private synchronized void answerKeepAlive() {
    if (!closed && queue != null) {
      client.onNext(StreamingPullResponse.getDefaultInstance());
    }
  }

  Duration ackDeadline() {
    return Duration.ofSeconds(opening.getStreamAckDeadlineSeconds());
  }

  synchronized boolean hasRoom() {
    long messages = opening.getMaxOutstandingMessages();
    long bytes = opening.getMaxOutstandingBytes();
    return !closed
        && (responseBytes > 0 || client.isReady())
        && (messages <= 0 || outstandingMessages < messages)
        && (bytes <= 0 || outstandingBytes < bytes);
  }

  synchronized void send(ReceivedMessage message) {
    int size = message.getMessage().getSerializedSize();
    outstandingMessages++;
    outstandingBytes += size;
    responseBytes += size;
    response.addReceivedMessages(message);
    if (responseBytes >= RESPONSE_BYTES) {
      flush();
    }
  }

  synchronized void flush() {
    if (responseBytes > 0 && !closed) {
      client.onNext(response.build());
      response.clearReceivedMessages();
      responseBytes = 0;
      if (faults.sendsKeepAlives()) {
        answerKeepAlive();
      }
    }
  }

  synchronized void settled(PubsubMessage message) {
    outstandingMessages--;
    outstandingBytes -= message.getSerializedSize();
  }

  /**
   * @param reason null if the client has disconnected
   */
  void close(Status reason) {
    if (queue != null) {
      queue.close(this);
    }
    synchronized (this) {
      if (!closed && !client.isCancelled()) {
        if (reason == null) {
          client.onCompleted();
        } else {
          client.onError(reason.asRuntimeException());
        }
      }
      closed = true;
    }
  }

  @Override
  public void onError(Throwable lost) {
    close(null);
  }

  @Override
  public void onCompleted() {
    close(null);
  }
}
