package io.twinbox.dispatch;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Iterator;
import org.apache.camel.component.sql.DefaultSqlPrepareStatementStrategy;
import org.postgresql.PGStatement;

/**
 * Makes PostgreSQL send payloads in binary format. By default, the driver requests hexadecimal text
 * for a statement's first five executions, which takes three times the memory.
 */
public final class BinaryResults extends DefaultSqlPrepareStatementStrategy {

  private static final int ALWAYS_BINARY = -1;

  @Override
  public void populateStatement(PreparedStatement statement, Iterator<?> values, int expected)
      throws SQLException {
    PGStatement driver = statement.unwrap(PGStatement.class);
    // Leave prepareThreshold=0 alone: it means that the user has disabled prepared statements.
    if (driver.getPrepareThreshold() > 0) {
      driver.setPrepareThreshold(ALWAYS_BINARY);
    }
    super.populateStatement(statement, values, expected);
  }
}
