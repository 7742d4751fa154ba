package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.cli.Databases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs every repair against every state that a call to an external service can have. JMX and the
 * console run the same SQL files as the commands, so this test covers them too.
 */
class CallDecisionsTest extends HeldDatabaseTestBase {

  /**
   * The possible states of an external call. The columns are: the letter used in OUTCOMES, a name,
   * the number of attempts, and the SQL that sets up the state.
   */
  private static final List<String[]> STATES =
      table(
          """
          a | none                                   | 1 |
          b | none, untried                          | 0 |
          c | not carried out                        | 1 | open_calls = 0
          d | carried out                            | 1 | answer = 'refusal'
          e | carried out                            | 1 | answer = 'success', at_most_once = true
          f | carried out, several requests          | 1 | answer = 'refusal', partly_done = true
          g | carried out, in use                    | 1 | answer = 'refusal', running = ARRAY[now()]
          h | in flight                              | 1 | running = ARRAY[now()], doubt = 'recent', at_most_once = true
          i | unknown                                | 1 | doubt = 'settled'
          j | unknown, at most once                  | 1 | at_most_once = true
          k | unknown, partly done                   | 1 | partly_done = true
          l | unknown, partly done, at most once     | 1 | partly_done = true, at_most_once = true
          m | unknown, in doubt, recent              | 0 | doubt = 'recent'
          n | unknown, in doubt, recent, was failing | 1 | doubt = 'recent'
          o | unknown, in doubt                      | 1 | doubt = 'old', at_most_once = true
          p | unknown, in doubt, unclear             | 0 | doubt = 'unclear'
          q | unknown, in doubt, recent, partly done | 1 | doubt = 'recent', partly_done = true
          r | unknown, in doubt, partly done         | 1 | doubt = 'old', partly_done = true
          s | unknown, in doubt                      | 0 | doubt = 'unclear', waived = true
          t | unknown, settings changed              | 1 | settings_changed = true
          u | unknown, partly done, settings changed | 1 | settings_changed = true, partly_done = true
          """);

  /**
   * The expected effect of each repair (row) on each call state (column). A dot: skipped. R:
   * replayed. S: replayed, and no longer in doubt. A: given a response. K: made with a new
   * idempotency key. M: made with the same key. W: waived. D: discarded. C: continued with new
   * settings.
   */
  private static final List<String[]> OUTCOMES =
      table(
              """
              abcdefghijklmnopqrstu | way
              R.RRRRRRRRRR.......RR | inbox-replay
              R.RRRRRRRRRR.......RR | inbox-replay --error-like=422
              R.RRRRRRRRRR.......RR | inbox-replay --error-like=service
              R.RRRRRRRRRR.......RR | inbox-replay --error-like=%
              ..................... | inbox-replay --error-like=key
              .......R....SS..S.... | inbox-replay --error-like=call~is~recent
              .R.....R....SS..S.... | inbox-replay --error-like=Restored
              RRRRRRRRRRRR.......RR | inbox-replay --ids=IDS
              RRRRRRRRRRRR.......RR | SELECT inbox_replay(ARRAY[IDS], 'r')
              ..AAAAAAAAAAAAAAAAAAA | call-answer --id=EACH --answer=found
              ..AAAAAAAAAAAAAAAAAAA | SELECT call_answer(id, 'found', 'r') FROM unnest(ARRAY[IDS]) AS id
              ....A....A.A..A...... | SELECT call_answer_all(ARRAY[IDS], 'found', 'r')
              ..K.................. | call-repeat
              ..K.................. | SELECT call_repeat(ARRAY[IDS], false, 'r')
              ........KK..KKKK..WK. | call-never-made --ids=IDS
              ........KK..KKKK..WK. | SELECT call_repeat(ARRAY[IDS], true, 'r')
              ........KKKKKKKKKKWKK | call-start-over --ids=IDS
              ........KKKKKKKKKKWKK | SELECT call_start_over(ARRAY[IDS], 'r')
              ...K................. | call-resend --id=EACH --refusal=refus
              ..................... | call-resend --id=IDS --refusal=refus
              ...................CC | call-same-account --ids=IDS
              .......A....AAAAAAA.. | call-settle --made=DIR/all.csv
              ............MMM...W.. | call-settle --made=DIR/none.csv --count=1 --others=make
              ............MMMM..W.. | call-settle --made=DIR/none.csv --count=1 --others=make-all
              ............WWWW..W.. | call-settle --made=DIR/none.csv --others=waive
              .W................... | SELECT inbox_store_history('charges', jsonb_agg(to_jsonb(e)), 'r') FROM (SELECT key, message_id, '' AS payload, json '{}' AS attributes, true AS waived FROM inbox_message) AS e
              DDDDDDD.DDDDDDDDDDDDD | inbox-discard --ids=IDS
              """)
          .stream()
          .skip(1)
          .toList();

  private static final String READ_OUTCOMES =
      """
      SELECT string_agg(CASE
          WHEN discarded_at IS NOT NULL THEN 'D'
          WHEN to_jsonb(c) IS NOT DISTINCT FROM to_jsonb(old) THEN CASE WHEN replay THEN 'R' ELSE '.' END
          WHEN c.waived AND call_state = 'not carried out' THEN 'W'
          WHEN NOT replay THEN '!'
          WHEN to_jsonb(c) = to_jsonb(old) || '{"settings_changed": false}' THEN 'C'
          WHEN c.answer = 'found' THEN 'A'
          WHEN call_state = 'not carried out' AND NOT c.partly_done THEN CASE c.key_number WHEN 1 THEN 'M' ELSE 'K' END
          WHEN c.doubt = 'settled' AND c.key_number = 1 THEN 'S'
          ELSE '!'
        END, '' ORDER BY id)
      FROM transactional_inbox_call_state
      LEFT JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
      LEFT JOIN original_call AS old USING (consumer, idempotency_key)
      """;

  private static List<String[]> table(String text) {
    return text.lines().map(line -> line.split(" *\\| *", -1)).toList();
  }

  @BeforeEach
  void aDeadLetterInEachState() throws IOException {
    for (String[] state : STATES) {
      jdbc.update(
          """
          INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, due_at)
          VALUES ('charges', ?, '', '', '{}', '', CAST(? AS int), 'infinity')
          """,
          state[0],
          state[2]);
      if (!state[3].isEmpty()) {
        jdbc.update(
            "INSERT INTO transactional_inbox_call VALUES ('charges', ?); UPDATE transactional_inbox_call SET %s WHERE idempotency_key = ?"
                .formatted(state[3]),
            state[0],
            state[0]);
      }
    }
    jdbc.execute(
        """
        UPDATE transactional_inbox_dead_letter AS l
        SET reason = concat_ws('. Before that: ', (SELECT call_doubt_reason(doubt) FROM transactional_inbox_call WHERE idempotency_key = l.idempotency_key),
                               CASE WHEN attempts > 0 THEN 'The service answered 422' WHEN idempotency_key = 'b' THEN 'Restored. It has no event_key' END);
        CREATE TABLE original_call AS TABLE transactional_inbox_call
        """);
    topicFile("none.csv", "first,paid");
    topicFile(
        "all.csv",
        STATES.stream().map(state -> state[0] + ",found\n").collect(Collectors.joining()));
  }

  @Test
  @Tag("slow")
  void aRepairCommandChangesAnExternalCallOnlyIfTheCallsStateAllowsIt() {
    assertThat(jdbc.queryForList("SELECT state FROM inbox_call ORDER BY id", String.class))
        .isEqualTo(STATES.stream().map(state -> state[1]).toList())
        .containsAll(jdbc.queryForList("SELECT state FROM call_rule", String.class));

    assertThat(OUTCOMES)
        .allSatisfy(way -> assertThat(outcomes(way[1])).as(way[1]).isEqualTo(way[0]));

    // Every repair that Twinbox suggests for a call must be allowed in the call's state.
    for (Map<String, Object> offer :
        jdbc.queryForList(
            """
            SELECT CAST(id AS int), call.state, string_to_table(r.repairs, ', ') AS repair
            FROM inbox_call AS call, unnest(ARRAY['dead', 'failing']) AS message, twinbox_repairs('inbox', message, call.state, true) AS r
            """)) {
      assertThat(OUTCOMES)
          .as("%s", offer)
          .anyMatch(way ->
              way[1].matches(offer.get("repair") + "( --ids?=.*)?")
                  && way[0].charAt((int) offer.get("id") - 1) != '.');
    }
  }

  private String outcomes(String way) {
    List<String> ids = IntStream.rangeClosed(1, STATES.size()).mapToObj(Integer::toString).toList();
    String prefix = way.startsWith("SELECT") ? "" : "stored:";
    String command = way.replace("IDS", prefix + String.join("," + prefix, ids));
    if (way.startsWith("SELECT")) {
      jdbc.execute("BEGIN; SET LOCAL ROLE restorer; %s; COMMIT".formatted(command));
    } else {
      for (String id : way.contains("EACH") ? ids : List.of("")) {
        run(
            Stream.of((command + " --reason=r --yes").split(" "))
                .map(word ->
                    word.replace('~', ' ')
                        .replace("EACH", prefix + id)
                        .replace("DIR", topicDir.toString()))
                .toArray(String[]::new));
      }
    }
    String outcomes = jdbc.queryForObject(READ_OUTCOMES, String.class);
    jdbc.execute(
        """
        TRUNCATE twinbox_audit;
        UPDATE transactional_inbox_dead_letter SET replay = false, discarded_at = NULL;
        DELETE FROM transactional_inbox WHERE idempotency_key <> 'first';
        DELETE FROM transactional_inbox_call;
        INSERT INTO transactional_inbox_call TABLE original_call
        """);
    return outcomes;
  }

  @Test
  void theCallResendCommandKeepsTheIdempotencyKeyOfACallInProgress() throws Exception {
    try (Connection pod = jdbc.getDataSource().getConnection()) {
      pod.setAutoCommit(false);
      Databases.jdbc(pod)
          .getJdbcOperations()
          .execute("SELECT call_begin('charges', 'd', NULL, true, 'r', true, '1 hour')");
      CompletableFuture<Integer> repair =
          CompletableFuture.supplyAsync(() -> commit("call-resend --id=d --refusal=refusal"));
      eventually()
          .until(() ->
              count(
                      "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")
                  > 0);
      pod.commit();
      repair.join();
    }

    assertThat(count("transactional_inbox_call WHERE key_number > 1")).isZero();
  }

  @Test
  void onlyApprovedSqlFunctionsWriteToTheTableThatRecordsExternalCalls() throws IOException {
    String writes = "(?is).*(UPDATE|INTO|DELETE\\s+FROM)\\s+transactional_inbox_call.*";
    List<String> writers =
        new ArrayList<>(
            jdbc.queryForList(
                "SELECT proname FROM pg_proc WHERE pronamespace = to_regnamespace('public') AND concat(prosrc, pg_get_function_sqlbody(oid)) ~ ?",
                String.class,
                writes));
    try (Stream<Path> files = Files.walk(Path.of("sql"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.toString().matches("sql/(schema|functions/|call/|consume/).*")
            && Files.readString(file).matches(writes)) {
          writers.add(file.toString());
        }
      }
    }

    assertThat(writers)
        .as("A repair has to go through call_decide")
        .containsExactlyInAnyOrder(
            "call_decide",
            // These functions are not repairs, so they may bypass call_decide. They only record or
            // prevent an attempt to call the external service.
            "call_begin",
            "call_files_changed",
            "call_prevent",
            "call_settings_changed",
            // This function may change call records directly, because it only records that a
            // call may have been made before a database restore.
            "call_doubt",
            // These SQL functions need no safety check by call_decide. They only touch calls that
            // have never been attempted, or will not be attempted again.
            "inbox_store_history",
            "inbox_erase_message",
            "inbox_remove_content");
  }

  @Test
  void theManualListsTheRepairsThatEachCallStateAllows() throws IOException {
    assertThat(Files.readString(Path.of("docs/architecture.md")))
        .contains(
            jdbc.queryForObject(
                "SELECT string_agg(format('| %s | `%s` |', state, array_to_string(allows, '`, `')), E'\\n' ORDER BY caution) FROM call_rule",
                String.class));
  }

  @Test
  @Tag("slow")
  void theAuditTrailSaysWhichRepairGaveACallANewIdempotencyKey() throws IOException {
    repair("call-never-made --ids=i");
    repair("call-start-over --ids=k");
    repair("call-resend --id=d --refusal=refusal");

    assertThat(rows("audit", "action", "operation"))
        .containsExactly(
            "call_never_made call-resend",
            "call_never_made call-start-over",
            "call_never_made call-never-made");
  }
}
