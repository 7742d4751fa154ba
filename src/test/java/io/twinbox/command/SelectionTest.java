package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SelectionTest extends CommandTestBase {
  private static final String WHO =
      "-- Shows the selection.\nSELECT concat_ws('|', CAST(:topic AS text), CAST(:consumer AS text), CAST(:key_parts AS text)) AS who";

  @BeforeEach
  void startInTheTopFolderOfAProject() throws IOException {
    settings.remove("topic.name");
    settings.put("twinbox.topic-dir", topicDir.resolve("project").toString());
    folder("project/topics/sales", "topic.name=orders");
    consumer("sales/ledger", "orders", "orders-ledger", "attributes.outbox_id");
    consumer("sales/audit", "orders", "orders-audit", "payload.id");
    folder("project/topics/stock", "topic.name=stock");
    consumer("stock/ledger", "stock", "stock-ledger", "attributes.outbox_id");
  }

  private Path folder(String path, String properties) throws IOException {
    Path dir = Files.createDirectories(topicDir.resolve(path));
    Files.writeString(dir.resolve("topic.properties"), properties);
    Files.writeString(dir.resolve("who.operation.sql"), WHO);
    return dir;
  }

  private void consumer(String path, String topic, String name, String key) throws IOException {
    folder(
        "project/topics/" + path,
        "topic.name=%s\ntwinbox.consumer=%s\ntwinbox.consume.key=%s".formatted(topic, name, key));
    jdbc.update(
        "INSERT INTO twinbox_name VALUES ('topic.name', ?, ?), ('twinbox.consume.key', ?, ?)",
        name,
        topic,
        name,
        key);
    deadLetter(name);
  }

  private void deadLetter(String consumer) {
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, due_at, reason)
        VALUES (?, 'K-1', 'M-1', '{}', '{}', 1, 'infinity', 'failed')
        """,
        consumer);
  }

  private void moveToAPod() throws IOException {
    Path pod =
        folder(
            "pod",
            "topic.name=mails\ntwinbox.consumer=mail\ntwinbox.consume.key-attribute=mail_id");
    settings.put("twinbox.topic-dir", pod.toString());
  }

  private String refusal(String command) {
    assertThat(run(command.split(" "))).as("%s%s", out, err).isEqualTo(2);
    return err.toString();
  }

  private List<String> replayed() {
    return jdbc.queryForList("SELECT consumer FROM inbox_dead WHERE replay", String.class);
  }

  @Test
  void theTopicAndConsumerOptionsAcceptAFolderNameOrAConfiguredName() throws IOException {
    // --topic and --consumer must override a consumer that is set in the environment.
    settings.put("twinbox.consumer", "stock-ledger");
    for (String command :
        List.of(
            "who --consumer audit",
            "--consumer=orders-audit who",
            "--topic sales who --consumer=audit")) {
      assertThat(rows(command, "who")).containsExactly("orders|orders-audit|payload.id");
    }
    assertThat(rows("who --topic sales", "who")).containsExactly("orders||attributes.outbox_id");
    assertThat(Commands.isFor("--consumer=audit", "who")).isTrue();
    assertThat(Commands.isFor("--topic=a-setting", "--twinbox.routes=consume")).isFalse();
  }

  @Test
  void aConsumerBesideItsTopicsFolderDoesNotMakeTheTopicAmbiguous() throws IOException {
    consumer("mail", "orders", "mail", "payload.id");

    assertThat(rows("who --topic orders", "who")).containsExactly("orders||attributes.outbox_id");
  }

  @Test
  void aRepairAffectsOnlyTheConsumerSelectedOnTheCommandLine() throws IOException {
    repair("inbox-replay --topic stock --consumer ledger");
    assertThat(replayed()).containsExactly("stock-ledger");
    String advice = "--topic=stock --consumer=ledger outcome --repair=1";
    assertThat(err.toString()).contains(advice);
    assertThat(rows(advice, "outcome")).containsExactly("pending");
  }

  @Test
  void aBrokenFolderStopsOnlyTheCommandsThatSelectIt() throws IOException {
    folder("project/topics/stock/broken", "spring.config.import=file:missing.properties");
    repair("inbox-replay --consumer audit");
    assertThat(replayed()).containsExactly("orders-audit");
    assertThat(commit("inbox-replay --consumer broken")).isOne();
    assertThat(err.toString()).contains("missing.properties");
  }

  @Test
  void anAmbiguousOrInvalidTopicOrConsumerOptionIsRejected() {
    String replay = "inbox-replay --reason=INC-7 --yes ";
    assertThat(refusal(replay + "--consumer=ledger"))
        .contains("several", "orders-ledger", "stock-ledger");
    assertThat(refusal(replay + "--consumer=legder"))
        .contains("orders-audit, orders-ledger, stock-ledger");
    assertThat(refusal(replay + "--topic=stock --consumer=orders-audit"))
        .contains("no consumer orders-audit of the topic stock");
    assertThat(refusal(replay + "--consumer=")).contains("one name");
    assertThat(refusal("--consumer=audit " + replay + "--consumer=stock-ledger"))
        .contains("one name");
    assertThat(refusal("--consumer=audit restore")).contains("restore --help");
    assertThat(refusal("check topics --consumer=audit")).contains("not both");
    assertThat(refusal(replay + "--topic=stock --ids=stored:1")).contains("add --consumer");
    assertThat(refusal("produce-clear-rejects --consumer=audit --reason=INC-7"))
        .contains("give --topic");
    deadLetter("audit");
    assertThat(refusal(replay + "--consumer=audit"))
        .contains("the database also has a consumer audit");
    assertThat(replayed()).isEmpty();
  }

  @Test
  void theSettingsOfAConsumerWithoutALocalFolderAreReadFromTheDatabase() throws IOException {
    moveToAPod();
    assertThat(rows("who --consumer mail", "who")).containsExactly("mails|mail|attributes.mail_id");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET idempotency_key = NULL, payload = '{\"id\": \"A-1\"}'");
    repair("inbox-assign-key --consumer orders-audit");
    assertThat(rows("inbox-dead --consumer orders-audit", "key")).containsExactly("A-1");
    assertThat(rows("failures --consumer stock-ledger", "name")).containsExactly("stock-ledger");
    assertThat(rows("failures --topic stock", "name")).containsExactly("stock-ledger");

    assertThat(refusal("who --consumer orders-audit")).contains("own operation");
    assertThat(refusal("reconcile --topic mails")).contains("needs the folder");
    for (String command : List.of("inbox-history", "reconcile", "check")) {
      assertThat(refusal(command + " --consumer orders-audit")).contains("needs the folder");
    }
  }

  @Test
  void theAssignKeyCommandFailsIfItCannotTellWhichFieldTheConsumerUsesAsItsKey()
      throws IOException {
    moveToAPod();
    jdbc.update(
        "INSERT INTO twinbox_name VALUES ('twinbox.consume.key', 'orders-audit', 'payload.number')");
    assertThat(refusal("inbox-assign-key --consumer orders-audit --reason=INC-7"))
        .contains("for certain");
    repair("inbox-replay --consumer orders-audit");
    assertThat(replayed()).containsExactly("orders-audit");
  }

  @Test
  void aCustomOperationsParameterOverridesTheGlobalOptionOfTheSameName() throws IOException {
    Path audit = topicDir.resolve("project/topics/sales/audit");
    Files.writeString(
        audit.resolve("who.operation.sql"), WHO.replace("\n", "\n-- @consumer=  A customer\n"));
    assertThat(refusal("who --consumer audit")).contains("its own parameter");
    assertThat(rows("--consumer audit who --consumer C-1", "who"))
        .containsExactly("orders|C-1|payload.id");
    Files.writeString(
        audit.resolve("from.operation.sql"),
        "-- Shows a bank.\n-- @source=  A bank\nSELECT CAST(:source AS text) AS who");
    assertThat(rows("from --consumer audit --source bank", "who")).containsExactly("bank");
    settings.put("twinbox.topic-dir", audit.toString());
    assertThat(rows("who --consumer C-1", "who")).containsExactly("orders|C-1|payload.id");
  }

  @Test
  void listCommandsCoverAllTopicsUnlessOneIsSelected() throws IOException {
    jdbc.execute(
        "SELECT outbox_put(topic, '{}', event_key => 'INV-1') FROM unnest(ARRAY['stock', 'unread']) AS topic");
    deadLetter("of-another-publisher");
    assertThat(rows("search --for INV-1", "topic", "consumer"))
        .containsExactly("stock stock-ledger", "unread null");
    assertThat(rows("overview", "name", "state"))
        .contains("stock waiting", "unread waiting", "orders-audit dead")
        .doesNotHaveDuplicates();

    assertThat(rows("search --for INV-1 --topic orders")).isEmpty();
    assertThat(err.toString()).contains("only the topic orders");
    assertThat(rows("inbox-failing --consumer audit")).isEmpty();
    assertThat(err.toString()).contains("only the consumer orders-audit");
    assertThat(rows("payload --id INV-1")).isEmpty();
    assertThat(err.toString()).contains("No topic is selected");
    assertThat(rows("event --ids INV-1 --consumer audit", "topic")).containsExactly("null");
    assertThat(err.toString()).contains("only the topic orders");
  }

  @Test
  void aBackfillRunsInTheSelectedFolder() {
    List<String> started = new ArrayList<>();
    Commands.line(
            TopicSettings.read(topicDir.resolve("project"), Map.of()),
            arguments -> started.addAll(List.of(arguments)),
            null)
        .execute("backfill", "--topic=sales", "--from=2026-01-01", "--until=2026-01-02");
    assertThat(started)
        .contains(
            "--topic.name=orders",
            "--twinbox.topic-dir=" + topicDir.resolve("project/topics/sales"));
  }

  @Test
  void theSourceOptionSelectsOneOfATopicsQueries() throws IOException {
    for (String name : List.of("fees", "fees-eu")) {
      Path dir = folder("project/topics/" + name, "topic.name=fees\ntwinbox.source=from-" + name);
      Files.writeString(dir.resolve("query.sql"), "SELECT 1");
      jdbc.update(
          "INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('fees', ?, now())",
          "from-" + name);
    }
    String allow = "produce-allow --events=5 --reason=INC-7 --yes";
    for (String command : List.of(allow, "preview", "produce-runs")) {
      assertThat(refusal("--topic=fees " + command))
          .contains("--source=from-fees or --source=from-fees-eu");
    }
    assertThat(refusal("--topic=fees --source=typo " + allow)).contains("with the source typo");
    assertThat(refusal("--source=from-fees " + allow)).contains("--topic");
    assertThat(run("overview", "--topic=fees")).isZero();

    repair("--topic=fees --source=from-fees-eu produce-allow --events=7");
    repair("produce-allow --events=8 --topic=fees --source=from-fees");

    assertThat(
            jdbc.queryForList("SELECT source FROM produce_allowance ORDER BY events", String.class))
        .containsExactly("from-fees-eu", "from-fees");
    assertThat(Commands.isFor("--topic=fees", "--source=from-fees", "preview")).isTrue();

    settings.put(
        "twinbox.topic-dir", folder("pod", "topic.name=fees\ntwinbox.source=from-fees").toString());
    assertThat(refusal("--topic=fees --source=from-fees-eu " + allow)).contains("needs the folder");
  }

  @Test
  void anArgumentThatJavaCouldNotDecodeIsRefused() {
    assertThat(refusal("search --for=M\uFFFD\uFFFDller/2")).contains("LC_ALL=C.UTF-8");
    assertThat(refusal("preview --csv=M\uFFFD\uFFFDller.csv")).contains("LC_ALL=C.UTF-8");
  }

  @Test
  void aCustomOperationIsFoundAutomaticallyIfOnlyOneSubfolderDefinesIt() throws IOException {
    Files.writeString(topicDir.resolve("project/topics/sales/audit/mine.operation.sql"), WHO);

    assertThat(rows("mine", "who")).containsExactly("orders|orders-audit|payload.id");
    assertThat(run("mine", "--help")).isZero();
    assertThat(out.toString()).contains("Shows the selection.");
    assertThat(refusal("who"))
        .contains("Several folders", "--topic=stock, --consumer=stock-ledger");
    assertThat(refusal("mine --consumer=stock-ledger")).contains("Unknown command");
    settings.put("twinbox.topic-dir", topicDir.resolve("project/topics/stock").toString());
    assertThat(refusal("mine")).contains("Unknown command");
  }

  @Test
  void reconcilingSeveralFoldersEndsWithOneOverallVerdict() {
    jdbc.execute("DELETE FROM transactional_inbox_dead_letter");
    assertThat(run("reconcile")).as("%s%s", out, err).isZero();
    assertThat(out.toString())
        .doesNotContain("No events were", "There are no events")
        .endsWith("Result: Nothing was compared.\n");

    put("{}");
    assertThat(run("reconcile")).as("%s%s", out, err).isZero();
    assertThat(out.toString())
        .containsSubsequence(
            "sales/ledger\n", "Not compared", "stock/ledger\n", "Result: Nothing to repair so far");

    jdbc.execute("UPDATE pubsub_outbox_queue SET due_at = 'infinity', attempts = 1");
    assertThat(run("reconcile")).isOne();
    assertThat(out.toString()).containsPattern("Result: Something needs repair in .*sales");
  }
}
