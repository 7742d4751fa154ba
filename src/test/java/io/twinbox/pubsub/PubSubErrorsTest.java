package io.twinbox.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class PubSubErrorsTest {

  @Test
  void aMissingSubscriptionGetsAdviceEvenIfTheClientWrapsTheError() {
    Exception wrapped = new IllegalStateException(Status.NOT_FOUND.asRuntimeException());

    assertThat(PubSubErrors.explain(wrapped, "roles/pubsub.subscriber")).contains("Create it");
  }
}
