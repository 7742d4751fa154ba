package io.twinbox.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.jdbc.core.ResultSetExtractor;

/**
 * The first query of a transaction, sent in one statement with BEGIN. PostgreSQL would respond to
 * the JDBC driver's own BEGIN with a separate packet, which costs CPU time on both sides.
 */
public final class FirstQuery {

  private final String alone;
  private final String withBegin;

  public FirstQuery(String sql) {
    alone = sql;
    withBegin = "BEGIN;" + sql;
  }

  /** Runs the query in the connection's transaction, which may have begun already. */
  public <T> T run(Connection transaction, ResultSetExtractor<T> reader, String... values)
      throws SQLException {
    BaseConnection driver = transaction.unwrap(BaseConnection.class);
    boolean begins = driver.getTransactionState() == TransactionState.IDLE;
    try (PreparedStatement query = transaction.prepareStatement(begins ? withBegin : alone)) {
      for (int i = 0; i < values.length; i++) {
        query.setString(i + 1, values[i]);
      }
      if (begins) {
        begin(driver, query);
      } else {
        query.execute();
      }
      return reader.extractData(query.getResultSet());
    }
  }

  private static void begin(BaseConnection driver, PreparedStatement query) throws SQLException {
    // The query has its own BEGIN, so turn on auto-commit to keep the driver from sending another.
    // Turning auto-commit off again does not end the transaction.
    driver.setAutoCommit(true);
    try {
      query.execute();
    } finally {
      if (!driver.isClosed()) {
        driver.setAutoCommit(false);
      }
    }
    query.getMoreResults();
  }
}
