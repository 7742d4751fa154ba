package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.database.SqlResources;
import io.twinbox.testing.TwinboxTest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** Tests the SQL that deletes expired payloads, with several topics in one database. */
class RetentionTest extends TwinboxTest {

  private void maintain(String topic, String consumer, String retention) {
    for (String file : List.of("record-retention", "erase-discarded", "delete-payloads")) {
      jdbc.execute(
          SqlResources.read("sql/maintain/%s.sql".formatted(file))
              .replace(":#${properties:topic.name}", "'" + topic + "'")
              .replace(":#${properties:twinbox.consumer}", "'" + consumer + "'")
              .replace(
                  ":#${properties:twinbox.maintain.payload-retention}", "'" + retention + "'"));
    }
  }

  private void publishDaysAgo(String topic, int days) {
    jdbc.update(
        "INSERT INTO pubsub_outbox (topic_name, payload, created_at) VALUES (?, 'x', now() - ? * interval '1 day')",
        topic,
        days);
    jdbc.execute(
        """
        WITH published AS (DELETE FROM pubsub_outbox_queue RETURNING seq)
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT id, topic_name, source, payload_hash, 'm', created_at FROM pubsub_outbox JOIN published USING (seq)
        """);
  }

  private void discardDaysAgo(String consumer, String key, Integer days) {
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, discarded_at)
        VALUES (?, ?, 'm', 'Erika', '{"name": "Erika"}', 'Erika', 10, now() - CAST(? AS int) * interval '1 day')
        """,
        consumer,
        key,
        days);
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, answer) VALUES (?, ?, 'Erika')",
        consumer,
        key);
  }

  private List<String> topicsWithPayloads() {
    return jdbc.queryForList("SELECT topic_name FROM pubsub_outbox ORDER BY 1", String.class);
  }

  private Map<String, Long> daysOverdue() {
    Map<String, Long> days = new TreeMap<>();
    new NamedParameterJdbcTemplate(jdbc)
        .query(
            SqlResources.read("sql/metrics/retention.sql"),
            Map.of("topic", "orders", "consumer", "ledger", "payload_retention", "1d"),
            row -> {
              days.put(
                  row.getString("topic"), Math.round(row.getDouble("overdue_seconds") / 86_400));
            });
    return days;
  }

  @Test
  void eachTopicKeepsItsPayloadsForItsOwnRetention() {
    publishDaysAgo("orders", 5);
    publishDaysAgo("refunds", 5);
    publishDaysAgo("refunds", 40);

    maintain("orders", "ledger", "1d");
    assertThat(topicsWithPayloads()).containsExactly("refunds", "refunds");
    maintain("refunds", "refunds-ledger", "31d");
    assertThat(topicsWithPayloads()).containsExactly("refunds");

    assertThat(daysOverdue()).isEqualTo(Map.of("orders", 0L, "refunds", 0L));
  }

  @Test
  void payloadsAreKeptForTheLongestRetentionAmongATopicsConsumers() {
    publishDaysAgo("orders", 5);

    maintain("orders", "charges", "31d");
    maintain("orders", "ledger", "1d");
    assertThat(topicsWithPayloads()).hasSize(1);
    assertThat(daysOverdue()).isEqualTo(Map.of("orders", 0L));

    maintain("orders", "charges", "2d");
    assertThat(topicsWithPayloads()).isEmpty();
  }

  @Test
  void expiredRowsThatNoProcessDeletesAreReportedAsOverdue() {
    maintain("stopped", "", "7d");
    publishDaysAgo("stopped", 10);
    publishDaysAgo("forgotten", 40);
    discardDaysAgo("gone", "a", 35);

    maintain("orders", "ledger", "1d");

    assertThat(daysOverdue())
        .isEqualTo(Map.of("orders", 0L, "stopped", 3L, "forgotten", 9L, "consumer gone", 4L));
    maintain("", "", "1d");
    assertThat(topicsWithPayloads()).containsExactly("stopped");
  }

  @Test
  @Tag("slow")
  void theExampleRowsInAReconcileResultAreErasedAfterTheRetentionPeriod() {
    jdbc.execute(
        """
        INSERT INTO reconcile_result
          (topic_name, consumer, name, scheduled, checked_at, since, until, result, groups, differing, totals, examples, bytes_billed)
        SELECT 'orders', 'ledger', days, false, now() - days * interval '1 day', now(), now(), 'different', 1, 1, '[]', '["Erika"]', 0
        FROM unnest(ARRAY[34, 36]) AS days
        """);

    start("maintain");

    eventually().until(() -> count("reconcile_result WHERE examples = '[]' AND name = '36'") == 1);
    assertThat(count("reconcile_result WHERE examples <> '[]'")).isOne();
  }

  @Test
  void theConsumersDiscardedMessagesAreErasedAfterTheRetention() {
    discardDaysAgo("ledger", "old", 5);
    discardDaysAgo("ledger", "young", 0);
    discardDaysAgo("ledger", "dead", null);
    discardDaysAgo("charges", "another's", 5);
    assertThat(daysOverdue()).containsEntry("orders", 4L);

    maintain("orders", "ledger", "1d");

    for (String table : List.of("transactional_inbox_dead_letter", "transactional_inbox_call")) {
      assertThat(
              jdbc.queryForList(
                  "SELECT idempotency_key FROM %s AS t WHERE CAST(t AS text) LIKE '%%Erika%%'"
                      .formatted(table),
                  String.class))
          .containsExactlyInAnyOrder("young", "dead", "another's");
    }
    assertThat(count("transactional_inbox_dead_letter WHERE payload = ''")).isOne();
    assertThat(daysOverdue()).containsEntry("orders", 0L);
  }
}
