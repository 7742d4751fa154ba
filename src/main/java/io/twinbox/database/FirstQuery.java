package io.twinbox.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.jdbc.core.ResultSetExtractor;

/** Sends a transaction's first query together with BEGIN, to save a packet and CPU time. */
public final class FirstQuery {

  private final String sql;

  public FirstQuery(String sql) {
    this.sql = sql;
  }

  /**
   * Runs the query, and begins a transaction if the connection is not in one yet.
   *
   * @param before single statements without parameters, which run first in the same round trip
   */
  public <T> T run(
      Connection transaction, List<String> before, ResultSetExtractor<T> reader, String... values)
      throws SQLException {
    BaseConnection driver = transaction.unwrap(BaseConnection.class);
    boolean begins = driver.getTransactionState() == TransactionState.IDLE;
    try (PreparedStatement query =
        transaction.prepareStatement((begins ? "BEGIN;" : "") + join(before, sql))) {
      for (int i = 0; i < values.length; i++) {
        query.setString(i + 1, values[i]);
      }
      if (begins) {
        begin(driver, query);
      } else {
        query.execute();
      }
      return reader.extractData(skip(before.size(), query));
    }
  }

  public static String join(List<String> before, String sql) {
    return before.isEmpty() ? sql : String.join(";", before) + ";" + sql;
  }

  /** Returns the rows that follow the results of so many statements. */
  public static ResultSet skip(int statements, PreparedStatement executed) throws SQLException {
    for (int i = 0; i < statements; i++) {
      executed.getMoreResults();
    }
    return executed.getResultSet();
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
