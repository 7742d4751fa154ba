package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.twinbox.database.SqlResources;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetireTest extends CommandTestBase {
  private static final String STORE =
      "INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts) VALUES ('gone', 'K', 'm', 'private', '{}', 'no', 1)";

  @BeforeEach
  void removeAConsumerAndAQuery() {
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_consumer (consumer, subscription, seen_at) VALUES ('gone', 's', now() - interval '41 days');
        INSERT INTO transactional_inbox VALUES ('gone', 'applied');
        INSERT INTO twinbox_name VALUES ('topic.name', 'gone', 'orders');
        INSERT INTO twinbox_retention VALUES ('orders', 'gone', '2 days');
        INSERT INTO reconcile_pair VALUES ('gone', 'sum', now() - interval '41 days'), ('orders/old', '', now() - interval '41 days');
        INSERT INTO produce_watermark (topic_name, source, watermark) VALUES ('orders', 'old', '2026-01-01');
        INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'old', 'on-demand', now() - interval '41 days')
        """);
  }

  @Test
  void retiringEndsTheAlarmsUntilTheConsumerOrQueryReturns() throws IOException {
    assertThat(run("retire", "--name=gone", "--reason=why")).isZero();
    assertThat(err.toString()).contains("may miss events", "dry run");
    assertThat(rows("overview", "advice")).hasSize(4).allMatch(it -> it.contains("twinbox retire"));
    assertThat(commit("retire --name=gnoe")).isEqualTo(2);
    assertThat(err.toString()).contains("It knows: gone, orders/old");

    Stream.of("gone", "gone", "orders/old").forEach(name -> repair("retire --name=" + name));
    assertThat(rows("overview")).isEmpty();
    assertThat(rows("audit", "action", "name")).containsExactly("retire orders/old", "retire gone");
    assertThat(count("transactional_inbox, twinbox_name, produce_watermark")).isOne();
    assertThat(jdbc.queryForList(SqlResources.read("sql/commands/restore/consumers.sql")))
        .isEmpty();

    jdbc.execute(
        "UPDATE transactional_inbox_consumer SET seen_at = now(); INSERT INTO twinbox_tick VALUES ('produce', 'orders', 'old', '')");
    assertThat(count("twinbox_part WHERE NOT is_retired")).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gone | has been running | UPDATE transactional_inbox_consumer SET seen_at = now()",
        "orders/old | has been running | UPDATE twinbox_tick SET seen_at = now()",
        "gone | stored messages | " + STORE,
        "gone | has begun calls | INSERT INTO transactional_inbox_call VALUES ('gone', 'K')",
        "gone | paused | SELECT twinbox_pause('consume', 'gone', 'why')",
        "gone | still open | INSERT INTO reconcile_result VALUES (DEFAULT, 'orders', 'gone', 'sum', true, now(), now(), now(), 'different', NULL, 1, 1, '[]', '[]', 0)"
      })
  void unfinishedWorkIsNotRetired(String name, String reason, String work) {
    jdbc.execute(work);
    assertThat(commit("retire --name=" + name)).isOne();
    assertThat(err.toString()).contains(reason);
    assertThat(count("twinbox_retirement")).isZero();
  }

  @Test
  void theAdviceForARemovedConsumerReachesItsHeldBackMessages() throws IOException {
    useMaintainRole();
    jdbc.execute(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts, failures, ordering_key, due_at)
        SELECT consumer, 'K' || n, 'm' || n, '', '{}', 'no', 1, 1, n % 3, CASE n WHEN 1 THEN now() WHEN 2 THEN 'infinity' WHEN 3 THEN 'infinity' END
        FROM generate_series(1, 30) AS n, unnest('{gone, other}'::text[]) AS consumer
        """);
    assertThat(rows("overview --consumer=gone", "name", "state", "advice"))
        .filteredOn(it -> it.startsWith("gone"))
        .hasSize(5)
        .allMatch(it -> it.matches(".*not running, so .* Only if .*--ids=all:stored.* retire .*"))
        .first(STRING)
        .startsWith("gone not running");
    assertThat(rows("failures --consumer=gone", "advice"))
        .isNotEmpty()
        .allMatch(it -> it.startsWith("The consumer is not running"));
    assertThat(commit("retire --name=gone")).isOne();
    assertThat(err.toString()).contains("--ids=all:stored --consumer=gone");
    settings.put("twinbox.consumer", "");
    assertThat(commit("inbox-discard --ids=all:stored")).isNotZero();

    jdbc.execute("UPDATE transactional_inbox_consumer SET seen_at = now()");
    assertThat(commit("inbox-discard --consumer=gone --ids=all:stored")).isOne();
    assertThat(err.toString()).contains("has been running");
    jdbc.execute("UPDATE transactional_inbox_consumer SET seen_at = now() - interval '1 hour'");
    assertThat(repair("inbox-discard --consumer=gone --ids=all:stored")).contains("30");
    repair("retire --name=gone");
    assertThat(count("inbox_message WHERE consumer = 'other' AND state <> 'discarded'"))
        .isEqualTo(30);
  }

  @Test
  void theAdviceForARemovedTopicEndsWithDiscardingAllItsEvents() throws IOException {
    useMaintainRole();
    jdbc.execute(
        """
        SELECT outbox_put(topic, 'now'), outbox_schedule(topic, 'later', due_at => now() + n * interval '1 day', event_key => 'K' || n)
        FROM generate_series(1, 2) AS n, unnest('{removed, other}'::text[]) AS topic;
        UPDATE pubsub_outbox_scheduled SET due_at = now() - interval '1 hour', scheduled_at = now() - interval '1 day' WHERE event_key = 'K1'
        """);
    assertThat(rows("overview --topic=removed", "advice"))
        .anyMatch(it -> it.matches(".*start it.* Only if .*--ids=all:unpublished[^.]+undone\\."));

    jdbc.execute(
        "INSERT INTO twinbox_process (id, part, name, process) VALUES (gen_random_uuid(), 'dispatch', 'removed', 'p')");
    assertThat(commit("outbox-discard --topic=removed --ids=all:unpublished")).isOne();
    jdbc.execute("DELETE FROM twinbox_process");
    repair("outbox-discard --topic=removed --ids=all:unpublished");
    assertThat(rows("overview --topic=removed")).isEmpty();
    assertThat(rows("overview --topic=other", "count")).containsExactly("1", "1", "2");
  }

  @Test
  void aKeyThatReadsLikeAllStillSelectsOnlyItsOwnMessageOrEvent() {
    jdbc.execute(STORE + ";" + STORE.replace("'K', 'm'", "'all:stored', 'n'"));
    repair("inbox-discard --consumer=gone --ids=all:stored");
    assertThat(count("inbox_message WHERE state <> 'discarded' AND key = 'K'")).isOne();

    jdbc.execute(
        "SELECT outbox_put('orders', 'p', event_key => unnest('{K, all:unpublished}'::text[]))");
    repair("outbox-discard --ids=all:unpublished");
    assertThat(count("pubsub_outbox_queue")).isOne();
  }

  @Test
  @Tag("slow")
  void anotherProcessErasesTheDiscardedPayloadsOfARetiredConsumer() {
    jdbc.execute(STORE);
    repair("inbox-discard --consumer=gone --ids=key:K");
    repair("retire --name=gone");
    jdbc.execute(
        "UPDATE transactional_inbox_dead_letter SET discarded_at = now() - interval '3 days'");
    start("maintain");
    eventually().until(() -> count("transactional_inbox_dead_letter WHERE payload = ''") == 1);
  }
}
