package io.twinbox.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.pubsub.v1.Subscriber;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.pubsub.PubSubClients;
import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests the example in docs/other-publishers.md#subscribe-without-twinbox with Google's Pub/Sub
 * client.
 */
@Tag("slow")
class LoyaltySubscriberTest extends TwinboxTest {

  private static final String ORDER = "{\"order_id\": \"O-1\"}";

  private Subscriber subscriber;

  @BeforeEach
  void subscribe() {
    jdbc.execute(Manual.block("other-publishers", "Skip duplicates in your transaction", "sql"));
    jdbc.execute("CREATE TABLE points (order_id text, points int)");
    createTopicAndSubscription();
    TransactionTemplate transaction =
        new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource()));
    subscriber =
        start("dispatch")
            .getBean(PubSubClients.class)
            .newSubscriber(SUBSCRIPTION_PATH, new LoyaltySubscriber(jdbc, transaction))
            .build();
    subscriber.startAsync().awaitRunning();
  }

  @AfterEach
  void unsubscribe() {
    subscriber.stopAsync().awaitTerminated();
  }

  @Test
  void anEventThatIsPublishedTwiceIsAppliedOnceEvenIfBothCopiesArriveTogether()
      throws SQLException {
    UUID id;
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement lock = other.createStatement()) {
      lock.execute("BEGIN; LOCK points");
      id = put(ORDER, "{\"type\": \"placed\"}", null);
      eventually().until(() -> count("pubsub_outbox_done") == 1);
      jdbc.execute("SELECT outbox_republish(array_agg(id), 'a test') FROM pubsub_outbox");
      awaitBlockedSessions(2);
    }

    eventually().until(() -> backlog() == 0);
    assertThat(count("points")).isOne();
    assertThat(published())
        .extracting(PubsubMessage::getMessageId)
        .hasSizeGreaterThan(1)
        .doesNotHaveDuplicates();
    assertThat(published())
        .extracting(message -> message.getAttributesOrThrow("outbox_id"))
        .containsOnly(id.toString());
    assertThat(published())
        .flatMap(message -> message.getAttributesMap().keySet())
        .containsOnly("type", "outbox_id", "outbox_created_at");
    assertThat(publishedTexts()).containsOnly(ORDER);
  }

  @Test
  void aMessageWhoseTransactionFailsIsAppliedOnItsNextDelivery() {
    jdbc.execute("CREATE SEQUENCE attempt; ALTER TABLE points ADD CHECK (nextval('attempt') > 1)");

    put(ORDER);

    eventually().until(() -> !published().isEmpty() && backlog() == 0);
    assertThat(count("points")).isOne();
    assertThat(jdbc.queryForObject("SELECT last_value FROM attempt", Long.class)).isEqualTo(2);
  }
}
