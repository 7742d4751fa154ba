package io.twinbox.handler.parameters;

import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * The columns of the tables in a statement that has just been parsed.
 *
 * @param tables an array of their names, as text
 */
record TableVersions(String tables, String columns) {

  private static final String READ = SqlResources.read("sql/consume/table-versions.sql");

  /**
   * @param tables null for those that the transaction has locked
   */
  static TableVersions read(Connection database, String statement, String tables)
      throws SQLException {
    try (PreparedStatement query = database.prepareStatement(READ)) {
      query.setString(1, statement);
      query.setString(2, tables);
      try (ResultSet row = query.executeQuery()) {
        row.next();
        return new TableVersions(row.getString("tables"), row.getString("columns"));
      }
    }
  }
}
