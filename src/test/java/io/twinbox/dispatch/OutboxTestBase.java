package io.twinbox.dispatch;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/**
 * Fills the outbox and checks what was published. The tests of a class share their database,
 * Pub/Sub and dispatchers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OutboxTestBase extends TwinboxTest {

  @BeforeEach
  @Override
  protected void freshServices() throws IOException {
    if (pubSub == null) {
      super.freshServices();
      createTopicAndSubscription();
    }
  }

  @AfterEach
  void emptyOutbox() {
    pubSub.faults().clear();
    jdbc.execute(
        "TRUNCATE pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done, produce_changed, pubsub_outbox_scheduled");
  }

  @AfterAll
  @Override
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
  }

  /** Starts a dispatcher as a separate process. */
  TwinboxProcess dispatcher(String name) {
    return configure(TwinboxProcess.classes(name), "dispatch")
        .with("TWINBOX_DISPATCH_RETRY_INTERVAL", "100ms")
        .start();
  }

  /** Inserts events with payloads {@code key 1} to {@code key n}. */
  void insert(int events, String key) {
    jdbc.execute(insertSql(events, key));
  }

  static String insertSql(int events, String key) {
    return """
    INSERT INTO pubsub_outbox (topic_name, payload, ordering_key)
    SELECT 'orders', convert_to('%s ' || i, 'UTF8'), %s FROM generate_series(1, %d) AS i;
    """
        .formatted(key == null ? "no key" : key, key == null ? "NULL" : "'" + key + "'", events);
  }

  void awaitEmptyQueue() {
    eventually().until(() -> count("pubsub_outbox_queue") == 0);
  }

  /** How many events are being published, and so locked. */
  long claimed() {
    return count("pubsub_outbox_queue")
        - count("(SELECT FROM pubsub_outbox_queue FOR SHARE SKIP LOCKED) AS free");
  }

  private static UUID id(PubsubMessage message) {
    return UUID.fromString(message.getAttributesOrThrow("outbox_id"));
  }

  List<PubsubMessage> published(UUID id) {
    return published().stream().filter(message -> id(message).equals(id)).toList();
  }

  /** How often each event of the outbox was published. */
  Map<UUID, Long> publications() {
    Set<UUID> ids = new HashSet<>(jdbc.queryForList("SELECT id FROM pubsub_outbox", UUID.class));
    return published().stream()
        .map(OutboxTestBase::id)
        .filter(ids::contains)
        .collect(groupingBy(id -> id, counting()));
  }

  void assertPublishedOnce(long events) {
    assertThat(publications().values()).hasSize((int) events).containsOnly(1L);
  }

  /**
   * Asserts that the events of each ordering key were first published in the order of the outbox.
   */
  void assertOrderedWithinKeys() {
    Set<UUID> published = new LinkedHashSet<>();
    published().forEach(message -> published.add(id(message)));
    Map<String, List<UUID>> outbox = new HashMap<>();
    jdbc.query(
        "SELECT ordering_key, id FROM pubsub_outbox WHERE ordering_key IS NOT NULL ORDER BY seq",
        row -> {
          UUID id = row.getObject("id", UUID.class);
          if (published.contains(id)) {
            outbox.computeIfAbsent(row.getString("ordering_key"), k -> new ArrayList<>()).add(id);
          }
        });
    outbox.forEach((key, ids) ->
        assertThat(published.stream().filter(new HashSet<>(ids)::contains))
            .as(key)
            .containsExactlyElementsOf(ids));
  }
}
