package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.Subscription;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TopicMoveTest extends CommandTestBase {

  @Test
  void eventIdsStayTheSameAfterSwitchingToAnotherPubSubTopic() {
    String emit = "SELECT outbox_put('orders', ?, event_key => ?)";
    createTopicAndSubscription();
    start("dispatch,consume");
    String id = jdbc.queryForObject(emit, String.class, "before", "1");
    eventually().until(() -> count("effect") == 1 && count("pubsub_outbox_queue") == 0);
    stop(running().get(0));
    // A consumer's name stays reserved for its old subscription for a while. Delete that
    // reservation, so that the consumer can switch to a new subscription at once.
    jdbc.execute("DELETE FROM transactional_inbox_consumer");

    pubSub.createTopic(PROJECT, "sales");
    String subscription = "projects/promises/subscriptions/sales-ledger";
    pubSub.createSubscription(
        Subscription.newBuilder()
            .setName(subscription)
            .setTopic("projects/promises/topics/sales")
            .build());
    start("dispatch,consume", "twinbox.dispatch.topic=sales", "subscription.name=sales-ledger");
    assertThat(jdbc.queryForObject(emit, String.class, "before", "1")).isEqualTo(id);
    repair("outbox-republish --ids=" + id);
    jdbc.queryForObject(emit, String.class, "after", "2");

    eventually()
        .until(() -> count("pubsub_outbox_queue") == 0 && pubSub.backlog(subscription) == 0);
    assertThat(pubSub.stats().publishedMessages("projects/promises/topics/sales")).hasSize(2);
    assertThat(effects()).containsExactly("after", "before");
  }
}
