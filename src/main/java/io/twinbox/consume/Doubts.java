package io.twinbox.consume;

import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.IdempotentCaller;
import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.Hold;
import io.twinbox.database.Pause;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.RetryException;
import io.twinbox.errors.RetryException.Retry;
import java.sql.Types;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Keeps calls and follow-up events from being repeated after a database restore, which erases the
 * record of recent work. A message that may have been processed before the restore is stored
 * instead of applied. The SQL function {@code inbox_doubt_since} then decides whether it is in
 * doubt, and so needs an operator.
 */
@Component
@ConditionalOnRouteSet("consume")
class Doubts {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");
  private static final String AFTER_STORING = SqlResources.read("sql/consume/doubt.sql");

  private final JdbcClient jdbc;
  private final Hold hold;
  private final IdempotentCaller calls;
  private final String consumer;

  Doubts(
      JdbcClient jdbc,
      Pause consumePause,
      IdempotentCaller calls,
      @Value("${twinbox.consumer}") String consumer) {
    this.jdbc = jdbc;
    this.hold = consumePause.hold();
    this.calls = calls;
    this.consumer = consumer;
  }

  /**
   * Throws if the database is on hold after a restore, or if the stored message was read before a
   * restore. Call this inside a transaction, because a restore is only detected once a connection
   * has been opened.
   */
  void requireNoHold(Delivery delivery) {
    if (hold.isHeld() || (delivery.isStored() && delivery.source.isOutdated())) {
      throw new RetryException(
          Retry.IN_TURN, "The database is on hold, so this message has to wait");
    }
  }

  void admit(Delivery delivery) {
    requireNoHold(delivery);
    OrderingKeys.requireOrder(delivery.message);
    if (!delivery.isStored() && mayBeInDoubt(delivery)) {
      throw new RetryException(Retry.IN_TURN, "Stored before its first attempt, after a restore");
    }
  }

  /**
   * Blocks the message's external call if it may have been made before a database restore. Checking
   * only when a message is stored is not enough, as the consumer's call may not be registered yet.
   */
  void beforeCall(Delivery delivery) {
    admit(delivery);
    if (mayBeInDoubt(delivery)) {
      run(
          "SELECT call_doubt(:consumer, :keys, make_interval(secs => :repeatSeconds), false)",
          new String[] {delivery.key});
    }
  }

  void afterStoring(List<Delivery> messages, List<String> added) {
    if (!added.isEmpty()
        && messages.stream().anyMatch(this::mayBeInDoubt)
        && run(AFTER_STORING, added.toArray(String[]::new)) > 0) {
      log.error("Messages among {} are in doubt after a restore, and are now dead letters", added);
    }
  }

  private long run(String sql, String[] keys) {
    return jdbc.sql(sql)
        .param("consumer", consumer)
        .param("keys", keys)
        .param("repeatSeconds", calls.describe().repeatSeconds(), Types.BIGINT)
        .query(Long.class)
        .single();
  }

  private boolean mayBeInDoubt(Delivery delivery) {
    PubsubMessage message = delivery.message;
    Instant until = hold.doubtUntil();
    return message.containsAttributes("outbox_doubt")
        || (until != null
            && (message.containsAttributes("outbox_created_at")
                || Timestamps.toMillis(message.getPublishTime()) <= until.toEpochMilli()));
  }
}
