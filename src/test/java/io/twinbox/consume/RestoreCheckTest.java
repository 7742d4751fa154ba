package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RestoreCheckTest extends TwinboxTest {

  private void publish(String event) {
    publish(List.of(message(event, Map.of("outbox_id", event), "customer")));
  }

  /** As a dump does it, the table is created again. */
  private void restoreWith(String events) {
    jdbc.execute(
        """
        ALTER TABLE transactional_inbox RENAME TO old;
        ALTER INDEX transactional_inbox_pkey RENAME TO old_pkey;
        CREATE TABLE transactional_inbox (LIKE old INCLUDING ALL);
        INSERT INTO transactional_inbox SELECT * FROM old WHERE idempotency_key IN (%s);
        DROP TABLE old CASCADE;
        """
            .formatted(events));
    jdbc.execute(
        "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'twinbox'");
  }

  @Test
  void aRunningProcessLetsNoEventOvertakeThoseThatARestoreHasLost(CapturedOutput log) {
    createTopicAndSubscription(true);
    start("consume");
    publish("1");
    eventually().until(() -> count("effect") == 1 && backlog() == 0);
    restoreWith("'1'");
    publish("2");
    eventually().until(() -> count("effect") == 2 && backlog() == 0);

    restoreWith("'1'");
    long deliveries = pubSub.stats().deliveries();
    publish("3");

    eventually().until(() -> pubSub.stats().deliveries() > deliveries);
    eventually().until(() -> log.getAll().contains("The database has lost event 2"));
    stop(running().get(0));
    assertThat(effects()).containsExactly("1", "2");
    assertThat(backlog()).isOne();
    assertThat(count("transactional_inbox_dead_letter")).isZero();
  }

  @Test
  void aRestoreThatLosesOnlyAStoredMessageIsNoticedToo() throws SQLException {
    RestoreCheck check =
        new RestoreCheck(new MockEnvironment().withProperty("twinbox.consumer", "ledger"));
    jdbc.execute(
        """
        INSERT INTO transactional_inbox VALUES ('ledger', '1');
        INSERT INTO transactional_inbox_dead_letter (consumer, idempotency_key, message_id, payload, attributes, reason, attempts)
        VALUES ('ledger', '2', '2', '', '{}', '', 0)
        """);
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(dataSource(databaseUrl));
      check.postProcessAfterInitialization(pool, "dataSource");
      DataSource checked = pool.getDataSource();
      check.applied("1");
      check.stored("2");
      checked.getConnection(LocalPostgres.USER, LocalPostgres.PASSWORD).close();

      jdbc.execute("DELETE FROM transactional_inbox_dead_letter");
      restoreWith("'1'");

      assertThatThrownBy(() -> checked.getConnection(LocalPostgres.USER, LocalPostgres.PASSWORD))
          .hasMessageContaining("lost event 2, which this process stored");
    }
  }
}
