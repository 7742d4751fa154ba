package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** How services put events into the outbox. */
class OutboxTest extends OutboxTestBase {

  /** With other ids, all past events would be sent again. */
  @ParameterizedTest
  @CsvSource({
    "invoices, billing, INV-1:issued, 7a8e8582-9423-87a3-8c23-02f95c9464b2",
    "rechnungen, büro, Müller/€ 𝄞, c0bca2a7-5ac7-8839-9742-ca59b07e2125",
  })
  void theIdOfAnEventNeverChanges(String topic, String source, String key, UUID id) {
    assertThat(
            jdbc.queryForObject("SELECT outbox_event_id(?, ?, ?)", UUID.class, topic, source, key))
        .isEqualTo(id);
  }

  @Test
  void idsOfEventsWithoutAKeyAreSortedByTime() {
    assertThat(
            jdbc.queryForList(
                "SELECT left(CAST(outbox_new_id() AS text), 15) FROM generate_series(1, 1000)",
                String.class))
        .isSorted()
        .allMatch(id -> id.endsWith("-7"));
  }

  @Test
  void aPayloadIsTextOrBytes() {
    put("SELECT outbox_put('orders', 'Müller €')", new Object[0]);
    put("SELECT outbox_put(topic => 'orders', payload => 'x', ordering_key => 'a')", new Object[0]);
    put("SELECT outbox_put('orders', ?, NULL)", new byte[] {0, (byte) 0xff});

    assertThat(jdbc.queryForList("SELECT payload FROM pubsub_outbox ORDER BY seq", byte[].class))
        .containsExactly(
            "Müller €".getBytes(StandardCharsets.UTF_8), new byte[] {'x'}, new byte[] {0, -1});
    assertThat(count("pubsub_outbox_status WHERE state = 'due'")).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"queued", "published", "published and deleted by retention"})
  void anEventWithAKnownKeyIsNotQueuedAgain(String state) {
    String sql = "SELECT outbox_put('orders', ?, event_key => 'INV-1')";
    UUID id = put(sql, "x");
    if (!state.equals("queued")) {
      jdbc.execute(
          """
          DELETE FROM pubsub_outbox_queue;
          INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
          SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox
          """);
    }
    if (state.contains("deleted")) {
      jdbc.execute("DELETE FROM pubsub_outbox");
    }
    long queued = count("pubsub_outbox_queue");

    assertThat(put(sql, "x")).isEqualTo(id);
    assertThat(count("produce_changed")).isZero();
    assertThat(put(sql, "changed")).isEqualTo(id);
    assertThat(warning("SELECT outbox_put('orders', 'changed again', event_key => 'INV-1')"))
        .contains(id.toString(), "already exists with another payload");

    assertThat(count("pubsub_outbox_queue")).isEqualTo(queued);
    assertThat(count("produce_changed WHERE event_key = 'INV-1' AND times_seen = 2")).isOne();
  }

  @Test
  void transactionsWithTheSameOrderingKeyWaitForEachOther() throws Exception {
    CompletableFuture<UUID> second;
    try (Connection first = dataSource(databaseUrl).getConnection()) {
      first.setAutoCommit(false);
      new JdbcTemplate(new SingleConnectionDataSource(first, true))
          .execute("SELECT outbox_put('orders', 'first', ordering_key => 'a')");
      second = CompletableFuture.supplyAsync(() -> put("second", "{}", "a"));
      awaitBlockedSessions(1);
      put("of another key", "{}", "b");
      first.commit();
    }
    second.get();

    assertThat(
            jdbc.queryForList(
                "SELECT convert_from(payload, 'UTF8') FROM pubsub_outbox"
                    + " WHERE ordering_key = 'a' ORDER BY seq",
                String.class))
        .containsExactly("first", "second");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'orders', 'x', '{}', repeat('ü', 512)                                     |
          'orders', 'x', '{}', repeat('k', 1025)                                    | key has 1025 bytes
          'orders', 'x', '{}', ''                                                   | key has 0 bytes
          'orders', 'x', jsonb_build_object(repeat('n', 256), repeat('v', 1024))    |
          'orders', 'x', jsonb_build_object(repeat('n', 257), 'v')                  | has a name of 257 bytes
          'orders', 'x', jsonb_build_object('n', repeat('v', 1025))                 | has a value of 1025 bytes
          'orders', 'x', '{"": "v"}'                                                | has a name of 0 bytes
          'orders', 'x', '{"googclient": "v"}'                                      | which Pub/Sub reserves
          'orders', 'x', '{"GoogleClickId": "v"}'                                   | which Pub/Sub reserves
          'orders', 'x', '{"via": "Google", "notGoogle": "v"}'                      |
          'orders', 'x', '{"outbox_id": "v"}'                                       | is set by Twinbox
          'orders', 'x', '{"n": 1}'                                                 | is a JSON number
          'orders', 'x', '{"n": null}'                                              |
          'orders', 'x', '["a"]'                                                    | must be a JSON object
          'orders', 'x', (SELECT jsonb_object_agg(i, i::text) FROM generate_series(1, 99) AS i)  |
          'orders', 'x', (SELECT jsonb_object_agg(i, i::text) FROM generate_series(1, 100) AS i) | there are 100 attributes
          'orders', repeat('x', 9999000)                                            |
          'orders', repeat('x', 9999000), '{"n": "v"}'                              | the message has 9999014 bytes
          'projects/p/topics/t', 'x'                                                | is not the name of a topic
          'googly', 'x'                                                             | is not the name of a topic
          NULL, 'x'                                                                 | null value in column "topic_name"
          'orders', CAST(NULL AS text)                                              | null value in column "payload"
          'orders', 'x', event_key => ' '                                           | event_key is blank
          'orders', 'x', event_key => 'k', source => NULL                           | null value in column "source"
          """)
  void anEventThatPubSubWouldRejectIsRejectedWithTheReason(String arguments, String message) {
    String sql = "SELECT outbox_put(%s)".formatted(arguments);
    if (message == null) {
      put(sql, new Object[0]);
    } else {
      assertThatThrownBy(() -> put(sql, new Object[0])).hasMessageContaining(message);
    }
    assertThat(count("pubsub_outbox_queue")).isEqualTo(message == null ? 1 : 0);
  }

  /** Neither role has access to the queue, or the tables in its search path. */
  @Test
  void aRoleNeedsOnlyTheRightToInsertOrToCallTheFunction() {
    jdbc.execute(
        """
        BEGIN;
        CREATE ROLE inserter;
        GRANT INSERT (topic_name, payload, attributes) ON pubsub_outbox TO inserter;
        CREATE ROLE caller;
        GRANT EXECUTE ON FUNCTION outbox_put(text, text, jsonb, text, text, text) TO caller;
        SET LOCAL search_path = '';
        SET LOCAL ROLE inserter;
        INSERT INTO public.pubsub_outbox (topic_name, payload, attributes) VALUES ('orders', 'x', '{"a": "b"}');
        SET LOCAL ROLE caller;
        SELECT public.outbox_put('orders', 'x', '{"a": "b"}', 'key', 'INV-1');
        SELECT public.outbox_put('orders', 'changed', event_key => 'INV-1');
        RESET ROLE;
        RESET search_path;
        DROP OWNED BY inserter, caller;
        DROP ROLE inserter, caller;
        COMMIT
        """);

    assertThat(count("pubsub_outbox_queue")).isEqualTo(2);
  }

  private UUID put(String sql, Object... parameters) {
    return jdbc.queryForObject(sql, UUID.class, parameters);
  }

  private String warning(String sql) {
    return jdbc.execute(
        (StatementCallback<String>)
            statement -> {
              statement.execute(sql);
              return statement.getWarnings().getMessage();
            });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TRUNCATE pubsub_outbox CASCADE",
        "TRUNCATE pubsub_outbox RESTART IDENTITY CASCADE",
        "TRUNCATE pubsub_outbox, pubsub_outbox_queue",
        "SET session_replication_role = replica; TRUNCATE pubsub_outbox CASCADE"
      })
  void aTruncatedOutboxLeavesNothingInTheQueue(String truncate) {
    put("gone");

    jdbc.execute(truncate);
    put("later");

    assertThat(count("pubsub_outbox_queue")).isOne();
    assertThat(count("pubsub_outbox_queue JOIN pubsub_outbox USING (seq)")).isOne();
  }
}
