package io.twinbox.consume;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.LogAndRetry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * In a backlog, looks up the stored copies and calls of the next messages with one query, so that
 * they can skip their own lookup. It never decides whether a message is a duplicate.
 *
 * <p>Any lookup misses what another delivery does between it and the commit. This one lengthens
 * that time by at most {@link #VALID_FOR}, as a slower handler would.
 */
@Component
@ConditionalOnRouteSet("consume")
class LookAhead {

  static final int EVERY = 100;

  private static final Duration VALID_FOR = Duration.ofMillis(250);

  /** A few more, for the messages that begin during the next look. */
  private static final int MOST = EVERY + 20;

  /** For fewer messages, the query would cost more than it saves. */
  private static final int FEWEST = 20;

  private final String sql = SqlResources.read("sql/consume/look-ahead.sql");
  private final AtomicLong finished = new AtomicLong();
  private final JdbcClient jdbc;
  private final LogAndRetry log;
  private final String consumer;

  LookAhead(JdbcClient jdbc, LogAndRetry log, @Value("${twinbox.consumer}") String consumer) {
    this.jdbc = jdbc;
    this.log = log;
    this.consumer = consumer;
  }

  /** Counts a message, and looks ahead after {@link #EVERY} of them. */
  void afterMessage(Lanes lanes) {
    if (finished.incrementAndGet() % EVERY != 0) {
      return;
    }
    List<Delivery> next =
        lanes.next(MOST).stream()
            .filter(delivery -> delivery.key != null && delivery.waitsFor() == null)
            .toList();
    long until = System.nanoTime() + VALID_FOR.toNanos();
    if (next.size() >= FEWEST && !findsLeftovers(next)) {
      next.forEach(delivery -> delivery.noLeftoversUntil = until);
    }
  }

  private boolean findsLeftovers(List<Delivery> messages) {
    try {
      return jdbc.sql(sql)
          .param("consumer", consumer)
          .param("keys", messages.stream().map(message -> message.key).toArray(String[]::new))
          .query(Boolean.class)
          .single();
    } catch (RuntimeException e) {
      log.handleException(e);
      return true;
    }
  }
}
