package io.twinbox.route.sql;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import com.google.common.collect.MapMaker;
import io.twinbox.expression.Absent;
import io.twinbox.expression.XPathValues;
import io.twinbox.route.sql.SqlParameters.Placeholder;
import io.twinbox.route.sql.tree.Catalog;
import io.twinbox.route.sql.tree.SqlModel;
import io.twinbox.route.sql.tree.TableVersions;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.camel.Exchange;
import org.apache.camel.component.sql.DefaultSqlPrepareStatementStrategy;
import org.postgresql.PGConnection;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/** Binds values from the message to the parameters of one endpoint's SQL statements. */
public final class SqlParameterBinder extends DefaultSqlPrepareStatementStrategy {

  private final Map<String, Parsed> statements =
      CacheBuilder.newBuilder().maximumSize(100).<String, Parsed>build().asMap();

  private final char mark;
  private final TableVersions versions;
  private boolean needsList;

  public SqlParameterBinder(char mark, TableVersions versions) {
    this.mark = mark;
    this.versions = versions;
  }

  /** Rejects a null body, for which a step with batch=true would silently run no statement. */
  public void requireList() {
    needsList = true;
  }

  private static final class Parsed {
    final SqlParameters parameters;
    final String jdbc;
    final boolean hasLists;
    final List<ValueSource> sources = new ArrayList<>();
    final List<Boolean> inList = new ArrayList<>();
    final Map<PGConnection, ParameterTypes> preparedWith = new MapMaker().weakKeys().makeMap();
    volatile Known known;

    Parsed(SqlParameters parameters) {
      this.parameters = parameters;
      jdbc = parameters.jdbc(parameter -> 1);
      hasLists = parameters.all().stream().anyMatch(Placeholder::list);
      if (parameters.haveNames()) {
        for (Placeholder parameter : parameters.all()) {
          sources.add(new ValueSource(parameter.name()));
          inList.add(parameters.isInList(parameter));
        }
      }
    }
  }

  private record Known(ParameterTypes types, TableVersions.Snapshot tables) {}

  private record Arguments(String sql, List<Object> values, IntPredicate isOptional) {}

  private Parsed parse(String sql) {
    Parsed known = statements.get(sql);
    return known != null
        ? known
        : statements.computeIfAbsent(sql, key -> new Parsed(SqlParameters.of(sql, mark)));
  }

  /** Returns the types that are known, unless the handler's check has found a change. */
  private Known fresh(Parsed statement, Connection database) throws SQLException {
    if (versions.areDue()) {
      versions.renew(database);
    }
    Known known = statement.known;
    // Do not reuse a parse error to bind values, because a migration may have fixed it.
    return known == null
            || known.tables.isOutdated()
            || known.tables.isInDoubt()
            || (known.types.error() != null && !statement.parameters.all().isEmpty())
        ? null
        : known;
  }

  /** Asks the database, and reads the statement again if its tables have changed. */
  private Known current(Parsed statement, Connection database) throws SQLException {
    Known known = statement.known;
    if (known == null || !known.types.isCurrent(database) || !known.tables.confirm(database)) {
      ParameterTypes types = new ParameterTypes(statement.parameters, database);
      Catalog catalog = new Catalog(database);
      types.model(catalog);
      known = new Known(types, versions.snapshot(catalog));
      statement.known = known;
    }
    return known;
  }

  public SqlModel model(String sql, Connection database) throws SQLException {
    Known known = fresh(parse(sql), database);
    return (known == null ? current(parse(sql), database) : known).types.model();
  }

  String prepareQuery(String sql) {
    return parse(sql).jdbc;
  }

  @Override
  public String prepareQuery(String sql, boolean allowNamedParameters, Exchange exchange) {
    if (needsList && exchange.getMessage().getBody() == null) {
      throw new IllegalArgumentException(
          "The batch was not run, because its list is missing or null. Fix the data first, or the name if it is misspelt. Only if the list may be absent, put the step into a `filter`");
    }
    ValueSource.rememberBody(exchange);
    Parsed statement = parse(sql);
    if (!statement.hasLists) {
      return statement.jdbc;
    }
    Object body = exchange.getMessage().getBody();
    List<Placeholder> all = statement.parameters.all();
    return statement.parameters.jdbc(parameter ->
        parameter.list()
                && value(statement, all.indexOf(parameter), exchange, body)
                    instanceof List<?> elements
            ? Math.max(1, elements.size())
            : 1);
  }

  @Override
  public Iterator<?> createPopulateIterator(
      String sql, String jdbc, int expected, Exchange exchange, Object body) throws SQLException {
    List<ValueSource> sources = parse(sql).sources;
    IntPredicate isOptional = i -> i < sources.size() && sources.get(i).isOptional(exchange);
    return List.of(new Arguments(sql, values(sql, jdbc, exchange, body), isOptional)).iterator();
  }

  public List<Object> values(String sql, String jdbc, Exchange exchange, Object body)
      throws SQLException {
    Absent.requireNoneForStatement(exchange);
    Parsed statement = parse(sql);
    int count = statement.parameters.all().size();
    List<Object> values = new ArrayList<>(count);
    for (int i = 0; i < statement.sources.size(); i++) {
      values.add(value(statement, i, exchange, body));
    }
    if (values.size() < count) {
      Iterator<?> next = super.createPopulateIterator(jdbc, jdbc, count, exchange, body);
      while (next != null && next.hasNext()) {
        Object value = next.next();
        values.add(
            read(value instanceof Map.Entry<?, ?> field ? field.getValue() : value, exchange));
      }
      if (values.size() != count) {
        throw new SQLException(
            "Number of parameters mismatch. Expected: %d, was: %d".formatted(count, values.size()));
      }
    }
    return values;
  }

  @Override
  public void populateStatement(PreparedStatement prepared, Iterator<?> next, int expected)
      throws SQLException {
    Arguments arguments = (Arguments) next.next();
    if (!arguments.values.isEmpty()) {
      bindValues(prepared, arguments.sql, arguments.values)
          .checkAmounts(arguments.values, arguments.isOptional);
    }
  }

  public void bind(PreparedStatement prepared, String sql, List<Object> values)
      throws SQLException {
    if (!values.isEmpty()) {
      bindValues(prepared, sql, values);
    }
  }

  private Amounts bindValues(PreparedStatement prepared, String sql, List<Object> values)
      throws SQLException {
    Connection database = prepared.getConnection();
    Parsed statement = parse(sql);
    Known known = fresh(statement, database);
    ParameterTypes types = (known == null ? current(statement, database) : known).types;
    if (!new TypedValues(statement.parameters, types, values, database).bindTo(prepared)
        && known != null) {
      types = current(statement, database).types;
      new TypedValues(statement.parameters, types, values, database).bindTo(prepared);
    }
    ParameterTypes before = statement.preparedWith.put(database.unwrap(PGConnection.class), types);
    if (before != null && before != types && types.error() == null) {
      // The parameter types have changed, so drop prepared statements, which keep the old types.
      try (Statement forget = database.createStatement()) {
        forget.execute("DEALLOCATE ALL");
      }
    }
    Amounts amounts = new Amounts(statement.parameters, types, database);
    amounts.checkSearch(values);
    return amounts;
  }

  private static Object value(Parsed statement, int i, Exchange exchange, Object body) {
    Placeholder parameter = statement.parameters.all().get(i);
    Object value = statement.sources.get(i).value(exchange, body);
    if (parameter.list() && value != null) {
      return Lists.newArrayList(createInParameterIterator(value));
    }
    if (value instanceof Collection && statement.inList.get(i)) {
      // Reject a list in a plain IN (...): it would be bound as one JSON value and match no row.
      throw new IllegalArgumentException(
          "%1$s is a list. Write IN (:#in:%1$s)".formatted(parameter.name()));
    }
    return read(value, exchange);
  }

  private static Object read(Object value, Exchange exchange) {
    // A single element is a NodeList too, of its children.
    if (value instanceof NodeList nodes && !(value instanceof Node) && nodes.getLength() > 1) {
      throw XPathValues.several();
    }
    Class<?> type =
        value instanceof InputStream
            ? byte[].class
            : value instanceof NodeList ? String.class : null;
    return type == null
        ? value
        : exchange.getContext().getTypeConverter().convertTo(type, exchange, value);
  }
}
