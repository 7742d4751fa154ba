package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.call.Pace;
import io.twinbox.errors.LogAndRetry;
import io.twinbox.errors.SqlState;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class LookAheadTest extends TwinboxTest {

  private static final String STORE =
      """
      INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
      SELECT ?, 'id-' || i, i, '', '{}', '', 0 FROM generate_series(?, ?) AS i
      """;

  private static final String CALL =
      "INSERT INTO transactional_inbox_call (consumer, idempotency_key) VALUES (?, 'other')";

  @Test
  void messagesLookForThemselvesIfOneOfThemHasAStoredCopy() {
    jdbc.update(STORE, "ledger", 51, 60);
    jdbc.update(STORE, "audit", 1, 50);
    assertThat(spared(jdbc, waiting(50, ""))).hasSize(50);

    jdbc.update(STORE, "ledger", 50, 50);
    assertThat(spared(jdbc, waiting(50, ""))).isEmpty();
  }

  @Test
  void messagesLookForThemselvesWhileTheirConsumerHasACall() {
    jdbc.update(CALL, "audit");
    assertThat(spared(jdbc, waiting(50, ""))).hasSize(50);

    jdbc.update(CALL, "ledger");
    assertThat(spared(jdbc, waiting(50, ""))).isEmpty();
  }

  @Test
  void messagesLookForThemselvesIfTheQueryFails() {
    jdbc.execute("ALTER TABLE transactional_inbox_call RENAME TO gone");

    assertThat(spared(jdbc, waiting(50, ""))).isEmpty();
  }

  @Test
  void messagesWithAnOrderingKeyAlwaysLookForThemselves() {
    assertThat(spared(jdbc, waiting(50, "customer-"))).isEmpty();
  }

  @Test
  void theResultExpires() {
    Delivery delivery = spared(jdbc, waiting(50, "")).get(0);

    eventually().until(delivery::mayHaveLeftovers);
  }

  @Test
  void aCallAfterTheLookIsNotOverlooked() {
    Delivery delivery = lookedAt("id-1");
    assertThat(delivery.mayHaveLeftovers()).isFalse();

    delivery.call.began = new Timestamp(0);

    assertThat(delivery.mayHaveLeftovers()).isTrue();
  }

  @Test
  void thousandsOfOtherStoredMessagesAreNotRead() throws SQLException {
    jdbc.update(STORE, "ledger", 1_000, 6_000);
    jdbc.execute("ANALYZE transactional_inbox_dead_letter");
    try (Connection connection = dataSource(databaseUrl).getConnection()) {
      connection.setAutoCommit(false);
      JdbcTemplate session = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
      // After ten times, the driver has prepared the statement and PostgreSQL may keep its plan.
      for (int i = 0; i < 12; i++) {
        assertThat(spared(session, waiting(100, ""))).hasSize(100);
      }

      assertThat(
              session.queryForObject(
                  "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'transactional_inbox_dead_letter'",
                  Long.class))
          .isLessThan(100);
    }
  }

  @Test
  void afterALookTheKeyStillDecidesAndTheHandlerHasNoLockTimeout()
      throws IOException, SQLException {
    createTopicAndSubscription();
    topicFile("post.sql", "INSERT INTO effect VALUES (current_setting('lock_timeout'))");
    ProducerTemplate twinbox = start("consume").getBean(ProducerTemplate.class);

    assertThat(apply(twinbox, "id-1").getException()).isNull();
    assertThat(apply(twinbox, "id-1").getException()).isNull();
    assertThat(effects()).containsExactly("0");

    try (Connection otherPod = dataSource(databaseUrl).getConnection()) {
      otherPod.setAutoCommit(false);
      new JdbcTemplate(new SingleConnectionDataSource(otherPod, true))
          .update(
              "INSERT INTO transactional_inbox (consumer, idempotency_key) VALUES ('ledger', 'id-2')");
      // Its wait for the other pod is cancelled like any other.
      assertThat(CompletableFuture.supplyAsync(() -> apply(twinbox, "id-2").getException()))
          .succeedsWithin(Duration.ofMinutes(1))
          .matches(SqlState::isCancelled);
    }
    assertThat(effects()).hasSize(1);
  }

  private static Exchange apply(ProducerTemplate twinbox, String key) {
    return twinbox.request("direct:apply", lookedAt(key)::fill);
  }

  private static Delivery lookedAt(String key) {
    Delivery delivery = fresh(key, "");
    delivery.noLeftoversUntil = System.nanoTime() + Duration.ofHours(1).toNanos();
    return delivery;
  }

  private static List<Delivery> waiting(int size, String orderingKeyPrefix) {
    return IntStream.rangeClosed(1, size)
        .mapToObj(i -> fresh("id-" + i, orderingKeyPrefix.isEmpty() ? "" : orderingKeyPrefix + i))
        .toList();
  }

  private static Delivery fresh(String key, String orderingKey) {
    Delivery.Source source = mock(Delivery.Source.class);
    when(source.isOpen()).thenReturn(true);
    return new Delivery(
        PubsubMessage.newBuilder().setOrderingKey(orderingKey).build(), key, null, source);
  }

  /** Looks ahead once, and returns the messages that it has spared their own look. */
  private static List<Delivery> spared(JdbcTemplate database, List<Delivery> backlog) {
    Lanes lanes = new Lanes(new Pace(InstantSource.system()), 100, 0);
    backlog.forEach(lanes::add);
    LookAhead lookAhead = new LookAhead(JdbcClient.create(database), new LogAndRetry(), "ledger");
    long before = System.nanoTime();
    for (int i = 0; i < LookAhead.EVERY; i++) {
      lookAhead.afterMessage(lanes);
    }
    return backlog.stream().filter(delivery -> delivery.noLeftoversUntil - before > 0).toList();
  }
}
