package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.SqlState;
import io.twinbox.operate.Repair;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests that a repair acts on what its listing or its dry run has shown, and on nothing else. */
@Tag("slow")
class DryRunsTest extends CommandTestBase {

  /** Each repair with its arguments, and what happens between its dry run and its commit. */
  private static final String OVERTAKEN =
      """
      accept-changed                                                 | SELECT outbox_put('orders', 'z', event_key => 'A-1007', source => 'shop')
      accept-name setting=twinbox.source used_by=orders value=new    | SELECT twinbox_accept_name('twinbox.source', 'orders', 'new', 'other')
      accept-refused                                                 | UPDATE twinbox_receive_status SET unusable = 2
      call-answer id=unknown answer=paid                             | UPDATE transactional_inbox_call SET key_number = 2
      call-never-made ids=unknown                                    | UPDATE transactional_inbox_call SET open_calls = 2
      call-repeat ids=refused                                        | UPDATE transactional_inbox_call SET key_number = 2
      call-resend id=answered refusal=no                             | UPDATE transactional_inbox_call SET answer = 'not again'
      call-same-account ids=moved                                    | UPDATE transactional_inbox_call SET key_number = 2
      call-start-over ids=partly                                     | UPDATE transactional_inbox_call SET key_number = 2
      erase ids=key:refused                                          | UPDATE transactional_inbox_call SET open_calls = 1
      inbox-assign-key key=new                                       | UPDATE transactional_inbox_dead_letter SET reason = 'Another error'
      inbox-discard ids=refused                                      | UPDATE transactional_inbox_call SET open_calls = 1
      inbox-replay ids=refused                                       | UPDATE transactional_inbox_dead_letter SET reason = 'Another error'
      outbox-discard ids=A-1007                                      | UPDATE pubsub_outbox_queue SET due_at = now()
      outbox-replay                                                  | UPDATE pubsub_outbox_queue SET due_at = now() + interval '1 day'
      outbox-republish ids=sent                                      | UPDATE pubsub_outbox_done SET message_id = NULL, discard_reason = 'wrong'
      pause                                                          | SELECT twinbox_pause('consume', 'ledger', 'INC-7')
      produce-allow events=5                                         | SELECT produce_allow('orders', 'shop', 1, 'other')
      produce-clear-rejects                                          | UPDATE produce_reject SET reason = 'no payload'
      produce-set-watermark value=2026-01-01                         | SELECT produce_set_watermark('orders', 'shop', '2025-01-01', 'other')
      reconcile-accept name=revenue                                  | SELECT find_difference('5000.01')
      request-run job=reconcile                                      | SELECT twinbox_pause('consume', 'ledger', 'other')
      resume part=dispatch                                           | SELECT twinbox_resume('dispatch', 'orders', 'a'), twinbox_pause('dispatch', 'orders', 'b')
      retire name=removed                                            | SELECT twinbox_pause('consume', 'removed', 'other')
      """;

  @BeforeEach
  void somethingForEveryRepair() {
    settings.put("twinbox.consumer", "ledger");
    settings.put("twinbox.source", "shop");
    jdbc.execute(SqlResources.read("repairs.sql"));
  }

  @Test
  void everyRepairLeavesAloneWhatHasChangedSinceItsDryRun() {
    Collection<SqlFile> files = SqlFile.readAll("operation", environment());
    assertThat(OVERTAKEN.lines().map(line -> line.split(" ", 2)[0]))
        .containsExactlyInAnyOrderElementsOf(
            files.stream()
                .filter(SqlFile::isRepair)
                .map(SqlFile::name)
                .filter(name -> !name.equals("payload"))
                .toList());
    SoftAssertions all = new SoftAssertions();
    for (String line : OVERTAKEN.lines().toList()) {
      jdbc = new JdbcTemplate(dataSource(createDatabase()));
      jdbc.execute(SqlResources.read("repairs.sql"));
      all.assertThatCode(() -> overtake(files, line.split(" *\\| ", 2)))
          .as(line)
          .doesNotThrowAnyException();
    }
    all.assertAll();
  }

  private void overtake(Collection<SqlFile> files, String[] line) throws IOException {
    List<String> words = List.of(line[0].split(" ", -1));
    Map<String, String> arguments = new HashMap<>(Map.of("reason", "INC-7", "dry run", ""));
    words.stream()
        .skip(1)
        .map(word -> word.split("=", 2))
        .forEach(pair -> arguments.put(pair[0], pair[1]));
    SqlFile file = SqlFile.named(words.getFirst(), files);
    SqlOperations console = new SqlOperations(jdbc.getDataSource(), environment());
    Repair shown = console.run(file, arguments, "kim", false).repair();
    assertThat(shown).as("The dry run").isNotNull();
    arguments.put("dry run", new ObjectMapper().writeValueAsString(shown));
    jdbc.execute(line[1]);

    Throwable refusal = catchThrowable(() -> console.run(file, arguments, "kim", true));

    assertThat(refusal == null || SqlState.isRaised(refusal)).as("%s", refusal).isTrue();
    assertThat(count("twinbox_audit WHERE who LIKE '%/kim'")).isZero();
  }

  @Test
  void aCommandCommitsOnlyTheDifferenceThatItsDryRunHasShown() throws IOException {
    useMaintainRole();
    run("reconcile-accept", "--name=revenue", "--reason=why");
    assertThat(err.toString()).contains("C-1 total 0 in BigQuery, 0.01 in PostgreSQL");
    jdbc.execute("SELECT find_difference('5000.01')");

    assertThat(commit("reconcile-accept --name=revenue")).isOne();
    assertThat(count("reconcile_result WHERE accepted_at IS NOT NULL")).isZero();

    run("reconcile-accept", "--name=revenue", "--reason=why");
    assertThat(err.toString()).contains("5000.01");
    repair("reconcile-accept --name=revenue");
    assertThat(count("reconcile_open")).isZero();
  }

  @Test
  void aCommitFailsIfItsDryRunWasEmptyOrHasNothingLeftToDo() {
    String change = "SELECT outbox_put('orders', 'z', event_key => ?, source => 'shop')";
    run("accept-changed", "--reason=why");
    repair("accept-changed --ids=A-1007");
    jdbc.queryForList(change, "sent");
    assertThat(commit("accept-changed")).isOne();

    run("accept-changed", "--reason=why");
    repair("accept-changed");
    run("accept-changed", "--reason=why");
    jdbc.queryForList(change, "A-1007");
    settings.put("twinbox.consumer", "");
    assertThat(commit("accept-changed")).isOne();
    assertThat(count("produce_changed WHERE accepted_hash IS DISTINCT FROM payload_hash")).isOne();
  }

  @Test
  void aMisspelledKeyWithACommaIsNotErasedInParts() {
    assertThat(run("erase", "--ids=Doe, Jnae", "--reason=why", "--yes")).isOne();
    assertThat(err.toString()).contains("ambiguous");
    assertThat(count("twinbox_audit WHERE action = 'erase'")).isZero();
  }

  @Test
  void oneCrashDoesNotMakeADeadLetterOfAMessageThatHasNeverFailed() {
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET failures = 0, due_at = now() WHERE id = 2");

    assertThat(jdbc.queryForList("SELECT id FROM inbox_take('ledger', 1, 10)", Long.class))
        .containsExactly(2L);
  }

  @Test
  void aCommandLeavesACallAloneThatHasAnotherKeyThanInItsDryRun() {
    run("call-never-made", "--ids=unknown", "--reason=why");
    assertThat(err.toString()).contains("Look up the idempotency key unknown at");
    jdbc.execute("UPDATE transactional_inbox_call SET key_number = 2");

    assertThat(commit("call-never-made --ids=unknown")).isOne();
    assertThat(commit("call-never-made --ids=unknown")).as("a script's retry").isOne();

    run("call-never-made", "--ids=unknown", "--reason=why");
    assertThat(err.toString()).contains("Look up the idempotency key unknown/2 at");
  }

  private void fail(String key, String dueAt, String error) {
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, failures, due_at, ordering_key)
        VALUES ('ledger', ?, 'm', '', '{}', ?, 1, 1, CAST(? AS timestamptz), ?)
        """,
        key,
        error,
        dueAt,
        "customer of " + key);
  }

  private String largestGroup() throws IOException {
    return rows("failures", "group").getFirst();
  }

  @ParameterizedTest
  @ValueSource(strings = {"infinity", "2999-01-01"})
  void aGroupsIdSelectsNoFailureThatCameAfterItsListing(String dueAt) throws IOException {
    List.of("a", "b", "c").forEach(key -> fail(key, dueAt, "No account"));
    String group = largestGroup();
    fail("later", dueAt, "No account");
    repair("inbox-discard --ids=a");

    assertThat(rows("failure-group --group=" + group, "key")).containsExactly("b", "c");
    repair("inbox-discard --ids=" + group);
    assertThat(err.toString()).contains("1 of the listed failures");
    repair("inbox-discard --ids=" + group);

    assertThat(
            jdbc.queryForList(
                "SELECT key FROM inbox_message WHERE state = 'discarded'", String.class))
        .containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void aGroupsIdDoesNotSelectAMessageThatWasStillHeldBackAtItsListing() throws IOException {
    List.of("a", "held", "b", "c").forEach(key -> fail(key, "2999-01-01", "No account"));
    String setFailures =
        "UPDATE transactional_inbox_dead_letter SET failures = ?, reason = reason WHERE idempotency_key = 'held'";
    jdbc.update(setFailures, 0);
    String group = largestGroup();
    repair("inbox-discard --ids=a");
    jdbc.update(setFailures, 1);

    assertThat(rows("failure-group --group=" + group, "key")).containsExactly("b", "c");
  }

  @Test
  void aGroupThatAnOlderMessageHasJoinedIsRefused() throws IOException {
    fail("older", "2999-01-01", "Timeout");
    List.of("a", "b", "c").forEach(key -> fail(key, "2999-01-01", "No account"));
    String group = largestGroup();
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET reason = 'No account' WHERE reason = 'Timeout'");

    assertThat(commit("inbox-discard --ids=" + group)).isNotZero();
    assertThat(err.toString()).contains("has new members");
  }

  @Test
  void aLongErrorFallsIntoOneGroupWhateverTheLengthOfItsNumbers() throws IOException {
    for (String id : List.of("7", "7000", "7000000")) {
      fail(id, "infinity", "Invoice " + id + " is wrong. ".repeat(50));
    }

    assertThat(rows("failures", "count").getFirst()).isEqualTo("3");
  }

  @Test
  void resumeEndsOnlyThePauseThatIsMeant() throws IOException {
    run("pause", "--part=dispatch", "--reason=deploy 17", "--yes");

    assertThat(commit("resume --part=dispatch")).isNotZero();
    assertThat(err.toString()).contains("'INC-1' by", "'deploy 17' by", "--pause");
    assertThat(commit("resume --part=dispatch --pause=deplyo")).isNotZero();
    for (int repeat = 0; repeat < 2; repeat++) {
      assertThat(run("resume", "--part=dispatch", "--pause=deploy 17", "--reason=done", "--yes"))
          .isZero();
      assertThat(err.toString()).contains("orders stays paused: 'INC-1'");
    }
    assertThat(rows("pauses", "reason")).containsExactly("INC-1");

    repair("resume --part=dispatch");
    assertThat(rows("pauses")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"erase", "outbox-discard"})
  void anUnknownKeyWithACommaDoesNotSelectTheEventOfItsFirstPart(String command) {
    assertThat(commit(command + " --ids=A-1007,30")).isNotZero();

    assertThat(err.toString()).contains("ambiguous");
    assertThat(count("pubsub_outbox_queue")).isOne();
  }

  @Test
  void aMessageThatAnotherOperatorHasSettledSaysWhoHowAndWhy() {
    repair("call-answer --id=stored:1 --answer=paid");
    jdbc.execute("DELETE FROM transactional_inbox_dead_letter WHERE id = 1");

    commit("call-never-made --ids=stored:1");

    assertThat(err.toString())
        .containsPattern("applied, after repair \\d+ \\(call-answer, by postgres/.*: INC-7\\)");
  }

  private List<Object> inConsole(String operation, String column, Map<String, String> arguments) {
    Map<String, String> all = new HashMap<>(arguments);
    all.put(SqlOperations.FOR_PEOPLE, "");
    SqlFile file = SqlFile.named(operation, SqlFile.readAll("operation", environment()));
    return new SqlOperations(jdbc.getDataSource(), environment())
        .run(file, all, "kim", false).rows().stream().map(row -> row.get(column)).toList();
  }

  @Test
  void theAuditTrailIsSearchedLikeEventsAndWithinOneEventsRepairs() {
    jdbc.execute(
        "SELECT outbox_put('orders', 'x', event_key => 'FX-1/issued', source => 'shop'); UPDATE pubsub_outbox_queue SET due_at = 'infinity'");
    repair("outbox-replay --ids=FX-1/issued");
    repair("outbox-discard --ids=A-1007");

    assertThat(inConsole("audit", "action", Map.of("page_search", "FX-1")))
        .containsExactly("outbox_replay");
    assertThat(inConsole("audit", "action", Map.of("ids", "FX-1/issued", "page_search", "discard")))
        .isEmpty();
    assertThat(inConsole("audit", "action", Map.of("ids", "A-1007", "page_search", "discard")))
        .containsExactly("outbox_discard");
  }

  @Test
  void anIdOrAnOrderingKeyFindsAnEventOfAnotherTopic() {
    String id =
        jdbc.queryForObject(
            "SELECT outbox_put('payouts', 'x', event_key => 'P-1', ordering_key => 'ann')",
            String.class);

    for (String link : List.of(id, "ann")) {
      assertThat(inConsole("search", "name", Map.of("for", link))).as(link).hasSize(1);
    }
  }

  @Test
  void aHeldBackMessageLeadsToTheFailureInItsWay() {
    fail("first", "infinity", "No account");
    fail("INV-9", null, "Waits");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET ordering_key = 'ann' WHERE ordering_key IS NOT NULL");

    assertThat(inConsole("failures", "error", Map.of("page_search", "INV-9")))
        .containsExactly("No account");
  }

  @Test
  void aRowShowsItsKeyEvenIfOnlyItsIdWouldSelectIt() {
    jdbc.execute(
        "SELECT outbox_put('orders', payload, event_key => key, source => 'shop') FROM unnest(ARRAY['Smith', 'Smith, John 2027']) AS key, unnest(ARRAY['x', 'y']) AS payload");

    assertThat(inConsole("changed-rows", "title", Map.of())).contains("Smith, John 2027");
  }
}
