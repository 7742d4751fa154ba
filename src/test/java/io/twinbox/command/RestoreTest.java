package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.Subscription;
import io.twinbox.database.Pause;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

/** Follows the procedure in docs/restore.md while the pods keep running. */
@Tag("slow")
class RestoreTest extends RestoreTestBase {

  @Test
  void aRestoreRepeatsNeitherAChargeNorTheMailThatTheChargeTriggers() throws Exception {
    List<String> mails = new CopyOnWriteArrayList<>();
    try (LocalProvider mailService = new LocalProvider(0)) {
      mailService.answerWith(request -> new Answer(mails.add(request.body()) ? 202 : 500, "sent"));
      startMailAfterCharges(mailService);
      emitAndApply(1);
      eventually().until(() -> mails.size() == 5 && count("transactional_inbox") == 10);
      backUp(databaseUrl);
      emitAndApply(2, 3);
      eventually().until(() -> mails.size() == 15 && count("transactional_inbox") == 30);

      restoreAndAwaitHold(databaseUrl);
      remembered.clear();
      emit(2);
      emit(3);
      emit(4);
      assertThat(repair("restore")).contains("15 dead letters", "--consumer=mail");
      repair("call-settle --others=make " + exportCharges());
      assertOnceAndInOrder(4);

      // The mail events got new ids after the restore, so match the sent mails by their content.
      eventually().until(() -> count("inbox_dead") == 15);
      settings.put("twinbox.consumer", "mail");
      assertThat(commit("call-settle --others=make " + export(Stream.empty()))).isOne();
      Stream<String> sent =
          jdbc
              .queryForList(
                  "SELECT idempotency_key AS key, convert_from(payload, 'UTF8') AS text FROM transactional_inbox_dead_letter")
              .stream()
              .filter(row -> mails.contains(row.get("text")))
              .map(row -> row.get("key") + ",sent");
      repair("call-settle --others=make-all " + export(sent));
      eventually().until(() -> count("transactional_inbox") == 40);
      assertThat(mails).containsExactlyInAnyOrderElementsOf(applied());

      // Events that are first emitted after the restore cannot be duplicates, so their mails are
      // sent without an operator's approval.
      emitAndApply(5);
      eventually().until(() -> mails.size() == 25);
    }
  }

  private void startMailAfterCharges(LocalProvider mailService) throws IOException {
    Path folder = Files.createDirectory(topicDir.resolve("mail"));
    for (String file : List.of("call.camel.yaml", "handle.camel.yaml")) {
      Files.copy(topicDir.resolve(file), folder.resolve(file));
    }
    Files.writeString(folder.resolve("post.sql"), "SELECT 1");
    topicFile(
        "post.sql",
        """
        INSERT INTO effect (what, response) VALUES (convert_from(:#${body}, 'UTF8'), :#${variable.response})
        RETURNING outbox_put('mails', what, '{}', left(what, 1), what)
        """);
    pubSub.createTopic(PROJECT, "mails");
    pubSub.createSubscription(
        Subscription.newBuilder()
            .setName("projects/promises/subscriptions/mails")
            .setTopic("projects/promises/topics/mails")
            .setEnableMessageOrdering(true)
            .build());
    startWithInboxIn(databaseUrl);
    start(
        "dispatch,consume",
        "topic.name=mails",
        "subscription.name=mails",
        "twinbox.consumer=mail",
        "twinbox.topic-dir=" + folder,
        "twinbox.consume.repeat-call=0s",
        "provider.url=" + mailService.url(),
        "local-run.stand-in=" + mailService.url());
  }

  @Test
  void anEventEmittedAgainWithANewIdAfterARestoreIsNotChargedTwice() throws Exception {
    startWithInboxIn(databaseUrl);
    emitAndApply(1);
    backUp(databaseUrl);
    String oldId = put("no key").toString();
    eventually().until(() -> applied().contains("no key") && backlog() == 0);

    restoreAndAwaitHold(databaseUrl);
    publish("no key", Map.of("outbox_id", oldId));
    String newId = put("no key").toString();
    repair("restore");
    eventually()
        .until(
            () -> count("inbox_dead") == 2 && backlog() == 0 && count("pubsub_outbox_queue") == 0);

    // The event was charged under oldId, and emitted again as newId after the restore. None of
    // these repairs may charge it a second time.
    repair("inbox-replay --ids=" + newId);
    eventually().until(() -> count("inbox_dead WHERE NOT replay") == 2);
    assertThat(commit("call-settle --others=make " + exportCharges())).isOne();
    assertThat(rows("failures", "advice"))
        .anyMatch(advice -> advice.contains("not been attempted"));
    repair("inbox-discard --ids=" + oldId);
    repair("call-answer --answer=x --id=" + newId);
    eventually().until(() -> applied().contains("no key"));
    assertThat(charges).hasSize(6);
  }

  @Test
  void aRestoredConsumerDatabaseRecoversItsLostEventsFromTheOutbox() throws Exception {
    // This route appends /charge to the idempotency key. Twinbox records that suffix, so the
    // operator does not have to pass it to call-settle with --suffix.
    topicFile(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}/charge"}
              - to: "{{provider.url}}/charges"
        """);
    startWithInboxIn(createDatabase());
    settings.put("twinbox.reconcile.inbox.url", inboxUrl);
    emitAndApply(1);
    backUp(inboxUrl);
    emitAndApply(2);

    restoreAndAwaitHold(inboxUrl);
    remembered.clear();
    emit(3);
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    assertThat(applied()).hasSize(5);
    repair("restore");
    emit(4);
    repair("call-settle --others=make " + exportCharges());

    assertOnceAndInOrder(4);
    assertThat(run("reconcile", "--from=" + backup, "--final")).as("%s", out).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void customersAreChargedExactlyOnceAfterRestoringABackupOlderThanTheConsumer(
      boolean repeatsHistory) throws Exception {
    inboxUrl = databaseUrl;
    inbox = jdbc;
    jdbc.execute("ALTER TABLE effect ADD n serial, ADD response text");
    dispatch = start("dispatch");
    emit("waived", null);
    String charged = emit("charged", null);
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    // Simulate restoring a backup that was taken before the consumer existed.
    jdbc.execute("UPDATE twinbox_database SET tables = 'other'");
    startConsume();

    assertThat(repair("restore")).contains("stays paused", "inbox-history");
    Matcher printed =
        Pattern.compile("twinbox.jar (--consumer=\\S+ inbox-restore .*)").matcher(out.toString());
    assertThat(printed.find()).isTrue();
    repair("pause --wait");
    if (repeatsHistory) {
      assertThat(commit("inbox-history")).isOne();
      Matcher time = Pattern.compile("--waive-until=\\d\\S+").matcher(err.toString());
      assertThat(time.find()).as("%s", err).isTrue();
      repair("inbox-history " + time.group());
    }
    assertThat(run(printed.group(1).split(" "))).as("%s", err).isZero();
    repair("resume --pause=restore");
    repair("resume");
    String file = export(Stream.of(charged + ",paid"));
    assertThat(commit("call-settle --others=make --complete-since=2020-01-01 " + file))
        .isEqualTo(repeatsHistory ? 0 : 1);
    repair("call-settle --others=waive " + file);

    eventually().until(() -> applied().size() == 2);
    assertThat(jdbc.queryForList("SELECT concat_ws(' ', what, response) FROM effect", String.class))
        .containsExactlyInAnyOrder("waived", "charged paid");
    assertThat(charges).isEmpty();
  }

  @Test
  void aCallInFlightDuringARestoreKeepsItsResponseAndIsNotRepeated() throws Exception {
    startWithInboxIn(databaseUrl);
    emitAndApply(1);
    provider.hold();
    emit("in flight", null);
    eventually().until(() -> charges.size() == 6);

    jdbc.execute("UPDATE twinbox_database SET tables = 'other'");
    consume.getBean("consumePause", Pause.class).refresh();
    provider.release();
    assertThat(repair("restore")).contains("1 dead letters");

    eventually().until(() -> count("inbox_message WHERE call_state = 'carried out'") == 1);
    assertThat(applied()).hasSize(5);
    repair("inbox-replay");
    assertOnceAndInOrder(1, "in flight");
  }

  @ParameterizedTest
  @CsvSource({"30 days, make", "1 day, make --complete-since=TIME", ", make-all"})
  void rowsThatAreDatedBeforeARestoreButFirstEmittedAfterItAreChargedOnce(
      String ageOfLastCall, String others) throws Exception {
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      bigQuery.createTable(
          "shop",
          "fees",
          "[{\"name\": \"fee\", \"type\": \"STRING\"}, {\"name\": \"day\", \"type\": \"TIMESTAMP\"}]");
      topicFile(
          "query.sql",
          "SELECT fee AS event_key, fee AS payload, day AS watermark FROM shop.fees WHERE day >= @since AND day < @until");
      startWithInboxIn(databaseUrl);
      if (ageOfLastCall != null) {
        produceFee(bigQuery, "last month", 40);
        eventually().until(() -> applied().size() == 1 && backlog() == 0);
        jdbc.update(
            "UPDATE transactional_inbox SET created_at = now() - CAST(? AS interval)",
            ageOfLastCall);
      }
      backUp(databaseUrl);
      restoreAndAwaitHold(databaseUrl);
      repair("pause --part=produce");
      repair("restore");
      repair("resume --part=produce");
      assertThat(rows("doubts", "count")).isEmpty();

      Instant day = produceFee(bigQuery, "this month", 20);
      eventually().until(() -> count("inbox_dead") == 1);
      Matcher since = Pattern.compile("since (\\S+)").matcher(rows("doubts", "advice").get(0));
      assertThat(since.find()).isTrue();
      assertThat(Instant.parse(since.group(1))).isBefore(day);

      // An export that begins at the backup proves nothing about this row.
      assertThat(commit("call-settle --others=make " + export(Stream.empty()))).isOne();
      repair(
          "call-settle --others=%s %s"
              .formatted(others.replace("TIME", since.group(1)), exportCharges()));

      String[] fees = (ageOfLastCall == null ? "this month" : "last month,this month").split(",");
      assertOnceAndInOrder(0, fees);
      assertThat(rows("doubts", "count")).isEmpty();
      eventually()
          .untilAsserted(
              () -> assertThat(rows("overview", "health")).as("%s", out).containsOnly("ok"));
    }
  }

  private Instant produceFee(TestBigQuery bigQuery, String fee, int daysAgo) {
    Instant day = Instant.now().truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(daysAgo));
    bigQuery.append(
        "shop", "fees", List.of("{\"fee\": \"%s\", \"day\": \"%s\"}".formatted(fee, day)));
    assertThat(SpringApplication.exit(start("produce", "bigquery.emulator.host=" + bigQuery.url())))
        .isZero();
    return day;
  }

  private void restoreAndAwaitHold(String url) throws Exception {
    restore(url);
    eventually().until(() -> !inbox.queryForList("TABLE twinbox_hold").isEmpty());
  }
}
