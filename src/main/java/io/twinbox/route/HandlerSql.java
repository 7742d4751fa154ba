package io.twinbox.route;

import io.twinbox.errors.Finding;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.sql.ParameterTypes;
import io.twinbox.route.sql.SqlParameters.Placeholder;
import io.twinbox.route.sql.tree.Catalog;
import io.twinbox.route.sql.tree.Concurrency;
import io.twinbox.route.sql.tree.RowCounts;
import io.twinbox.route.sql.tree.SqlModel;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.camel.CamelContext;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.model.ProcessorDefinition;
import org.apache.camel.model.ToDefinition;
import org.springframework.jdbc.UncategorizedSQLException;

/** A consumer's statements as PostgreSQL reads them, and what the rules say about them. */
public final class HandlerSql {

  final Map<Statement, ParameterTypes> types = new LinkedHashMap<>();
  public final Catalog catalog;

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
  Concurrency concurrency(List<Statement> inTransaction, CamelContext camel) {
    Concurrency concurrency = new Concurrency();
    inTransaction.forEach(it ->
        concurrency.add(
            it.place(),
            model(it),
            it.placeholders().all().stream().map(value -> identify(value, it, camel)).toList(),
            it.noRows() == Statement.NoRows.FAIL && !RowCounts.hasWaiver(it.text()),
            catalog));
    return concurrency;
  }

  /** Returns a name that two parameters share only if they are sure to have the same value. */
  private String identify(Placeholder value, Statement statement, CamelContext camel) {
    if (value.list() || value.name() == null || statement.step() == null) {
      return (value.list() ? "in:" : "") + UUID.randomUUID();
    }
    List<ProcessorDefinition<?>> steps = Steps.sequence(statement.step());
    int since = steps.indexOf(statement.step());
    while (since > 0 && keeps(steps.get(since - 1), value.name(), camel)) {
      since--;
    }
    return value.name() + " since " + System.identityHashCode(steps.get(since));
  }

  private boolean keeps(ProcessorDefinition<?> step, String name, CamelContext camel) {
    Predicate<String> isOther =
        set -> set == null || !name.toLowerCase(Locale.ROOT).contains(set.toLowerCase(Locale.ROOT));
    for (Statement statement : types.keySet()) {
      if (step.equals(statement.step()) && step instanceof ToDefinition to) {
        SqlEndpoint sql = camel.getEndpoint(Steps.uri(step), SqlEndpoint.class);
        String result = Objects.toString(to.getVariableReceive(), sql.getOutputHeader());
        return isOther.test(result)
            && (result != null || sql.isNoop() || !model(statement).mayReturnRows());
      }
    }
    Set<String> assigned = Steps.assignments(step).keySet();
    return Steps.is(step, "log", "validate")
        || (!assigned.isEmpty()
            && assigned.stream().map(it -> it.substring(it.indexOf('.') + 1)).allMatch(isOther));
  }
}
