package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Finds the message that keeps ending the process, such as one whose lookup exhausts the heap.
 *
 * <p>For a while after a crash, each message from before it is stored before its attempt, so that
 * its attempts are counted. One whose attempt has ended without a result then runs alone among its
 * kind, and is marked as a dead letter in advance.
 */
@Component
@ConditionalOnRouteSet("consume")
class LastCrash {

  /** Long enough for Pub/Sub to deliver a message again, and for a lost attempt to be repeated. */
  private static final Duration WATCHED_FOR = Duration.ofMinutes(10);

  private final long startedAt = System.nanoTime();
  private final Instant before;

  @Autowired
  LastCrash(JdbcTemplate jdbc, @Value("${twinbox.consumer}") String consumer) {
    this(
        jdbc
            .queryForList(
                SqlResources.read("sql/consume/last-crash.sql"), Timestamp.class, consumer)
            .stream()
            .map(Timestamp::toInstant)
            .findAny()
            .orElse(null));
  }

  /** The last crash was before this time, which is null if there has been none. */
  LastCrash(Instant before) {
    this.before = before;
  }

  boolean mayBeCausedBy(Delivery delivery) {
    if (before == null || System.nanoTime() - startedAt > WATCHED_FOR.toNanos()) {
      return false;
    }
    return delivery.isStored()
        ? delivery.row.hasLostAttempt()
        : delivery.message.getPublishTime().getSeconds() <= before.getEpochSecond();
  }
}
