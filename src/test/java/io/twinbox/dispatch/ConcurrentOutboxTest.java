package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConcurrentOutboxTest extends TwinboxTest {

  private Connection begin() throws SQLException {
    Connection connection = dataSource(databaseUrl).getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Test
  void unrelatedSerializableTransactionsEmitEventsWithoutConflict() throws SQLException {
    try (Connection first = begin();
        Connection second = begin()) {
      for (Connection service : List.of(first, second)) {
        service.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      }
      for (Connection service : List.of(first, second, first, second)) {
        execute(service, "SELECT outbox_put('orders', 'x')");
      }
      first.commit();
      second.commit();
    }

    assertThat(count("pubsub_outbox_queue")).isEqualTo(4);
  }

  @Test
  void deletingPayloadsNeverLeavesAnUnpublishedEventWithoutItsPayload() throws SQLException {
    put("x");
    assertThatThrownBy(() -> jdbc.execute("DELETE FROM pubsub_outbox"))
        .hasMessageContaining("cannot be deleted");
    jdbc.execute("DELETE FROM pubsub_outbox_queue");

    try (Connection retention = begin()) {
      execute(retention, "DELETE FROM pubsub_outbox");
      CompletableFuture<Long> republished =
          CompletableFuture.supplyAsync(() ->
              jdbc.queryForObject(
                  "SELECT outbox_republish(array_agg(id), 'why') FROM pubsub_outbox", Long.class));
      awaitBlockedSessions(1);
      retention.commit();

      assertThat(republished.join()).isZero();
    }
  }
}
