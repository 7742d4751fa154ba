package io.twinbox.consume;

import com.google.common.cache.CacheBuilder;
import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import io.twinbox.route.RunMode;
import io.twinbox.route.sql.tree.Concurrency.Mode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses each message's {@link Turn} by the conflicts that this process has lost. */
final class Conflicts {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.consume");

  private static final int LOSSES_UNTIL_ALONE = 3;

  /** A message that loses although it runs alone conflicts with an application. */
  private static final int LOSSES_UNTIL_TABLES_ARE_LOCKED = 6;

  /**
   * A loss adds 2 to the pressure, and a success takes 1 away. So it builds up if more than a third
   * of the attempts lose, and one message at a time is then faster.
   */
  private static final int MAX_PRESSURE = 24;

  /** How many messages then run alone, before concurrency gets another try. */
  private static final int SLOW_TURNS = 400;

  private static final Duration PEACE = Duration.ofSeconds(30);
  private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(10);

  /** How often in a row each message has lost, by message key. */
  private final Map<String, Integer> losses =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Integer>build().asMap();

  private final Map<String, Long> warnedAt = new HashMap<>();
  private final String consumer;
  private final String lockKey;
  private final LongSupplier nanoTime;
  private int pressure;
  private int slowTurns;
  private long peaceEnds;

  Conflicts(String consumer, LongSupplier nanoTime) {
    this.consumer = consumer;
    this.nanoTime = nanoTime;
    lockKey = Turns.LOCK_CLASS + ", " + consumer.hashCode();
    peaceEnds = nanoTime.getAsLong();
  }

  synchronized Turn turnFor(RunMode handler, String messageKey) {
    if (handler.mode() != Mode.SERIALIZABLE) {
      return new Turn(handler, lockKey, handler.mode() == Mode.ONE_AT_A_TIME, false);
    }
    int lost = losses.getOrDefault(messageKey, 0);
    boolean isAlone = slowTurns > 0 || lost >= LOSSES_UNTIL_ALONE;
    slowTurns = Math.max(0, slowTurns - 1);
    boolean isStuck = lost >= LOSSES_UNTIL_TABLES_ARE_LOCKED;
    if (isStuck) {
      warn(
          "A message of {} keeps losing conflicts with your application or another consumer, so it briefly locks their writes out of the tables that it may lock: {}. A transaction that stays open on them prevents that, and the message then keeps losing. To end this, read the rows with FOR UPDATE, so that the handler runs at READ COMMITTED",
          handler.contestedTables().isEmpty()
              ? "none"
              : String.join(", ", handler.contestedTables()));
    }
    return new Turn(handler, lockKey, isAlone, isStuck && nanoTime.getAsLong() - peaceEnds >= 0);
  }

  /**
   * @param failure null if the message has succeeded
   */
  synchronized void count(Turn turn, String messageKey, Throwable failure) {
    boolean hasLost = failure != null && SqlState.isSerializationFailure(failure);
    if (hasLost) {
      losses.merge(messageKey, 1, Integer::sum);
    } else if (failure == null) {
      losses.remove(messageKey);
    }
    if (turn.isSerializable() && !turn.isAlone() && slowTurns == 0) {
      pressure = Math.max(0, pressure + (hasLost ? 2 : failure == null ? -1 : 0));
    }
    if (pressure >= MAX_PRESSURE) {
      pressure = 0;
      slowTurns = SLOW_TURNS;
      warn(
          "Many messages of {} lose conflicts, so they run one at a time until that ends. They probably change the same row, such as a counter. To be faster, read with FOR UPDATE, so that the handler runs at READ COMMITTED. The last error was: {}",
          Causes.describe(failure));
    }
  }

  /** Called when a table's lock has timed out. The application has waited behind that request. */
  synchronized void leaveTablesAlone() {
    peaceEnds = nanoTime.getAsLong() + PEACE.toNanos();
  }

  /** Logs a warning about this consumer, unless the same one is recent. */
  synchronized void warn(String text, Object detail) {
    long now = nanoTime.getAsLong();
    if (!warnedAt.containsKey(text) || now - warnedAt.get(text) > BETWEEN_WARNINGS.toNanos()) {
      warnedAt.put(text, now);
      log.warn(text + " (docs/handlers.md#concurrent-messages)", consumer, detail);
    }
  }
}
