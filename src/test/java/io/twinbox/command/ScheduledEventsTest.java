package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.command.cli.Databases;
import io.twinbox.errors.DatabaseFailure;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class ScheduledEventsTest extends HeldDatabaseTestBase {

  private String schedule(String key, String delay, String orderingKey) {
    return jdbc.queryForObject(
        "SELECT outbox_schedule(?, ?, event_key => ?, ordering_key => ?, due_at => now() + CAST(? AS interval))",
        String.class,
        TOPIC,
        key,
        key,
        orderingKey,
        delay);
  }

  private List<String> move() {
    jdbc.execute("SET ROLE twinbox_dispatch; SELECT outbox_move_due('orders')");
    return jdbc.queryForList(
        "SELECT twinbox_text(payload) FROM pubsub_outbox ORDER BY seq", String.class);
  }

  private void timePasses() {
    jdbc.execute("UPDATE pubsub_outbox_scheduled SET due_at = now()");
  }

  private Connection begin(String sql) throws SQLException {
    Connection session = dataSource(databaseUrl).getConnection();
    session.setAutoCommit(false);
    Databases.jdbc(session).getJdbcOperations().execute(sql);
    return session;
  }

  @Test
  void anEventScheduledTwiceIsEmittedOnceAndKeepsItsFirstDueTime() {
    repair("restore --nothing-lost");
    createTopicAndSubscription();
    schedule("later", "1 hour", null);
    schedule("later", "0", null);
    String id = schedule("soon", "1 second", null);
    start("dispatch");

    eventually().until(() -> count("pubsub_outbox_done") > 0);
    assertThat(schedule("soon", "0", null)).isEqualTo(id);

    assertThat(move()).containsExactly("soon");
    assertThat(published())
        .singleElement()
        .extracting(PubsubMessage::getAttributesMap)
        .isEqualTo(Map.of("outbox_id", id));
  }

  @Test
  void anEventCanBeScheduledWithATextBinaryOrJsonPayload() {
    for (String payload :
        List.of("'{}'", "'{}'::text", "'{}'::bytea", "'{}'::json", "'{}'::jsonb")) {
      jdbc.execute(
          Stream.of("", "'{}',", "NULL,", "'{}'::text,", "'{}'::json,", "'{}'::jsonb,")
              .map(attributes ->
                  "outbox_schedule('orders', %s, %s event_key => 'a', due_at => now())"
                      .formatted(payload, attributes))
              .collect(Collectors.joining(", ", "SET ROLE twinbox_emit; SELECT ", "")));
    }
    assertThat(count("produce_changed")).isZero();
    schedule("a", "0", null);

    assertThat(count("produce_changed")).isOne();
    assertThat(move()).containsExactly("{}");
  }

  @Test
  void anInvalidEventIsRejectedWhenItIsScheduled() {
    Map.of(
            "due_at => now()",
            "needs an event_key",
            "event_key => 'a', due_at => to_timestamp(1.8e12)",
            "100 years",
            "event_key => 'a'",
            "needs a time",
            "event_key => 'a', due_at => 'infinity'",
            "needs a time",
            "'{\"n\": 1}', event_key => 'a', due_at => now()",
            "Pub/Sub would reject")
        .forEach((arguments, error) ->
            assertThatThrownBy(() ->
                    jdbc.execute("SELECT outbox_schedule('orders', 'x', %s)".formatted(arguments)))
                .hasMessageContaining(error));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT outbox_put('orders', 'x', ordering_key => 'a')",
        "SELECT outbox_put('orders', 'x', event_key => '1')",
        "DELETE FROM pubsub_outbox_scheduled WHERE event_key = '1'"
      })
  void aLockedScheduledEventDelaysOnlyTheEventsWithTheSameOrderingKey(String sql)
      throws SQLException {
    jdbc.execute(
        "SELECT outbox_schedule('orders', n::text, '{}', 'a', n::text, due_at => to_timestamp(1e9 + n)) FROM generate_series(100, 1, -1) AS n");
    schedule("other", "0", "b");

    try (Connection other = begin(sql)) {
      assertThat(move()).containsExactly("other");
      other.rollback();
    }

    move();
    assertThat(move().stream().skip(1).map(Integer::valueOf)).hasSize(100).isSorted();
  }

  @Test
  @Tag("slow")
  void concurrentSerializableTransactionsCanScheduleEventsWithoutConflict() throws SQLException {
    String sql =
        "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SELECT outbox_put('orders', 'x'), outbox_schedule('orders', 'x', event_key => '%s', due_at => now())";
    try (Connection first = begin(sql.formatted("a"));
        Connection second = begin(sql.formatted("b"))) {
      first.commit();
      second.commit();
    }
    assertThat(move()).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"outbox-discard", "erase"})
  @Tag("slow")
  void discardAndEraseCancelAScheduledEventEvenWhileItIsBeingEmitted(String command)
      throws SQLException {
    schedule("later", "1 day", null);
    schedule("moving", "0", null);

    try (Connection dispatch = begin("SELECT outbox_move_due('orders')")) {
      CompletableFuture<String> repair =
          CompletableFuture.supplyAsync(() -> repair(command + " --ids=later,moving"));
      awaitBlockedSessions(1);
      dispatch.commit();
      repair.join();
    }
    schedule("later", "0", null);
    emit("later");

    assertThat(count("pubsub_outbox_scheduled") + count("pubsub_outbox_queue")).isZero();
    assertThat(count("pubsub_outbox_status WHERE state = 'discarded'")).isEqualTo(2);
    assertThat(count("twinbox_audit WHERE cardinality(ids) = 2")).isOne();
  }

  @Test
  @Tag("slow")
  void operatorsSeeWhatIsScheduledAndWhatIsOverdue() throws IOException {
    schedule("late", "-1 day", null);
    jdbc.execute(
        "UPDATE pubsub_outbox_scheduled SET scheduled_at = now() - interval '1000 seconds'");
    schedule("later", "1 day", "customer");

    assertThat(rows("overview", "state", "count", "health"))
        .contains("scheduled 1 ok", "scheduled and due 1 delayed");
    assertThat(rows("outbox-scheduled", "event_key")).containsExactly("late", "later");
    for (String key : List.of("later", "customer")) {
      assertThat(rows("search --for=" + key, "state", "due_at"))
          .singleElement()
          .asString()
          .startsWith("scheduled in the outbox 2");
    }
    assertThat(metric("scheduled", "events", "overdue_seconds"))
        .singleElement()
        .asString()
        .matches("2 1\\d{3}\\..*");
    assertThat(run("reconcile", "--final")).as("%s", err).isEqualTo(4);
    assertThat(out.toString()).contains("1  scheduled");
  }

  @Test
  void aRestoreFlagsScheduledEventsThatMayHaveBeenEmittedAlready() {
    schedule("due in the lost time", "-30 minutes", null);
    schedule("due after the hold", "1 day", null);
    jdbc.execute("UPDATE pubsub_outbox_scheduled SET scheduled_at = now() - interval '1 day'");
    schedule("scheduled again", "1 day", null);

    assertThat(repair("restore"))
        .contains("Scheduled events of orders that may have been emitted before: 2.");
    schedule("new", "-30 minutes", null);
    move();
    timePasses();

    assertThat(move()).hasSize(4);
    assertThat(
            jdbc.queryForList(
                "SELECT twinbox_text(payload) FROM pubsub_outbox WHERE outbox_add_doubt(attributes, created_at) <> '{}' ORDER BY seq",
                String.class))
        .containsExactly("due in the lost time", "scheduled again");
  }

  @Test
  void aTimeThatWasNeverSetIsRefusedAndOneInTheRecentPastIsDueAtOnce() {
    String schedule = "SELECT outbox_schedule('orders', 'x', event_key => '%s', due_at => '%1$s')";
    for (String unset : List.of("0001-01-01Z", "1899-12-30Z", "1970-01-21Z")) {
      assertThatThrownBy(() -> jdbc.execute(schedule.formatted(unset)))
          .hasMessageContaining("before the year 2000");
    }
    jdbc.execute(schedule.formatted("2020-01-01Z"));
    assertThat(move()).hasSize(1);
  }

  @Test
  void unixSecondsAsADueTimeGetTheAdviceToConvertThem() {
    String schedule = "SELECT outbox_schedule('orders', 'x', event_key => 'a', due_at => %s)";

    Throwable failure = catchThrowable(() -> jdbc.execute(schedule.formatted("1800000000")));

    assertThat(DatabaseFailure.of(failure, new MockEnvironment()).advice())
        .contains("to_timestamp");
    jdbc.execute(schedule.formatted("to_timestamp(1800000000)"));
  }

  @Test
  @Tag("slow")
  void aConsumerCannotSwitchTopicsWhileTheOldTopicHasUnpublishedEvents() {
    String accept = "accept-name --setting=topic.name --used-by=charges --value=sales";
    schedule("later", "30 days", null);
    emit("queued");

    assertThat(commit(accept)).isOne();
    assertThat(err.toString()).contains("orders still has scheduled or unpublished events (2)");
    repair("outbox-discard --topic=orders --ids=queued");
    assertThat(commit(accept)).isOne();

    assertThat(run(err.toString().split("`", -1)[1].split(" "))).isZero();
    assertThat(out.toString()).containsPattern("scheduled +1 ");
    repair("outbox-discard --topic=orders --ids=later");
    repair(accept);
  }
}
