package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.database.SqlResources;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("slow")
class WrongClockTest extends CommandTestBase {

  @Test
  void eventsPostponedByAWrongClockAreReportedAndCanBeReplayed() {
    settings.put("twinbox.consumer", "ledger");
    put("postponed");
    put("retried soon");
    jdbc.execute(
        """
        UPDATE pubsub_outbox_queue SET due_at = now() + CASE seq WHEN 1 THEN interval '1 day' ELSE interval '8 minutes' END;
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, due_at)
        VALUES ('ledger', 'k', 'm', 'stored', '{}', '', 0, now() + interval '1 day')
        """);
    assertThat(postponed(jdbc)).isEqualTo(2);

    assertThat(repair("outbox-replay")).endsWith("1\n");
    assertThat(repair("inbox-replay")).contains("1 message will be tried again.");
    createTopicAndSubscription();
    start("dispatch,consume");

    eventually().untilAsserted(() -> assertThat(effects()).containsExactly("postponed", "stored"));
    assertThat(postponed(jdbc)).isZero();
  }

  private static long postponed(JdbcTemplate jdbc) {
    String metric = SqlResources.read("sql/metrics/clock.sql");
    return jdbc.queryForObject(
        "SELECT sum(postponed) FROM (%s) AS metric"
            .formatted(metric.replace(":topic", "'orders'").replace(":consumer", "'ledger'")),
        Long.class);
  }
}
