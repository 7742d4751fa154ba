package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.route.sql.ParameterTypes;
import io.twinbox.route.sql.tree.Catalog;
import io.twinbox.route.sql.tree.Concurrency;
import io.twinbox.route.sql.tree.RowCounts;
import io.twinbox.route.sql.tree.SqlModel;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.jdbc.UncategorizedSQLException;

/** A consumer's statements as PostgreSQL reads them, and what the rules say about them. */
public final class HandlerSql {

  final Map<Statement, ParameterTypes> types = new LinkedHashMap<>();
  private final Catalog catalog;

  public HandlerSql(List<Statement> statements, Connection database) {
    catalog = new Catalog(database);
    try {
      for (Statement statement : statements) {
        types.put(statement, new ParameterTypes(statement.placeholders(), database));
        types.get(statement).model(catalog);
      }
    } catch (SQLException e) {
      throw new UncategorizedSQLException("Reading the statements", null, e);
    }
  }

  private SqlModel model(Statement statement) {
    return types.get(statement).model();
  }

  /**
   * Returns the ways in which a message could be applied without one of its writes.
   *
   * @param checksFunctions false if the consumer has turned the check of its statements off
   */
  public List<Finding> mistakes(boolean checksFunctions) {
    return types.keySet().stream()
        .<Finding>mapMulti((statement, mistakes) -> {
          // A statement whose tables appear only while the handler runs is judged then.
          if (model(statement).hasAllTrees()) {
            new RequiredRows(statement, model(statement)).mistakes().forEach(mistakes);
          }
          if (checksFunctions) {
            SwallowedErrors.find(statement, model(statement).routines(catalog)).forEach(mistakes);
          }
        })
        .toList();
  }

  /** Returns what the given statements, which run in one transaction, read, write and lock. */
  Concurrency concurrency(List<Statement> inTransaction) {
    Concurrency concurrency = new Concurrency();
    inTransaction.forEach(it ->
        concurrency.add(
            it.place(),
            model(it),
            it.placeholders().all().stream()
                .map(value -> Objects.toString(value.name(), it.place() + value.start()))
                .toList(),
            it.noRows() == Statement.NoRows.FAIL && !RowCounts.hasWaiver(it.text()),
            catalog));
    return concurrency;
  }
}
