package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ConnectionsTest extends TwinboxTest {

  private void publish(int from, int to) {
    publish(
        IntStream.range(from, to)
            .mapToObj(i -> message("{}", Map.of("outbox_id", "id-" + i), ""))
            .toList());
  }

  @Test
  void handlersWaitingForALockAreCancelledEvenIfTheConnectionPoolIsExhausted() throws Exception {
    createTopicAndSubscription();
    start(
        "consume",
        "twinbox.consume.concurrency=3",
        "spring.datasource.hikari.maximum-pool-size=3",
        "twinbox.consume.lock-timeout=1h");
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE effect");
      publish(0, 3);

      eventually().until(() -> count("inbox_failing WHERE last_error LIKE '%for a lock%'") == 3);
    }
  }

  /**
   * Blocks the handlers for 12 seconds. If the concurrency limit relied on Camel's throttle, extra
   * handlers would start after 10 seconds.
   */
  @Test
  @Tag("long")
  void slowHandlersStayWithinTheConcurrencyLimitInAConsumerThatMakesExternalCalls()
      throws Exception {
    createTopicAndSubscription();
    jdbc.execute(
        "CREATE FUNCTION gated() RETURNS text LANGUAGE plpgsql AS $$ BEGIN IF nextval('runs') > 1 THEN %s END IF; RETURN ''; END $$; CREATE SEQUENCE runs"
            .formatted(PASS_GATE));
    topicFile("post.sql", "INSERT INTO effect VALUES (gated())");
    try (LocalProvider provider = new LocalProvider(0);
        Connection gate = dataSource(databaseUrl).getConnection();
        Statement statement = gate.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(1)");
      topicFile(
          "call.camel.yaml",
          "- from: {uri: 'direct:call', steps: [to: '%s']}".formatted(provider.url()));
      start("consume", "twinbox.consume.concurrency=2");
      publish(0, 3);
      awaitSessionsAtGate(2);
      String handlers = "pg_stat_activity WHERE wait_event = 'PgSleep'";
      eventually().until(() -> count(handlers + " AND query_start < now() - interval '12 s'") == 2);

      publish(3, 10);

      eventually().until(() -> provider.requests().size() >= 10);
      eventually()
          .during(Duration.ofSeconds(2))
          .failFast(() -> assertThat(count(handlers)).isLessThanOrEqualTo(2))
          .until(() -> true);
    }
  }
}
