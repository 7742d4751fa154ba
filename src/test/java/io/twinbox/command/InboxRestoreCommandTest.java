package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests which messages {@code inbox-restore} stores. {@link RestoreTest} also applies them. */
@Tag("slow")
class InboxRestoreCommandTest extends CommandTestBase {

  private static final String RESTORE = "inbox-restore --backup=" + hoursAgo(48);

  private JdbcTemplate inbox;

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
    inbox = jdbc;
  }

  private static Instant hoursAgo(int hours) {
    return Instant.now().minus(Duration.ofHours(hours));
  }

  private String published(String payload, String orderingKey, int hoursAgo) {
    return jdbc.queryForObject(
        """
        WITH event AS (
          UPDATE pubsub_outbox SET created_at = now() - ? * interval '1 hour' WHERE id = ? RETURNING *
        ),
        claimed AS (DELETE FROM pubsub_outbox_queue WHERE seq IN (SELECT seq FROM event))
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id, done_at)
        SELECT id, topic_name, source, payload_hash, 'm', created_at FROM event
        RETURNING id
        """,
        String.class,
        hoursAgo,
        put(payload, "{\"name\": \"%s\"}".formatted(payload), orderingKey));
  }

  private void applied(String id) {
    inbox.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", id);
  }

  private List<String> stored(String columns) {
    return inbox.queryForList(
        """
        SELECT concat_ws(': ', convert_from(payload, 'UTF8'), %s)
        FROM transactional_inbox_dead_letter
        JOIN inbox_message USING (id)
        ORDER BY id
        """
            .formatted(columns),
        String.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void messagesLostInARestoreAreRecoveredFromTheOutboxInTheirOriginalOrder(boolean sameDatabase)
      throws IOException {
    if (!sameDatabase) {
      String url = createDatabase();
      inbox = new JdbcTemplate(dataSource(url));
      settings.put("twinbox.reconcile.inbox.url", url);
    }
    actAsMaintain();
    published("before the subscription", null, 300);
    applied(published("a1", "a", 60));
    published("waited during the backup", null, 50);
    published("a2", "a", 30);
    published("a3", "a", 1);
    published("a4 of a long transaction", "a", 20);
    published("b1", "b", 30);
    applied(published("b2", "b", 1));
    published("only waited", "a", 1);
    jdbc.execute("SELECT outbox_put('refunds', 'of another topic')");
    String command = RESTORE + " --stopped=" + hoursAgo(10);

    assertThat(run((command + " --reason=INC-7").split(" "))).as("%s", err).isZero();
    assertThat(stored("state")).isEmpty();
    assertThat(repair(command))
        .contains("4 will be applied when consume starts", "1 dead letters for another reason");
    repair(command);

    assertThat(stored("state, call_state"))
        .containsExactly(
            "waited during the backup: due",
            "a2: due",
            "a3: held back",
            "a4 of a long transaction: held back",
            "b1: dead");
    assertThat(inbox.queryForObject("SELECT count(*) FROM twinbox_audit", Long.class)).isOne();
  }

  private void actAsMaintain() throws IOException {
    for (JdbcTemplate database : List.of(jdbc, inbox)) {
      database.execute(Files.readString(Path.of("sql/roles/create-roles.sql")));
      database.execute(Files.readString(Path.of("sql/schema/R__roles.sql")));
    }
    jdbc.execute(
        "DO $$ BEGIN CREATE ROLE restorer LOGIN PASSWORD 'r' IN ROLE twinbox_maintain; EXCEPTION WHEN duplicate_object THEN END $$");
    for (String prefix : List.of("spring.datasource", "twinbox.reconcile.inbox")) {
      settings.put(prefix + ".username", "restorer");
      settings.put(prefix + ".password", "r");
    }
  }

  @Test
  void afterARestoreAMessageBecomesADeadLetterIfItsExternalCallMayHaveBeenMade()
      throws IOException {
    topicFile("call.camel.yaml", "");
    actAsMaintain();
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, due_at)
        VALUES ('ledger', 'refused', 'm', 'refused', '{}', '402', 10, 'infinity'),
               ('ledger', 'answered', 'm', 'answered', '{}', 'no account', 1, now()),
               ('charges', 'other', 'm', 'of another consumer', '{}', '', 1, now());
        INSERT INTO transactional_inbox_call (consumer, idempotency_key, open_calls, answer)
        VALUES ('ledger', 'refused', 0, NULL), ('ledger', 'answered', 1, 'paid')
        """);
    published("old", null, 30);
    published("recent", null, 2);

    assertThat(repair(RESTORE + " --stopped=" + hoursAgo(1)))
        .contains(
            "1 dead letters with a recent call", "2 dead letters whose call may have been made");

    assertThat(stored("state, call_state"))
        .containsExactly(
            "refused: dead: unknown",
            "answered: due: carried out",
            "of another consumer: due",
            "old: dead: unknown",
            "recent: dead: unknown");
    assertThat(repair("call-repeat")).contains("0");
    assertThat(run("reconcile", "--from=" + hoursAgo(48))).isOne();
    assertThat(out.toString()).contains("2  unknown outcome").doesNotContain("inbox-replay");
    assertThat(run("inbox-replay", "--error-like=call is recent", "--reason=INC-7")).isZero();
    assertThat(out.toString()).contains("1");
  }

  @Test
  void afterAnOutboxRestoreANewlyEmittedEventIsTreatedAsAPossibleDuplicate() throws IOException {
    topicFile("call.camel.yaml", "");
    put("emitted again");

    assertThat(repair(RESTORE + " --with-outbox"))
        .contains("1 dead letters whose call may have been made");
  }

  @Test
  void aRepublishedEventCarriesItsOriginalCreationTimeIfItWasPublishedBefore() {
    String published = published("published", null, 0);
    jdbc.execute("UPDATE pubsub_outbox SET created_at = '2026-01-01 10:00:00.5+01'");
    String discarded = put("never published").toString();
    repair("outbox-discard --ids=" + discarded);

    assertThat(repair("outbox-republish --ids=%s,%s".formatted(published, discarded)))
        .contains("2 2");

    assertThat(
            jdbc.queryForList(
                "SELECT attributes ->> 'outbox_created_at' FROM pubsub_outbox ORDER BY seq",
                String.class))
        .containsExactly("2026-01-01T09:00:00Z", null);
  }

  @Test
  void recoveredEventsAreStoredUnderTheConsumersConfiguredMessageKey() {
    settings.put("twinbox.consume.key-attribute", "name");
    published("applied", null, 30);
    published("lost", null, 30);
    published("lost", null, 20);
    put("no name");
    applied("applied");

    repair(RESTORE + " --with-outbox");

    assertThat(stored("key, state")).containsExactly("lost: lost: due", "no name: dead");
  }

  @Test
  void theInboxRestoreCommandKeepsLargeEventsInOrder() {
    for (String payload : List.of("1", "2", "3")) {
      put(payload.repeat(1_500_000), "{}", "a");
    }

    repair(RESTORE + " --with-outbox");

    assertThat(stored("state").stream().map(row -> row.substring(1_499_999)))
        .containsExactly("1: due", "2: held back", "3: held back");
  }

  @Test
  void recoveringLostEventsCanBeLimitedByTimeAndByAttributes() {
    published("early", null, 100);
    published("filtered", null, 30);
    published("wanted", null, 30);

    repair(RESTORE + " --with-outbox --attributes={\"name\":\"wanted\"}");
    repair(RESTORE + " --with-outbox --attributes={\"name\":\"early\"} --from=" + hoursAgo(60));

    assertThat(stored("state")).containsExactly("wanted: due");
  }

  @Test
  void theInboxRestoreCommandFailsIfTheDatabaseDoesNotLookRestored() {
    applied(published("applied after the backup", null, 30));
    jdbc.execute("UPDATE transactional_inbox SET created_at = now() - interval '30 hours'");
    String command = RESTORE + " --stopped=" + hoursAgo(10) + " --reason=INC-7 --yes";

    assertThat(run(command.split(" "))).isOne();
    assertThat(err.toString()).contains("No event is missing here", "may be the old database");
    assertThat(run((command + " --restored").split(" "))).as("%s", err).isZero();

    published("waits in Pub/Sub", null, 11);
    assertThat(run(command.split(" "))).isZero();
    assertThat(err.toString()).contains("Warning: consume worked with this database until");

    jdbc.execute("DELETE FROM transactional_inbox");
    assertThat(run(command.split(" "))).isZero();
    assertThat(err.toString()).doesNotContain("old database");
  }

  @Test
  void theInboxRestoreCommandRefusesUnsafeOptionsAndARunningConsumer() throws IOException {
    String command = RESTORE + " --reason=INC-7 --yes";
    assertThat(run(command.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains("either --stopped or --with-outbox");
    assertThat(run((command + " --stopped=" + hoursAgo(50)).split(" "))).isEqualTo(2);
    assertThat(run((command + " --stopped=" + hoursAgo(1)).split(" "))).isZero();
    assertThat(err.toString()).contains("this outbox has never had an event of the topic orders");

    jdbc.execute(
        "INSERT INTO transactional_inbox_consumer VALUES ('ledger', 's', now() + interval '1 minute')");
    assertThat(run((command + " --with-outbox").split(" "))).isOne();
    assertThat(err.toString()).contains("consume was running");

    Files.delete(topicDir.resolve("handle.camel.yaml"));
    assertThat(run((command + " --with-outbox").split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains("--consumer");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"twinbox.consumer=mail", "TWINBOX_CONSUMER=mail", "\uFEFFtwinbox.consumer=mail"})
  void theInboxRestoreCommandWarnsIfItRunsInAnotherConsumersFolder(String setting)
      throws IOException {
    topicFile("topic.properties", setting);

    repair(RESTORE + " --stopped=" + hoursAgo(1));

    assertThat(err.toString()).contains("is the folder of the consumer mail");
  }

  @Test
  void theInboxRestoreCommandAsksTheDatabaseWhetherAConsumerCallsAnExternalService() {
    // Run the command with another consumer's settings, as if from that consumer's folder.
    settings.put("twinbox.consumer", "mail");
    jdbc.execute(
        """
        INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders'), ('twinbox.consume.key', 'ledger', 'attributes.outbox_id');
        INSERT INTO transactional_inbox_consumer (consumer, subscription, seen_at, repeat_call)
        VALUES ('ledger', 's', now() - interval '3 days', '23 hours')
        """);
    published("charged", null, 40);

    repair(RESTORE + " --consumer=ledger --stopped=" + hoursAgo(1));

    assertThat(stored("state, call_state")).containsExactly("charged: dead: unknown");
  }
}
