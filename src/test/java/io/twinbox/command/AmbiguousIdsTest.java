package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests commands that are given an id such as "1", which could be an event's key or a stored
 * message's id. In these tests the two differ: stored message 1 belongs to the event with the key
 * "3", and stored message 2 to the event with the key "4".
 */
@Tag("slow")
class AmbiguousIdsTest extends CommandTestBase {

  @BeforeEach
  void orders() {
    settings.put("twinbox.consumer", "ledger");
    settings.put("twinbox.operate.show-payloads", "true");
    jdbc.execute(
        """
        SELECT outbox_put('orders', format('{"order": %s}', i), event_key => CAST(i AS text), source => 'shop') FROM generate_series(1, 4) AS i;
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, seq FROM pubsub_outbox;
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        SELECT 'ledger', id, seq, payload, json_build_object('outbox_id', id), 10, 'no account' FROM pubsub_outbox WHERE seq > 2 ORDER BY seq;
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'shop', now())
        """);
  }

  private String order(int number) {
    return jdbc.queryForObject(
        "SELECT outbox_event_id('orders', 'shop', ?)", String.class, String.valueOf(number));
  }

  private void assertRefused(String command, String... choices) {
    long repairs = count("twinbox_audit");
    assertThat(run(command.split(" "))).as(command).isEqualTo(2);
    assertThat(err.toString()).contains("is ambiguous").contains(choices);
    assertThat(count("twinbox_audit")).isEqualTo(repairs);
  }

  private void assertNotDiscarded(String id, String... choices) {
    assertRefused("inbox-discard --reason=why --yes --ids=" + id, choices);
  }

  private List<String> discarded() {
    return jdbc.queryForList(
        "SELECT key FROM inbox_message WHERE state = 'discarded' ORDER BY id", String.class);
  }

  private void useOrderNumbersAsKeys() {
    settings.put("twinbox.consume.key", "payload.order");
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET idempotency_key = id + 2");
  }

  private String emit(String source, String key) {
    return jdbc.queryForObject(
        "SELECT outbox_put('orders', ?, event_key => ?, source => ?)",
        String.class,
        "from " + source,
        key,
        source);
  }

  /** Emits an event, and stores it as a dead letter in a group of failures of its own. */
  private String deadLetter(String source, String key) {
    String id = emit(source, key);
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        SELECT 'ledger', id, seq, payload, json_build_object('outbox_id', id), 10, repeat('x', CAST(seq AS int)) FROM pubsub_outbox WHERE id = CAST(? AS uuid)
        """,
        id);
    return id;
  }

  /** Returns a column of a command's table, as a person reads it. */
  private List<String> shown(String command, String column) {
    assertThat(run(command.split(" "))).as("%s", err).isZero();
    List<String> lines = out.toString().lines().filter(line -> !line.startsWith("    ")).toList();
    int start = (" " + lines.get(0) + " ").indexOf(" " + column + " ");
    return start < 0 || lines.getLast().isEmpty()
        ? lines.stream()
            .filter(line -> line.startsWith(column + " "))
            .map(line -> line.substring(column.length()).strip())
            .toList()
        : lines.stream().skip(1).map(line -> line.substring(start).split("  ", -1)[0]).toList();
  }

  /** Returns what a repair has changed according to the audit trail, and undoes the repair. */
  private String changedBy(String command, String id) {
    jdbc.execute(
        """
        TRUNCATE twinbox_audit;
        UPDATE transactional_inbox_dead_letter SET replay = false, due_at = 'infinity';
        UPDATE pubsub_outbox_queue SET due_at = 'infinity'
        """);
    assertThat(run(command, "--ids=" + id, "--reason=why", "--yes")).as("%s", err).isZero();
    return jdbc.queryForObject("SELECT array_to_string(ids, ',') FROM twinbox_audit", String.class);
  }

  @Test
  void everyCommandRejectsANumberThatIsBothAnEventKeyAndAStoredMessagesId() {
    for (String command :
        List.of(
            "erase --reason=why --yes --ids=3,",
            "inbox-discard --reason=why --yes --ids=",
            "inbox-replay --reason=why --yes --ids=",
            "inbox-assign-key --reason=why --yes --ids=",
            "call-repeat --reason=why --yes --ids=",
            "call-never-made --reason=why --yes --ids=",
            "call-answer --reason=why --yes --answer=a --id=",
            "event --ids=",
            "payload --id=",
            "audit --ids=",
            "test --from=")) {
      assertRefused(command + 1, "stored:1 for", order(3), "event:1 for", order(1));
    }

    assertThat(count("pubsub_outbox")).isEqualTo(4);
    assertThat(discarded()).isEmpty();
  }

  @Test
  void anIdCanBePrefixedWithItsKindToSelectAStoredMessageOrAnEvent() {
    run("payload", "--id=stored:1");
    assertThat(out.toString()).contains("\"order\": 3");
    run("test", "--from=event:1");
    assertThat(out.toString()).contains("order: 1");

    repair("erase --ids=event:1");
    assertThat(discarded()).containsExactly(order(1));
    repair("erase --ids=stored:1");
    assertThat(discarded()).containsExactly(order(3), order(1));
    assertThat(jdbc.queryForList("SELECT seq FROM pubsub_outbox", Integer.class))
        .containsExactlyInAnyOrder(2, 4);
  }

  @Test
  void aNumericIdIsTreatedAsAnEventKeyUnlessItCouldBeTheIdOfAStoredMessage() {
    repair("inbox-discard --ids=4");

    assertThat(discarded()).containsExactly(order(4));
    assertThat(repair("outbox-republish --ids=1,event:2")).contains("\n2 2 ");
  }

  @Test
  void anIdIsRejectedIfItCouldMeanEitherAnEventOrADeletedStoredMessage() {
    jdbc.execute("DELETE FROM transactional_inbox_dead_letter");

    assertNotDiscarded("2", "stored:2 for a stored message that is gone", "event:2");
  }

  @Test
  void anIdThatMatchesBothAMessageAndADeletedEventIsRejectedAsAmbiguous() {
    jdbc.execute("DELETE FROM produce_watermark");
    assertNotDiscarded("1", "event:1");

    jdbc.execute("DELETE FROM pubsub_outbox; DELETE FROM pubsub_outbox_done");
    jdbc.update("INSERT INTO transactional_inbox VALUES ('ledger', ?)", order(1));
    settings.put("twinbox.source", "shop");
    assertNotDiscarded("1", "event:1");
  }

  @Test
  void theEraseCommandAcceptsAValueThatIsBothTheIdAndTheKeyOfOneMessage() {
    useOrderNumbersAsKeys();

    for (int run = 0; run < 2; run++) {
      assertThat(repair("erase --ids=4")).endsWith("\n4 erased\n");
    }

    assertThat(discarded()).containsExactly("4");
    assertThat(count("pubsub_outbox")).isEqualTo(3);
  }

  @Test
  void theEraseCommandRejectsANumberThatIsOneMessagesIdAndAnotherMessagesKey() {
    useOrderNumbersAsKeys();
    jdbc.execute("UPDATE pubsub_outbox SET id = gen_random_uuid() WHERE seq = 1");
    jdbc.update("DELETE FROM pubsub_outbox_done WHERE id = CAST(? AS uuid)", order(1));

    assertRefused("erase --reason=why --yes --ids=1", "stored:1", "key:1");
  }

  @Test
  void aNonNumericIdThatMatchesSeveralMessagesOrEventsIsRejected() {
    String first =
        jdbc.queryForObject("SELECT outbox_put('orders', 'a', event_key => 'A')", String.class);
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET idempotency_key = 'A' WHERE id = 1");
    assertNotDiscarded("A", "key:A for", "event:A for");

    String second =
        jdbc.queryForObject(
            "SELECT outbox_put('orders', 'b', event_key => 'A', source => 'shop')", String.class);
    assertRefused(
        "outbox-discard --reason=why --yes --ids=event:A", first + " for", second + " for");

    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET idempotency_key = 'key:A' WHERE id = 2");
    assertNotDiscarded("key:A", "KEY:A for", "key:key:A for");
    repair("inbox-discard --ids=KEY:A");
    assertThat(discarded()).containsExactly("A");
    repair("inbox-discard --ids=key:key:A");
    assertThat(discarded()).containsExactly("A", "key:A");
  }

  @Test
  void searchFindsAStoredMessageOnlyWithItsPrefix() {
    run("search", "--for=1", "--json");
    assertThat(out.toString()).contains(order(1)).doesNotContain(order(3));

    run("search", "--for=stored:1", "--json");
    assertThat(out.toString()).contains(order(3)).doesNotContain(order(1));

    run("search", "--for=event:1", "--json");
    assertThat(out.toString()).contains(order(1)).doesNotContain(order(3));
  }

  @Test
  void theAuditTrailDistinguishesAMessageKeyFromAStoredMessagesId() {
    useOrderNumbersAsKeys();
    repair("inbox-discard --ids=stored:1");
    repair("erase --ids=key:1");

    run("audit", "--ids=stored:1");
    assertThat(out.toString()).contains("inbox_discard").doesNotContain("erase");
    run("audit", "--ids=key:1");
    assertThat(out.toString()).contains("erase").doesNotContain("inbox_discard");
  }

  @Test
  void commandOutputSaysWhetherAnIdMeansAStoredMessageOrAnEvent() {
    run("reconcile", "--from=2000-01-01");
    assertThat(out.toString()).containsPattern("inbox-replay .*--ids=stored:[12],stored:[12]");

    repair("inbox-discard --ids=stored:1");
    repair("inbox-replay --ids=stored:1,event:1");
    assertThat(err.toString())
        .contains("Skipped 3 (stored:1): discarded.", "Skipped event:1: not received.");

    jdbc.execute("DELETE FROM produce_watermark");
    repair("outbox-discard --ids=2");
    assertThat(err.toString()).contains("Skipped 2 (%s): published".formatted(order(2)));
  }

  @Test
  void everyIdAndKeyInAListingSelectsTheEventOfItsRow() throws IOException {
    jdbc.execute(
        """
        DELETE FROM transactional_inbox_dead_letter;
        SELECT outbox_put('stock', 'x', event_key => 'R-3', source => 'returns')
        """);
    List<String> keys = List.of("R-3", "0b0e6d0c-5a1f-4c55-9d0e-3f1f6f1c2a77", "700", "S-1", "A");
    List<String> events =
        List.of(
            deadLetter("refunds", keys.get(0)),
            deadLetter("refunds", keys.get(1)),
            deadLetter("credits", keys.get(2)),
            deadLetter("shop", keys.get(3)),
            deadLetter("service", keys.get(4)),
            // Typed into --ids, each of these keys selects other events.
            deadLetter("refunds", "A"),
            deadLetter("credits", "6"),
            deadLetter("service", "A,S-1"),
            deadLetter("service", "6  7"));
    jdbc.execute("UPDATE pubsub_outbox_queue SET due_at = 'infinity' WHERE topic_name = 'orders'");
    topicFile("topic.properties", "twinbox.source=shop");
    useMaintainRole();
    List<String> names = new ArrayList<>(keys);
    names.set(4, events.get(4));
    names.addAll(List.of(events.get(5), "event:6", events.get(7), events.get(8)));

    assertThat(shown("inbox-dead", "event_key")).isEqualTo(names);
    assertThat(rows("inbox-dead", "event_key")).endsWith("A", "6", "A,S-1", "6  7");
    assertThat(shown("outbox-dead", "event_key")).isEqualTo(names);
    assertThat(shown("failures", "event_key")).hasSameElementsAs(names);
    assertThat(shown("search --for=event:A", "name")).containsExactly(events.get(4), events.get(5));

    List<String> stored = rows("inbox-dead", "id");
    for (int i = 0; i < events.size(); i++) {
      for (String id :
          new TreeSet<>(List.of(names.get(i), events.get(i), "stored:" + stored.get(i)))) {
        assertThat(changedBy("inbox-replay", id)).as(id).isEqualTo(stored.get(i));
      }
      assertThat(changedBy("outbox-replay", names.get(i))).isEqualTo(events.get(i));
      assertThat(rows("payload --id=" + names.get(i), "id")).containsExactly(events.get(i));
    }
    assertThat(run("test", "--from=R-3")).as("%s", err).isZero();
    assertThat(out.toString()).contains("from refunds");
    for (int i = 0; i < events.size(); i++) {
      repair("outbox-discard --ids=" + names.get(i));
      repair("inbox-discard --ids=" + names.get(i));
      assertThat(discarded()).isEqualTo(events.subList(0, i + 1));
      assertThat(repair("erase --ids=" + names.get(i))).endsWith(" erased\n");
      assertThat(count("pubsub_outbox_done WHERE discard_reason IS NOT NULL")).isEqualTo(i + 1);
      assertThat(count("pubsub_outbox WHERE id = '%s'".formatted(events.get(i)))).isZero();
    }
  }

  @Test
  void aKeyOfSeveralFurtherSourcesIsRejectedEvenIfItsEventsAreScheduledCancelledOrDeleted() {
    jdbc.execute(
        """
        SELECT outbox_schedule('orders', 'a', event_key => 'R-3', source => name, due_at => now() + interval '1 day')
        FROM unnest(ARRAY['reminders', 'credits']) AS name;
        SELECT outbox_cancel('orders', 'R-3', 'credits');
        SELECT outbox_put('orders', payload, event_key => 'R-3', source => 'refunds') FROM unnest(ARRAY['first', 'changed']) AS payload;
        DELETE FROM pubsub_outbox_queue;
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, seq FROM pubsub_outbox WHERE source = 'refunds';
        DELETE FROM pubsub_outbox WHERE source = 'refunds'
        """);

    assertRefused(
        "outbox-discard --reason=why --yes --ids=R-3",
        "source reminders",
        "source credits",
        "source refunds");
  }

  @ParameterizedTest
  @ValueSource(strings = {"erased", "discarded", "past retention"})
  void aKeyStaysAmbiguousAfterOneOfItsEventsHasLostIt(String how) throws IOException {
    String gone =
        how.equals("discarded")
            ? jdbc.queryForObject(
                "SELECT outbox_schedule('orders', 'a', event_key => 'R-3', source => 'credits', due_at => now() + interval '1 day')",
                String.class)
            : emit("credits", "R-3");
    String twin = deadLetter("refunds", "R-3");
    useMaintainRole();
    repair((how.equals("erased") ? "erase" : "outbox-discard") + " --ids=" + gone);
    if (how.equals("past retention")) {
      jdbc.execute("SET ROLE twinbox_maintain; DELETE FROM pubsub_outbox WHERE source = 'credits'");
    }

    for (String command : List.of("erase", "outbox-discard", "inbox-discard")) {
      assertRefused(command + " --reason=why --yes --ids=R-3", gone + " for", twin + " for");
    }
    assertThat(shown("inbox-dead", "event_key")).endsWith(twin);
  }

  @Test
  void aNamedSourceNeverLeadsToTheEventOfAFurtherSource() throws IOException {
    String refund = deadLetter("refunds", "R-3");
    String find = "SELECT id FROM outbox_find('orders', ?, 'R-3')";
    assertThat(jdbc.queryForObject(find, String.class, "")).isEqualTo(refund);
    assertThat(jdbc.queryForObject(find, String.class, "credits")).isNull();

    topicFile("topic.properties", "topic.name=orders\ntwinbox.source=shop");
    assertThat(rows("event --topic=orders --ids=R-3", "topic")).containsExactly("orders");
    assertThat(rows("event --topic=orders --source=shop --ids=R-3", "topic"))
        .containsExactly("null");
    for (String source : List.of("credits", "shop")) {
      settings.put("twinbox.source", source);
      assertThat(shown("inbox-dead", "event_key")).endsWith(refund);
      commit("outbox-discard --ids=R-3");
      commit("erase --ids=R-3");
      assertThat(count("pubsub_outbox_queue")).isOne();
    }
  }

  @Test
  void anEarlierEraseThatFoundNothingDoesNotHideTheEvent() {
    assertThat(repair("erase --ids=R-3")).contains("not found");
    String refund = deadLetter("refunds", "R-3");

    assertThat(shown("inbox-dead", "event_key")).endsWith("R-3");
    assertThat(repair("erase --ids=R-3")).contains(refund + " erased");
  }

  @Test
  void erasingAKeyAgainKeepsItOutOfTheAuditTrail() {
    String refund = deadLetter("refunds", "R-3");

    for (int run = 0; run < 2; run++) {
      assertThat(repair("erase --ids=R-3")).contains(refund + " erased");
    }

    assertThat(count("twinbox_audit AS a WHERE CAST(a AS text) LIKE '%R-3%'")).isZero();
    assertThat(count("transactional_inbox WHERE idempotency_key = 'R-3'")).isZero();
  }

  @Test
  void aLargeUpgradedDatabaseAsksForTheIdUntilItsOldSourcesHaveBeenRead() throws IOException {
    String old = emit("credits", "R-4");
    repair("erase --ids=" + old);
    List<String> refunds = List.of(deadLetter("refunds", "R-3"), deadLetter("refunds", "R-4"));
    String migration;
    try (Stream<Path> files = Files.list(Path.of("sql/schema"))) {
      migration =
          Files.readString(files.filter(it -> it.toString().contains("V62_")).findAny().get());
    }
    String seed =
        migration.replaceAll(
            "(?s).*?(DO \\$\\$\\s+BEGIN\\s+IF pg_relation_size.*?\\$\\$;).*", "$1");
    jdbc.execute("DELETE FROM pubsub_outbox_source");
    String warning =
        jdbc.execute((Statement statement) -> {
          statement.execute(seed.replace("100e6", "0"));
          return statement.getWarnings().getMessage();
        });

    assertRefused("erase --reason=why --yes --ids=R-3", "Write " + refunds.get(0) + " for");
    assertThat(shown("inbox-dead", "event_key")).endsWith(refunds.get(0), refunds.get(1));

    for (String read :
        List.of(warning.split("run: ")[1], "DELETE FROM pubsub_outbox_source; " + seed)) {
      jdbc.execute(read);
      assertThat(shown("inbox-dead", "event_key")).endsWith("R-3", refunds.get(1));
    }
  }

  @Test
  void aListingAddsThePrefixToAKeyThatIsAlsoAStoredMessagesId() {
    jdbc.execute(
        "SELECT setval(pg_get_serial_sequence('transactional_inbox_dead_letter', 'id'), 3)");

    assertThat(shown("inbox-dead", "event_key")).containsExactly("event:3", "4");
  }

  @Test
  void aUserWhoMayNotLookUpIdsStillGetsAListing() throws IOException {
    emit("refunds", "R-3");
    jdbc.execute("SELECT outbox_put('orders', 'changed', event_key => 'R-3', source => 'refunds')");
    useMaintainRole();
    settings.put("spring.datasource.url", databaseUrl + "?options=-crole=twinbox_produce");

    assertThat(shown("changed-rows", "event_key")).containsExactly("R-3");
  }

  @Test
  void anIdThatSelectsSomethingElseIsNotLookedUpInFurtherSources() throws IOException {
    String group = rows("failures", "group").get(0);
    String refund = deadLetter("refunds", group);
    repair("inbox-discard --ids=" + group);
    assertThat(discarded()).containsExactly(order(3), order(4));

    emit("refunds", "M-1");
    jdbc.execute(
        """
        INSERT INTO twinbox_name (setting, used_by, value) VALUES ('topic.name', 'mail', 'orders');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, attempts, reason)
        VALUES ('mail', 'M-1', 'm', 'a mail', '{}', 10, 'no address')
        """);
    assertThat(rows("payload --id=M-1", "payload")).containsExactly("a mail");

    settings.put("twinbox.consume.key", "payload.order");
    emit("refunds", "R-3");
    assertRefused("erase --reason=why --yes --ids=R-3", "key:R-3 for", "event:R-3 for");
    assertThat(repair("erase --ids=event:" + group)).contains(refund + " erased");
  }

  @Test
  void aListingShowsAStoredMessagesIdInPlaceOfAMessageKeyWithAComma() {
    useOrderNumbersAsKeys();
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET idempotency_key = '4,5' WHERE id = 1");

    assertThat(shown("inbox-dead", "key")).containsExactly("stored:1", "4");
    assertThat(shown("inbox-dead", "event_key")).containsExactly("3", "4");
  }
}
