package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLWarning;

class ChangedRowsTest extends CommandTestBase {

  @BeforeEach
  void consumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  @Test
  void anEventEmittedAgainWithADifferentPayloadIsReportedUntilAnOperatorAcceptsIt()
      throws IOException {
    emit("O-1", "line 1", "line 2", "line 3");
    emit("O-2", "line 1", "line 2");
    emit("O-3", "same", "same");
    jdbc.execute(
        "SELECT outbox_put('other', 'line ' || i, event_key => 'O-1') FROM generate_series(1, 2) AS i");

    assertThat(rows("overview", "step", "name", "state", "count", "health", "error"))
        .anyMatch(row ->
            row.matches("outbox shop changed 2 needs repair .*: O-2, O-1\\..*accept-changed."));
    assertThat(rows("status", "name", "state", "count"))
        .contains("orders changed 2", "other changed 1");
    assertThat(rows("search --for=event:O-1", "changed"))
        .singleElement()
        .asString()
        .contains("O-1, and was not emitted");
    String id = rows("changed-rows", "id").get(0);
    assertThat(rows("event --ids=" + id, "changed").get(0)).contains("was not emitted");

    assertThat(repair("accept-changed --ids=O-1,O-3")).isEqualToIgnoringWhitespace("accepted 1");
    assertThat(err.toString()).contains("Skipped 1 that changed-rows does not list: O-3.");
    assertThat(rows("changed-rows", "event_key")).containsExactly("O-2");
    assertThat(metric("changed", "topic", "events", "open_rows"))
        .containsOnly("orders 2 1", "other 1 1");

    repair("accept-changed");
    assertThat(rows("status", "name", "state"))
        .contains("other changed")
        .doesNotContain("orders changed");
    assertThat(rows("search --for=" + id, "changed")).containsExactly("null");
    assertThat(rows("audit --ids=" + id, "action", "name", "reason"))
        .containsExactly("accept_changed orders INC-7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"outbox_put(%s)", "outbox_schedule(%s, due_at => now())"})
  void otherAttributesMakeAChangedRowUnlessTheyBelongToATraceOrToTwinbox(String call)
      throws IOException {
    String emit =
        "SELECT "
            + call.formatted(
                "'orders', 'x', CAST(? AS jsonb), event_key => 'O-1', source => 'shop'");
    jdbc.queryForList(
        emit,
        "{\"type\": \"order\", \"traceparent\": \"1\", \"outbox_doubt\": \"2026-01-01T00:00:00Z\"}");
    jdbc.queryForList(emit, "{\"traceparent\": \"2\", \"note\": null, \"type\": \"order\"}");
    assertThat(rows("changed-rows")).isEmpty();

    jdbc.queryForList(emit, "{\"type\": \"refund\"}");
    assertThat(rows("changed-rows", "event_key")).containsExactly("O-1");
    repair("accept-changed");
    jdbc.queryForList(emit, "{\"type\": \"chargeback\"}");
    assertThat(rows("changed-rows", "event_key")).containsExactly("O-1");
  }

  @Test
  @Tag("slow")
  void otherAttributesAreNoticedAfterThePublishedEventsContentWasDeleted() throws IOException {
    String emit =
        "SELECT outbox_put('orders', 'x', jsonb_build_object('type', CAST(? AS text)), event_key => 'O-1')";
    createTopicAndSubscription();
    start("dispatch");
    jdbc.queryForList(emit, "order");
    eventually().until(() -> count("pubsub_outbox_done") == 1);
    jdbc.execute("DELETE FROM pubsub_outbox");

    jdbc.queryForList(emit, "order");
    assertThat(rows("changed-rows")).isEmpty();
    jdbc.queryForList(emit, "refund");
    assertThat(rows("changed-rows")).hasSize(1);
  }

  @Test
  void aNewChangeToAnEventsPayloadIsReportedEvenIfAnOperatorAcceptedAnEarlierChange()
      throws IOException {
    emit("O-1", "10", "20");
    repair("accept-changed");
    emit("O-1", "20");
    assertThat(rows("changed-rows")).isEmpty();

    for (String payload : List.of("30", "20", "10")) {
      emit("O-1", payload);
      assertThat(rows("changed-rows")).as(payload).hasSize(1);
    }
    repair("accept-changed");
    emit("O-1", "30");
    assertThat(rows("changed-rows")).hasSize(1);
  }

  @Test
  void afterAnOperatorAcceptsARowsChangeItsEarlierPayloadsAreNotReportedAgain() throws IOException {
    emit("O-1", "a", "b", "c", "a", "b", "c");
    repair("accept-changed");

    emit("O-1", "a", "b", "c", "c", "b");
    assertThat(rows("changed-rows")).isEmpty();
    emit("O-1", "d", "b");
    assertThat(rows("changed-rows")).hasSize(1);
  }

  @Test
  @Tag("slow")
  void theAdviceForAChangedRowSaysThatANewEventIsChargedInAddition() throws IOException {
    emit("O-1", "78.00", "7.80");
    String id = rows("changed-rows", "id").get(0);
    String hint =
        jdbc.execute((Statement statement) -> {
          statement.execute(
              "SELECT outbox_put('orders', '7.80', event_key => 'O-1', source => 'shop')");
          return ((PSQLWarning) statement.getWarnings()).getServerErrorMessage().getHint();
        });
    List<String> forOneEvent =
        List.of(
            rows("search --for=O-1", "changed").get(0),
            rows("event --ids=" + id, "changed").get(0));

    assertThat(List.of(hint, rows("overview", "error").toString()))
        .allSatisfy(advice -> assertThat(advice).contains("charged in addition", "difference"));
    assertThat(forOneEvent)
        .allSatisfy(advice ->
            assertThat(advice)
                .contains("charged in addition", "difference", "accept-changed --ids=" + id));
  }

  private void emit(String key, String... payloads) {
    for (String payload : payloads) {
      jdbc.queryForList(
          "SELECT outbox_put('orders', convert_to(?, 'UTF8'), event_key => ?, source => 'shop')",
          payload,
          key);
    }
  }
}
