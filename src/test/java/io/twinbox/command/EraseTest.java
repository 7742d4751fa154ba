package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("slow")
class EraseTest extends CommandTestBase {

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  private String emit(String topic, String key) {
    return jdbc.queryForObject(
        "SELECT outbox_put(?, 'Erika', '{\"name\": \"Erika\"}', 'Erika', ?)",
        String.class,
        topic,
        key);
  }

  private String store(String consumer, String key) {
    if (key != null) {
      jdbc.update(
          "INSERT INTO transactional_inbox_call (consumer, idempotency_key, answer) VALUES (?, ?, 'Erika')",
          consumer,
          key);
      jdbc.update(
          "INSERT INTO transactional_inbox_failure (consumer, idempotency_key, last_error) VALUES (?, ?, 'Erika')",
          consumer,
          key);
    }
    return jdbc.queryForObject(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, ordering_key)
        VALUES (?, ?, gen_random_uuid(), 'Erika', '{"name": "Erika"}', 'Erika has no account', 10, 'Erika')
        RETURNING id
        """,
        String.class,
        consumer,
        key);
  }

  private List<String> tablesWithHerName() {
    String bytes = HexFormat.of().formatHex("Erika".getBytes(StandardCharsets.UTF_8));
    return jdbc
        .queryForList("SELECT tablename FROM pg_tables WHERE schemaname = 'public'", String.class)
        .stream()
        .filter(table ->
            count("%s AS t WHERE CAST(t AS text) ~ 'Erika|%s'".formatted(table, bytes)) > 0)
        .toList();
  }

  @Test
  void erasedEventsLeaveOnlyTheirIdsAndAreNeverApplied() {
    String applied = emit(TOPIC, "applied");
    String stored = emit(TOPIC, "stored");
    String inPubSub = emit(TOPIC, "in Pub/Sub");
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox;
        INSERT INTO produce_reject (id, topic_name, source, event_key, reason, payload, attributes, ordering_key)
        VALUES (gen_random_uuid(), 'orders', 'service', 'rejected', 'Erika', 'Erika', 'Erika', 'Erika')
        """);
    String rejected = jdbc.queryForObject("SELECT id FROM produce_reject", String.class);
    String queued = emit(TOPIC, "queued");
    jdbc.update("UPDATE pubsub_outbox_queue SET last_error = 'Erika'");
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", applied);
    store("ledger", applied);
    store("ledger", stored);
    store("charges", stored);
    repair("inbox-discard --ids=stored:" + store("ledger", "discarded"));
    store("ledger", "evt_1");
    String ids =
        String.join(
            ",",
            applied,
            stored,
            inPubSub,
            queued,
            rejected,
            "discarded",
            "evt_1",
            "stored:" + store("ledger", null),
            "stored:" + store("ledger", "by its id"));
    assertThat(tablesWithHerName()).hasSize(6);

    assertThat(repair("erase --ids=" + ids).lines().skip(1))
        .hasSize(9)
        .allMatch(line -> line.endsWith(" erased"));

    for (String key : List.of("applied", "queued", "rejected")) {
      emit(TOPIC, key);
    }
    repair("outbox-republish --since=2020-01-01");
    assertThat(tablesWithHerName()).isEmpty();
    assertThat(count("pubsub_outbox_queue") + count("inbox_dead")).isZero();
    assertThat(
            jdbc.queryForList(
                "SELECT idempotency_key FROM transactional_inbox WHERE consumer = 'ledger'",
                String.class))
        .contains(applied, stored, inPubSub, queued, "discarded", "evt_1", "by its id");
    assertThat(count("transactional_inbox WHERE consumer = 'charges'")).isOne();
    assertThat(count("twinbox_audit WHERE action = 'erase' AND cardinality(ids) = 9")).isOne();
    run("event", "--ids", applied, inPubSub);
    assertThat(out.toString()).containsPattern("(?s)inbox +applied.*inbox +discarded");
  }

  @Test
  void erasingAMessageReleasesTheNextMessageWithTheSameOrderingKey() {
    store("ledger", "first");
    store("ledger", "second");
    jdbc.update("UPDATE transactional_inbox_dead_letter SET due_at = NULL WHERE id = 2");

    repair("erase --ids=first");

    assertThat(count("transactional_inbox_dead_letter WHERE id = 2 AND due_at <= now()")).isOne();
  }

  @Test
  void erasingAnEventAlsoBlocksItsDeliveryToAConsumerWithACustomDeduplicationKey() {
    settings.put("twinbox.consume.key", "attributes.order");
    UUID inPubSub = put("Erika", "{\"order\": \"O-1\"}", null);
    UUID elsewhere = UUID.randomUUID();
    store("ledger", "O-2");
    jdbc.update(
        "UPDATE transactional_inbox_dead_letter SET attributes = to_json(jsonb_build_object('outbox_id', ?))",
        elsewhere);

    repair("erase --ids=%s,%s".formatted(inPubSub, elsewhere));

    assertThat(tablesWithHerName()).isEmpty();
    assertThat(count("transactional_inbox WHERE idempotency_key IN ('O-1', 'O-2')")).isEqualTo(2);
  }

  private String publishOrder(String order) {
    settings.put("twinbox.consume.key", "payload.order");
    String id = put("{\"order\": \"%s\", \"name\": \"Erika\"}".formatted(order)).toString();
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, seq FROM pubsub_outbox ON CONFLICT DO NOTHING
        """);
    return id;
  }

  private void storeEvent(String consumer, String key, String event) {
    jdbc.update(
        "UPDATE transactional_inbox_dead_letter SET attributes = json_build_object('outbox_id', ?) WHERE id = ?",
        event,
        Long.valueOf(store(consumer, key)));
  }

  @Test
  void erasingAMessageAlsoErasesItsEventInTheOutboxAndOtherConsumersCopies() {
    String applied = publishOrder("O-1");
    String repeated = publishOrder("O-1");
    String stored = publishOrder("O-2");
    String inPubSub = publishOrder("O-3");
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', 'O-1')");
    storeEvent("ledger", "O-2", stored);
    storeEvent("mail", applied, applied);
    storeEvent("stock", "another key", stored);
    storeEvent("stock", null, inPubSub);

    for (int run = 0; run < 2; run++) {
      assertThat(repair("erase --ids O-1 O-2 O-3").lines().skip(1))
          .containsExactly("O-1 erased", "O-2 erased", "O-3 erased");
      assertThat(tablesWithHerName()).isEmpty();
    }

    assertThat(count("transactional_inbox WHERE consumer = 'ledger'")).isEqualTo(3);
    assertThat(count("inbox_dead")).isZero();
    // The audit trail must list the ids of the erased events. The command inbox-history reads them
    // there, so that it does not give erased events to a new consumer.
    assertThat(
            jdbc.queryForList("SELECT unnest(ids) FROM twinbox_audit WHERE id = 1", String.class))
        .contains(applied, repeated, stored, inPubSub);
  }

  @Test
  void theSameKeyInAnotherTopicIsNotErased() {
    String event = publishOrder("O-1");
    jdbc.execute(
        """
        SELECT outbox_put('refunds', '{"order": "O-1"}');
        INSERT INTO twinbox_name VALUES ('topic.name', 'bank', 'refunds'), ('twinbox.consume.key', 'bank', 'payload.order')
        """);
    store("bank", "O-1");

    settings.put("topic.name", "");
    repair("erase --ids=O-1," + event);
    settings.put("topic.name", TOPIC);
    repair("erase --ids=O-1");

    assertThat(jdbc.queryForList("SELECT topic_name FROM pubsub_outbox", String.class))
        .containsExactly("refunds");
    assertThat(count("inbox_dead WHERE consumer = 'bank'")).isOne();
  }

  @Test
  void anEventErasedForOneConsumerCanStillBeErasedForASecondConsumer() {
    String event = publishOrder("O-1");
    jdbc.execute(
        "INSERT INTO twinbox_name VALUES ('topic.name', 'mail', 'orders'), ('twinbox.consume.key', 'mail', 'payload.order')");
    repair("erase --ids=" + event);

    settings.put("twinbox.consumer", "mail");
    assertThat(repair("erase --ids=" + event)).endsWith(" erased\n");
    assertThat(count("transactional_inbox WHERE idempotency_key = 'O-1'")).isEqualTo(2);

    settings.put("twinbox.consumer", "never started");
    assertThat(repair("erase --ids=" + event)).contains("still be applied");
  }

  @Test
  void theEraseCommandWarnsThatAnotherDatabaseMayStillContainTheEvent() {
    settings.put("twinbox.consume.key", "payload.order");
    String event = UUID.randomUUID().toString();
    storeEvent("ledger", "O-1", event);
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', 'O-2')");

    for (int run = 0; run < 2; run++) {
      assertThat(repair("erase --ids O-1 O-2 O-3 event:E-4").replaceAll("\\s+", " "))
          .contains(
              "its outbox is in another database. Run erase --ids=%s there".formatted(event),
              "erased here, but no event in this outbox has its key",
              "its message key",
              "another database",
              "skipped: not found");
    }
    assertThat(tablesWithHerName()).isEmpty();
  }

  @Test
  void erasureWaitsForADeliveryThatIsBeingHandled() throws SQLException {
    store("ledger", "evt_1");
    try (Connection pod = dataSource(databaseUrl).getConnection();
        Statement handler = pod.createStatement()) {
      pod.setAutoCommit(false);
      handler.execute("INSERT INTO transactional_inbox VALUES ('ledger', 'evt_1')");
      CompletableFuture<String> erasure =
          CompletableFuture.supplyAsync(() -> repair("erase --ids=evt_1"));
      awaitBlockedSessions(1);
      handler.execute("DELETE FROM transactional_inbox_dead_letter");
      pod.commit();
      erasure.join();
    }

    assertThat(tablesWithHerName()).isEmpty();
    assertThat(count("inbox_message WHERE state = 'discarded'")).isZero();
  }

  @Test
  void aConsumersDatabaseUserCanReadThePayloadsOfOtherTopicsInTheSameDatabase() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute("CREATE ROLE refunds_consume LOGIN PASSWORD 'r' IN ROLE twinbox_consume");
    JdbcTemplate refunds =
        new JdbcTemplate(new DriverManagerDataSource(databaseUrl, "refunds_consume", "r"));
    store("ledger", "evt_1");
    String read = "SELECT payload FROM transactional_inbox_dead_letter";
    assertThat(refunds.queryForList(read)).hasSize(1);

    jdbc.execute(
        "REVOKE CONNECT ON DATABASE %s FROM PUBLIC".formatted(databaseUrl.replaceAll(".*/", "")));

    assertThatThrownBy(() -> refunds.queryForList(read))
        .hasStackTraceContaining("permission denied for database");
  }

  @Test
  void erasingAnEventThatHasNotArrivedYetPreventsItFromBeingAppliedLater() {
    assertThat(repair("erase --ids=evt_9")).contains("evt_9 not found; it will not be applied");

    assertThat(count("transactional_inbox WHERE idempotency_key = 'evt_9'")).isOne();
  }

  @Test
  void repairsSkipTheRowsOfOtherTopics() {
    String event = emit("refunds", "1");
    String elsewhere = "0d6efcbb-32a8-8c3e-a30d-5b2ea8e47b1c";
    store("refunds-ledger", elsewhere);
    store("refunds-ledger", null);
    jdbc.update("UPDATE transactional_inbox_dead_letter SET due_at = NULL WHERE id = 1");

    assertThat(commit("erase --ids=%s,%s,stored:1".formatted(event, elsewhere))).isOne();
    assertThat(out.toString().replaceAll(" +", " "))
        .contains(
            "skipped: belongs to the topic refunds",
            "skipped: belongs to the consumer refunds-ledger",
            "1 skipped: no stored message of the consumer 'ledger'");
    assertThat(commit("outbox-discard --ids=" + event)).isOne();
    assertThat(err.toString()).contains("Skipped 1 (" + event, "--topic=refunds");
    for (String repair :
        List.of("inbox-discard --ids=stored:1", "inbox-assign-key --ids=stored:2 --key=a")) {
      assertThat(commit(repair)).isOne();
      assertThat(err.toString()).contains("Skipped", "--consumer=refunds-ledger");
    }

    assertThat(count("twinbox_audit")).isZero();
    assertThat(count("inbox_message WHERE state <> 'discarded'")).isEqualTo(2);
    assertThat(count("pubsub_outbox_queue")).isOne();
  }
}
