package io.twinbox.check;

import io.twinbox.route.LoadedSteps;
import io.twinbox.route.Statement;
import java.sql.SQLException;
import org.springframework.jdbc.UncategorizedSQLException;

/**
 * A statement does not fit the tables, ends the transaction, or has a value that would not be
 * replaced.
 *
 * <pre>{@code
 * refused handler: to: "sql:INSERT INTO entry VALUES (':#id')"
 * accepted handler: to: "sql:INSERT INTO entry VALUES (:#id)"
 * }</pre>
 */
final class UnsafeStatement implements Rule {

  @Override
  public void steps(LoadedSteps loaded, Report report) {
    for (Statement statement : loaded.statements()) {
      try {
        report.addAll(statement.mistakes(loaded.database()));
      } catch (SQLException e) {
        throw new UncategorizedSQLException("Reading a statement", null, e);
      }
    }
  }
}
