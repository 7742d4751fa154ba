package io.twinbox.handler;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.SqlState;
import io.twinbox.parameters.SqlParameterBinder;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.ExchangeHelper;
import org.springframework.jdbc.core.ConnectionCallback;

/**
 * A {@code sql} step of {@code call.camel.yaml}. It reads its rows as JSON, so that they can be
 * stored, and a repeated call gets the same values in the same types.
 */
public final class LookupStep implements Processor {

  /** The exchange property with the call's {@link Tables}. */
  public static final String TABLES = "callTables";

  /** The consumer's tables, as one call sees them. */
  public interface Tables {

    /**
     * Runs the query in a transaction that is rolled back, and returns the rows for this call.
     *
     * @param name the same in each attempt
     */
    String read(String name, ConnectionCallback<String> query) throws Exception;
  }

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private final SqlParameterBinder binder = new SqlParameterBinder('#');
  private final ToDefinition step;
  private final String sql;
  private final boolean selectsOne;

  LookupStep(ToDefinition step, SqlEndpoint endpoint) {
    this.step = step;
    this.sql =
        "SELECT row_to_json(lookup.*) FROM (\n%s\n) AS lookup".formatted(endpoint.getQuery());
    this.selectsOne = endpoint.getOutputType() == SqlOutputType.SelectOne;
  }

  @Override
  public void process(Exchange exchange) throws Exception {
    String json =
        exchange
            .getProperty(TABLES, Tables.class)
            .read(step.getUri(), database -> query(database, exchange));
    List<?> rows = JSON.readValue(json, List.class);
    Object result = selectsOne ? only(rows) : rows;
    exchange.getMessage().setHeader("CamelSqlRowCount", rows.size());
    if (step.getVariableReceive() == null) {
      exchange.getMessage().setBody(result);
    } else {
      ExchangeHelper.setVariable(exchange, step.getVariableReceive(), result);
    }
  }

  private String query(Connection database, Exchange exchange) throws SQLException {
    String jdbc = binder.prepareQuery(sql, true, exchange);
    Object body = exchange.getMessage().getBody();
    try (Statement mode = database.createStatement();
        PreparedStatement select = database.prepareStatement(jdbc)) {
      mode.execute("SET TRANSACTION READ ONLY");
      binder.populateStatement(
          select, binder.createPopulateIterator(sql, jdbc, 1, exchange, body), 1);
      StringJoiner json = new StringJoiner(",", "[", "]");
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          json.add(rows.getString(1));
        }
      }
      return json.toString();
    } catch (SQLException e) {
      if (SqlState.isReadOnly(e)) {
        // Without its cause, which would count as a failover and be retried forever.
        throw new IllegalStateException(
            e.getMessage().lines().findFirst().orElse("")
                + ". A call only reads. Write in handle.camel.yaml");
      }
      throw e;
    }
  }

  /** As in Camel: the row, or its value if it has one column. */
  private static Object only(List<?> rows) {
    if (rows.size() > 1) {
      throw new IllegalStateException(
          "The statement has found %d rows, and SelectOne takes at most one"
              .formatted(rows.size()));
    }
    if (rows.isEmpty()) {
      return null;
    }
    Map<?, ?> row = (Map<?, ?>) rows.get(0);
    return row.size() == 1 ? row.values().iterator().next() : row;
  }
}
