package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.Subscription;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests the command {@code inbox-history}, which gives a topic's past events to a new consumer. The
 * tests check for which of these events the consumer calls the payment provider. The command runs
 * as {@code twinbox_maintain}, and the outbox and inbox are in separate databases.
 */
@Tag("slow")
class HistoryCallsTest extends CommandTestBase {

  private static final String AS_MAINTAIN = "?options=-crole=twinbox_maintain";
  private static final String LONG_AGO = "2020-01-01T00:00:00Z";
  private static final String STOPPED = "2021-01-01T00:00:00Z";
  private static final String LATER = "2022-01-01T00:00:00Z";
  private static final String TAKE_OVER = "inbox-history --calls-from=" + STOPPED;

  private final LocalProvider provider = new LocalProvider(0);
  private TestBigQuery bigQuery;
  private String inboxUrl;
  private JdbcTemplate inbox;

  @BeforeEach
  void consumerWithACall() throws IOException {
    inboxUrl = createDatabase();
    inbox = new JdbcTemplate(dataSource(inboxUrl));
    jdbc.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
    for (JdbcTemplate database : List.of(jdbc, inbox)) {
      database.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    }
    settings.put("twinbox.consumer", "ledger");
    settings.put("twinbox.source", "orders-source");
    settings.put("spring.datasource.url", databaseUrl + AS_MAINTAIN);
    settings.put("twinbox.reconcile.inbox.url", inboxUrl + AS_MAINTAIN);
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);
    topicFile(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - to: "{{provider.url}}/charges"
        """);
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
    createTopicAndSubscription();
  }

  @AfterEach
  void close() {
    provider.close();
    if (bigQuery != null) {
      bigQuery.close();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void importingPastEventsAgainCanTurnTheirPendingExternalCallsOnOrOff(int charged) {
    IntStream.range(0, 20).forEach(n -> put("event " + n));
    dispatch();
    repair(charged == 0 ? TAKE_OVER : "inbox-history");
    String second = charged == 0 ? "inbox-history" : TAKE_OVER;

    String announced = dryRun(second);
    assertThat(waivers()).isEqualTo(charged);
    assertThat(repair(second))
        .isEqualTo(announced.replace("to store", "stored. Now start consume."))
        .contains(
            " %d will be applied without a call".formatted(20 - charged),
            " %d will be applied with a call".formatted(charged),
            " 0 stored");

    assertThat(consume(20)).hasSize(charged);
    assertThat(repair(TAKE_OVER))
        .contains(
            " 0 will be applied without",
            " 0 will be applied with a call",
            " 20 have been applied already");
    assertThat(waivers()).isZero();
  }

  @Test
  void rerunningTheHistoryCommandDoesNotSkipExternalCallsForNewEvents() {
    put("old");
    dispatch();
    repair("inbox-history");
    assertThat(consume(1)).isEmpty();
    put("backlog");
    dispatch();

    repair("inbox-history");

    assertThat(consume(2)).containsExactly("backlog");
  }

  @Test
  void importingPastEventsCanSkipExternalCallsEvenForUnpublishedEvents() {
    List<UUID> old = IntStream.range(0, 5).mapToObj(n -> put("old " + n)).toList();
    jdbc.update("UPDATE pubsub_outbox SET created_at = CAST(? AS timestamptz)", LONG_AGO);
    jdbc.update("UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE seq = 1");
    put("new");
    assertThat(dryRun("inbox-history"))
        .contains(" 6 are not published yet, and will be applied with a call");

    String[] report = {
      " 5 are not published yet, and will be applied without a call",
      " 1 are not published yet, and will be applied with a call"
    };
    assertThat(repair(TAKE_OVER)).contains(report);
    assertThat(repair("inbox-history")).contains(report);
    assertThat(dryRun("inbox-history --calls-from=" + LONG_AGO))
        .contains(" 6 are not published yet, and will be applied with a call");

    repair("outbox-replay --ids=" + old.get(0));
    dispatch();
    assertThat(consume(6)).containsExactly("new");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 25, 50})
  void sourceRowsFromBeforeTheCutoffTimeCauseNoCallEvenIfTheyAreEmittedLater(int produced)
      throws IOException {
    query(rows("old", produced, LONG_AGO));
    if (produced > 0) {
      produce();
      dispatch();
    }
    query(rows("old", 50, LONG_AGO), rows("new", 3, LATER));
    if (produced == 50) {
      produce();
      dispatch();
    }

    // --from selects events by when they were published. So it must include these events, although
    // the timestamps of their BigQuery rows are years older.
    String report = repair(TAKE_OVER + " --from=" + Instant.now().minus(Duration.ofDays(8)));
    assertThat(report).contains(" %d will be applied without a call".formatted(produced));
    assertThat(report)
        .contains(
            produced == 50
                ? " 3 will be applied with a call"
                : " %d are not published yet, and will be applied without a call\n 3 are not published yet, and will be applied with a call"
                    .formatted(50 - produced));

    produce();
    dispatch();
    assertThat(consume(53)).containsExactlyInAnyOrder("new 1", "new 2", "new 3");
  }

  @Test
  void theHistoryCommandSkipsTheExternalCallOfAnOldEventEvenIfItIsUnpublished() throws IOException {
    query(rows("old", 1, LONG_AGO));
    jdbc.execute("SELECT outbox_put('orders', 'old 1', '{}', NULL, 'old 1', 'orders-source')");

    assertThat(repair(TAKE_OVER)).contains(" 1 are not published yet, and will be applied without");
    assertThat(waivers()).isOne();
  }

  @Test
  void theHistoryImportFailsIfItCannotTellWhichEventsAreOldEnoughToSkipTheirCalls()
      throws IOException {
    assertThat(refusal(TAKE_OVER)).contains("has no events yet", "query.sql");

    put("from a service");
    jdbc.update(
        "INSERT INTO produce_watermark (topic_name, source, watermark) VALUES (?, 'orders-source', 'epoch')",
        TOPIC);
    assertThat(refusal(TAKE_OVER)).contains("produce may still read", "produce-set-watermark");
    repair("produce-set-watermark --value=" + Instant.now().minusSeconds(1));
    assertThat(dryRun(TAKE_OVER))
        .contains(" 1 are not published yet, and will be applied with a call");

    jdbc.execute("DELETE FROM produce_watermark");
    query(rows("old", 2, LONG_AGO));
    produce();
    Files.delete(topicDir.resolve("query.sql"));
    assertThat(refusal(TAKE_OVER)).contains("calls of 2 events", "their rows may be older");

    query(rows("old", 2, LONG_AGO));
    repair(TAKE_OVER);
    dispatch();
    assertThat(consume(3)).containsExactly("from a service");
  }

  @Test
  void importingPastEventsFailsIfItCannotTellWhichOnesStillNeedAnExternalCall() throws IOException {
    query(rows("changed", 1, LONG_AGO), rows("gone", 1, LONG_AGO), rows("twice", 1, LONG_AGO));
    produce();
    dispatch();
    query(
        "SELECT 'changed 1' AS event_key, 'other' AS payload, TIMESTAMP '%s' AS watermark"
            .formatted(LATER),
        rows("twice", 1, LATER),
        rows("twice", 1, LONG_AGO));

    String refusal = refusal(TAKE_OVER);
    assertThat(refusal).contains("calls of 2 events", "no longer returns their rows");

    String advice = refusal.replaceFirst("(?s).*(--calls-from=\\S+).*", "$1");
    assertThat(repair("inbox-history " + advice)).contains(" 3 will be applied without a call");
    assertThat(consume(3)).isEmpty();
  }

  @Test
  void theHistoryCommandRejectsUnpublishedOldEventsIfTheInboxIsKeyedByPubSubId() {
    settings.put("twinbox.consume.key", "message-id");
    put("old");
    jdbc.update("UPDATE pubsub_outbox SET created_at = CAST(? AS timestamptz)", LONG_AGO);
    put("new");
    assertThat(dryRun("inbox-history"))
        .contains(" 2 are not published yet, and will be applied with a call");
    assertThat(refusal(TAKE_OVER)).contains("1 events", "let produce and dispatch publish them");

    dispatch();
    repair(TAKE_OVER);
    assertThat(consume(2, "twinbox.consume.key=message-id")).containsExactly("new");
  }

  @Test
  void aConsumerRebuiltUnderANewNameDoesNotRepeatItsEarlierCalls() {
    put("charged once", "{}", "a");
    dispatch();
    repair(TAKE_OVER);
    assertThat(consume(1)).hasSize(1);
    assertThat(run("inbox-history", "--reason=again", "--yes")).isOne();
    assertThat(err.toString()).contains("begin again", "set --calls-from");

    inbox.execute("TRUNCATE effect");
    settings.put("twinbox.consumer", "second");
    repair("inbox-history --calls-from=" + Instant.now());
    pubSub.createSubscription(
        Subscription.newBuilder().setName(SUBSCRIPTION_PATH + "-2").setTopic(TOPIC_PATH).build());
    assertThat(consume(1, "twinbox.consumer=second", "subscription.name=" + SUBSCRIPTION + "-2"))
        .hasSize(1);
  }

  @Test
  void theCallsFromOptionRejectsATimeInTheFuture() {
    put("old");
    assertThat(refusal("inbox-history --calls-from=" + Instant.now().plusSeconds(600)))
        .contains("Stop the old system first");
  }

  @Test
  void anImportedOldEventCausesNoExternalCallEvenIfItHasRecentDuplicates() {
    settings.put("twinbox.consume.key", "payload.invoice");
    put("{\"invoice\": 1}");
    jdbc.update("UPDATE pubsub_outbox SET created_at = CAST(? AS timestamptz)", LONG_AGO);
    put("{\"invoice\": 1, \"again\": true}");
    put("{}");
    dispatch();
    put("{\"invoice\": 1, \"queued\": true}");

    for (int run = 0; run < 2; run++) {
      assertThat(repair(TAKE_OVER))
          .contains(
              " 1 will be applied without a call",
              " 0 will be applied with a call",
              " 1 are dead letters")
          .doesNotContain("not published yet");
    }
  }

  @Test
  void importingPastEventsDoesNotCancelTheExternalCallsOfMessagesInProgress() {
    List.of("held back", "attempted", "called", "untouched").forEach(this::put);
    dispatch();
    repair(TAKE_OVER);
    inbox.execute(
        """
        UPDATE transactional_inbox_dead_letter SET reason = 'Waits', due_at = NULL WHERE payload = 'held back';
        UPDATE transactional_inbox_dead_letter SET attempts = 1 WHERE payload = 'attempted';
        INSERT INTO transactional_inbox_call (consumer, idempotency_key)
        SELECT consumer, idempotency_key FROM transactional_inbox_dead_letter WHERE payload = 'called'
        """);

    assertThat(repair("inbox-history"))
        .contains(
            " 1 will be applied without a call",
            " 3 will be applied with a call",
            " 3 of these came from");
    assertThat(waivers()).isOne();
  }

  @Test
  void markingAnEventToSkipItsCallDoesNotMakeCommandsReportItAsDelivered() {
    UUID id = put("old");
    settings.remove("twinbox.reconcile.inbox.url");
    repair("inbox-history --calls-from=" + Instant.now());
    dispatch();
    jdbc.execute(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription, seen_at, began_at) VALUES ('ledger', 'orders-ledger', now() - interval '1 hour', now() - interval '1 day')");
    List<String> commands =
        List.of(
            "event --ids=" + id,
            "overview",
            "reconcile --final --from=" + LONG_AGO,
            "inbox-restore --restored --with-outbox --reason=x --backup=" + STOPPED);

    List<String> withWaiver = commands.stream().map(this::outputWithoutTimes).toList();
    assertThat(withWaiver.get(1)).contains("not received");
    assertThat(jdbc.update("DELETE FROM transactional_inbox_call WHERE waived")).isOne();

    assertThat(commands.stream().map(this::outputWithoutTimes)).isEqualTo(withWaiver);
  }

  private String outputWithoutTimes(String command) {
    run(command.split(" "));
    assertThat(out.toString()).as("%s", err).isNotEmpty();
    return out.toString().replaceAll("\\d\\d:\\d\\d:[\\d.]+", "");
  }

  private String dryRun(String command) {
    assertThat(run((command + " --reason=new").split(" "))).as("%s", err).isZero();
    return out.toString().replaceAll(" +", " ");
  }

  private String refusal(String command) {
    assertThat(run((command + " --reason=new --yes").split(" "))).as("%s", out).isNotZero();
    assertThat(waivers() + inInbox("transactional_inbox_dead_letter")).isZero();
    return err.toString();
  }

  private long waivers() {
    return inInbox("transactional_inbox_call WHERE waived");
  }

  private long inInbox(String table) {
    return poll(inbox, sql -> sql.queryForObject("SELECT count(*) FROM " + table, Long.class));
  }

  private static String rows(String name, int count, String watermark) {
    return """
    SELECT CONCAT('%1$s ', CAST(n AS STRING)) AS event_key, CONCAT('%1$s ', CAST(n AS STRING)) AS payload, TIMESTAMP '%3$s' AS watermark
    FROM UNNEST(GENERATE_ARRAY(1, %2$d)) AS n
    """
        .formatted(name, count, watermark);
  }

  private void query(String... rows) throws IOException {
    if (bigQuery == null) {
      bigQuery = TestBigQuery.start(PROJECT);
      settings.put("google.cloud.project", PROJECT);
      settings.put("bigquery.emulator.host", bigQuery.url());
    }
    topicFile(
        "query.sql",
        "SELECT * FROM (%s) WHERE watermark >= @since AND watermark < @until"
            .formatted(String.join(" UNION ALL ", rows)));
  }

  private void produce() {
    stop(start("produce", "bigquery.emulator.host=" + bigQuery.url()));
  }

  private void dispatch() {
    var dispatch = start("dispatch");
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    stop(dispatch);
  }

  private List<String> consume(int events, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(
        List.of(providerVariable() + "=" + provider.url(), "spring.datasource.url=" + inboxUrl));
    var consume = start("consume", all.toArray(String[]::new));
    eventually().until(() -> inInbox("effect") == events && backlog() == 0);
    stop(consume);
    inbox.execute("UPDATE transactional_inbox_consumer SET seen_at = now() - interval '1 minute'");
    assertThat(inInbox("transactional_inbox_call")).isZero();
    return provider.requests().stream().map(LocalProvider.Request::body).toList();
  }
}
