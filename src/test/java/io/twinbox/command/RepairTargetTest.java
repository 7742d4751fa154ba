package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("slow")
class RepairTargetTest extends CommandTestBase {

  private static final String INBOX_URL = "twinbox.reconcile.inbox.url";

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
    put("an event");
  }

  private JdbcTemplate ownDatabase() {
    String url = createDatabase();
    settings.put(INBOX_URL, url);
    settings.put("twinbox.reconcile.inbox.username", LocalPostgres.USER);
    settings.put("twinbox.reconcile.inbox.password", LocalPostgres.PASSWORD);
    return new JdbcTemplate(dataSource(url));
  }

  private static void deadLetter(JdbcTemplate database, String consumer) {
    database.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES (?, 'E1', 'm', '', '{}', 'no account', 10)
        """,
        consumer);
  }

  @Test
  void aConsumerIsPausedInItsOwnDatabaseAndDispatchInTheOutboxDatabase() throws IOException {
    JdbcTemplate inbox = ownDatabase();
    inbox.execute(
        "INSERT INTO twinbox_process (id, part, name, process) VALUES (gen_random_uuid(), 'consume', 'ledger', 'pod')");

    assertThat(commit("pause --wait=0")).as("the pod has not confirmed it").isEqualTo(4);
    repair("pause --part=dispatch");
    assertThat(rows("pauses", "part", "database"))
        .containsExactly("dispatch outbox", "consume inbox");

    repair("resume");
    assertThat(rows("pauses", "part")).containsExactly("dispatch");
  }

  @Test
  void withTwoDatabasesEachFailureIsRepairedInTheDatabaseThatContainsIt() throws IOException {
    deadLetter(ownDatabase(), "ledger");
    jdbc.execute("UPDATE pubsub_outbox_queue SET attempts = 20, due_at = 'infinity'");
    List<String> groups = rows("failures", "group");
    assertThat(groups).hasSize(2);

    assertThat(repair("outbox-replay --ids=" + groups.get(0))).endsWith("1\n");
    assertThat(repair("inbox-replay --ids=" + groups.get(1)))
        .contains("1 message will be tried again.");

    assertThat(err.toString()).contains("twinbox.jar outcome --repair=1 --database=inbox");
    assertThat(rows("outcome --repair=1 --database=inbox", "outcome")).containsExactly("pending");
    assertThat(rows("overview", "step", "state", "database"))
        .contains("outbox waiting outbox", "inbox dead inbox")
        .doesNotContain("inbox not running outbox");
  }

  @Test
  void aCommandDoesNotGuessBetweenTwoDatabases() {
    ownDatabase();
    deadLetter(jdbc, "ledger");

    for (String command : List.of("pause", "inbox-replay", "erase --ids=E1")) {
      assertThat(commit(command)).as(command).isEqualTo(2);
      assertThat(err.toString()).contains("--database=outbox");
    }
    assertThat(repair("inbox-replay --database=outbox")).contains("1 message will be tried again.");

    settings.put(INBOX_URL, "jdbc:postgresql://127.0.0.1:%d/inbox".formatted(FreePort.next()));
    assertThat(commit("pause")).isEqualTo(3);
    assertThat(err.toString()).contains("TWINBOX_RECONCILE_INBOX_URL");
  }

  @Test
  void aRepairCommandUsesTheDatabaseGivenInTheDatasourceUrl() throws IOException {
    deadLetter(ownDatabase(), "ledger");
    settings.put("spring.datasource.url", settings.get(INBOX_URL));

    assertThat(rows("failures", "count")).containsExactly("1");
    assertThat(repair("erase --ids=E1")).contains("erased");
  }

  @Test
  void theEraseCommandUsesTheOutboxDatabaseIfNoConsumerIsSelected() {
    ownDatabase();
    settings.remove("twinbox.consumer");

    assertThat(repair("erase --ids=" + put("personal"))).contains("erased");
  }

  @Test
  void aRepairFailsIfItsConsumerOrTopicHasNeverRunInTheDatabase() {
    deadLetter(jdbc, "ledger");
    settings.put("twinbox.consumer", "legder");
    settings.put("topic.name", "odrers");

    for (String command :
        List.of(
            "inbox-replay", "call-repeat", "resume", "outbox-replay", "resume --part=dispatch")) {
      assertThat(commit(command)).as(command).isOne();
      assertThat(err.toString()).contains("has never run in this database");
    }
    assertThat(commit("accept-name --setting=topic.name --used-by=legder --value=a")).isOne();
  }

  @Test
  void aConsumerCanBePausedAndResumedBeforeItsFirstStart() {
    repair("pause --wait");
    assertThat(err.toString()).contains("'ledger' has never run", "it is NOT paused");
    repair("pause --wait");

    repair("resume");
    repair("resume");
    assertThat(count("twinbox_pause")).isZero();
  }

  @Test
  void aRepairCommandCanBeRepeatedButFailsForUnknownIds() throws IOException {
    deadLetter(jdbc, "ledger");
    String group = rows("failures", "group").get(0);
    repair("inbox-replay --ids=" + group);
    // Simulate the consumer applying the replayed message.
    jdbc.execute(
        "DELETE FROM transactional_inbox_dead_letter; INSERT INTO transactional_inbox VALUES ('ledger', 'E1')");
    String event = put("discarded").toString();
    repair("outbox-discard --ids=" + event);

    repair("outbox-discard --ids=" + event);
    repair("inbox-replay");
    repair("call-answer --answer=a --id=E1\nE2");
    for (String id : List.of("stored:1", "E1", group)) {
      repair("inbox-replay --ids=" + id);
    }
    assertThat(err.toString()).contains("this group is empty");
    for (String id : List.of("stored:2", "E2", event, "group-0123456789ab")) {
      assertThat(commit("inbox-discard --ids=" + id)).as(id).isOne();
    }
  }

  @Test
  void replayingAnotherConsumersFailuresIsRejectedWithAdviceToSelectThatConsumer()
      throws IOException {
    deadLetter(jdbc, "ledger");
    deadLetter(jdbc, "mail");
    jdbc.execute("INSERT INTO twinbox_name VALUES ('topic.name', 'mail', 'orders')");
    assertThat(rows("failures", "repair_with")).containsExactly("null", "TWINBOX_CONSUMER=mail");
    String replay = "inbox-replay --ids=" + rows("failures", "group").get(1);

    assertThat(commit(replay)).isOne();
    assertThat(err.toString()).contains("use --consumer=mail");

    // Clear the consumer setting, as if the command ran outside any consumer's folder.
    settings.put("twinbox.consumer", "");
    assertThat(repair(replay)).contains("1 message will be tried again.");
    assertThat(commit("inbox-replay")).as("without ids, it needs a consumer").isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepairCommandSuggestedByReconcileCanBeRunAsPrinted(boolean twoDatabases)
      throws IOException {
    JdbcTemplate inbox = twoDatabases ? ownDatabase() : jdbc;
    deadLetter(inbox, "ledger");
    inbox.update(
        "UPDATE transactional_inbox_dead_letter SET idempotency_key = ?", put("failed").toString());
    Path folder = Files.createDirectories(topicDir.resolve("topics/our ledger"));
    StringBuilder properties = new StringBuilder();
    for (String name : List.copyOf(settings.keySet())) {
      if (!name.startsWith("spring.") && !name.equals("twinbox.topic-dir")) {
        properties.append(name).append('=').append(settings.remove(name)).append('\n');
      }
    }
    Files.writeString(folder.resolve("topic.properties"), properties);

    assertThat(run("reconcile", topicDir.resolve("topics").toString())).isOne();

    String command = "--consumer=ledger inbox-replay --reason=reconcile --ids=stored:1";
    assertThat(out.toString()).contains(" java -jar twinbox.jar %s\n".formatted(command));

    // Outside the project, the suggested repair command must include the consumer's path, because
    // `--consumer` cannot find the folder from there.
    settings.put("twinbox.topic-dir", topicDir.getRoot().toString());
    run("reconcile", folder.toString());
    assertThat(out.toString())
        .contains(
            "env TWINBOX_TOPIC_DIR='%s' java -jar twinbox.jar inbox-replay".formatted(folder));

    settings.put("twinbox.topic-dir", topicDir.toString());
    assertThat(run((command + " --yes").split(" "))).isZero();
    assertThat(inbox.queryForObject("SELECT replay FROM inbox_dead", Boolean.class)).isTrue();
  }
}
