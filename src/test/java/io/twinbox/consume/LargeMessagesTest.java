package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the largest messages that Pub/Sub allows, in processes that exit when out of memory. */
class LargeMessagesTest extends TwinboxTest {

  private static final String SMALL_OBJECTS = "[" + "{\"a\":1},".repeat(1_125_000) + "1]";

  @BeforeEach
  void topic() throws IOException {
    createTopicAndSubscription();
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: sql:INSERT INTO effect VALUES (:#${body.size})
        """);
  }

  private TwinboxProcess pod(int heap) {
    return configure(TwinboxProcess.classes("large"), "consume")
        .with("_JAVA_OPTIONS", "-Xmx%dm -XX:+ExitOnOutOfMemoryError".formatted(heap))
        .start();
  }

  private void publish(String name, int count, String payload) {
    IntStream.range(0, count).forEach(i -> publish(payload, Map.of("outbox_id", name + i)));
  }

  /** The heap has room to parse only one payload of a million small JSON objects at a time. */
  @Test
  @Tag("slow")
  void aBacklogOfLargeMessagesIsAppliedWithoutRunningOutOfMemory() {
    applyBacklog(2, 1);
  }

  @Test
  @Tag("long")
  void aBacklogOfAHundredMegabytesIsAppliedWithinThePodsHeap() {
    applyBacklog(4, 8);
  }

  private void applyBacklog(int dense, int lines) {
    publish("dense", dense, SMALL_OBJECTS);
    publish(
        "lines", lines, "[" + "{\"sku\": \"A-12345\", \"price\": 19.99},".repeat(250_000) + "1]");
    publish("small", 20, "[1]");

    try (TwinboxProcess pod = pod(384)) {
      eventually()
          .failFast(() -> assertThat(pod.output()).doesNotContain("java.lang.OutOfMemory"))
          .until(() -> count("effect") == dense + lines + 20 && backlog() == 0);
    }
  }

  @Test
  @Tag("long")
  void aMessageThatCannotBeParsedWithinTheHeapIsADeadLetter() {
    publish("dense", 1, SMALL_OBJECTS);
    publish("small", 20, "[1]");

    try (TwinboxProcess pod = pod(192)) {
      eventually().until(() -> pod.output().contains("is now a dead letter"));
      eventually().until(() -> count("effect") == 20);
    }
    assertThat(count("inbox_dead WHERE last_error LIKE '%Give consume more memory%'")).isOne();
  }

  @Test
  @Tag("long")
  void aSmallMessageWhoseLookupExhaustsTheHeapBecomesADeadLetterAndTheOthersAreApplied()
      throws IOException {
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: sql:SELECT repeat('x', 10000) FROM generate_series(1, CAST(:#rows AS int))?outputHeader=found
              - to: sql:INSERT INTO effect VALUES (:#rows)
        """);
    publish("before", 10, "{\"rows\": 1}");
    publish("fatal", 1, "{\"rows\": 100000}");
    publish("after", 10, "{\"rows\": 1}");

    for (int crash = 0; crash < 3; crash++) {
      try (TwinboxProcess pod = pod(160)) {
        assertThat(pod.exitCode()).isEqualTo(3);
      }
      // Skip the time until the heartbeat is missed, and the lost attempts are due again.
      jdbc.execute(
          "UPDATE twinbox_process SET seen_at = seen_at - interval '10 s'; UPDATE transactional_inbox_dead_letter SET due_at = now() WHERE isfinite(due_at)");
    }

    try (TwinboxProcess pod = pod(160)) {
      eventually()
          .failFast(() -> assertThat(pod.output()).doesNotContain("java.lang.OutOfMemory"))
          .until(() -> count("effect") == 20 && backlog() == 0);
    }
    assertThat(jdbc.queryForList("SELECT key FROM inbox_dead", String.class))
        .containsExactly("fatal0");
  }

  @Test
  @Tag("slow")
  void aMessageThatExhaustsTheHeapIsADeadLetterAfterOneCrash() {
    publish("dense", 1, SMALL_OBJECTS);

    try (TwinboxProcess pod = pod(240)) {
      assertThat(pod.exitCode()).isEqualTo(3);
    }
    assertThat(count("inbox_dead WHERE last_error LIKE '%Give consume more memory%'")).isOne();
  }
}
