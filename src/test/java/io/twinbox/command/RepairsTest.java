package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.operate.SqlOperations.Result;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what a repair names, what a commit in the console leaves alone, and repairs that are
 * repeated.
 */
@Tag("slow")
class RepairsTest extends CommandTestBase {
  private static final String CALL =
      "UPDATE transactional_inbox_call SET %s WHERE idempotency_key = (SELECT key FROM inbox_message WHERE id = 1)";

  @BeforeEach
  void deadLettersWithUnknownCalls() throws IOException {
    settings.put("twinbox.consumer", "ledger");
    settings.put("twinbox.source", "service");
    jdbc.execute(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription) VALUES ('ledger', 's')");
    fail(1, 2);
    useMaintainRole();
  }

  private void fail(int first, int last) {
    jdbc.update(
        """
        WITH event AS (SELECT i, CAST(outbox_put('orders', 'x', event_key => 'INV-' || i) AS text) AS id FROM generate_series(?, ?) AS i),
        call AS (INSERT INTO transactional_inbox_call (consumer, idempotency_key) SELECT 'ledger', id FROM event)
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        SELECT 'ledger', id, i, '', json_build_object('outbox_id', id), 10, 'timeout' FROM event ORDER BY i
        """,
        first,
        last);
  }

  private Result inConsole(String operation, Map<String, String> arguments, boolean commit) {
    return new SqlOperations(jdbc.getDataSource(), environment())
        .run(
            SqlFile.named(operation, SqlFile.readAll("operation", environment())),
            arguments,
            "kim",
            commit);
  }

  /** Makes a dry run as the console does, lets something happen, and commits. */
  private Result commitAfter(Runnable meanwhile, String operation, String field, String value)
      throws IOException {
    Result dryRun =
        inConsole(operation, Map.of(field, value, "reason", "dry run", "dry run", ""), false);
    meanwhile.run();
    String shown = new ObjectMapper().writeValueAsString(dryRun.repair());
    return inConsole(operation, Map.of(field, value, "reason", "INC-8", "dry run", shown), true);
  }

  @Test
  void aDryRunItsResultAndTheAuditTrailNameTheFirstTwentyEvents() throws IOException {
    fail(3, 23);

    run("inbox-replay", "--reason=why");
    assertThat(err.toString())
        .contains("INV-1  (ledger, stored:1)", "INV-20 ", "and 3 more")
        .doesNotContain("INV-21");
    repair("inbox-replay");
    assertThat(err.toString()).contains("INV-1  (ledger, stored:1)", "and 3 more");

    // Applying a message deletes its row.
    jdbc.execute("DELETE FROM transactional_inbox_dead_letter");
    assertThat(rows("audit --ids=INV-23", "name", "events"))
        .singleElement()
        .asString()
        .startsWith("ledger INV-1; INV-2; ")
        .endsWith("INV-20; and 3 more");
  }

  @Test
  void theAuditTrailShowsAKeyOnlyAsLongAsItIsStoredButAlwaysFindsIt() throws IOException {
    jdbc.execute(
        "INSERT INTO produce_reject VALUES (gen_random_uuid(), 'orders', 'service', 'INV-9', 'the payload is NULL')");
    run("erase", "--ids=stored:1", "--reason=why");
    assertThat(err.toString()).contains("INV-1");
    run("produce-clear-rejects", "--reason=why");
    assertThat(err.toString()).contains("INV-9");

    Stream.of("inbox-discard --ids=INV-1", "erase --ids=INV-1", "produce-clear-rejects")
        .forEach(this::repair);

    assertThat(rows("audit --ids=INV-1,INV-9", "action", "events"))
        .hasSize(3)
        .noneMatch(row -> row.contains("INV"));
    assertThat(count("twinbox_audit AS a WHERE CAST(a AS text) LIKE '%INV%'")).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          inbox-discard   | answer = 'charged'
          inbox-replay    | key_number = 2
          call-never-made | open_calls = 2
          """)
  void aCommitLeavesAMessageAloneIfItsCallHasChangedSinceTheDryRun(String operation, String change)
      throws IOException {
    Runnable meanwhile =
        () -> {
          jdbc.execute(CALL.formatted(change));
          fail(3, 3);
        };

    Result result = commitAfter(meanwhile, operation, "ids", rows("failures", "group").get(0));

    assertThat(result.repair().ids()).containsExactly("stored:2");
    assertThat(result.notes().get(0))
        .startsWith(
            "INV-1 has changed since the dry run, so it was left alone. Its state is now: dead letter whose call");
  }

  @Test
  void aRetryThatFailsInTheSameWayDoesNotStopACommit() throws IOException {
    String retry =
        "UPDATE transactional_inbox_dead_letter SET due_at = now(), failures = failures + 1, attempts = attempts + 1, last_dead_at = now(); "
            + CALL.formatted("open_calls = open_calls + 1");
    jdbc.execute(retry);

    assertThat(commitAfter(() -> jdbc.execute(retry), "inbox-discard", "ids", "INV-1").repair())
        .isNotNull();
  }

  @Test
  void aCommitThatCannotBeNarrowedChangesNothingIfItsDryRunNoLongerHolds() throws IOException {
    String reject =
        "INSERT INTO produce_reject VALUES (gen_random_uuid(), 'orders', 'service', NULL, 'event_key is NULL')";
    jdbc.execute(reject);

    assertThat(commitAfter(() -> jdbc.execute(reject), "produce-clear-rejects", "", "").notes())
        .singleElement()
        .asString()
        .contains("more than the dry run");
    assertThat(
            commitAfter(
                    () -> jdbc.execute(CALL.formatted("answer = 'charged'")),
                    "erase",
                    "ids",
                    "INV-1")
                .repair())
        .isNull();
    assertThat(count("twinbox_audit")).isZero();
    assertThat(
            commitAfter(() -> repair("produce-allow --events=3"), "produce-allow", "events", "500")
                .repair())
        .isNull();
  }

  @Test
  void aSecondPauseIsRecordedAndAnEarlierDryRunDoesNotEndIt() throws IOException {
    repair("pause");

    Result result =
        commitAfter(
            () -> run("pause", "--reason=wrong prices", "--yes"), "resume", "part", "consume");

    assertThat(result.notes())
        .containsExactly("The pause has changed since the dry run, so it was left alone.");
    assertThat(rows("pauses", "reason"))
        .singleElement()
        .asString()
        .matches("INC-7; also by .*: wrong prices");
    assertThat(rows("audit", "reason")).containsExactly("wrong prices", "INC-7");
    repair("inbox-replay");
    assertThat(err.toString()).contains("consume of ledger is paused");
  }

  /**
   * In between, the consumer makes each call that was asked for, and it ends as the first one did.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          call-never-made --ids=INV-1                | open_calls = 1
          call-start-over --ids=INV-1                | open_calls = 1, partly_done = true
          call-repeat                                | open_calls = 0
          call-resend --id=INV-1 --refusal=no        | answer = 'no'
          call-same-account --ids=INV-1              | settings_changed = true
          """)
  void aSecondDecisionAboutACallNeedsAnotherReason(String command, String outcome) {
    String consume =
        CALL.formatted(outcome) + "; UPDATE transactional_inbox_dead_letter SET replay = false";
    jdbc.execute(consume);
    repair(command);
    jdbc.execute(consume);

    repair(command);

    assertThat(err.toString()).contains("repair 1 (" + command.split(" ")[0], "another --reason");
    assertThat(count("twinbox_audit") + count("inbox_message WHERE replay")).isOne();
    assertThat(run((command + " --reason=again --yes").split(" "))).isZero();
    assertThat(count("inbox_message WHERE replay")).isOne();
  }

  @Test
  void aRepeatedDecisionCoversNoNewMemberOfItsGroupAndSqlSkipsItToo() throws IOException {
    String command = "call-never-made --ids=" + rows("failures", "group").get(0);
    repair(command);
    jdbc.execute("UPDATE transactional_inbox_call SET open_calls = 1");
    fail(3, 3);

    repair(command);

    assertThat(count("transactional_inbox_call WHERE key_number = 1")).isOne();
    assertThat(jdbc.queryForObject("SELECT call_repeat('{1,2,3}', true, 'INC-7')", Long.class))
        .isOne();
    assertThat(count("transactional_inbox_call WHERE key_number = 2")).isEqualTo(3);
  }

  @Test
  void aRepeatedAllowanceLetsNoSecondRunThrough() {
    repair("produce-allow --events=10");
    // A run uses up the allowance.
    jdbc.execute("DELETE FROM produce_allowance");

    repair("produce-allow --events=10");

    assertThat(err.toString()).contains("repair 1 (produce-allow", "another --reason");
    assertThat(count("produce_allowance")).isZero();
  }

  /** In between, the system applies and publishes whatever it has been asked to. */
  @Test
  void theOtherRepairsChangeNothingWhenTheyAreRepeated() throws IOException {
    fail(3, 6);
    jdbc.execute(
        """
        UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE seq IN (5, 6);
        SELECT outbox_put('orders', 'changed', event_key => 'INV-1');
        INSERT INTO transactional_inbox_dead_letter (consumer, message_id, payload, attributes, attempts, reason) VALUES ('ledger', 'm', '', '{}', 1, 'no key');
        INSERT INTO produce_reject VALUES (gen_random_uuid(), 'orders', 'service', 'INV-9', 'the payload is NULL');
        INSERT INTO twinbox_name VALUES ('twinbox.source', 'orders', 'old'), ('topic.name', 'reports', 'orders')
        """);
    for (String command :
        List.of(
            "inbox-replay --ids=INV-1",
            "call-answer --id=INV-2 --answer=paid",
            "inbox-discard --ids=INV-3",
            "inbox-assign-key --key=K",
            "outbox-replay --ids=INV-5",
            "outbox-discard --ids=INV-6",
            "accept-changed",
            "produce-clear-rejects",
            "accept-name --setting=twinbox.source --used-by=orders --value=new",
            "retire --name=reports",
            "pause",
            "resume")) {
      long before = count("twinbox_audit");
      repair(command);
      jdbc.execute(
          """
          WITH applied AS (DELETE FROM transactional_inbox_dead_letter WHERE replay RETURNING consumer, idempotency_key)
          INSERT INTO transactional_inbox TABLE applied;
          WITH published AS (DELETE FROM pubsub_outbox_queue WHERE due_at < 'infinity' RETURNING seq)
          INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
          SELECT id, topic_name, source, payload_hash, seq FROM published JOIN pubsub_outbox USING (seq)
          """);
      repair(command);
      assertThat(count("twinbox_audit")).as(command).isEqualTo(before + 1);
    }
  }

  @Test
  void theConsoleSearchesTheAuditTrailOfEveryTopic() {
    jdbc.execute(
        "SELECT outbox_discard(ARRAY[outbox_put('payouts', 'x', event_key => 'P-1')], 'INC-7')");

    assertThat(inConsole("audit", Map.of("page_search", "P-1"), false).rows())
        .singleElement()
        .satisfies(row -> assertThat(row).containsEntry("events", "P-1"));
  }

  @Test
  void aRepublishTakesIdsOrATimeButNotBoth() {
    assertThat(commit("outbox-republish --ids=INV-1 --since=2020-01-01")).isOne();

    assertThat(err.toString()).contains("either ids or a time range");
  }

  @Test
  void aSkippedMessageIsNamedByItsKey() {
    repair("inbox-discard --ids=stored:1");
    repair("inbox-replay --ids=stored:1");

    assertThat(err.toString()).contains("Skipped INV-1 (stored:1): discarded");
  }

  @Test
  void aDiscardedReminderStaysInTheStoryOfItsInvoice() throws IOException {
    jdbc.execute(
        "SELECT outbox_schedule('orders', 'x', event_key => 'INV-1/reminder', due_at => now() + interval '1 day')");

    repair("outbox-discard --ids=INV-1/reminder");

    assertThat(rows("search --for=INV-1", "name", "state", "emitted_at"))
        .contains("INV-1/reminder discarded in the outbox null");
  }
}
