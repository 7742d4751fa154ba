package io.twinbox.handler.request;

import io.twinbox.handler.camel.Steps;
import io.twinbox.handler.camel.WatchedStep;
import io.twinbox.handler.template.Absent;
import io.twinbox.handler.template.Absent.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.camel.AsyncProcessor;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.component.sql.DefaultRowMapperFactory;
import org.apache.camel.component.sql.RowMapperFactory;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.MarshalDefinition;
import org.apache.camel.model.ToDefinition;
import org.springframework.jdbc.core.RowMapper;

/** Follows {@link Absent} values through the steps that have an endpoint or run Java code. */
public final class StepResults {

  /** Whether this thread's lookup has found a row. Camel counts a row that is NULL as none. */
  static final ThreadLocal<Boolean> FOUND_ROW = ThreadLocal.withInitial(() -> false);

  /** The components that read a header only where Twinbox sees it. */
  private static final String TRANSPARENT =
      "(?s)(dataformat|direct|https?|jdbc|language|log|micrometer|sql|validator)\\b.*";

  private StepResults() {}

  public static void noticeRows(SqlEndpoint sql) {
    RowMapperFactory rows =
        Objects.requireNonNullElseGet(sql.getRowMapperFactory(), DefaultRowMapperFactory::new);
    sql.setRowMapperFactory(
        new DefaultRowMapperFactory() {
          @Override
          public RowMapper<?> newColumnRowMapper() {
            RowMapper<?> columns = rows.newColumnRowMapper();
            return (row, number) -> {
              FOUND_ROW.set(true);
              return columns.mapRow(row, number);
            };
          }
        });
  }

  public static AsyncProcessor watch(CamelContext camel, NamedNode step, AsyncProcessor target) {
    if (step instanceof ToDefinition to) {
      return watch(camel, to.getEndpointUri(), to.getVariableReceive(), target);
    } else if (step instanceof EnrichDefinition enrich) {
      return watch(camel, Steps.text(enrich), enrich.getVariableReceive(), target);
    } else if (step instanceof MarshalDefinition marshal) {
      return WatchedStep.before(target, exchange -> useBody(marshal.getVariableSend(), exchange));
    }
    return step.getShortName().matches("bean|process|script") ? usingAllHeaders(target) : target;
  }

  private static AsyncProcessor watch(
      CamelContext camel, String uri, String variable, AsyncProcessor step) {
    String endpoint = Steps.name(uri, camel);
    AsyncProcessor watched = endpoint.matches(TRANSPARENT) ? step : usingAllHeaders(step);
    List<String> results = new ArrayList<>();
    if (variable != null) {
      results.add("variable." + variable);
    }
    SqlEndpoint sql = endpoint.startsWith("sql") ? (SqlEndpoint) camel.getEndpoint(uri) : null;
    if (sql != null && sql.getOutputHeader() != null) {
      results.add("header." + sql.getOutputHeader());
    } else if (selectsOne(sql) && variable == null && !sql.isNoop()) {
      results.add(Assignments.BODY);
    }
    if (results.isEmpty()) {
      return watched;
    }
    return new WatchedStep(
        watched,
        exchange -> {
          FOUND_ROW.set(false);
          return () ->
              results.forEach(name -> explain(name, selectsOne(sql) && FOUND_ROW.get(), exchange));
        });
  }

  private static boolean selectsOne(SqlEndpoint sql) {
    return sql != null && sql.getOutputType() == SqlOutputType.SelectOne;
  }

  /**
   * Records what a result means if it is null. A row's NULL is a value, and anything else is not.
   */
  private static void explain(String result, boolean isOfRow, Exchange exchange) {
    if (isOfRow) {
      new Absent("${%s}".formatted(result), Reason.NULL).storeIn(result, exchange);
    } else if (Absent.storedIn(result, "", exchange).isNullInSql()) {
      exchange.removeProperty(Absent.property(result));
    }
  }

  /** Java code or a stylesheet could build a text from any header, without Twinbox seeing it. */
  private static AsyncProcessor usingAllHeaders(Processor step) {
    return WatchedStep.before(step, StepResults::useAllHeaders);
  }

  static void useAllHeaders(Exchange exchange) {
    Absent.inHeaders(exchange, name -> true)
        .forEach(header -> RequiredValues.use(header, exchange));
  }

  /** A null header may have become the body, which `marshal` would turn into the text "null". */
  private static void useBody(String variable, Exchange exchange) {
    Object body =
        variable == null ? exchange.getMessage().getBody() : exchange.getVariable(variable);
    if (body == null && Absent.deferred(exchange) != null) {
      RequiredValues.use(Absent.deferred(exchange), exchange);
    }
  }
}
