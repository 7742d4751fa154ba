package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.StringUtils;

@Tag("slow")
class CommandsTest extends CommandTestBase {

  @Test
  void aRepairIsADryRunWithoutYes() {
    String id = put("dead").toString();
    jdbc.update("UPDATE pubsub_outbox_queue SET due_at = 'infinity', last_error = 'too large'");

    assertThat(run("outbox-replay", "--reason", "INC-7")).isZero();
    assertThat(out).hasToString("replayed%n1%n".formatted());
    assertThat(err.toString()).contains("dry run").contains("--yes");
    assertThat(run("outbox-dead", "--error-like", "LARGE", "--json")).isZero();
    assertThat(out.toString()).contains("\"id\" : \"" + id + "\"");

    assertThat(run("outbox-replay", "--reason", "INC-7", "--yes")).isZero();
    assertThat(run("outbox-dead")).isZero();
    assertThat(out).hasToString("(no rows)%n".formatted());
    assertThat(run("audit")).isZero();
    assertThat(out.toString()).contains("outbox_replay", "INC-7", id);
  }

  @Test
  void statusSaysWhatItHasCheckedIfNothingIsStuck() throws IOException {
    useMaintainRole();
    assertThat(run("status")).isZero();
    assertThat(out.toString()).startsWith("No topic or consumer has run in this database");

    put("published");
    jdbc.execute(
        """
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO twinbox_name (setting, used_by, value) VALUES ('topic.name', 'ledger', 'orders')
        """);
    assertThat(run("status")).isZero();
    assertThat(out.toString().lines())
        .containsExactly(
            "Nothing is unpublished, failing, dead or paused.",
            "Topics: orders",
            "Consumers: ledger");
    assertThat(rows("status")).isEmpty();
  }

  @Test
  void aRepairHasTheIsolationLevelOfTheHandlers() throws IOException {
    String database = jdbc.queryForObject("SELECT current_database()", String.class);
    jdbc.execute(
        "ALTER DATABASE " + database + " SET default_transaction_isolation = 'repeatable read'");
    topicFile(
        "level.operation.sql",
        "-- Shows it.\nSELECT current_setting('transaction_isolation') AS level");

    assertThat(run("level")).isZero();
    assertThat(out.toString()).contains("read committed");

    topicFile(
        "topic.properties",
        "spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE");
    assertThat(run("level")).isZero();
    assertThat(out.toString()).contains("serializable");
  }

  @Test
  void onlyAnAssignedKeyCanBeCorrected() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('ledger', NULL, 'm1', '', '{}', 'no key', 1), ('ledger', 'its own', 'm2', '', '{}', 'no account', 10)
        """);

    for (String key : List.of("mistyped", "right")) {
      assertThat(run("inbox-assign-key", "--id=stored:1", "--key", key, "--reason=INC-7", "--yes"))
          .isZero();
      assertThat(out).hasToString("assigned%n1%n".formatted());
    }
    assertThat(run("inbox-assign-key", "--id=stored:2", "--key=another", "--reason=INC-7", "--yes"))
        .isZero();
    assertThat(out).hasToString("assigned%n0%n".formatted());

    jdbc.execute("INSERT INTO transactional_inbox VALUES ('ledger', 'applied')");
    assertThat(run("inbox-assign-key", "--id=stored:1", "--key=applied", "--reason=INC-7", "--yes"))
        .isZero();
    assertThat(out).hasToString("assigned%n0%n".formatted());

    assertThat(jdbc.queryForList("SELECT key FROM inbox_dead ORDER BY id", String.class))
        .containsExactly("right", "its own");
    run("audit", "--id=stored:1");
    assertThat(out.toString()).contains("mistyped", "right");
  }

  @Test
  void messagesOfAnotherProgramGetTheirKeysTogether() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, message_id, payload, attributes, reason, attempts)
        SELECT 'ledger', 'm' || i, '', '{}', 'no key', 1 FROM generate_series(1, 1000) AS i
        """);
    settings.put("twinbox.consumer", "ledger");

    assertThat(run("inbox-assign-key", "--key={message_id}", "--reason=INC-7", "--yes")).isZero();

    assertThat(out).hasToString("assigned%n1000%n".formatted());
    assertThat(count("inbox_dead WHERE key LIKE 'm%'")).isEqualTo(1_000);
  }

  @Test
  void aMessageIsFailingUntilItTakesEffectOrIsNoLongerDelivered() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_failure (consumer, idempotency_key, last_error, last_failed_at)
        VALUES ('ledger', 'failing', 'no account', now()),
               ('ledger', 'expired', 'no account', now() - interval '2 hours'),
               ('ledger', 'applied', 'no account', now());
        INSERT INTO transactional_inbox (consumer, idempotency_key) VALUES ('ledger', 'applied')
        """);

    assertThat(run("status")).isZero();

    assertThat(out.toString()).containsPattern("ledger +failing +1 ");
  }

  private String event(Object id) {
    assertThat(run("event", "--ids", id.toString())).isZero();
    return out.toString().replaceAll(" {2,}", ": ");
  }

  @Test
  void anEventsStateIsSaidInWords() throws IOException {
    settings.put("twinbox.consumer", "ledger");
    UUID dead = put("too large", "{}", "C-1");
    UUID later = put("later", "{}", "C-1");
    jdbc.update(
        "UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE attempts = 0 AND seq = 1");
    jdbc.execute(
        """
        INSERT INTO transactional_inbox VALUES ('ledger', 'INV-1');
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, due_at, ordering_key)
        VALUES ('ledger', 'INV-2', 'm1', '', '{}', 'no account', 10, 'infinity', 'C-1'),
               ('ledger', 'INV-3', 'm2', '', '{}', 'later', 0, NULL, 'C-1');
        INSERT INTO transactional_inbox_call (consumer, idempotency_key) VALUES ('ledger', 'INV-2')
        """);

    assertThat(event(dead))
        .contains("outbox: dead event. Run outbox-replay or outbox-discard\ninbox: not received\n");
    assertThat(event(later))
        .contains("outbox: unpublished, and waits for %s of the same".formatted(dead));
    assertThat(event("INV-1")).contains("outbox: not in this database\ninbox: applied\n");
    assertThat(event("INV-2"))
        .contains(
            "inbox: dead letter whose call may have been made. Look at", "dead_letter: stored:1");
    assertThat(event("stored:2"))
        .contains(
            "inbox: held back by an earlier message of",
            "dead_letter: stored:2\n",
            "waits_for: stored:1");
    jdbc.execute(
        "UPDATE pubsub_outbox_queue SET due_at = now() + interval '1 minute', attempts = 1");
    assertThat(event(dead)).contains("outbox: failing. Pub/Sub has rejected it, and it will be");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET due_at = now() + interval '1 minute', attempts = 1, failures = 1");
    assertThat(event("stored:2")).contains("inbox: failing, and will be tried again");
    assertThat(rows("event --ids=stored:2", "inbox"))
        .containsExactly("failed, will be tried again");
    assertThat(event("INV-9"))
        .isEqualTo(
            """
            id: INV-9
            outbox: nothing is known of this id. If it is an ordering key, run search
            inbox: nothing is known of this id

            """);
  }

  /** The operation, how many it changes, and what it says about the others. */
  @Test
  void aRepairSaysWhatItSkipsAndWhy() {
    settings.put("twinbox.consumer", "ledger");
    String waits = put("waits").toString();
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter
          (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('ledger', 'refused', 'm1', '', '{}', 'no account', 10),
               ('ledger', 'unknown', 'm2', '', '{}', 'no account', 10),
               ('ledger', 'answered', 'm3', '', '{"CamelTwinboxAnswer": "paid"}', 'no account', 10),
               ('ledger', NULL, 'm4', '', '{}', 'no key', 1),
               ('charges', 'other', 'm5', '', '{}', 'no account', 10);
        INSERT INTO transactional_inbox VALUES ('ledger', 'applied');
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls)
        VALUES ('ledger', 'refused', 0), ('ledger', 'unknown', 1), ('ledger', 'answered', 1)
        """);
    String none =
        "Nothing in the topic 'orders' or for the consumer 'ledger' matches these options.";
    String unknown = "nothing is known of this id.";

    for (String[] repair :
        new String[][] {
          {"call-answer --answer=a --id=stored:1", "1", ""},
          {"call-answer --answer=a --id=stored:5", "0", "use --consumer=charges."},
          {"call-answer --answer=a --id=stored:3", "1", ""},
          {
            "call-never-made --ids=stored:2,stored:3",
            "1",
            "Skipped answered (stored:3): dead letter whose call was made, so look at the service before"
          },
          {
            "call-repeat",
            "1",
            "Skipped unknown (stored:2): dead letter whose call may have been made. Look at"
          },
          {
            "inbox-replay", "3", "Skipped stored:4: dead letter without a key. Run inbox-assign-key"
          },
          {
            "inbox-replay --ids=stored:1,stored:5",
            "1",
            "or inbox-discard. To repair it, use --consumer=charges."
          },
          {"inbox-replay --error-like=x", "0", none},
          {"inbox-assign-key --key=applied", "0", "if its event is applied, inbox-discard."},
          {
            "inbox-discard --ids=stored:1,stored:9",
            "1",
            "Skipped 9: not stored. It has been applied, or"
          },
          {
            "inbox-discard --ids=stored:1,stored:2",
            "2",
            "The call may have been made for 1 message. A disc"
          },
          {"inbox-discard --ids=stored:3", "1", "The call was made for 1 message. A discarded"},
          {"outbox-replay", "0", none},
          {
            "outbox-replay --ids=" + waits,
            "0",
            "Skipped %s: unpublished, and waits for dispatch to publish it to orders."
                .formatted(waits)
          },
          {"outbox-discard --ids=" + waits.replace(waits.charAt(0), 'f'), "0", unknown},
          {"outbox-republish --ids=" + waits, "0", "waits for dispatch to publish it to orders."},
          {"produce-clear-rejects", "0", none},
        }) {
      boolean findsNothing = repair[0].endsWith("--id=stored:5") || repair[2].equals(unknown);
      assertThat(run((repair[0] + " --reason=why").split(" "))).isEqualTo(findsNothing ? 1 : 0);
      assertThat(out.toString().strip())
          .as(repair[0])
          .matches(".+\\R.*%1$s|%1$s messages? would be tried again\\.".formatted(repair[1]));
      assertThat(err.toString()).as(repair[0]).contains(repair[2]);
    }
    assertThat(run("call-repeat", "--reason=why", "--json")).isZero();
    assertThat(out.toString())
        .contains("\"requested\" : 1,", "\"notes\" : [ \"Skipped unknown (stored:2): ");

    settings.put("twinbox.consumer", "");
    run("inbox-replay", "--reason=why");
    assertThat(err.toString()).contains("No consumer is selected");
  }

  @Test
  void aWatermarkIsShownWithTheTimeBeforeWhichNothingIsRead() {
    settings.put("twinbox.source", "shop");
    settings.put("twinbox.produce.from", "2020-01-01T00:00:00Z");
    jdbc.execute("INSERT INTO produce_watermark VALUES ('orders', 'shop', '', now())");

    assertThat(run("produce-set-watermark", "--value=2010-01-01", "--reason=why")).isZero();

    assertThat(out.toString()).contains("2010-01-01 00:00:00+00  2020-01-01 00:00:00+00");
  }

  @Test
  void rejectedRowsAreForgottenButTheAuditTrailFindsThemByTheirKeys() {
    jdbc.execute(
        """
        INSERT INTO produce_reject (id, topic_name, source, event_key, reason)
        VALUES (gen_random_uuid(), 'orders', 'shop', 'O-1', 'too large'),
               (gen_random_uuid(), 'orders', 'another source', 'O-2', 'too large')
        """);
    settings.put("twinbox.source", "shop");

    assertThat(run("produce-clear-rejects", "--reason=corrected", "--yes")).isZero();

    assertThat(out).hasToString("cleared%n1%n".formatted());
    assertThat(count("produce_reject")).isOne();
    run("audit", "--id=O-1");
    assertThat(out.toString()).contains("produce_clear_rejects", "corrected");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "outbox-replai --reason why | Unknown command outbox-replai. Did you mean outbox-replay or",
        "consume | Unknown command consume. To run this route set, set TWINBOX_ROUTES=consume",
        "search two words | Unexpected argument 'words'. Put a value that contains spaces in quotes.",
        "search --for two words | Unexpected argument 'words'.",
        "outbox-replay | Missing required option: '--reason=VALUE'. See twinbox outbox-replay --help.",
        "outbox-replay --reason fix the topic | Unexpected argument 'the'. Put a value that contains spaces in quotes.",
        "outbox-replay --reason a --reason b | option '--reason' (VALUE) should be specified only once. See",
        "outbox-replay --reason why --ids= | --ids is empty: leave it out or give a value. See",
        "outbox-dead --limits=3 | Unknown option: '--limits=3'. Did you mean --limit?",
        "outbox-dead --limit many | 'many' is not a valid value for limit.",
        "produce-runs -y | Unknown option: '-y'. Did you mean --yes?",
        "reconcile --since yesterday | Invalid value for option '--from': 'yesterday' is not a time such as 2026-01-01T00:00:00Z. See",
        "reconcile --from 2026-01-02 --until 2026-01-01 | --until must be later than --from. See",
        "backfill --from 2026-01-02 --until 2026-01-02 | --until must be later than --from. See",
        "backfill --from 2026-01-01 --until 2026-01-02 --step 1 | --step must be a number with a unit (s, m, h, d), such as 1d. See",
      })
  void aMistakeIsExplainedInOneLine(String command, String message) {
    assertThat(run(command.split(" "))).isEqualTo(2);
    assertThat(err.toString()).startsWith(message).hasLineCount(1);
    assertThat(out).hasToString("");
  }

  /** From a column of psql, from SQL, as several arguments or options. */
  @Test
  void idsAreReadHoweverTheyArePasted() {
    String a = put("a").toString();
    String b = put("b").toString();
    jdbc.update("UPDATE pubsub_outbox_queue SET due_at = 'infinity'");

    for (String ids :
        List.of(
            "--ids|%s,%s",
            "--ids|%s, %s,",
            "--ids| %s %s",
            "--ids=%s|%s",
            "--ids|%s|--ids|%s",
            "--id|%s|--ids=%s",
            "--ids|('%s', '%s')",
            "--ids|\n %s\r\n %s\n",
            "--ids|{%s,%s}",
            "--ids|\"%s\";\"%s\"")) {
      run(
          StringUtils.addStringToArray(
              "outbox-replay|--reason=why|%s".formatted(ids.formatted(a, b)).split("\\|"),
              "--json"));
      assertThat(out.toString()).as(ids + err).contains("\"replayed\" : 2");
    }
    for (String option : List.of("--id", "--ids")) {
      assertThat(run("event", option, " " + a + "\n")).isZero();
      assertThat(run("test", option, a)).isZero();
    }
  }

  @Test
  void unusableSettingsAreExplained() {
    assertThat(run("check", "topics/none")).isEqualTo(1);
    assertThat(out)
        .hasToString(
            "The folder topics/none does not exist. Pass a topic's folder, such as topics/invoices.%n"
                .formatted());

    settings.remove("spring.datasource.url");
    assertThat(run("outbox-dead")).isEqualTo(2);
    assertThat(err).hasToString("SPRING_DATASOURCE_URL is not set%n".formatted());
  }

  @Test
  void databaseErrorsAreExplained() {
    jdbc.execute(
        "DO $$ BEGIN CREATE ROLE stranger LOGIN PASSWORD 's'; EXCEPTION WHEN duplicate_object THEN"
            + " END $$");
    settings.put("spring.datasource.username", "stranger");
    settings.put("spring.datasource.password", "s");
    assertThat(run("outbox-dead")).isEqualTo(1);
    assertThat(err.toString())
        .contains("permission denied for view outbox_dead", "twinbox_maintain");

    settings.put("spring.datasource.username", LocalPostgres.USER);
    settings.put("spring.datasource.password", LocalPostgres.PASSWORD);
    jdbc.execute("CREATE SCHEMA other");
    settings.put("spring.datasource.url", databaseUrl + "?currentSchema=other");
    assertThat(run("outbox-dead")).isEqualTo(1);
    assertThat(err.toString())
        .contains("\"outbox_dead\" does not exist", "TWINBOX_MIGRATIONS=only")
        .hasLineCount(1);

    settings.put("spring.datasource.url", "jdbc:postgresql://127.0.0.1:1/none");
    assertThat(run("outbox-dead")).isEqualTo(3);
    assertThat(err.toString())
        .startsWith("jdbc:postgresql://127.0.0.1:1/none: Connection refused. Check that")
        .hasLineCount(1);
  }

  @Test
  void checkFindsMistakesInTheTopicFolderWithTheDatabase() throws IOException {
    topicFile("topic.properties", "subscription.name=ledger\ntwinbox.consumer=ledger");

    assertThat(run("check", topicDir.toString(), "--database")).isZero();
    assertThat(out.toString()).contains("no mistakes found");

    topicFile("post.sql", "INSERT INTO effect (whot) VALUES ('x')");
    assertThat(run("check", "--database")).isEqualTo(1);
    assertThat(out.toString()).contains("column \"whot\" of relation \"effect\" does not exist");
  }

  @Test
  void checkCoversTheTopicsBelowAFolderAndFailsIfThereAreNone(@TempDir Path project)
      throws IOException {
    assertThat(run("check", project.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("There is no topic in");

    Path orders = Files.createDirectories(project.resolve("topics/orders"));
    Files.writeString(orders.resolve("topic.properties"), "topic.name=orders");
    assertThat(run("check", project.toString())).isZero();
    Files.copy(topicDir.resolve("handle.camel.yaml"), orders.resolve("handler.camel.yaml"));
    assertThat(run("check", project.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("handler.camel.yaml:1: ", "Name it handle.camel.yaml");
  }

  @Test
  void aTopicsOperationsAndMetricsAreChecked() throws IOException {
    topicFile("topic.properties", "subscription.name=ledger\ntwinbox.consumer=ledger");

    topicFile(
        "rename.operation.sql",
        """
        -- Why not? Renames an effect.
        -- @old  What it is
        -- @new  What it will be
        UPDATE effect SET what = CAST(:new AS text) WHERE whot = :old
        """);
    topicFile("effects.metric.sql", "SELECT count(*) FROM effect WHERE :topic IN (what, '')");

    assertThat(run("check", "--database")).isEqualTo(1);
    assertThat(out.toString()).contains("rename.operation.sql:4: column \"whot\" does not exist");
    assertThat(out.toString()).doesNotContain("effects");
    assertThat(run("check")).isZero();

    settings.remove("twinbox.topic-dir");
    topicFile("rename.operation.sql", "-- Renames an effect.\n-- @*  What it is\nSELECT 1");
    assertThat(run("check", topicDir.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("rename.operation.sql:2: cannot read `@*`.");
  }

  @Test
  void everyCommandHasHelp() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString()).contains("Exit codes:", "backfill", "outbox-replay");
    for (String command : List.of("check", "backfill", "reconcile", "inbox-discard")) {
      assertThat(run(command, "--help")).isZero();
      assertThat(out.toString()).contains("Usage: twinbox " + command);
    }
    run("call-answer", "--help");
    assertThat(out.toString()).contains("${variable.response}");
  }

  @Test
  void oneBrokenOperationDoesNotTakeTheOthersDown() throws IOException {
    Files.write(topicDir.resolve("rename.operation.sql"), new byte[] {'-', '-', ' ', (byte) 0xFC});

    topicFile("test.operation.sql", "SELECT 1");

    assertThat(run("status")).isZero();
    assertThat(run("rename")).isEqualTo(2);
    assertThat(err.toString()).contains("rename.operation.sql:1: this line is not UTF-8");

    topicFile("topic.properties", "topic.name=orders\nTOPIC_NAME=sales\n");
    assertThat(run("outbox-replay", "--reason=why")).isEqualTo(1);
    assertThat(err.toString())
        .contains("topic.properties:2: topic.name is set twice")
        .hasLineCount(1);
  }
}
