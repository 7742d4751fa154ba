package io.twinbox.call.request;

import static java.sql.ResultSetMetaData.columnNoNulls;

import io.twinbox.expression.Absent;
import io.twinbox.expression.Absent.Reason;
import io.twinbox.files.SqlText;
import io.twinbox.route.camel.Steps;
import io.twinbox.route.camel.WatchedStep;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.camel.AsyncProcessor;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.NamedNode;
import org.apache.camel.Processor;
import org.apache.camel.component.sql.DefaultRowMapperFactory;
import org.apache.camel.component.sql.RowMapperFactory;
import org.apache.camel.component.sql.SqlConstants;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.model.ConvertHeaderDefinition;
import org.apache.camel.model.EnrichDefinition;
import org.apache.camel.model.MarshalDefinition;
import org.apache.camel.model.ToDefinition;
import org.springframework.jdbc.core.RowMapper;

/** Follows {@link Absent} values through the steps that have an endpoint or run Java code. */
public final class StepResults {

  /** What the single NULL that this thread's lookup has found means. Camel counts it as no row. */
  static final ThreadLocal<Reason> FOUND_NULL = new ThreadLocal<>();

  private static final String BODY_REASON = Absent.property(Assignments.BODY);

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
              if (row.getMetaData().getColumnCount() == 1 && row.getObject(1) == null) {
                FOUND_NULL.set(reasonOfNull(row.getMetaData()));
              }
              return columns.mapRow(row, number);
            };
          }
        });
  }

  /**
   * Only a NULL that a column holds is a value. One from {@code sum}, a function or a subquery, or
   * from an outer join to a NOT NULL column, may mean that a row is missing.
   */
  static Reason reasonOfNull(ResultSetMetaData result) throws SQLException {
    return result.getTableName(1).isEmpty() || result.isNullable(1) == columnNoNulls
        ? Reason.UNKNOWN
        : Reason.NULL;
  }

  public static AsyncProcessor watch(CamelContext camel, NamedNode step, AsyncProcessor guarded) {
    AsyncProcessor target = WatchedStep.before(guarded, StepResults::forgetReplacedNull);
    return switch (step) {
      case ToDefinition to ->
          watch(camel, to.getEndpointUri(), to.getVariableSend(), to.getVariableReceive(), target);
      case EnrichDefinition enrich ->
          watch(
              camel,
              Steps.text(enrich),
              enrich.getVariableSend(),
              enrich.getVariableReceive(),
              target);
      case MarshalDefinition marshal -> marshalling(marshal.getVariableSend(), target);
      case ConvertHeaderDefinition copy when copy.getToName() != null ->
          WatchedStep.before(
              target, exchange -> useHeaders(copy.getName()::equalsIgnoreCase, exchange));
      default -> step.getShortName().matches("bean|process|script") ? opaque(null, target) : target;
    };
  }

  private static AsyncProcessor watch(
      CamelContext camel, String uri, String sent, String variable, AsyncProcessor target) {
    String endpoint = Steps.name(uri, camel);
    AsyncProcessor step = endpoint.startsWith("dataformat") ? marshalling(sent, target) : target;
    AsyncProcessor watched = endpoint.matches(TRANSPARENT) ? step : opaque(sent, step);
    List<String> results = new ArrayList<>();
    if (variable != null) {
      results.add("variable." + variable);
    }
    SqlEndpoint sql = endpoint.startsWith("sql") ? (SqlEndpoint) camel.getEndpoint(uri) : null;
    if (sql != null && hidesCount(sql, variable)) {
      String count = returnsRows(sql) ? SqlConstants.SQL_ROW_COUNT : SqlConstants.SQL_UPDATE_COUNT;
      watched = new WatchedStep(watched, exchange -> countChangedRows(count, variable, exchange));
    }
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
          FOUND_NULL.remove();
          return () ->
              results.forEach(
                  name -> explain(name, selectsOne(sql) ? FOUND_NULL.get() : null, exchange));
        });
  }

  /** After such a write, Camel would leave the count of an earlier statement in its header. */
  private static boolean hidesCount(SqlEndpoint sql, String variable) {
    String code = new SqlText(sql.getQuery()).code();
    return code.matches("(?isU)[^;]*\\bRETURNING\\b.*") || (variable != null && !returnsRows(sql));
  }

  private static boolean returnsRows(SqlEndpoint sql) {
    return SqlText.withoutBrackets(new SqlText(sql.getQuery()).code())
        .matches("(?isU)[^;]*\\bRETURNING\\b.*|(?![^;]*\\b(INSERT|SET|DELETE|MERGE)\\b).*");
  }

  /**
   * @param count the header into which Camel puts this statement's count
   * @param variable the variable that gets the step's result and headers, or null
   */
  private static Runnable countChangedRows(String count, String variable, Exchange exchange) {
    FOUND_NULL.remove();
    return () -> {
      Object rows =
          variable == null
              ? exchange.getMessage().getHeader(count)
              : exchange.getVariable("header:%s.%s".formatted(variable, count));
      exchange
          .getMessage()
          .setHeader(SqlConstants.SQL_UPDATE_COUNT, FOUND_NULL.get() == null ? rows : (Object) 1);
    };
  }

  private static boolean selectsOne(SqlEndpoint sql) {
    return sql != null && sql.getOutputType() == SqlOutputType.SelectOne;
  }

  /**
   * Records whether a lookup's NULL may be used as a value. If the step had another result, the
   * permission that an earlier NULL in the same header, variable or body had is withdrawn.
   */
  private static void explain(String result, Reason reason, Exchange exchange) {
    // A bean counts as reading every header, so UNKNOWN on a header would fail any route with one.
    if (reason == Reason.NULL || (reason != null && !result.startsWith("header."))) {
      new Absent("${%s}".formatted(result), reason).storeIn(result, exchange);
    } else if (Absent.storedIn(result, "", exchange).isNullInSql()) {
      exchange.removeProperty(Absent.property(result));
    }
  }

  /**
   * Once a lookup's NULL has left the body, a later null in the body must not pass as that NULL.
   */
  private static void forgetReplacedNull(Exchange exchange) {
    if (exchange.getMessage().getBody() != null) {
      exchange.removeProperty(BODY_REASON);
    }
  }

  /**
   * Java code or a stylesheet can read any header and replace the body, without Twinbox seeing it.
   */
  private static AsyncProcessor opaque(String sent, Processor step) {
    return WatchedStep.before(
        usingBody(sent, step),
        exchange -> {
          useHeaders(name -> true, exchange);
          exchange.removeProperty(BODY_REASON);
        });
  }

  static void useHeaders(Predicate<String> names, Exchange exchange) {
    Absent.inHeaders(exchange, names).forEach(header -> RequiredValues.use(header, exchange));
  }

  private static AsyncProcessor marshalling(String sent, Processor step) {
    return WatchedStep.before(
        usingBody(sent, step),
        exchange -> {
          if (RequestSequence.of(exchange) != null) {
            RequestSequence.of(exchange).gaps().beforeMarshalling(exchange, sent);
          }
        });
  }

  private static AsyncProcessor usingBody(String sent, Processor step) {
    return WatchedStep.before(step, exchange -> useBody(sent, exchange));
  }

  /** A null header may have become the body, which the step could turn into the text "null". */
  private static void useBody(String variable, Exchange exchange) {
    Object body =
        variable == null ? exchange.getMessage().getBody() : exchange.getVariable(variable);
    if (body == null && Absent.deferred(exchange) != null) {
      RequiredValues.use(Absent.deferred(exchange), exchange);
    }
  }
}
