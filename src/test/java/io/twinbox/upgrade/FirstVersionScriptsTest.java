package io.twinbox.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checks that operators' scripts can still use the SQL that the manual of 0.1.0 documented. */
@Tag("slow")
class FirstVersionScriptsTest {

  private static JdbcTemplate jdbc;

  @BeforeAll
  static void createDatabase() {
    jdbc = new JdbcTemplate(TwinboxTest.dataSource(TwinboxTest.createDatabase()));
  }

  @BeforeEach
  void fillTables() {
    jdbc.execute(
        """
        TRUNCATE pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done, transactional_inbox, transactional_inbox_dead_letter,
          twinbox_audit RESTART IDENTITY;
        SELECT outbox_put('invoices', 'x', event_key => CAST(n AS text)) FROM generate_series(1, 4) AS n;
        UPDATE pubsub_outbox_queue SET due_at = 'infinity', last_error = 'too large';
        DELETE FROM pubsub_outbox_queue WHERE seq = 4;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm1' FROM pubsub_outbox WHERE seq = 4;
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('ledger', 'k', 'm2', 'x', '{}', 'no such account', 10), ('ledger', NULL, 'm3', 'x', '{}', 'no key', 0);
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('invoices', 'billing', '2026-01-01T00:00:00Z')
        ON CONFLICT DO NOTHING;
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          count(*) FROM outbox_dead('invoices', error_like => 'large')                                        | 3
          dead FROM pubsub_outbox_backlog                                                                     | 3
          count(*) FROM pubsub_outbox_status WHERE completed_at IS NULL AND next_retry_at = 'infinity'        | 3
          replayed FROM outbox_replay('invoices', 'INC-1', error_like => 'large')                             | 3
          replayed FROM outbox_replay('invoices', 'INC-1', error_like => 'large', max_rows => 2) WHERE more   | 2
          discarded FROM outbox_discard('invoices', 'INC-1', error_like => 'x', older_than => '1 day')        | 0
          outbox_replay_ids(array_agg(id), 'INC-1', who => 'mia') FROM outbox_dead('invoices')                | 3
          outbox_discard_ids(array_agg(id), 'INC-1') FROM outbox_dead('invoices')                             | 3
          queued FROM outbox_republish('invoices', now() - interval '1 day', now() + interval '1 day', 'INC') | 1
          already_queued FROM outbox_republish_ids(ARRAY(SELECT id FROM pubsub_outbox), 'INC-1')              | 3
          count(*) FROM inbox_dead('ledger')                                                                  | 2
          requested FROM inbox_replay('ledger', 'INC-1', error_like => 'no such account')                     | 1
          inbox_replay_ids('{1, 2}', 'INC-1', who => 'mia')                                                   | 1
          inbox_discard_ids('{1, 2}', 'INC-1')                                                                | 2
          inbox_assign_key(2, 'order-4711', 'INC-1', who => 'mia')                                            | 1
          length(old_value) FROM produce_watermark_set('invoices', 'billing', 'TIMESTAMP', '2026-01-02T00:00:00Z', 'mia', 'late') | 27
          bytes_today FROM produce_watermark_status WHERE type = 'TIMESTAMP' AND value LIKE '2026-%Z'         | 0
          """)
  void aQueryDocumentedForTheFirstVersionStillWorks(String query, long result) {
    assertThat(jdbc.queryForObject("SELECT " + query, Long.class)).isEqualTo(result);
  }
}
