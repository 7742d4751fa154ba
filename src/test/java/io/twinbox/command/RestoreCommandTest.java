package io.twinbox.command;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.Databases;
import io.twinbox.local.LocalPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RestoreCommandTest extends HeldDatabaseTestBase {

  @Test
  void allReportsShowThatTheDatabaseIsOnHoldUntilTheRestoreCommandCommits() throws IOException {
    emit("lost");

    assertThat(run("restore")).as("%s", err).isZero();
    assertThat(out.toString())
        .contains(
            "is a copy", "1  dead letters", "FROM twinbox_audit", "restore --reason=restore-20");
    commit("resume");
    assertThat(err.toString()).contains("on hold");
    assertThat(calls()).isEmpty();
    assertThat(rows("overview", "name", "state", "health"))
        .contains("orders held needs repair", "charges held needs repair");
    assertThat(rows("status", "state")).contains("database held");
    assertThat(rows("doubts", "doubt")).singleElement().asString().contains("on hold");
    assertThat(metric("hold", "age_seconds")).doesNotContain("0");

    assertThat(repair("restore"))
        .contains("The hold has ended", "--consumer=charges", "reconcile --from=");
    assertThat(repair("restore")).contains("not on hold", "call-settle");
    assertThat(metric("hold", "age_seconds")).containsExactly("0");
    assertThat(calls()).containsExactly("lost recent");
    assertThat(rows("failures", "advice"))
        .singleElement()
        .asString()
        .contains("call-settle")
        .doesNotContain("replay");
  }

  @ParameterizedTest
  @CsvSource({"'unknown, in doubt', false", "'unknown, in doubt, partly done', true"})
  void theRestoreCommandSucceedsIfTheBackupHasADeadLetterWithAFailedCall(
      String state, boolean partlyDone) {
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key, partly_done) VALUES ('charges', 'k', ?)",
        partlyDone);
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, due_at)
        VALUES ('charges', 'k', 'm', '', '{}', 'The service answered 502', 1, 'infinity')
        """);
    // Act as an operator who declares the call never made. A partly done call stays unchanged.
    jdbc.execute("SELECT call_repeat(ARRAY[id], true, 'never made') FROM inbox_message");

    assertThat(repair("restore")).contains("The hold has ended");

    assertThat(jdbc.queryForList("SELECT state FROM inbox_call", String.class))
        .containsExactly(state);
  }

  @Test
  void recoveryCommandsRefuseToMakeChangesWithoutTheReasonOption() {
    settings.put("twinbox.consumer", "charges");
    for (String command :
        List.of(
            "restore",
            "call-settle --made=-",
            "inbox-history",
            "inbox-restore --backup=2026-01-01 --with-outbox")) {
      assertThat(run((command + " --yes").split(" "))).as(command).isEqualTo(2);
      assertThat(err.toString()).startsWith("--yes needs --reason");
    }
  }

  @Test
  void theRestoreCommandPausesAConsumerIfItCannotTellWhichEventsTheConsumerLost()
      throws IOException {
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

    // The suggested inbox-restore command must also work in a pod configured for another topic.
    String printed =
        jdbc.queryForObject(
            "SELECT substring(reason FROM 'inbox-restore .*? --restored') FROM twinbox_pause WHERE name = 'filtered'",
            String.class);
    settings.put("twinbox.consumer", "filtered");
    settings.put("topic.name", "other");
    assertThat(repair(printed)).contains("2 will be applied");
  }

  @Test
  void theRestoreCommandPausesANewConsumerThatHasNeverReadAMessage() throws IOException {
    jdbc.execute(
        "INSERT INTO twinbox_retention VALUES ('orders', 'new', '30 days'), ('orders', '', '30 days')");
    emit("lost");

    repair("restore");

    assertThat(rows("pauses", "name")).containsExactly("new");
  }

  @Test
  void theFailuresCommandShowsAConsumerWhoseTopicIsNotRecordedInTheDatabase() throws IOException {
    emit("lost");
    repair("restore");
    jdbc.execute(
        "DELETE FROM twinbox_name; UPDATE transactional_inbox_consumer SET began_at = now()");
    settings.put("twinbox.consumer", "ledger");

    assertThat(rows("failures", "name")).containsExactly("charges");
  }

  @Test
  void workStaysStoppedIfTheInboxRestoreCommandCannotReachTheOutbox() {
    String command = "inbox-restore --with-outbox --backup=" + Instant.now().minusSeconds(3600);

    assertThat(commit(command)).isOne();

    assertThat(err.toString()).contains("two-databases");
    assertThat(count("twinbox_hold")).isOne();
  }

  @Test
  void suggestedCommandsOverrideAnInboxUrlThatPointsToTheWrongDatabase() {
    emit("lost");
    settings.put("twinbox.reconcile.inbox.url", createDatabase());
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);

    assertThat(repair("restore"))
        .contains("env TWINBOX_RECONCILE_INBOX_URL= java -jar twinbox.jar --consumer=charges");
  }

  @Test
  void aDatabaseConfiguredAsBothOutboxAndInboxIsRestoredOnlyOnce() {
    emit("lost");
    settings.put("twinbox.reconcile.inbox.url", databaseUrl);
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);

    assertThat(repair("restore")).containsOnlyOnce("has lost everything");
    assertThat(count("twinbox_hold")).isZero();
  }

  @Test
  void anEventMarkedAsAPossibleDuplicateKeepsTheMarkWhenImportedForANewConsumer() {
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
  void theRestoreCommandFailsUntilTheLostRowsHaveBeenReadFromBigQueryAgain() {
    String run =
        """
        INSERT INTO produce_run (topic_name, source, backfill, watermark, since, until, max_bytes_billed, started_at, finished_at)
        VALUES ('orders', 's', '', now(), now(), now(), 1, now() - CAST(? AS interval), now())
        """;
    jdbc.update(run, "2 hours");

    assertThat(commit("restore")).isOne();
    assertThat(err.toString())
        .contains("produce has yet to read the lost rows of orders", "has run since the backup");
    assertThat(count("twinbox_hold")).isOne();

    jdbc.execute("UPDATE produce_run SET started_at = now() - interval '30 days'");
    jdbc.execute(
        "INSERT INTO twinbox_tick VALUES ('produce', 'orders', 's', '0 6 1 * * UTC', now(), now())");
    assertThat(commit("restore")).as("a monthly run is due").isOne();

    jdbc.update(run, "0");
    repair("restore");
  }

  @Test
  void theRestoreCommandNamesABackfillThatWasUnderWayDuringTheBackup() {
    jdbc.execute(
        """
        INSERT INTO produce_watermark (topic_name, source, backfill, beginning, watermark, until)
        VALUES ('orders', 'running', 'b', '2024-06-01Z', '2024-06-04Z', '2024-06-13Z'),
               ('orders', 'complete', 'b', '2024-06-01Z', '2024-06-13Z', '2024-06-13Z'),
               ('orders', 'abandoned', 'b', '2024-06-01Z', '2024-06-04Z', '2024-06-13Z');
        INSERT INTO produce_run (topic_name, source, backfill, watermark, since, until, max_bytes_billed, started_at)
        SELECT topic_name, source, backfill, watermark, watermark, until, 1, now() - interval '1 day' * CASE source WHEN 'abandoned' THEN 30 ELSE 1 END
        FROM produce_watermark
        """);
    String command =
        "backfill --topic=orders --source=running --from=2024-06-01T00:00:00Z --until=2024-06-13T00:00:00Z";

    assertThat(run("restore", "--reason=why")).isZero();
    assertThat(out.toString()).contains(command).doesNotContain("=complete", "=abandoned");
    assertThat(repair("restore")).contains(command);
  }

  @Test
  void anOperatorCannotDeclareARestoreLosslessIfAProcessHasDetectedLostData() {
    emit("waiting");
    repair("restore --nothing-lost");
    assertThat(count("twinbox_hold") + count("inbox_message") + count("twinbox_restore")).isZero();

    jdbc.execute("SELECT twinbox_check_database(NULL, gen_random_uuid(), 'lost work')");

    assertThat(commit("restore --nothing-lost")).isOne();
    assertThat(count("twinbox_hold")).isOne();
  }

  @Test
  void theRestoreCommandNeedsTheBackupTimeIfTheRestoreWasNotDetectedAutomatically() {
    jdbc.execute("DELETE FROM twinbox_database");
    emit("lost");
    String backup = "--backup=" + Instant.now().minusSeconds(48 * 3600);

    assertThat(repair("restore")).contains("not on hold", "--backup");
    assertThat(run("restore", backup)).isZero();
    assertThat(count("twinbox_hold")).isZero();
    repair("restore " + backup);

    assertThat(calls()).containsExactly("lost old");
  }

  @Test
  void afterARestorePublishingResumesOnlyWhenEveryConsumersInboxHasBeenRecovered() {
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
  void afterARestoreAReplayRepeatsOnlyCallsThatTheServiceCanDeduplicate() {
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
  void theRestoreCommandMarksDiscardedEventsAsPossibleDuplicates() {
    String id = emit("discarded");
    repair("outbox-discard --ids=" + id);
    jdbc.execute("UPDATE pubsub_outbox SET created_at = now() - interval '1 day'");

    repair("restore");

    assertThat(count("pubsub_outbox WHERE attributes ->> 'outbox_doubt' IS NOT NULL")).isOne();
  }

  @Test
  void callsBlockedByARestoreAreListedEvenIfAnotherTopicIsSelected() throws IOException {
    emit("a");
    emit("b");
    repair("restore");
    settings.put("topic.name", "other");
    settings.put("twinbox.consumer", "ledger");

    assertThat(rows("failures", "name", "count", "repair_with"))
        .containsExactly("charges 2 TWINBOX_CONSUMER=charges");
    assertThat(rows("doubts", "consumer", "count")).containsExactly("charges 2");

    settings.put("twinbox.consumer", "charges");
    settle("--others=waive", "");
    assertThat(rows("doubts", "consumer")).isEmpty();
  }

  @Test
  void theRestoreCommandListsPausedConsumersAndSuggestsOnlyApplicableRepairs() throws IOException {
    String key = emit("lost");
    consumer("mail", "mails");
    jdbc.execute(
        "INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id) VALUES (gen_random_uuid(), 'mails', 's', '', 'm')");
    repair("pause");

    assertThat(repair("restore"))
        .contains(
            "Nothing to store for now", "stay paused until you resume them: consume of charges")
        .containsPattern("call-settle .*--reason=INC-7\\R")
        .doesNotContain("lost none", "continue within");

    commit("inbox-replay --ids=" + key);
    assertThat(err.toString()).contains("Skipped", "call-settle").doesNotContain("inbox-replay");
    assertThat(rows("search --for=" + key, "repairs")).containsExactly("call-answer");
  }

  @Test
  void theRestoreCommandSearchesTheSubscriptionsWholeRetentionPeriodForLostEvents() {
    createTopicAndSubscription();
    jdbc.update("UPDATE transactional_inbox_consumer SET subscription = ?", SUBSCRIPTION_PATH);
    emit("waiting");
    jdbc.execute(
"""
DELETE FROM pubsub_outbox_queue;
INSERT INTO pubsub_outbox_done SELECT id, topic_name, source, payload_hash, now() - interval '20 days', 'm' FROM pubsub_outbox
""");
    run("restore");
    assertThat(out.toString()).contains("Nothing to store");

    stop(start("consume", "twinbox.consumer=charges", "twinbox.subscription.retention=31d"));

    run("restore");
    assertThat(out.toString()).contains("it lacks events from before the backup");
  }

  @Test
  void eventsEmittedDuringTheRestoreCommandAreMarkedAsPossibleDuplicates() throws Exception {
    createTopicAndSubscription();
    emit("before");
    try (Connection blocker = jdbc.getDataSource().getConnection();
        Connection service = jdbc.getDataSource().getConnection()) {
      blocker.setAutoCommit(false);
      service.setAutoCommit(false);
      service.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      Databases.jdbc(service)
          .getJdbcOperations()
          .execute("SELECT outbox_put('orders', 'overlapping')");
      Databases.jdbc(blocker).getJdbcOperations().execute("LOCK twinbox_audit IN SHARE MODE");
      CompletableFuture<String> restore = CompletableFuture.supplyAsync(() -> repair("restore"));
      eventually()
          .until(() ->
              count("pg_locks WHERE NOT granted AND relation = to_regclass('twinbox_audit')") > 0);
      emit("during");
      blocker.commit();
      restore.join();
      service.commit();
    }
    emit("after");

    // The attribute outbox_doubt warns consumers that an event's call may have been made already.
    start("dispatch");
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    assertThat(pubSub.stats().publishedMessages("projects/promises/topics/orders"))
        .filteredOn(message -> message.containsAttributes("outbox_doubt"))
        .extracting(message -> message.getData().toStringUtf8())
        .containsOnly("before", "overlapping", "during");
  }

  @Test
  void anEventInDoubtAfterTwoRestoresHasTheTimeOfTheEarlierBackup() {
    jdbc.execute("SELECT twinbox_begin_restore('2020-01-01T00:00:00Z', NULL)");
    emit("during the first");
    jdbc.execute("SELECT twinbox_extend_doubt(doubt_until, '0') FROM twinbox_restore");

    jdbc.execute("SELECT twinbox_begin_restore(now(), NULL)");

    assertThat(count("pubsub_outbox WHERE attributes ->> 'outbox_doubt' LIKE '2020-01-01%'"))
        .isEqualTo(1);
  }
}
