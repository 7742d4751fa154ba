package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.Lines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the commands that find and repair stuck events. Each test starts with 3 old dead letters,
 * and 200 dead letters from a bad deployment, which hold back 108 later messages.
 */
@Tag("slow")
class StuckEventsTest extends CommandTestBase {

  @BeforeEach
  void incident() {
    settings.put("twinbox.consumer", "ledger");
    jdbc.execute(
        """
        SELECT outbox_put('orders', 'event ' || i, ordering_key => 'O-' || CASE WHEN i > 203 THEN i - 108 ELSE i END, event_key => 'E-' || i)
        FROM generate_series(1, 311) AS i;
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, seq FROM pubsub_outbox;
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, ordering_key, attempts, due_at, reason)
        SELECT 'ledger', id, seq, payload, json_build_object('outbox_id', id), ordering_key, 10, CASE WHEN seq <= 203 THEN timestamptz 'infinity' END,
               CASE WHEN seq <= 3 THEN 'handle.camel.yaml:9: unreadable'
                    ELSE format('handle.camel.yaml:17: %s has no account for %s, which is the end of a long error', ordering_key, id) END
        FROM pubsub_outbox
        ORDER BY seq;
        INSERT INTO twinbox_name VALUES ('topic.name', 'mail', 'orders'), ('twinbox.consume.key', 'mail', 'attributes.outbox_id'), ('topic.name', 'stock', 'other')
        """);
  }

  private String id(int event) {
    return jdbc.queryForObject("SELECT id FROM pubsub_outbox WHERE seq = ?", String.class, event);
  }

  @Test
  void failedMessagesAreListedWithTheirOrderingKeysEvenIfTheConsumerIgnoresOrder()
      throws IOException {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, due_at, reason)
        SELECT 'ledger', id, 'M-1', '{}', json_build_object('outbox_id', id), 1, 'infinity', 'unordered'
        FROM outbox_put('orders', '{}', '{}', 'C-7') AS id
        """);
    String group =
        jdbc.queryForObject(
            "SELECT group_id FROM twinbox_failure WHERE error = 'unordered'", String.class);
    assertThat(rows("failure-group --group=" + group, "ordering_key")).containsExactly("C-7");
  }

  @Test
  void failuresAreGroupedByTheirCause() throws IOException {
    assertThat(rows("status", "state", "count", "example_error", "other_errors").get(0))
        .startsWith("dead 203 handle.camel.yaml:17: O-")
        .endsWith("3 x handle.camel.yaml:9: unreadable");
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        VALUES ('mail', 'a', 'a', '', '{}', 1, 'The service answered 402 for cus_N4x'), ('mail', 'b', 'b', '', '{}', 1, 'The service answered 402 for cus_9Zq'),
               ('mail', 'c', 'c', '', '{}', 1, 'The service answered 500 for cus_N4x'), ('stock', 'd', 'd', '', '{}', 1, 'of another topic'),
               ('mail', 'e', 'e', '', '{}', 1, 'a.sql in handle.camel.yaml:7: no'), ('mail', 'f', 'f', '', '{}', 1, 'a.sql in handle.camel.yaml:9: no');
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, key_number) VALUES ('mail', 'c', 2);
        -- As rows from before the upgrade.
        UPDATE transactional_inbox_dead_letter SET error_kind = NULL WHERE id % 2 = 0
        """);

    assertThat(rows("failures", "name", "count", "holds_back", "repairs"))
        .containsExactlyInAnyOrder(
            "mail 1 0 inbox-replay, inbox-discard",
            "mail 1 0 inbox-replay, inbox-discard",
            "ledger 200 108 inbox-replay, inbox-discard",
            "ledger 3 0 inbox-replay, inbox-discard",
            "mail 2 0 inbox-replay, inbox-discard",
            "mail 1 0 call-answer, call-never-made, inbox-replay");
    List<String> groups = rows("failures", "group");
    String call =
        jdbc.queryForObject("SELECT group_id FROM twinbox_failure WHERE key = 'c'", String.class);
    assertThat(rows("failure-group --group=" + call, "idempotency_key")).containsExactly("c/2");
    assertThat(rows("inbox-discard --reason=why --ids=" + groups.get(1), "discarded"))
        .containsExactly("3");
    assertThat(rows("inbox-discard --reason=why --ids=" + groups.get(2), "discarded"))
        .containsExactly("0");
  }

  @Test
  void theAdviceForFailingMessagesHasACommandThatReplaysThem() {
    jdbc.execute(
        """
        DELETE FROM transactional_inbox_dead_letter WHERE id > 3;
        UPDATE transactional_inbox_dead_letter SET consumer = 'mail', failures = 1, due_at = now() + interval '1 minute'
        """);
    run("inbox-replay", "--consumer=mail", "--reason=why");
    assertThat(err.toString()).contains("Without --ids", "run failures");

    run("failures");
    String command = err.toString().replaceFirst("(?s).*(inbox-replay .* --yes).*", "$1");

    assertThat(run(command.split(" "))).isZero();
    assertThat(out.toString()).contains("3 messages will be tried again.");
  }

  @Test
  void theOverviewExplainsWhyAPausedConsumerIsAlsoRunning() throws IOException {
    jdbc.execute("INSERT INTO transactional_inbox_consumer VALUES ('ledger', 'a', now())");
    assertThat(rows("overview", "state", "detail")).contains("running null");

    repair("pause --part=consume");

    assertThat(rows("overview", "state", "detail"))
        .anyMatch(row -> row.startsWith("running A pause"));
  }

  @Test
  void theDeadLetterListFitsTheTerminalWidthAndSaysWhenRowsAreOmitted() {
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET reason = reason || E'\\x1b[2J' WHERE id = 1");

    assertThat(run("inbox-dead")).isZero();

    assertThat(out.toString().lines()).allMatch(line -> line.length() <= Lines.WIDTH);
    assertThat(out.toString().replaceAll("\\s+", " "))
        .contains("which is the end of a long error", "last_error (the 2 rows above): handle")
        .doesNotContain("\u001b");
    assertThat(err.toString()).contains("100 of 203", "--limit=203");
  }

  @Test
  void aRepairAcceptsAnEventIdAnEventKeyAMessageKeyOrAStoredMessagesId() throws IOException {
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET idempotency_key = 'own/key' WHERE id = 7");

    for (String id : List.of("stored:7", "own/key", "E-7", id(7), id(7).toUpperCase(Locale.ROOT))) {
      assertThat(rows("inbox-replay --reason=why --ids=" + id, "requested")).containsExactly("1");
      assertThat(rows("inbox-discard --reason=why --ids=" + id, "discarded")).containsExactly("1");
    }
    assertThat(rows("outbox-republish --reason=why --ids=E-7," + id(8), "republished"))
        .containsExactly("2");
    assertThat(rows("erase --reason=why --ids=E-9", "id", "result"))
        .containsExactly(id(9) + " erased");
    for (String nothing : List.of(",", "E-999", UUID.randomUUID().toString())) {
      assertThat(rows("inbox-replay --reason=why --ids=" + nothing, "requested"))
          .containsExactly("0");
    }
    // Each consumer has its own copy of an event, so discarding one requires naming the consumer.
    settings.put("twinbox.consumer", "");
    assertThat(rows("inbox-discard --reason=why --ids=" + id(7), "discarded")).containsExactly("0");
  }

  @Test
  void aReplaySkipsTheBackoffOfAFailingMessageOnlyIfItsIdIsGiven() throws IOException {
    jdbc.execute(
        """
        UPDATE transactional_inbox_dead_letter SET failures = 1, due_at = now() + interval '5 minutes' WHERE id <= 2;
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, running)
        SELECT consumer, idempotency_key, ARRAY[now()] FROM transactional_inbox_dead_letter WHERE id = 2
        """);

    assertThat(rows("inbox-replay --reason=why", "requested")).containsExactly("201");
    assertThat(rows("inbox-replay --reason=why --ids=stored:1,stored:2", "requested"))
        .containsExactly("1");
    assertThat(out.toString()).contains("Skipped E-2 (stored:2): its call is in flight");
  }

  @Test
  void theOutcomeOfAReplayCanBeAwaited() throws Exception {
    assertThat(run("inbox-replay", "--ids=stored:1", "--reason=why", "--yes", "--wait=0"))
        .isEqualTo(4);
    assertThat(err.toString()).contains("outcome --repair=1");

    CompletableFuture<Integer> exit =
        CompletableFuture.supplyAsync(() ->
            run("inbox-replay", "--ids=stored:2,stored:3", "--reason=why", "--yes", "--wait"));
    eventually().until(() -> count("inbox_dead WHERE replay") == 3);
    jdbc.execute(
        """
        DELETE FROM transactional_inbox_dead_letter WHERE id <= 2;
        UPDATE transactional_inbox_dead_letter SET replay = false, reason = 'still bad', last_dead_at = now() WHERE id = 3
        """);

    assertThat(exit.get()).isEqualTo(1);
    assertThat(out.toString().replaceAll(" +", " "))
        .contains("applied 1\n", "failed again 1 still bad\n");
    assertThat(rows("outcome --repair=1", "outcome", "count")).containsExactly("applied 1");
    // Searching the audit trail by event key must still find the replay, although the replayed
    // message has since been applied and deleted.
    assertThat(rows("audit --ids=E-1", "repair", "name")).containsExactly("1 ledger");

    // A wait for a lock must not count as a failure.
    jdbc.execute(
        """
        UPDATE transactional_inbox_dead_letter
        SET failures = 1, due_at = now() + interval '2 seconds', waited_at = last_dead_at
        WHERE id = 3
        """);
    assertThat(rows("outcome --repair=2", "outcome")).containsExactly("applied", "pending");
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET reason = 'bad', last_dead_at = now()");
    assertThat(rows("outcome --repair=2", "outcome")).containsExactly("applied", "failed again");
  }

  @Test
  void theTimeThatAMessageWasHeldBackDoesNotCountAsTimeSpentFailing() {
    jdbc.execute(
        """
        UPDATE transactional_inbox_dead_letter SET stuck_since = now() - interval '1 day', due_at = now() WHERE id = 204;
        UPDATE transactional_inbox_dead_letter SET failures = 1, reason = 'new', last_dead_at = now() WHERE id = 204
        """);

    assertThat(count("twinbox_failure WHERE error = 'new' AND first_at = last_at")).isOne();
  }

  @Test
  void searchingForAnOrderingKeyListsItsEventsInOrderForEachConsumer() throws IOException {
    jdbc.update("INSERT INTO transactional_inbox VALUES ('mail', ?), ('mail', 'evt_1')", id(182));

    assertThat(rows("search --for=O-182", "event", "consumer", "state", "waits_for"))
        .containsExactly(
            id(182) + " ledger dead null",
            id(182) + " mail applied null",
            id(290) + " ledger held back " + id(182),
            id(290) + " mail not received null");
    run("search", "--for=E-290");
    assertThat(out.toString()).containsPattern("held back +E-182 ");
    for (String id : List.of("E-182", "stored:182", id(182))) {
      assertThat(rows("search --for=" + id, "event")).containsExactly(id(182), id(182));
    }
    assertThat(rows("search --for=evt_1", "consumer", "state")).containsExactly("mail applied");
    assertThat(rows("search --for=O-999")).isEmpty();
  }

  @Test
  void theOverviewShowsWhereEventsAreStuck() throws IOException {
    UUID dead = put("too large", "{}", "O-900");
    put("later", "{}", "O-900");
    jdbc.execute(
        """
        UPDATE pubsub_outbox_queue SET due_at = 'infinity', attempts = 20, last_error = 'too large' WHERE seq = 312;
        UPDATE pubsub_outbox_done SET done_at = now() - interval '5 minutes';
        INSERT INTO transactional_inbox_consumer VALUES ('ledger', 'a', now()), ('mail', 'b', now() - interval '1 hour');
        UPDATE transactional_inbox_consumer SET began_at = now() - interval '1 day'
        """);
    repair("inbox-discard --ids=stored:1");

    assertThat(rows("overview", "step", "name", "state", "count", "health"))
        .containsExactly(
            "outbox orders dead 1 needs repair",
            "outbox orders waiting 1 ok",
            "Pub/Sub mail not received 311 delayed",
            "inbox ledger dead 202 needs repair",
            "inbox ledger held back 108 delayed",
            "inbox ledger running null ok",
            "inbox mail not running null delayed");
    assertThat(rows("per-minute", "what", "name", "events"))
        .hasSize(90)
        .filteredOn(row -> !row.endsWith(" 0"))
        .containsExactly("published orders 311");
    repair("erase --ids=stored:2");
    assertThat(rows("per-minute", "what", "events"))
        .filteredOn(row -> row.startsWith("applied"))
        .containsOnly("applied 0");
    assertThat(rows("audit --ids=stored:2", "action")).containsExactly("erase");
    assertThat(rows("search --for=O-900", "state", "waits_for"))
        .containsOnly("dead in the outbox null", "waiting in the outbox " + dead);
    assertThat(rows("reconcile --from=2000-01-01", "state", "events"))
        .contains("held back by a dead event 1");
    assertThat(rows("failures", "part", "count", "holds_back")).endsWith("outbox 1 1");
    repair("outbox-replay --ids=" + rows("failures", "group").get(2));
    assertThat(rows("outcome --repair=3", "outcome")).containsExactly("pending");
  }

  @Test
  void aStateHasOneNameInTextButKeepsItsValueInJsonAndInAUsersOperation() throws Exception {
    UUID id = put("new", "{}", "O-900");

    for (String command :
        List.of(
            "status",
            "overview",
            "event --ids=" + id,
            "search --for=" + id,
            "reconcile --from=2000-01-01")) {
      run(command.split(" "));
      assertThat(out.toString()).as(command).contains("unpublished");
      assertThat(rows(command, "state"))
          .as(command)
          .containsAnyOf("due", "waiting", "waiting in the outbox", "queued")
          .doesNotContain("unpublished");
    }

    topicFile("status.operation.sql", "-- Lists invoices.\nSELECT 'due' AS state");
    run("status");
    assertThat(out.toString().lines()).containsExactly("state", "due");
  }

  @Test
  void textTellsDeadLettersFromDeadEventsButJsonCallsBothDead() throws Exception {
    put("too large");
    jdbc.execute(
        "UPDATE pubsub_outbox_queue SET due_at = 'infinity', attempts = 1, last_error = 'large'");

    for (String command : List.of("status", "overview", "failures")) {
      run(command);
      assertThat(out.toString()).contains("  dead letter ", "  dead event ");
      assertThat(rows(command, "state")).contains("dead").noneMatch(s -> s.startsWith("dead "));
    }
  }

  @Test
  void reconcileShowsAReplayedMessageAsStoredInTextAndAsInFlightInJson() throws Exception {
    repair("inbox-replay --ids=" + id(182));

    run("reconcile", "--from=2000-01-01");
    assertThat(out.toString()).contains(" 1  stored").doesNotContain("not received");
    assertThat(rows("reconcile --from=2000-01-01", "state", "events")).contains("in flight 1");
    assertThat(out.toString()).doesNotContain("\"stored\"");
  }

  @Test
  void theReconcileCommandReportsEventsThatAreBlockedByADeadLetter() {
    assertThat(run("reconcile", "--from=2000-01-01")).isEqualTo(1);

    assertThat(out.toString())
        .contains("108  held back by a dead letter", "and 98 more", "and 193 more")
        .doesNotContain("not final");
    assertThat(out.toString().lines()).allMatch(line -> line.length() <= Lines.WIDTH);
  }

  @Test
  void aMessageDiscardedAfterItsExternalCallWasAttemptedIsCountedSeparatelyInReports()
      throws IOException {
    jdbc.update(
        "INSERT INTO transactional_inbox_call (consumer, idempotency_key) VALUES ('ledger', ?)",
        id(1));
    repair("inbox-discard --ids=stored:1,stored:2");

    assertThat(rows("status", "state", "count")).contains("discarded after a call 1");
    assertThat(rows("reconcile --from=2000-01-01", "state", "events"))
        .contains("discarded 1", "discarded after a call 1");
    assertThat(rows("inbox-discarded", "id", "call_state")).containsExactly("1 unknown", "2 null");
  }

  @Test
  void republishingReportsHowManyOfTheEventsAConsumerHasAlreadyApplied() {
    jdbc.update("INSERT INTO transactional_inbox VALUES ('mail', ?), ('mail', ?)", id(1), id(2));

    assertThat(repair("outbox-republish --ids=E-1,E-2,E-3")).contains("already_applied\n3 3 2");
    assertThat(err.toString()).contains("The consumer mail will ignore 2 of them");
  }

  @Test
  void theRehearseCommandFirstPrintsHowManyDeadLettersTheEditedHandlerWouldApply()
      throws IOException {
    jdbc.execute("ALTER TABLE effect ADD CHECK (what !~ '^event [123]$')");
    topicFile("topic.properties", "topic.name=orders\ntwinbox.consumer=ledger");
    Path edited = Files.createDirectory(topicDir.resolve("edited"));
    for (String name : List.of("topic.properties", "handle.camel.yaml", "post.sql")) {
      Files.copy(topicDir.resolve(name), edited.resolve(name));
    }
    topicFile("post.sql", "INSERT INTO effect VALUES (NULL)");

    assertThat(run("rehearse", edited.toString(), "--last=3")).isEqualTo(1);

    assertThat(out.toString())
        .startsWith("200 of 203 dead letters now pass\nStill rejected: 3, such as " + id(1))
        .endsWith("3 more events are no longer rejected\n6 of 6 events have a different effect\n");
    assertThat(effects()).isEmpty();
  }

  @Test
  void showingAPayloadMustBeEnabledAndIsAlwaysAudited() throws IOException {
    assertThat(run("payload", "--id=E-5", "--yes")).isEqualTo(1);
    assertThat(out).hasToString("");
    assertThat(err.toString()).contains("twinbox.operate.show-payloads");
    assertThat(count("twinbox_audit")).isZero();

    settings.put("twinbox.operate.show-payloads", "true");
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET payload = '\\xff00' WHERE id = 6");
    assertThat(rows("payload --id=E-5", "payload")).containsExactly("event 5");
    assertThat(rows("payload --id=stored:6", "payload")).containsExactly("\\xff00");
    assertThat(rows("audit", "action", "ids"))
        .containsExactly("payload " + id(6), "payload " + id(5));

    settings.putAll(Map.of("topic.name", "other", "twinbox.consumer", "stock"));
    assertThat(rows("payload --id=" + id(5))).isEmpty();
  }
}
