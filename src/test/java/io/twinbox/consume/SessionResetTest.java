package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.database.SqlResources;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class SessionResetTest extends TwinboxTest {

  private SingleConnectionDataSource connection;
  private JdbcTemplate session;

  @BeforeEach
  void connect() throws SQLException {
    connect(dataSource(databaseUrl).getConnection());
  }

  private void connect(Connection login) {
    connection = new SingleConnectionDataSource(login, true);
    session = new JdbcTemplate(connection);
  }

  @AfterEach
  void disconnect() {
    connection.destroy();
  }

  @Test
  void aResetRestoresTheSessionsInitialRoleAndSettings() {
    session.execute("SET ROLE pg_monitor; SET search_path = ledger, public");
    String reset = reset();

    session.execute("SET ROLE pg_read_all_stats; SET search_path = tenant");
    session.execute(reset);

    assertThat(
            session.queryForObject(
                "SELECT current_user || ': ' || current_setting('search_path')", String.class))
        .isEqualTo("pg_monitor: ledger, public");
  }

  @ParameterizedTest
  @CsvSource({
    "NOSUPERUSER, SET ROLE pg_monitor",
    "SUPERUSER, SET SESSION AUTHORIZATION pg_monitor"
  })
  void aResetRestoresTheLoginUserAfterTheSessionHasSwitchedUsers(String kind, String change)
      throws SQLException {
    String user = "a " + kind;
    jdbc.execute(
        "CREATE ROLE \"%s\" %s LOGIN PASSWORD 'p' IN ROLE pg_monitor".formatted(user, kind));
    connection.destroy();
    connect(dataSource(databaseUrl).getConnection(user, "p"));
    String reset = reset();

    session.execute(change);
    session.execute(reset);

    assertThat(session.queryForObject("SELECT current_user", String.class)).isEqualTo(user);
  }

  @Test
  void theSqlThatResetsASessionOmitsSettingsThatHaveTheirDefaultValue() {
    String untouched = reset();

    session.execute(
        "SELECT set_config('role', session_user, false), set_config('search_path', current_setting('search_path'), false)");

    assertThat(reset()).isEqualTo(untouched);
  }

  private String reset() {
    return session.queryForObject(SqlResources.read("sql/consume/reset-session.sql"), String.class);
  }
}
