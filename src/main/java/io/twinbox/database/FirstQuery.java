package io.twinbox.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.jdbc.core.ResultSetExtractor;

/** Sends a transaction's first query together with BEGIN, to save a packet and CPU time. */
public final class FirstQuery {

  private final String alone;
  private final String withBegin;

  public FirstQuery(String sql) {
    alone = sql;
    withBegin = "BEGIN;" + sql;
  }

  /** Runs the query, and begins a transaction if the connection is not in one yet. */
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
    // Turn auto-commit on temporarily, so that the driver sends no BEGIN. The query has its own.
    // Turning auto-commit off again does not commit the transaction.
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
