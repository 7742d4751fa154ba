package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxProcess;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ScheduledUnderFireTest extends OutboxTestBase {

  private static final int EVENTS = 100_000;

  @Test
  void eventsScheduledForTheSameTimeAreAppliedOnceWhileDispatchersAreKilledRepeatedly() {
    start("consume", "twinbox.consume.keep-order=false");
    TwinboxProcess[] dispatchers = {dispatcher("first"), dispatcher("second")};
    try {
      Stream.of(dispatchers).forEach(TwinboxProcess::ready);
      jdbc.queryForList(
"""
SELECT count(outbox_schedule('orders', n::text, '{}', CASE WHEN n % 2 = 0 THEN 'key ' || n % 1000 END, n::text, due_at => now()))
FROM generate_series(1, ?) AS n
""",
          EVENTS);
      int kills = 0;
      for (long left = EVENTS; left > 0; left = count("pubsub_outbox_scheduled")) {
        long goal = Math.max(0, left - EVENTS / 10);
        eventually()
            .atMost(Duration.ofMinutes(3))
            .pollInterval(Duration.ofMillis(300))
            .until(() -> count("pubsub_outbox_scheduled") <= goal);
        dispatchers[kills % 2].kill9();
        dispatchers[kills % 2] = dispatcher("after-kill-" + kills);
        kills++;
      }
      eventually()
          .atMost(Duration.ofMinutes(10))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> count("pubsub_outbox_queue") == 0 && backlog() == 0);
      System.out.printf("%d kills%n", kills);
      assertThat(kills).isGreaterThan(2);
    } finally {
      Stream.of(dispatchers).forEach(TwinboxProcess::close);
    }

    assertThat(count("effect")).isEqualTo(EVENTS);
    assertThat(count("(SELECT DISTINCT what FROM effect) AS once")).isEqualTo(EVENTS);
    assertThat(
            jdbc.queryForList(
"""
SELECT ordering_key
FROM pubsub_outbox, CAST(twinbox_text(payload) AS int) AS n
WHERE ordering_key IS NOT NULL
GROUP BY ordering_key
HAVING array_agg(n ORDER BY seq) <> array_agg(n ORDER BY n)
"""))
        .isEmpty();
  }
}
