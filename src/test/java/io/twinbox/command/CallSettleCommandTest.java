package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the command {@code call-settle}. After a database restore, it reads a CSV export from the
 * external service to find out which calls were already made. Each test starts with one message,
 * with the key "first", that was applied a day before the backup.
 */
@Tag("slow")
class CallSettleCommandTest extends HeldDatabaseTestBase {

  @Test
  void theCallSettleCommandAcceptsACsvFileSavedByASpreadsheet() throws IOException {
    List<String> keys = List.of(emit("a"), emit("b"), emit("c"), emit("d"), emit("e"));
    repair("restore");
    String file =
        "\uFEFF%s,\"{\"\"id\"\": 1}\"\r\n %s/2-refund ,\r\n%s,one\r\n%3$s/2,two\r\nfirst,applied\r\n"
            .formatted(keys.toArray());

    assertThat(settle("--others=waive --ids=d", file)).as("%s", err).isZero();
    assertThat(settle("--others=make --suffix=-refund", file)).isOne();

    assertThat(out.toString()).contains("several rows");
    assertThat(calls()).containsExactly("a {\"id\": 1}", "b ", "c recent", "d waived", "e settled");
  }

  @Test
  void noCallIsMadeIfTheProvidersExportIsMalformedOrHasUnknownIdempotencyKeys() throws IOException {
    String key = emit("a");
    repair("restore");

    assertThat(settle("--others=make", key + " paid\n")).isEqualTo(2);
    assertThat(settle("--others=make", "paid," + key + "\n")).isOne();
    assertThat(out.toString()).contains("does not know").doesNotContain("make-all");
    assertThat(calls()).containsExactly("a recent");

    assertThat(settle("--others=make", "Idempotency key,response\nfirst,paid")).isZero();
    assertThat(calls()).containsExactly("a settled");
    // Simulate a call that starts after the CSV export was made. The export cannot list it, so
    // running `call-settle` again must leave it alone.
    jdbc.execute("UPDATE transactional_inbox_call SET open_calls = 1");
    settle("--others=make", "");
    assertThat(out.toString()).contains("No call is in doubt");
  }

  @Test
  void theCallSettleCommandMakesNoCallsIfTheProvidersCsvLooksIncomplete() throws IOException {
    String older = emit("older");
    String newer = emit("newer");
    emit("never made");
    Instant advised =
        Instant.parse(repair("restore").replaceFirst("(?s).*at the service since (\\S+).*", "$1"));
    jdbc.execute("INSERT INTO transactional_inbox VALUES ('charges', 'since-the-restore')");

    for (String file : List.of("", "key,response\n", "since-the-restore,3\n" + newer + ",2\n")) {
      assertThat(settle("--others=make", file)).isOne();
      assertThat(out.toString()).contains("may be incomplete").doesNotContain("make-all");
    }
    assertThat(calls()).containsExactly("older recent", "newer 2", "never made recent");

    assertThat(
            count(
                "transactional_inbox WHERE idempotency_key = 'first' AND created_at > '%s'"
                    .formatted(advised)))
        .isOne();
    assertThat(settle("--others=make", older + ",1\nfirst,0\n")).isZero();
    assertThat(calls()).containsExactly("older 1", "newer 2", "never made settled");
  }

  @Test
  void theCallSettleCommandRejectsACsvThatDoesNotReachBackToTheOldestPendingCall()
      throws IOException {
    jdbc.update(
        """
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, called_at) SELECT 'charges', ?, active_at + '2 seconds' FROM twinbox_database;
        INSERT INTO transactional_inbox SELECT 'charges', 'second-' || n, active_at + n * interval '1 second' FROM twinbox_database, unnest(ARRAY[1, 3]) AS n
        """,
        emit("open"));
    repair("restore");

    assertThat(settle("--others=make", "second-3,paid")).isOne();
    assertThat(settle("--others=make", "second-1,paid")).isZero();
  }

  @Test
  void theCallSettleCommandValidatesACsvExportEvenIfTheOperatorSaysItIsComplete()
      throws IOException {
    emit("a");
    put("without a key");
    repair("restore");
    String options = "--others=make --complete-since=2020-01-01";

    settle("--others=make --complete-since=" + Instant.now().minusSeconds(1800), "");
    settle(options, "unknown,paid");
    InputStream original = System.in;
    try {
      System.setIn(InputStream.nullInputStream());
      assertThat(commit("call-settle --made=- " + options)).isEqualTo(2);
    } finally {
      System.setIn(original);
    }
    assertThat(calls()).containsExactly("a recent", "without a key unclear");

    settle(options, "");
    assertThat(calls()).containsExactly("a settled", "without a key unclear");
  }

  @Test
  void theCallSettleCommandDoesNotConfuseTheCallsOfTwoConsumers() throws IOException {
    List<String> keys = List.of(emit("a"), emit("b"));
    repair("restore");
    jdbc.execute(
        "UPDATE transactional_inbox_consumer SET key_suffix = '/payout', key_suffix_route = 'r', route_version = 'r'");
    String charges =
        "first/charge,ch_0\n%s/charge,ch_1\n%s/charge,ch_2\n".formatted(keys.toArray());

    for (String others : List.of("make --foreign=/charge", "make", "make-all", "waive")) {
      assertThat(settle("--others=" + others, charges)).isOne();
    }
    assertThat(out.toString()).contains("/charge", "--foreign");
    assertThat(calls()).containsExactly("a recent", "b recent");

    String both =
        charges + "other-topic/charge,ch_3\nfirst/payout,po_0\n" + keys.get(0) + "/2/payout,po_1\n";
    assertThat(settle("--others=make --foreign=/charge", both)).isZero();
    assertThat(calls()).containsExactly("a po_1", "b settled");
  }

  @Test
  void aCallWithTwoRequestsStaysUnresolvedIfTheProvidersExportListsOnlyTheFirst()
      throws IOException {
    Object[] keys = {emit("whole"), emit("half"), emit("none")};
    repair("restore");
    String file = "first/one,1\nfirst/two,2\n%s/one,1\n%1$s/two,2\n%2$s/one,1\n".formatted(keys);

    assertThat(settle("--others=make", file)).isOne();
    assertThat(settle("--others=make", file.replace("/one", ""))).isOne();
    assertThat(calls()).containsExactly("whole recent", "half recent", "none recent");

    assertThat(settle("--others=make --suffix=/t*", file)).isOne();
    assertThat(calls()).containsExactly("whole 2", "half recent", "none settled");
  }

  @Test
  void aDryRunPrintsHowManyCallsWouldBeMadeAndTheCommandForTheRealRun() throws IOException {
    emit("a");
    repair("restore");
    topicFile("export.csv", "first,paid");

    assertThat(run("call-settle", "--others=make", "--made=" + topicDir.resolve("export.csv")))
        .isZero();
    assertThat(out.toString()).contains("1  would be made");
    assertThat(calls()).containsExactly("a recent");

    String printed = err.toString().replaceFirst("(?s).*\\.jar ", "").strip();
    assertThat(run(printed.replace("NUMBER", "1").split(" "))).isZero();
    assertThat(calls()).containsExactly("a settled");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCallSettleCommandIgnoresACsvRowThatMayDescribeAnotherConsumersCall(
      boolean isInThisDatabase) throws IOException {
    Object[] keys = {emit("placed"), emit("refunded"), emit("by hand")};
    repair("restore");
    jdbc.execute(
        "UPDATE transactional_inbox_consumer SET key_suffix = '/refund', key_suffix_route = 'r', route_version = 'r'");
    assertThat(settle("--others=keep", keys[2] + ",re_0")).isZero();
    if (isInThisDatabase) {
      consumer("payments", TOPIC);
      jdbc.execute("UPDATE transactional_inbox_consumer SET repeat_call = '23 hours'");
    }
    String file =
        (isInThisDatabase ? "" : "first,ch_0\n") + "%s,ch_1\n%s/refund,re_1\n".formatted(keys);

    assertThat(settle("--others=make", file)).isOne();
    assertThat(out.toString()).contains("--foreign=none");
    assertThat(calls()).containsExactly("placed recent", "refunded re_1", "by hand re_0");

    assertThat(settle("--others=make --foreign=none --complete-since=2020-01-01", file)).isZero();
    assertThat(calls()).contains("placed settled");
  }

  @Test
  void anExportThatMayBeOnlyAFirstPageNeedsTheProvidersCount() throws IOException {
    String settled = emit("on the first page");
    emit("on the second page");
    repair("restore");
    String page = "first,0\n" + settled + ",1\n";
    settle("--others=keep", page);
    jdbc.update(
        "INSERT INTO transactional_inbox VALUES ('charges', ?), ('charges', 'since')", settled);
    String[] dryRun = {"call-settle", "--others=make", "--made=" + topicDir.resolve("export.csv")};

    run(dryRun);
    assertThat(err.toString()).contains("first page", "--count=NUMBER --yes");
    String command = String.join(" ", dryRun);
    assertThat(commit(command)).isEqualTo(2);
    assertThat(commit(command + " --count=3")).isEqualTo(2);
    assertThat(err.toString()).contains("3 calls", "2 rows");
    assertThat(calls()).contains("on the second page recent");

    topicFile("export.csv", page + "since,2");
    assertThat(run(dryRun)).isZero();
    assertThat(err.toString()).doesNotContain("first page", "--count");

    // The header is no call, and pages may overlap.
    topicFile("export.csv", "idempotency_key,response\nfirst,0\n" + page);
    repair(command + " --count=2");
    assertThat(calls()).contains("on the second page settled");
  }

  @Test
  void theCallSettleCommandAcceptsCsvRowsForEventsThatAreUnpublishedAfterARestore()
      throws IOException {
    String schedule =
        "SELECT outbox_schedule('orders', 'x', event_key => ?, due_at => now() + interval '1 day')";
    String scheduled = jdbc.queryForObject(schedule, String.class, "during the hold");
    emit("a");
    repair("restore");
    String unpublished =
        jdbc.queryForObject("SELECT outbox_put('orders', 'x', outbox_doubt(now()))", String.class);
    String looksNew = jdbc.queryForObject(schedule, String.class, "after the hold");
    String file = "first,0\n%s/charge,1\n%s,2\n".formatted(scheduled, unpublished);

    assertThat(settle("--others=make", file + looksNew + ",3")).isOne();
    assertThat(settle("--others=make", file)).as("%s%s", out, err).isZero();
    assertThat(calls()).containsExactly("a settled");
  }

  @Test
  void importingACorrectedExportReplacesAWrongProviderResponseFromAnEarlierImport()
      throws IOException {
    String key = emit("a");
    repair("restore");
    settle("--others=keep", key + ",wrong column");
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET replay = false, attempts = 10");

    settle("--others=make-all", "first,paid");
    assertThat(calls()).containsExactly("a wrong column");

    assertThat(settle("--others=keep", key + ",paid")).isZero();
    assertThat(calls()).containsExactly("a paid");
    assertThat(count("inbox_message WHERE replay")).isOne();
  }

  @Test
  void theCallSettleCommandRequiresConfirmationIfTheProviderSettingsHaveChanged()
      throws IOException {
    emit("a");
    jdbc.execute("UPDATE transactional_inbox_consumer SET settings_changed_at = now()");
    repair("restore");

    assertThat(settle("--others=make", "first,paid")).isOne();
    assertThat(out.toString()).contains("--complete-since");
    assertThat(calls()).containsExactly("a old");

    assertThat(settle("--others=make --complete-since=2020-01-01", "first,paid")).isZero();
    assertThat(calls()).containsExactly("a settled");
  }
}
