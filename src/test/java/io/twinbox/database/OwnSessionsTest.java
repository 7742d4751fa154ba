package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.twinbox.errors.Causes;
import io.twinbox.errors.SqlState;
import io.twinbox.local.LocalPostgres;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class OwnSessionsTest extends TwinboxTest {

  private static DataSource ownSessions(String url) {
    return new OwnSessions(url, LocalPostgres.USER, LocalPostgres.PASSWORD);
  }

  private static JdbcTemplate on(Connection connection) {
    return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
  }

  private List<String> statementNamesOfANewConnection() throws SQLException {
    try (Connection connection = ownSessions(databaseUrl).getConnection()) {
      connection.setAutoCommit(false);
      on(connection).execute("SELECT 1");
      connection.commit();
      return on(connection).queryForList("SELECT name FROM pg_prepared_statements", String.class);
    }
  }

  @Test
  void preparedStatementNamesAreUniqueAcrossConnections() throws SQLException {
    assertThat(statementNamesOfANewConnection())
        .isNotEmpty()
        .doesNotContainAnyElementsOf(statementNamesOfANewConnection());
  }

  @Test
  @Tag("slow")
  void aCommitThroughPgBouncerReportsSuccessOnlyIfTheDataWasSaved() throws Exception {
    try (PgBouncer pooler = new PgBouncer(databaseUrl, "session");
        Connection committing = ownSessions(pooler.url()).getConnection();
        Connection rollingBack = ownSessions(pooler.url()).getConnection()) {
      committing.setAutoCommit(false);
      rollingBack.setAutoCommit(false);
      pooler.reload("transaction");
      on(committing).execute("SELECT 1");
      on(rollingBack).execute("SELECT 1");
      // By default, the driver names each connection's first prepared statement S_1. That name
      // would mean COMMIT on one of these connections, and ROLLBACK on the other.
      committing.commit();
      rollingBack.rollback();

      // PgBouncer reuses the server session that was released last. So this commit goes to the
      // session in which the other connection has prepared its ROLLBACK.
      Throwable failure =
          catchThrowable(() -> {
            on(committing).execute("INSERT INTO effect VALUES ('paid')");
            committing.commit();
          });

      // Whether the commit succeeds depends on PgBouncer, which supports prepared statements only
      // from 1.21. The row must be saved if, and only if, commit() reported success.
      assertThat(effects()).as("what is committed").hasSize(failure == null ? 1 : 0);
      if (failure != null) {
        assertThat(failure).matches(SqlState::isTransient, "uses up no attempt");
        assertThat(Causes.describe(failure)).contains("pooler");
      }
    }
  }

  @Test
  void aMissingPreparedStatementInAHandlersOwnSqlIsNotATransientError() {
    assertThatThrownBy(() -> jdbc.execute("EXECUTE book")).matches(e -> !SqlState.isTransient(e));
  }

  @ParameterizedTest
  @ValueSource(strings = {"server_round_robin = 0", "server_round_robin = 1"})
  @Tag("slow")
  void pgBouncerInTransactionModeIsRejectedWithAndWithoutRoundRobin(String order) throws Exception {
    try (PgBouncer pooler = new PgBouncer(databaseUrl, "session", order)) {
      DataSource database = ownSessions(pooler.url());
      // Warm up PgBouncer's pool, so that it has two server sessions to choose from.
      database.getConnection().close();
      pooler.reload("transaction");

      assertThatThrownBy(database::getConnection).hasMessage(OwnSessions.PROBLEM);
    }
  }

  @Test
  @Tag("slow")
  void pgBouncerInSessionModeIsAcceptedWithOnlyOneServerConnection() throws Exception {
    try (PgBouncer pooler = new PgBouncer(databaseUrl, "session", "max_db_connections = 1");
        Connection only = ownSessions(pooler.url()).getConnection()) {
      assertThat(only.isValid(10)).isTrue();
    }
  }
}
