package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limit on new event keys, and that a longer key which is stored still works. */
@Tag("slow")
class LongKeysTest extends CommandTestBase {
  private static final String KEY = "INV-7/" + "x".repeat(20_000);
  private static final String PUT = "SELECT outbox_put('orders', 'x', event_key => ?)";
  private static final String SCHEDULE =
      "SELECT outbox_schedule('orders', 'x', event_key => ?, due_at => now())";

  @BeforeEach
  void selectConsumer() {
    settings.put("twinbox.consumer", "ledger");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PUT,
        SCHEDULE,
        "SELECT outbox_put('orders', 'x', source => ?)",
        "SELECT outbox_schedule('orders', 'x', event_key => 'k', source => ?, due_at => now())",
        "SELECT outbox_discard('{}', ?)"
      })
  void aNewKeySourceOrReasonMayHaveTenThousandBytes(String sql) {
    jdbc.queryForList(sql, "é".repeat(5000));

    assertThatThrownBy(() -> jdbc.queryForList(sql, "é".repeat(5000) + "x"))
        .rootCause()
        .hasMessageContaining("10000")
        .hasMessageNotContaining("éé");
  }

  private String storeWithLongKey(String table, String column, String value) {
    return jdbc.queryForObject(
        """
        INSERT INTO %s (id, topic_name, source, event_key, payload, attributes, %s)
        VALUES (outbox_event_id('orders', 'service', ?), 'orders', 'service', ?, 'x', '{}', %s)
        RETURNING id
        """
            .formatted(table, column, value),
        String.class,
        KEY,
        KEY);
  }

  @Test
  void aStoredEventWithALongerKeyIsPublishedFoundAndRepairedAndStaysADuplicate()
      throws IOException {
    String id = storeWithLongKey("pubsub_outbox", "created_at", "now()");
    assertThat(jdbc.queryForObject(PUT, String.class, KEY)).isEqualTo(id);
    jdbc.execute("UPDATE pubsub_outbox_queue SET due_at = 'infinity'");
    assertThat(rows("search --for=INV-7", "event")).containsExactly(id);
    repair("outbox-replay --ids=" + KEY);
    createTopicAndSubscription();
    start("dispatch");
    eventually().until(() -> count("pubsub_outbox_done") == 1);
    repair("outbox-republish --ids=" + KEY);
    eventually().until(() -> published().size() == 2);

    Instant backup = Instant.now().minus(1, ChronoUnit.HOURS);
    repair("inbox-restore --restored --backup=%s --stopped=%s".formatted(backup, Instant.now()));
    start("consume");
    eventually().until(() -> !effects().isEmpty());
    assertThat(run("reconcile", "--from=" + backup)).as("%s%s", out, err).isZero();

    assertThat(repair("erase --ids=" + KEY)).contains(id + " erased");
    assertThat(jdbc.queryForObject(PUT, String.class, KEY)).isEqualTo(id);
    assertThat(count("pubsub_outbox") + count("produce_changed")).isZero();
    assertThat(effects()).containsExactly("x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"outbox_move_due('orders')", "outbox_cancel('orders', event_key)"})
  void aScheduledEventWithALongerKeyIsEmittedOrCancelledAndStaysADuplicate(String function) {
    String id = storeWithLongKey("pubsub_outbox_scheduled", "due_at", "now()");
    assertThat(jdbc.queryForObject(SCHEDULE, String.class, KEY)).isEqualTo(id);
    assertThat(count("produce_changed")).isZero();

    assertThat(jdbc.queryForList("SELECT " + function + " FROM pubsub_outbox_scheduled"))
        .hasSize(1);

    assertThat(jdbc.queryForObject(SCHEDULE, String.class, KEY)).isEqualTo(id);
    assertThat(count("pubsub_outbox")).isOne();
    assertThat(count("pubsub_outbox_scheduled")).isZero();
  }
}
