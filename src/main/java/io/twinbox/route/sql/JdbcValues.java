package io.twinbox.route.sql;

import io.twinbox.route.sql.tree.TableVersions;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.Map;
import org.apache.camel.Exchange;
import org.apache.camel.component.jdbc.JdbcConstants;
import org.apache.camel.component.jdbc.JdbcPrepareStatementStrategy;

/** Binds headers to a `jdbc` step's SQL parameters, with the same conversions as a `sql` step. */
public final class JdbcValues implements JdbcPrepareStatementStrategy {

  private final SqlParameterBinder values;

  public JdbcValues(TableVersions versions) {
    values = new SqlParameterBinder('?', versions);
  }

  @Override
  public String prepareQuery(String sql, boolean allowNamedParameters) {
    return values.prepareQuery(sql);
  }

  @Override
  public Iterator<?> createPopulateIterator(
      String sql, String jdbc, int expected, Exchange exchange, Object body) throws SQLException {
    Map<?, ?> given = exchange.getMessage().getHeader(JdbcConstants.JDBC_PARAMETERS, Map.class);
    return values.createPopulateIterator(
        sql, jdbc, expected, exchange, given == null ? exchange.getMessage().getHeaders() : given);
  }

  @Override
  public void populateStatement(PreparedStatement statement, Iterator<?> next, int expected)
      throws SQLException {
    values.populateStatement(statement, next, expected);
  }
}
