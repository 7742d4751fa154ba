package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the restore procedures documented for version 0.6.0 still work. */
class EarlierRestoreStepsTest extends RestoreTestBase {

  @ParameterizedTest
  @ValueSource(ints = {48, 0})
  @Tag("long")
  void afterRestoringTheConsumersDatabaseEachEventIsAppliedOnceAndInOrder(int hoursLater)
      throws Exception {
    startWithInboxIn(createDatabase());
    emitAndApply(1, 2);
    refuse("dead in the backup");
    backUp(inboxUrl);
    emitAndApply(3, 4);
    Repairs repairs = repairAfterTheBackup();

    stop(consume);
    Instant stopped = Instant.now().minus(Duration.ofHours(hoursLater));
    emit(5);
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    pass(hoursLater);
    restore(inboxUrl);
    assertThat(reconcile("--final")).isNotZero();
    bringBack("--stopped=" + stopped);
    int lookedUp = finishConsumersSteps(repairs);

    // Events emitted after the consumer stopped were never charged, so the operator need not look
    // them up at the payment provider.
    assertThat(lookedUp).isEqualTo(hoursLater == 0 ? 0 : 10);
    assertOnceAndInOrder(5, "dead in the backup", "repeated");
  }

  @Test
  @Tag("slow")
  void afterRestoringTheOutboxDatabaseEachEventIsAppliedOnceAndInOrder() throws Exception {
    startWithInboxIn(createDatabase());
    emitAndApply(1, 2);
    backUp(databaseUrl);
    emitAndApply(3);
    String withoutKey = put("without a key").toString();
    eventually().until(() -> applied().contains("without a key"));

    stop(dispatch);
    emit(4);
    put("never published");
    restore(databaseUrl);
    remembered.clear();
    eventually().until(() -> backlog() == 0);
    assertThat(reconcile("--limit=100000")).isOne();
    assertThat(out.toString()).contains("6  not in the outbox", withoutKey);
    emit(3);
    emit(4);
    put("never published");
    dispatch = start("dispatch");
    // These steps were added to the restore procedure after 0.6.0. They must cause no duplicates.
    repair("restore");
    eventually().until(() -> backlog() == 0 && count("pubsub_outbox_queue") == 0);
    repair("inbox-replay --error-like=event_key");
    settle(6);
    eventually()
        .untilAsserted(
            () -> {
              reconcile("--limit=100000");
              assertThat(out.toString())
                  .contains("1  not in the outbox", withoutKey)
                  .doesNotContain("not final");
            });

    assertOnceAndInOrder(4, "without a key", "never published");
  }

  @Test
  @Tag("slow")
  void afterRestoringADatabaseWithOutboxAndInboxEachEventIsAppliedOnceAndInOrder()
      throws Exception {
    startWithInboxIn(databaseUrl);
    emitAndApply(1, 2);
    refuse("dead in the backup");
    stop(dispatch);
    emit(3);
    backUp(databaseUrl);
    dispatch = start("dispatch");
    emitAndApply(4);
    Repairs repairs = repairAfterTheBackup();

    stop(consume);
    emit(5);
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
    stop(dispatch);
    pass(48);
    restore(databaseUrl);
    emit(4);
    emit("repeated", null);
    emit("discarded", null);
    emit(5);
    bringBack("--with-outbox");
    dispatch = start("dispatch");
    int lookedUp = finishConsumersSteps(repairs);

    assertThat(lookedUp).isEqualTo(15);
    assertOnceAndInOrder(5, "dead in the backup", "repeated");
  }

  private record Repairs(String discarded, List<String> repeated) {}

  private Repairs repairAfterTheBackup() {
    refuse("repeated");
    String discarded = refuse("discarded");
    refused.clear();
    assertThat(
            runOn(
                inboxUrl, "inbox-discard", "--ids=" + storedId(discarded), "--reason=why", "--yes"))
        .isZero();
    List<String> repeated = inbox.queryForList("SELECT key FROM inbox_dead", String.class);
    assertThat(runOn(inboxUrl, "call-repeat", "--reason=why", "--yes")).isZero();
    eventually().until(() -> applied().containsAll(List.of("repeated", "dead in the backup")));
    return new Repairs(discarded, repeated);
  }

  private int reconcile(String option) {
    return runOn(databaseUrl, "reconcile", "--from=" + backup, option);
  }

  private void bringBack(String option) {
    assertThat(
            runOn(
                databaseUrl,
                "inbox-restore",
                "--backup=" + backup,
                option,
                "--reason=INC-7",
                "--yes"))
        .as("%s", err)
        .isZero();
  }

  private int finishConsumersSteps(Repairs repairs) throws IOException {
    repairInbox("inbox-discard", "--ids=" + storedId(repairs.discarded));
    repairs.repeated.forEach(key -> lookUp(storedId(key), key));
    repairInbox("inbox-replay", "--error-like=call is recent");
    runOn(inboxUrl, "inbox-dead", "--error-like=Restored", "--json");
    int lookedUp = 0;
    for (JsonNode dead : new ObjectMapper().readTree(out.toString())) {
      if (!dead.get("replay").asBoolean()) {
        lookUp(dead.get("id").asText(), dead.get("key").asText());
        lookedUp++;
      }
    }
    startConsume();
    eventually().untilAsserted(() -> assertThat(reconcile("--final")).as("%s", out).isZero());
    return lookedUp;
  }

  private void lookUp(String id, String key) {
    charges.stream()
        .filter(made -> made.key().startsWith(key))
        .findFirst()
        .ifPresentOrElse(
            made -> repairInbox("call-answer", "--id=" + id, "--answer=charged-" + made.event()),
            () -> repairInbox("call-never-made", "--ids=" + id));
  }

  private void repairInbox(String... arguments) {
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--reason=INC-7", "--yes"))
            .toArray(String[]::new);
    assertThat(runOn(inboxUrl, all)).as("%s", err).isZero();
    assertThat(err.toString()).doesNotContain("Skipped");
  }

  private int runOn(String url, String... arguments) {
    settings.put("spring.datasource.url", url);
    settings.put("twinbox.reconcile.inbox.url", url.equals(inboxUrl) ? "" : inboxUrl);
    return run(arguments);
  }

  private String storedId(String key) {
    runOn(inboxUrl, "event", "--ids=" + key);
    return out.toString().split("dead_letter +")[1].split("\\s")[0];
  }

  private String refuse(String event) {
    refused.add(event);
    String id = emit(event, null);
    eventually()
        .until(
            () ->
                !inbox.queryForList("SELECT id FROM inbox_dead WHERE key = ?", id).isEmpty()
                    && backlog() == 0);
    return id;
  }

  private void pass(int hours) {
    if (hours > 0) {
      remembered.clear();
      jdbc.update(
          "UPDATE pubsub_outbox SET created_at = created_at - ? * interval '1 hour'", hours);
      jdbc.update("UPDATE pubsub_outbox_done SET done_at = done_at - ? * interval '1 hour'", hours);
      backup = backup.minus(Duration.ofHours(hours));
    }
  }
}
