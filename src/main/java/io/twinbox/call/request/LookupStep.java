package io.twinbox.call.request;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.google.common.hash.Hashing;
import io.twinbox.errors.SqlState;
import io.twinbox.expression.Absent.Reason;
import io.twinbox.route.sql.SqlParameterBinder;
import io.twinbox.route.sql.tree.TableVersions;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.model.ToDefinition;
import org.apache.camel.support.ExchangeHelper;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.util.LinkedCaseInsensitiveMap;

/**
 * Runs a {@code sql} step of {@code call.camel.yaml}. The rows are read as JSON, so that they can
 * be stored, and a retry of the call gets the same values with the same types.
 */
public final class LookupStep implements Processor {

  public static final String READS_CREDENTIAL =
      "The header %s cannot be read, because `outputHeader` makes it a credential that is only sent";
  public static final String USE_VARIABLE =
      "If it is a token, keep `outputHeader`, and put the condition into a separate lookup that does not return the token. If it is ordinary data, replace `outputHeader` with `outputType=SelectOne`, write `variableReceive: %1$s` beside `uri`, and use ${variable.%1$s}.";

  static final String TABLES = "callTables";

  interface Tables {

    /**
     * Returns a lookup's rows as JSON. If an earlier attempt of the call has stored the rows, they
     * are reused. Otherwise the query is run.
     *
     * @param statement identifies the SQL statement, and is the same in every attempt
     * @param values a hash of the statement's parameters
     */
    String read(String statement, String values, ConnectionCallback<String> query) throws Exception;
  }

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .registerModule(
              new SimpleModule()
                  .addSerializer(TemporalAccessor.class, ToStringSerializer.instance)
                  .addSerializer(TemporalAmount.class, ToStringSerializer.instance));

  private static final TypeReference<List<Map<String, Object>>> ROWS = new TypeReference<>() {};

  private final SqlParameterBinder binder;
  private final ToDefinition step;
  private final String written;
  private final String sql;
  private final boolean selectsOne;
  private final String header;

  public LookupStep(ToDefinition step, SqlEndpoint endpoint) {
    this.binder = new SqlParameterBinder('#', TableVersions.of(endpoint.getCamelContext()));
    this.step = step;
    this.header = endpoint.getOutputHeader();
    this.written = endpoint.getQuery();
    this.sql = "SELECT row_to_json(lookup.*) FROM (\n%s\n) AS lookup".formatted(written);
    this.selectsOne = endpoint.getOutputType() == SqlOutputType.SelectOne;
  }

  @Override
  public void process(Exchange exchange) throws Exception {

    if (header != null) {
      // The query for a secret header runs only when the request is sent. Copy the exchange,
      // because later steps may change the values that the query uses as parameters.
      Exchange message = exchange.copy();
      exchange
          .getMessage()
          .setHeader(
              header,
              new Credential(
                  header,
                  request -> Credential.notReadBy(() -> credential(message, request)),
                  RequestSequence.of(exchange)));
      return;
    }
    String jdbc = binder.prepareQuery(sql, true, exchange);
    List<Object> values = binder.values(sql, jdbc, exchange, exchange.getMessage().getBody());
    String hash = Hashing.sha256().hashBytes(JSON.writeValueAsBytes(values)).toString();
    String json =
        exchange
            .getProperty(TABLES, Tables.class)
            .read(step.getUri(), hash, database -> query(database, jdbc, values));
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Map<String, Object> columns : JSON.readValue(json, ROWS)) {
      // Ignore case in column names, because PostgreSQL lower-cases an alias such as refundCents.
      Map<String, Object> row = new LinkedCaseInsensitiveMap<>(Locale.ROOT);
      row.putAll(columns);
      rows.add(row);
    }
    Object result = selectsOne ? singleResult(rows) : rows;
    if (result == null && !rows.isEmpty()) {
      StepResults.FOUND_NULL.set(reasonOfNull(exchange, values));
    }
    exchange.getMessage().setHeader("CamelSqlRowCount", rows.size());
    if (step.getVariableReceive() == null) {
      exchange.getMessage().setBody(result);
      RequestSequence.of(exchange).gaps().requireBody("${body}");
    } else {
      ExchangeHelper.setVariable(exchange, step.getVariableReceive(), result);
    }
  }

  /**
   * JSON does not say where a NULL comes from, so PostgreSQL describes the route's own statement.
   */
  private Reason reasonOfNull(Exchange exchange, List<Object> values) throws Exception {
    String jdbc = binder.prepareQuery(written, true, exchange);
    ConnectionCallback<String> describe =
        database -> {
          try (PreparedStatement select = database.prepareStatement(jdbc)) {
            binder.bind(select, written, values);
            return StepResults.reasonOfNull(select.getMetaData()).name();
          }
        };
    // Do not store the answer. Another version finds the call's stored rows by their position.
    return Reason.valueOf(RequestSequence.of(exchange).describe(describe));
  }

  private String credential(Exchange message, Map<String, Object> request) {
    message.setVariable("request", request);
    try {
      String jdbc = binder.prepareQuery(sql, true, message);
      List<Object> values = binder.values(sql, jdbc, message, message.getMessage().getBody());
      List<Map<String, Object>> rows =
          JSON.readValue(
              RequestSequence.of(message).readAfresh(database -> query(database, jdbc, values)),
              ROWS);
      if (rows.size() != 1 || rows.get(0).size() != 1 || rows.get(0).containsValue(null)) {
        throw new IllegalStateException(
            "The statement for the header %s must return one row with one value that is not NULL, but has returned %s"
                .formatted(
                    header,
                    rows.size() != 1
                        ? rows.size() + " rows"
                        : rows.get(0).size() != 1 ? "several columns" : "NULL"));
      }
      // Remove the line breaks that PostgreSQL puts into long Base64 values.
      return singleResult(rows).toString().replaceAll("[\\r\\n]", "");
    } catch (SQLException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private String query(Connection database, String jdbc, List<Object> values) throws SQLException {
    try (Statement mode = database.createStatement();
        PreparedStatement select = database.prepareStatement(jdbc)) {
      mode.execute("SET TRANSACTION READ ONLY");
      binder.bind(select, sql, values);
      StringJoiner json = new StringJoiner(",", "[", "]");
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          json.add(rows.getString(1));
        }
      }
      return json.toString();
    } catch (SQLException e) {
      if (SqlState.isReadOnly(e)) {
        // The lookup has tried to write. Do not attach the SQLException as the cause: Twinbox takes
        // a "read-only" error for a database failover, and would retry forever.
        throw new IllegalStateException(
            e.getMessage().lines().findFirst().orElse("")
                + ". A call only reads. Write in handle.camel.yaml");
      }
      throw e;
    }
  }

  private static Object singleResult(List<Map<String, Object>> rows) {
    if (rows.size() > 1) {
      throw new IllegalStateException(
          "The statement has found %d rows, and SelectOne takes at most one"
              .formatted(rows.size()));
    }
    if (rows.isEmpty()) {
      return null;
    }
    Map<String, Object> row = rows.get(0);
    return row.size() == 1 ? row.values().iterator().next() : row;
  }
}
