package io.twinbox.handler.parameters;

import io.twinbox.database.SqlResources;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A snapshot of the names and columns of a statement's tables, for detecting schema changes. */
record TableVersions(String tables, String columns) {

  private static final String READ = SqlResources.read("sql/consume/table-versions.sql");

  /** Reads the columns of {@code tables} or, if that is null, of the statement's tables. */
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
