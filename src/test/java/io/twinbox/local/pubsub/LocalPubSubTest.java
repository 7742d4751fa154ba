package io.twinbox.local.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The contract, and what Google documents but its emulator does not do. */
class LocalPubSubTest extends PubSubContract {
  private final TestPubSub pubSub = TestPubSub.start();

  @Override
  String startPubSub() {
    return pubSub.endpoint();
  }

  @AfterEach
  void clearFaults() {
    pubSub.faults().clear();
  }

  @AfterAll
  void stop() {
    pubSub.close();
  }

  @Test
  void aRequestOverALimitIsRejected() {
    create(Subscription.newBuilder());
    PubsubMessage.Builder attributes = PubsubMessage.newBuilder();
    IntStream.range(0, 101).forEach(i -> attributes.putAttributes("k" + i, "v"));
    for (List<PubsubMessage> messages :
        List.of(
            List.of(text("x".repeat(10_000_000))),
            Collections.nCopies(1_001, text("a")),
            List.of(text("a"), PubsubMessage.getDefaultInstance()),
            List.of(attributes.build()),
            List.of(withAttribute("", "v")),
            List.of(withAttribute("google_id", "v")),
            List.of(withAttribute("GoogleClickId", "v")),
            List.of(withAttribute("ü".repeat(129), "v")),
            List.of(withAttribute("k", "v".repeat(1_025))),
            List.of(keyed("k".repeat(1_025), "a")))) {
      assertFails(
          Status.Code.INVALID_ARGUMENT, () -> publish(messages.toArray(PubsubMessage[]::new)));
    }
    assertFails(Status.Code.FAILED_PRECONDITION, () -> publish(keyed("a", "1"), keyed("b", "2")));
  }

  @Test
  void messagesOfAClosedStreamGoToTheNextOne() {
    create(Subscription.newBuilder());
    Stream first = new Stream();
    publish(text("held"));
    first.eventuallyReceives("held");
    modifyAckDeadline(first.ackId("held"), 1);

    first.cancel();

    new Stream().eventuallyReceives("held");
  }

  @Test
  void aFullStreamReceivesNothingAndOtherMessagesGoToTheNextStream() {
    create(Subscription.newBuilder());
    Stream first = new Stream(2);
    publish(text("1"), text("2"), text("3"));
    eventually().until(() -> first.received.size() == 2);

    new Stream(2).eventuallyReceives("3");

    publish(text("4"), text("5"));
    acknowledge(first.ackId("1"));
    eventually().until(() -> first.received.size() == 3);
  }

  @Test
  void laterMessagesOfAKeyAreRedeliveredInOrderAfterANack() {
    create(Subscription.newBuilder().setEnableMessageOrdering(true));
    publish(keyed("k", "1"), keyed("k", "2"), keyed("k", "3"));
    Stream stream = new Stream();
    eventually().until(() -> stream.received.size() == 3);

    acknowledge(stream.ackId("2"));
    modifyAckDeadline(stream.ackId("1"), 0);

    eventually().until(() -> stream.received.size() == 6);
    assertThat(stream.texts()).containsExactly("1", "2", "3", "1", "2", "3");
  }

  @Test
  void messagesOfAKeyGoToOneStreamAtATime() {
    create(Subscription.newBuilder().setEnableMessageOrdering(true));
    Stream first = new Stream(1);
    publish(keyed("k", "1"), keyed("k", "2"));
    first.eventuallyReceives("1");
    Stream second = new Stream(1);
    publish(keyed("other", "3"));
    second.eventuallyReceives("3");

    acknowledge(first.ackId("1"));
    acknowledge(second.ackId("3"));

    eventually().until(() -> first.received.size() + second.received.size() == 3);
  }

  @Test
  void messagesAreDeliveredTwiceOnRequest() {
    create(Subscription.newBuilder());
    Stream stream = new Stream();
    pubSub.faults().deliverTwice(1, 1);
    publish(text("at once"));
    stream.eventuallyReceives("at once", "at once");

    pubSub.faults().clear();
    pubSub.faults().redeliverAcknowledged(1, 1);
    publish(text("later"));
    eventually().until(() -> stream.texts().contains("later"));
    acknowledge(stream.ackId("later"));

    stream.eventuallyReceives("at once", "at once", "later", "later");
    acknowledge(stream.ackId("later"));
    eventually().until(() -> pubSub.backlog(subscription) == 2);
  }
}
