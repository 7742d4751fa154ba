package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("slow")
class HistoryCommandTest extends CommandTestBase {

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  /** Emits an event with the id that the topic's query would give it, and returns the id. */
  private UUID emit(String key, String payload, String orderingKey) {
    return jdbc.queryForObject(
        "SELECT outbox_put(?, ?, '{}', ?, ?, 'rows')",
        UUID.class,
        TOPIC,
        payload,
        orderingKey,
        key);
  }

  private void publishAll() {
    jdbc.execute(
        """
        WITH claimed AS (DELETE FROM pubsub_outbox_queue RETURNING seq)
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox JOIN claimed USING (seq)
        ON CONFLICT (id) DO UPDATE SET done_at = now()
        """);
  }

  private static List<String> stored(JdbcTemplate inbox) {
    return inbox.queryForList(
        "SELECT convert_from(payload, 'UTF8') FROM transactional_inbox_dead_letter ORDER BY id",
        String.class);
  }

  @Test
  void importedPastEventsAreAppliedBeforeNewEvents() throws IOException {
    jdbc.execute("ALTER TABLE effect ADD n serial");
    topicFile(
        "post.sql",
        "INSERT INTO effect VALUES (convert_from(:#${body}, 'UTF8') || CASE WHEN CAST(:#${variable.response} AS text) IS NULL THEN '' ELSE ' paid' END)");
    topicFile(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - to: "{{provider.url}}/notices"
        """);
    emit("1", "first", "a");
    UUID twice = emit("2", "also in Pub/Sub", "a");
    jdbc.execute("UPDATE pubsub_outbox SET created_at = '2020-01-01'");
    emit("3", "recent", "a");
    publishAll();
    createTopicAndSubscription(true);
    publish(List.of(message("also in Pub/Sub", Map.of("outbox_id", twice.toString()), "a")));
    emit("4", "meanwhile", "a");

    assertThat(run("inbox-history", "--reason=new")).isZero();
    assertThat(out.toString()).contains("3  will be applied without a call");
    assertThat(stored(jdbc)).isEmpty();
    assertThat(repair("inbox-history --calls-from=2021-01-01T00:00:00Z"))
        .contains("2 will be applied without a call", "1 will be applied with a call", "3 stored");
    assertThat(run("inbox-history", "--reason=again", "--yes")).isOne();
    assertThat(err.toString()).contains("has applied or stored events already");

    try (LocalProvider provider = new LocalProvider(0)) {
      provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
      start("dispatch,consume", providerVariable() + "=" + provider.url());
      eventually().until(() -> count("effect") == 4 && backlog() == 0);

      assertThat(jdbc.queryForList("SELECT what FROM effect ORDER BY n", String.class))
          .containsExactly("first", "also in Pub/Sub", "recent paid", "meanwhile paid");
      assertThat(provider.requests()).hasSize(2);
      assertThat(count("transactional_inbox_call")).isZero();
    }
  }

  @Test
  void payloadsThatRetentionHasDeletedAreReadAgainWithTheTopicsQuery() throws IOException {
    List.of("a1", "a2", "erased", "changed", "a3").forEach(key -> emit(key, key, "a"));
    publishAll();
    repair("erase --ids=" + emit("erased", "erased", "a"));
    repair("outbox-republish --ids=" + emit("a1", "a1", "a"));
    publishAll();
    jdbc.execute("DELETE FROM pubsub_outbox WHERE payload IN ('a2', 'changed')");
    topicFile("topic.properties", "twinbox.source=rows");
    topicFile(
        "query.sql",
        """
        SELECT key AS event_key, IF(key = 'changed', 'new', key) AS payload, 'a' AS ordering_key, at_time AS watermark
        FROM UNNEST(['a1', 'a2', 'a2', 'erased', 'changed', 'a3', 'never read']) AS key WITH OFFSET AS n,
             UNNEST([TIMESTAMP_ADD(TIMESTAMP '2026-01-01', INTERVAL n * 20 DAY)]) AS at_time
        WHERE at_time >= @since AND at_time < @until
        ORDER BY n
        """);
    Path consumer = Files.createDirectory(topicDir.resolve("audit"));
    Files.move(topicDir.resolve("handle.camel.yaml"), consumer.resolve("handle.camel.yaml"));
    String inboxUrl = createDatabase();
    settings.putAll(
        Map.of(
            "twinbox.topic-dir",
            consumer.toString(),
            "twinbox.consumer",
            "audit",
            "twinbox.reconcile.inbox.url",
            inboxUrl,
            "twinbox.reconcile.inbox.username",
            LocalPostgres.USER,
            "twinbox.reconcile.inbox.password",
            LocalPostgres.PASSWORD));

    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      settings.put("google.cloud.project", PROJECT);
      settings.put("bigquery.emulator.host", bigQuery.url());
      assertThat(repair("inbox-history --from=2026-01-01T00:00:00Z --step=70d"))
          .contains(
              "2 events from the outbox",
              "2 events from BigQuery",
              "1 of these differ from what was published");
    }

    assertThat(stored(new JdbcTemplate(dataSource(inboxUrl))))
        .containsExactly("a1", "a2", "new", "a3");
    assertThat(count("pubsub_outbox_queue")).isZero();
  }

  @Test
  void storingABatchOfPastEventsDoesNotScanTheEarlierBatches() {
    jdbc.execute(
        """
        DO $$
        DECLARE
          rows_read bigint;
        BEGIN
          PERFORM inbox_store_history('ledger', jsonb_agg(jsonb_build_object(
            'seq', n, 'key', n, 'ordering_key', n, 'payload', '', 'attributes', jsonb_build_object(), 'message_id', n, 'waived', true)), 'new')
          FROM generate_series(0, 1999) AS n
          GROUP BY n / 100;
          SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) INTO rows_read
          FROM pg_index
          WHERE indrelid = CAST('transactional_inbox_dead_letter' AS regclass);
          INSERT INTO effect VALUES (rows_read);
        END
        $$
        """);

    assertThat(count("transactional_inbox_call")).isEqualTo(2_000);
    assertThat(Long.parseLong(effects().get(0))).isLessThan(4_000);
  }

  @Test
  void importingPastEventsFailsByDefaultIfSomeOfThemHaveBeenDeleted() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    settings.put("spring.datasource.url", databaseUrl + "?options=-crole=twinbox_maintain");
    List.of("deleted", "kept").forEach(key -> emit(key, key, null));
    publishAll();
    jdbc.execute(
        """
        WITH deleted AS (DELETE FROM pubsub_outbox WHERE payload = 'deleted' RETURNING id)
        UPDATE pubsub_outbox_done SET done_at = '2020-01-01Z' WHERE id IN (TABLE deleted)
        """);

    assertThat(run("inbox-history", "--reason=new", "--yes")).isOne();
    assertThat(out.toString()).contains("1  are missing");
    assertThat(err.toString()).contains("--from=2020-01-01T00:00:01Z", "--incomplete");
    assertThat(run("inbox-history", "--reason=new", "--from=2020-01-01T00:00:01Z")).isZero();
    assertThat(run("inbox-history", "--reason=new", "--yes", "--from=" + Instant.now()))
        .isEqualTo(2);
    assertThat(err.toString()).contains("would arrive after later ones");
    assertThat(stored(jdbc)).isEmpty();

    assertThat(repair("inbox-history --incomplete")).contains("1 stored");
    // Running inbox-history again is allowed here. These events have no ordering keys, so they
    // cannot end up in the wrong order.
    assertThat(repair("inbox-history --incomplete")).contains("0 stored");
    assertThat(stored(jdbc)).containsExactly("kept");
  }
}
