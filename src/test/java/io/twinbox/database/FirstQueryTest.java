package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstQueryTest extends TwinboxTest {

  private final FirstQuery insert =
      new FirstQuery("INSERT INTO taken VALUES (CAST(? AS int)) RETURNING id");

  /** Runs eight transactions, as the driver switches to a server-side statement on the fifth. */
  @ParameterizedTest
  @ValueSource(strings = {"", "?preferQueryMode=simple", "?autosave=always", "?prepareThreshold=0"})
  void aQuerySentTogetherWithBeginIsPartOfTheTransaction(String options) throws SQLException {
    try (Connection connection = connect(options)) {
      for (int id = 1; id <= 8; id++) {
        insert.run(connection, List.of(), ResultSet::next, "" + id);
        assertThat(insert.run(connection, List.of(), ResultSet::next, "" + -id)).isTrue();
        assertThat(count("taken WHERE abs(id) = " + id)).isZero();
        if (id % 2 == 0) {
          connection.commit();
        } else {
          connection.rollback();
        }
      }
    }
    assertThat(jdbc.queryForList("SELECT id FROM taken", Integer.class))
        .containsExactlyInAnyOrder(2, -2, 4, -4, 6, -6, 8, -8);
  }

  @Test
  void autoCommitStaysOffIfTheQueryThatBeginsATransactionFails() throws SQLException {
    try (Connection connection = connect("");
        Statement statement = connection.createStatement()) {
      assertThatThrownBy(() -> insert.run(connection, List.of(), ResultSet::next, "no number"))
          .hasFieldOrPropertyWithValue("SQLState", "22P02");
      connection.rollback();

      statement.execute("INSERT INTO taken VALUES (1)");

      assertThat(count("taken")).isZero();
    }
  }

  private Connection connect(String options) throws SQLException {
    jdbc.execute("DROP TABLE IF EXISTS taken; CREATE TABLE taken (id int)");
    Connection connection = dataSource(databaseUrl + options).getConnection();
    connection.setAutoCommit(false);
    return connection;
  }
}
