package io.twinbox.consume;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests serializable isolation for handlers that read before they write, without a lock. */
@Tag("slow")
class SerializableTest extends TwinboxTest {

  @BeforeEach
  void hotel() throws IOException {
    jdbc.execute(
        """
        CREATE TABLE booking (room int, guest int);
        CREATE TABLE request (guest int, seq serial);
        CREATE FUNCTION book(its_room int, its_guest int) RETURNS void LANGUAGE plpgsql AS $$
        BEGIN
          IF NOT EXISTS (SELECT FROM booking WHERE room = its_room) THEN
            PERFORM pg_sleep(0.02);
            INSERT INTO booking VALUES (its_room, its_guest);
          END IF;
          INSERT INTO request VALUES (its_guest);
        END $$
        """);
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:file:{{twinbox.topic-dir}}/post.sql
        """);
    topicFile("post.sql", "SELECT book(:#room, :#guest)");
    topicFile(
        "topic.properties",
        "spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE");
    // The delay before a retry grows with the column "failures". This constraint checks that
    // repeated serialization conflicts do not increase that column.
    jdbc.execute(
        "ALTER TABLE transactional_inbox_dead_letter ADD CHECK (failures <= 1 OR reason !~ 'serialize')");
    createTopicAndSubscription(true);
  }

  /**
   * Starts a pod that allows only one attempt per message. If a serialization conflict wrongly
   * counted as an attempt, the test would see a dead letter.
   */
  private void startPod(int batchSize) {
    start("consume", "twinbox.consume.max-attempts=1", "twinbox.consume.batch-size=" + batchSize);
  }

  /** Publishes a booking request for each guest. Five consecutive guests want the same room. */
  private void request(int guests, IntFunction<String> orderingKey) {
    IntStream.range(0, guests)
        .mapToObj(i ->
            message(
                "{}",
                Map.of("outbox_id", "id-" + i, "guest", "" + i, "room", "" + i / 5),
                orderingKey.apply(i)))
        .collect(groupingBy(PubsubMessage::getOrderingKey))
        .values()
        .forEach(this::publish);
  }

  private void awaitEachOnce(int guests) {
    eventually()
        .until(() -> count("request") >= guests && backlog() == 0 && count("inbox_message") == 0);
    assertThat(jdbc.queryForList("SELECT guest FROM request ORDER BY guest", Integer.class))
        .isEqualTo(IntStream.range(0, guests).boxed().toList());
  }

  private void assertOrderOfKeys(int keys) {
    for (int key = 0; key < keys; key++) {
      assertThat(
              jdbc.queryForList(
                  "SELECT guest FROM request WHERE guest % ? = ? ORDER BY seq",
                  Integer.class, keys, key))
          .isSorted();
    }
  }

  private List<Integer> overbooked() {
    return jdbc.queryForList(
        "SELECT room FROM booking GROUP BY room HAVING count(*) > 1", Integer.class);
  }

  @Test
  void concurrentBookingsWithoutLocksNeverBookARoomTwice() {
    jdbc.execute(
        "ALTER DATABASE %s SET default_transaction_isolation = serializable"
            .formatted(jdbc.queryForObject("SELECT current_database()", String.class)));
    // The test's own queries use read committed, so that they cause no serialization conflicts.
    String readCommitted = "?options=-c%20default_transaction_isolation=read%5C%20committed";
    jdbc = new JdbcTemplate(dataSource(databaseUrl + readCommitted));
    startPod(1);
    request(25, guest -> "");

    awaitEachOnce(25);
    assertThat(overbooked()).isEmpty();
  }

  @Test
  @Tag("long")
  void eventsAreAppliedInOrderEvenIfTheyAllUpdateTheSameRow() throws Exception {
    jdbc.execute("CREATE TABLE total AS SELECT 0 AS guests");
    topicFile(
        "post.sql", "UPDATE total SET guests = guests + 1; INSERT INTO request VALUES (:#guest)");
    startPod(20);
    startPod(1);
    request(400, guest -> "key-" + guest % 10);

    awaitEachOnce(400);
    assertThat(count("total WHERE guests = 400")).isOne();
    assertOrderOfKeys(10);
  }

  @Test
  @Tag("long")
  void serializationConflictsDoNotRepeatExternalCalls() throws Exception {
    try (LocalProvider provider = new LocalProvider(0)) {
      topicFile(
          "call.camel.yaml",
          """
          - from:
              uri: direct:call
              steps:
                - setBody: {constant: '{}'}
                - to: %s/charges
          """
              .formatted(provider.url()));
      startPod(1);
      startPod(1);
      request(200, guest -> "key-" + guest % 10);

      awaitEachOnce(200);
      assertThat(overbooked()).isEmpty();
      assertOrderOfKeys(10);
      assertThat(provider.requests()).hasSize(200);
      assertThat(count("transactional_inbox_call")).isZero();
    }
  }

  @Test
  @Tag("long")
  void aPodStartsWhileAnotherPodRenewsTheLeaseOnTheConsumerName() throws Exception {
    startPod(1);
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement renew = other.createStatement()) {
      renew.execute("BEGIN; UPDATE transactional_inbox_consumer SET seen_at = now()");
      CompletableFuture<Void> pod = CompletableFuture.runAsync(() -> startPod(1));
      awaitBlockedSessions(1);
      renew.execute("COMMIT");
      pod.get();
    }
    assertThat(running()).hasSize(2);
  }
}
