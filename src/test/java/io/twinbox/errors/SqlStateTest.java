package io.twinbox.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

class SqlStateTest extends TwinboxTest {

  private Throwable error(String sql) throws Exception {
    try (Connection connection = dataSource(databaseUrl).getConnection();
        Statement statement = connection.createStatement()) {
      return catchThrowable(() -> statement.execute(sql));
    }
  }

  @Test
  void timeoutsAndLostConnectionsAreTransient() throws Exception {
    assertThat(error("SET statement_timeout = 10; SELECT pg_sleep(9)"))
        .matches(SqlState::isTransient, "statement_timeout");
    assertThat(error("SELECT pg_terminate_backend(pg_backend_pid())"))
        .matches(SqlState::isTransient, "ended session");
    try (Connection other = dataSource(databaseUrl).getConnection();
        Statement lock = other.createStatement()) {
      lock.execute("SELECT pg_advisory_lock(1)");
      assertThat(error("SET lock_timeout = 10; SELECT pg_advisory_lock(1)"))
          .matches(SqlState::isTransient, "lock_timeout");
    }
  }

  @Test
  void usingALostPooledConnectionIsATransientError() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(dataSource(databaseUrl));
      try (Connection connection = pool.getConnection();
          Statement statement = connection.createStatement()) {
        assertThatThrownBy(() -> statement.execute("SELECT pg_terminate_backend(pg_backend_pid())"))
            .isInstanceOf(SQLException.class);
        assertThatThrownBy(connection::createStatement).matches(SqlState::isTransient);
      }
    }
  }

  @Test
  void anErrorRaisedByAnSqlFunctionIsNotTransientWhateverItsSqlState() throws Exception {
    for (String state : new String[] {"08006", "28000", "40001", "53100", "57014", "25006"}) {
      assertThat(error("DO $$ BEGIN RAISE SQLSTATE '%s'; END $$".formatted(state)))
          .hasMessageContaining(state)
          .matches(e -> !SqlState.isTransient(e), "is not transient");
    }
    assertThat(error("SELECT 1 / 0")).matches(e -> !SqlState.isTransient(e));
  }
}
