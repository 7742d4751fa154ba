package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code restore} and {@code call-settle} decide, with the rights of maintain. */
class RestoreCommandTest extends CommandTestBase {

  @BeforeEach
  void restoredAnHourAgo() throws IOException {
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    jdbc.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    jdbc.execute(
        "DO $$ BEGIN CREATE ROLE restorer LOGIN PASSWORD 'r' IN ROLE twinbox_maintain; EXCEPTION WHEN duplicate_object THEN END $$");
    settings.put("spring.datasource.username", "restorer");
    settings.put("spring.datasource.password", "r");
    settings.put("twinbox.consumer", "charges");
    jdbc.execute(
        "INSERT INTO twinbox_database (tables, active_at) VALUES ('other', now() - interval '1 hour')");
    consumer("charges", TOPIC);
    jdbc.execute("UPDATE transactional_inbox_consumer SET repeat_call = '23 hours'");
  }

  private void consumer(String name, String topic) {
    jdbc.update(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription, began_at, new_seen_at) VALUES (?, 's', NULL, now())",
        name);
    jdbc.update(
        "INSERT INTO twinbox_name VALUES ('topic.name', ?, ?), ('twinbox.consume.key', ?, 'attributes.outbox_id')",
        name,
        topic,
        name);
    jdbc.update(
        "INSERT INTO transactional_inbox VALUES (?, 'first', now() - interval '1 day')", name);
  }

  private String emit(String event) {
    return jdbc.queryForObject(
        "SELECT outbox_put(?, ?, event_key => ?)", String.class, TOPIC, event, event);
  }

  private List<String> calls() {
    return jdbc.queryForList(
        """
        SELECT concat_ws(' ', convert_from(payload, 'UTF8'), CASE WHEN answer IS NOT NULL THEN answer WHEN waived THEN 'waived' ELSE doubt END)
        FROM transactional_inbox_dead_letter
        JOIN transactional_inbox_call USING (consumer, idempotency_key)
        ORDER BY id
        """,
        String.class);
  }

  private int settle(String options, String file) throws IOException {
    topicFile("export.csv", file);
    return commit("call-settle %s --made=%s".formatted(options, topicDir.resolve("export.csv")));
  }

  @Test
  void aHoldShowsEverywhereAndOnlyACommittedRestoreEndsIt() throws IOException {
    emit("lost");

    assertThat(run("restore")).as("%s", err).isZero();
    assertThat(out.toString())
        .contains(
            "is a copy", "1  dead letters", "FROM twinbox_audit", "restore --reason=WHY --yes");
    commit("resume");
    assertThat(err.toString()).contains("resume does not end that");
    assertThat(calls()).isEmpty();
    assertThat(rows("overview", "name", "state", "health"))
        .contains("orders held needs repair", "charges held needs repair");
    assertThat(rows("status", "state")).contains("database held");
    assertThat(metric("hold", "age_seconds")).doesNotContain("0");

    assertThat(repair("restore"))
        .contains("The hold has ended", "TWINBOX_CONSUMER=charges", "reconcile --from=");
    assertThat(repair("restore")).contains("nothing to do", "call-settle");
    assertThat(metric("hold", "age_seconds")).containsExactly("0");
    assertThat(calls()).containsExactly("lost recent");
    assertThat(rows("failures", "advice"))
        .singleElement()
        .asString()
        .contains("call-settle")
        .doesNotContain("replay");
  }

  @Test
  void aConsumerThatCannotBeJudgedIsPausedWithItsCommand() throws IOException {
    consumer("filtered", TOPIC);
    consumer("elsewhere", "other");
    String old = emit("old");
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT id, topic_name, source, payload_hash, 'm', now() - interval '2 hours' FROM pubsub_outbox
        """);
    jdbc.update("INSERT INTO transactional_inbox VALUES ('charges', ?)", old);
    emit("lost");

    assertThat(repair("restore"))
        .contains(
            "lacks events from before the backup", "the outbox of other is not in this database");

    assertThat(rows("pauses", "name", "reason"))
        .hasSize(2)
        .allMatch(row -> row.matches("(filtered|elsewhere) .*inbox-restore --backup=.*"));
    assertThat(jdbc.queryForList("SELECT consumer FROM inbox_message", String.class))
        .containsExactly("charges");

    // Its command works in the pod of another topic's consumer.
    String printed =
        jdbc.queryForObject(
            "SELECT substring(reason FROM 'inbox-restore .*? --restored') FROM twinbox_pause WHERE name = 'filtered'",
            String.class);
    settings.put("twinbox.consumer", "filtered");
    settings.put("topic.name", "other");
    assertThat(repair(printed)).contains("2 take effect");
  }

  @Test
  void aConsumerFromAfterTheBackupIsPausedIfOnlyItsMaintainRuns() throws IOException {
    jdbc.execute(
        "INSERT INTO twinbox_retention VALUES ('orders', 'new', '30 days'), ('orders', '', '30 days')");
    emit("lost");

    repair("restore");

    assertThat(rows("pauses", "name")).containsExactly("new");
  }

  @Test
  void failuresShowsAConsumerWhoseTopicTheDatabaseHasForgotten() throws IOException {
    emit("lost");
    repair("restore");
    jdbc.execute(
        "DELETE FROM twinbox_name; UPDATE transactional_inbox_consumer SET began_at = now()");
    settings.put("twinbox.consumer", "ledger");

    assertThat(rows("failures", "name")).containsExactly("charges");
  }

  @Test
  void inboxRestoreKeepsTheHoldIfItCannotReachTheOutbox() {
    String command = "inbox-restore --with-outbox --backup=" + Instant.now().minusSeconds(3600);

    assertThat(commit(command)).isOne();

    assertThat(err.toString()).contains("two-databases");
    assertThat(count("twinbox_hold")).isOne();
  }

  @Test
  void theCommandsForAConsumerInTheOutboxsDatabaseLeaveOutTheOtherOne() {
    emit("lost");
    settings.put("twinbox.reconcile.inbox.url", createDatabase());
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);

    assertThat(repair("restore"))
        .contains("env TWINBOX_RECONCILE_INBOX_URL= TWINBOX_CONSUMER=charges");
  }

  @Test
  void twoSettingsThatNameTheSameDatabaseRestoreItOnce() {
    emit("lost");
    settings.put("twinbox.reconcile.inbox.url", databaseUrl);
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);

    assertThat(repair("restore")).containsOnlyOnce("It has lost");
    assertThat(count("twinbox_hold")).isZero();
  }

  @Test
  void aHistoryThatIsRepeatedAfterARestoreKeepsTheDoubtOfLaterEvents() {
    repair("restore");
    jdbc.execute(
        """
        SELECT outbox_put('orders', 'emitted again by a handler', outbox_doubt(now() - interval '1 hour'));
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox
        """);
    settings.put("twinbox.consumer", "new");

    repair("inbox-history");

    assertThat(
            count(
                "transactional_inbox_dead_letter WHERE inbox_doubt_since(consumer, attributes, published_at) IS NOT NULL"))
        .isOne();
  }

  @Test
  void theHoldStaysUntilEachQueryHasRunAgain() {
    String run =
        """
        INSERT INTO produce_run (topic_name, source, backfill, watermark, since, until, max_bytes_billed, started_at, finished_at)
        VALUES ('orders', 's', '', now(), now(), now(), 1, now() - CAST(? AS interval), now())
        """;
    jdbc.update(run, "2 hours");

    assertThat(commit("restore")).isOne();
    assertThat(err.toString()).contains("produce has yet to read the lost rows of orders");
    assertThat(count("twinbox_hold")).isOne();

    jdbc.update(run, "0");
    repair("restore");
  }

  @Test
  void nothingLostIsRefusedIfAProcessKnowsBetter() {
    emit("waiting");
    repair("restore --nothing-lost");
    assertThat(count("twinbox_hold") + count("inbox_message") + count("twinbox_restore")).isZero();

    jdbc.execute("SELECT twinbox_check_database(NULL, gen_random_uuid(), 'lost work')");

    assertThat(commit("restore --nothing-lost")).isOne();
    assertThat(count("twinbox_hold")).isOne();
  }

  @Test
  void aRestoreThatNobodyHasNoticedNeedsTheTimeOfItsBackup() {
    jdbc.execute("DELETE FROM twinbox_database");
    emit("lost");
    String backup = "--backup=" + Instant.now().minusSeconds(48 * 3600);

    assertThat(repair("restore")).contains("not held", "--backup");
    assertThat(run("restore", backup)).isZero();
    assertThat(count("twinbox_hold")).isZero();
    repair("restore " + backup);

    assertThat(calls()).containsExactly("lost old");
  }

  @Test
  void inboxRestoreEndsTheHoldOfItsConsumerAndTheLastOneThatOfDispatch() {
    consumer("ledger", TOPIC);
    emit("lost");
    String command = "inbox-restore --with-outbox --backup=" + Instant.now().minusSeconds(3600);
    String held =
        "SELECT concat_ws(' ', twinbox_is_held('charges'), twinbox_is_held('ledger'), twinbox_is_held(''))";

    repair(command);
    assertThat(jdbc.queryForObject(held, String.class)).isEqualTo("f t t");
    settings.put("twinbox.consumer", "ledger");
    repair(command);
    assertThat(jdbc.queryForObject(held, String.class)).isEqualTo("f f f");
  }

  @Test
  void aReplayReleasesOnlyCallsWhoseKeyIsUnchangedAndRemembered() {
    emit("with a key");
    put("without a key");
    repair("restore");
    repair("inbox-replay");
    assertThat(calls()).containsExactly("with a key recent", "without a key unclear");
    repair("inbox-replay --error-like=Restored");
    assertThat(calls()).containsExactly("with a key settled", "without a key unclear");

    jdbc.execute("UPDATE transactional_inbox_consumer SET call_changed_at = now()");
    repair("restore --backup=" + Instant.now().minusSeconds(60));
    repair("inbox-replay --error-like=Restored");
    assertThat(calls()).containsExactly("with a key old", "without a key unclear");
  }

  @Test
  void anEventThatWasDiscardedAtTheBackupIsInDoubtIfItIsRepublished() {
    String id = emit("discarded");
    repair("outbox-discard --ids=" + id);
    jdbc.execute("UPDATE pubsub_outbox SET created_at = now() - interval '1 day'");

    repair("restore");

    assertThat(count("pubsub_outbox WHERE attributes ->> 'outbox_doubt' IS NOT NULL")).isOne();
  }

  @Test
  void theServicesRecordsSettleCallsAsASpreadsheetSavesThem() throws IOException {
    List<String> keys = List.of(emit("a"), emit("b"), emit("c"), emit("d"), emit("e"));
    repair("restore");
    String file =
        "\uFEFF%s,\"{\"\"id\"\": 1}\"\r\n %s/2-refund ,\r\n%s,one\r\n%3$s/2,two\r\nfirst,applied\r\n"
            .formatted(keys.toArray());

    assertThat(settle("--others=waive --ids=d", file)).as("%s", err).isZero();
    assertThat(settle("--others=make", file)).isOne();

    assertThat(out.toString()).contains("several rows");
    assertThat(calls()).containsExactly("a {\"id\": 1}", "b ", "c recent", "d waived", "e settled");
  }

  @Test
  void noCallIsMadeFromAFileThatMayBeTheWrongOne() throws IOException {
    String key = emit("a");
    repair("restore");

    assertThat(settle("--others=make", key + ";paid\n")).isEqualTo(2);
    assertThat(settle("--others=make", "paid," + key + "\n")).isOne();
    assertThat(out.toString()).contains("does not know").doesNotContain("make-all");
    assertThat(calls()).containsExactly("a recent");

    assertThat(settle("--others=make", "Idempotency key,response\n")).isZero();
    assertThat(calls()).containsExactly("a settled");
    // Its call may have been made since the export.
    jdbc.execute("UPDATE transactional_inbox_call SET open_calls = 1");
    settle("--others=make", "");
    assertThat(out.toString()).contains("No call is in doubt");
  }
}
