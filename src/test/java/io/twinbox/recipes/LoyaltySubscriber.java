package io.twinbox.recipes;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.pubsub.v1.PubsubMessage;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The example subscriber that docs/other-publishers.md#subscribe-without-twinbox shows. */
record LoyaltySubscriber(JdbcTemplate jdbc, TransactionTemplate transaction)
    implements MessageReceiver {

  @Override
  public void receiveMessage(PubsubMessage message, AckReplyConsumer reply) {
    UUID eventId = UUID.fromString(message.getAttributesOrThrow("outbox_id"));
    transaction.executeWithoutResult(status -> {
      int inserted =
          jdbc.update(
              "INSERT INTO applied_event VALUES ('loyalty', ?) ON CONFLICT DO NOTHING", eventId);
      if (inserted == 1) {
        addPoints(message.getData().toStringUtf8());
      }
    });
    // After an exception, this line is not reached, and Pub/Sub delivers the message again.
    reply.ack();
  }

  private void addPoints(String order) {
    jdbc.update("INSERT INTO points SELECT CAST(? AS jsonb) ->> 'order_id', 10", order);
  }
}
