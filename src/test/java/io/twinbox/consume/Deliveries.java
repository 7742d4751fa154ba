package io.twinbox.consume;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import org.apache.camel.Processor;

/** Creates messages for tests that bypass Pub/Sub and invoke a consumer's route directly. */
public final class Deliveries {

  private Deliveries() {}

  public static Processor fresh(String key, String payload) {
    PubsubMessage message =
        PubsubMessage.newBuilder().setData(ByteString.copyFromUtf8(payload)).build();
    return new Delivery(message, key, null, null)::fill;
  }
}
