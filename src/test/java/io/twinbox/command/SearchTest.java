package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SearchTest extends HeldDatabaseTestBase {

  @Test
  void searchingForAKeyPrefixFindsTheMatchingEventsInEveryTopic() throws IOException {
    consumer("bank", "payouts");
    emit("INV-77/issued");
    emit("INV-770/issued");
    String schedule =
        "SELECT outbox_schedule('reminders', 'x', event_key => ?, due_at => now() + '14 days')";
    jdbc.queryForList(schedule, "INV-77/reminder-1");
    jdbc.execute("SELECT outbox_cancel('reminders', 'INV-77/reminder-1')");
    jdbc.queryForList(schedule, "INV-77/reminder-2");
    jdbc.execute(
        "INSERT INTO transactional_inbox SELECT 'bank', outbox_put('payouts', 'x', event_key => 'INV-77:payout')");

    assertThat(rows("search --for=INV-77", "event_key", "topic", "consumer", "state"))
        .containsExactly(
            "INV-77/issued orders charges waiting in the outbox",
            "INV-77/reminder-1 reminders null cancelled in the outbox",
            "INV-77/reminder-2 reminders null scheduled in the outbox",
            "INV-77:payout payouts bank applied");
    assertThat(rows("search --for=INV-77/reminder-2", "at"))
        .hasSize(1)
        .isEqualTo(rows("search --for=INV-77/reminder-2", "due_at"));
    assertThat(rows("search --for=INV-77 --topic=reminders")).hasSize(2);
    assertThat(rows("search --for=event:INV-77")).isEmpty();
    assertThat(err.toString()).contains("of the topic orders", "event keys in every topic");
  }

  @Test
  void theValueToSearchForNeedsNoOption() throws IOException {
    emit("S-026");

    for (String arguments : List.of("S-026", "S-026 --topic orders", "--limit 5 S-026")) {
      assertThat(rows("search " + arguments, "event_key")).containsExactly("S-026");
    }
  }

  @Test
  void aMatchThatEndsInTheMiddleOfAWordIsOnlyAHint() throws IOException {
    jdbc.update("INSERT INTO transactional_inbox VALUES ('charges', ?)", emit("INV-770"));
    emit("Müller");

    assertThat(rows("search --for=INV-77", "name", "state")).isEmpty();
    assertThat(rows("search --for=Mü", "name")).isEmpty();
    assertThat(count("outbox_keys_from(NULL, 'Mü' COLLATE \"C\", true, 10)"))
        .as("in a database with the locale C")
        .isZero();
    assertThat(run("search", "--for=INV-77")).isZero();
    assertThat(out.toString()).doesNotContain("INV-770", "applied");
    assertThat(err.toString()).contains("Similar event keys: INV-770");

    emit("INV-77/reminder-1");
    assertThat(rows("search --for=INV-77", "name")).containsExactly("INV-77/reminder-1");
    assertThat(out.toString()).doesNotContain("hint", "INV-770");
  }

  @Test
  void aSearchPrefixIsMatchedLiterallyAndMayBeAsLongAsAKey() throws IOException {
    String longKey =
        jdbc.queryForObject(
            "SELECT string_agg(md5(n::text), '') FROM generate_series(1, 312) AS n", String.class);
    List<String> keys =
        List.of("a%b", "a_b", "a\\b", "axb", "Müller", "请求", longKey + "a", longKey + "b");
    keys.forEach(key -> emit(key + "/1"));

    for (String key : keys) {
      assertThat(rows("search --for=" + key, "event_key")).containsExactly(key + "/1");
    }
  }

  @Test
  void manyKeysWithTheSamePrefixDoNotHideAnExactMatch() throws IOException {
    emit("INV");
    jdbc.execute(
        "SELECT outbox_put('orders', 'x', event_key => 'INV-' || n) FROM generate_series(1, 1100) AS n");

    assertThat(rows("search --for=INV", "name")).hasSize(100).startsWith("INV");
    assertThat(err.toString()).contains("Give more of the key");
  }

  @Test
  void theEraseAndDiscardCommandsMatchOnlyCompleteEventKeys() throws IOException {
    String id = emit("INV-77/issued");
    jdbc.execute("SELECT outbox_put('orders', 'changed', event_key => 'INV-77/issued')");

    commit("erase --ids=INV-77");
    commit("outbox-discard --ids=INV-77");
    assertThat(count("pubsub_outbox_queue")).isOne();

    repair("erase --ids=INV-77/issued");
    assertThat(rows("search --for=" + id, "name")).containsExactly(id);
    assertThat(out.toString()).doesNotContain("INV-77");
  }

  @Test
  void listsOfFailuresHideTheEventTypeIfPayloadsAreHidden() throws IOException {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        SELECT 'charges', id, 'm', 'x', json_build_object('outbox_id', id), 'failed', 5
        FROM outbox_put('orders', 'x', '{"type": "issued"}', event_key => 'INV-7') AS id;
        UPDATE pubsub_outbox_queue SET due_at = 'infinity'
        """);
    List<String> lists =
        new ArrayList<>(List.of("failures", "inbox-dead", "outbox-dead", "search --for=INV-7"));
    rows("failures", "group").forEach(group -> lists.add("failure-group --group=" + group));

    for (boolean isShown : List.of(false, true)) {
      settings.put("twinbox.operate.show-payloads", isShown);
      for (String list : lists) {
        assertThat(rows(list, "event_key", "type"))
            .as(list)
            .containsOnly(isShown ? "INV-7 issued" : "INV-7 null");
      }
    }
  }
}
