package io.twinbox.route;

import com.google.common.reflect.Reflection;
import io.twinbox.errors.Finding;
import io.twinbox.route.Statement.NoRows;
import io.twinbox.route.sql.SqlParameterBinder;
import io.twinbox.route.sql.tree.RowCounts;
import io.twinbox.route.sql.tree.RowCounts.Check;
import io.twinbox.route.sql.tree.SqlModel;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.camel.Endpoint;
import org.apache.camel.component.sql.SqlComponent;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.spi.annotations.Component;
import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;
import org.springframework.jdbc.core.PreparedStatementCreator;

/**
 * Extends Camel's SQL component so that a statement that should write fails if it changes no row.
 * It asks the JDBC driver for row counts, because Camel's counts are misleading for batches and for
 * NULL results.
 */
@Component("sql")
final class CheckedUpdates extends SqlComponent {

  private static final String OPTION = "allowNoRows";

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    parameters.remove(OPTION);
    return super.createEndpoint(uri, remaining, parameters);
  }

  static NoRows option(SqlEndpoint sql) {
    return sql.getEndpointUri().contains(OPTION + "=true") ? NoRows.ALLOWED : NoRows.FAIL;
  }

  /** Makes the endpoint fail if one of its statement's writes changes no row. */
  static void watch(SqlEndpoint sql, Statement statement, SqlParameterBinder binder) {
    if (!RowCounts.mayApplyTo(sql.getQuery())) {
      return;
    }
    if (sql.getOutputType() == SqlOutputType.StreamList) {
      // With outputType=StreamList, Camel would bypass the JdbcTemplate below, which checks how
      // many rows were updated. So read the result as a list instead.
      sql.setOutputType(SqlOutputType.SelectList);
    }
    JdbcTemplate plain = sql.getJdbcTemplate();
    sql.setJdbcTemplate(
        new JdbcTemplate(plain.getDataSource()) {
          private volatile RequiredRows known;

          @Override
          public <T> T execute(
              PreparedStatementCreator creator, PreparedStatementCallback<T> camel) {
            return plain.execute(
                creator,
                prepared ->
                    run(
                        prepared,
                        camel,
                        rule(binder.model(sql.getQuery(), prepared.getConnection()))));
          }

          private RequiredRows rule(SqlModel model) {
            RequiredRows rule = known;
            if (rule == null || !rule.model.equals(model)) {
              rule = new RequiredRows(statement, model);
              for (Finding mistake : rule.mistakes()) {
                throw new IllegalStateException(mistake.problem() + ". " + mistake.remedy());
              }
              known = rule;
            }
            return rule;
          }
        });
  }

  private static <T> T run(
      PreparedStatement prepared, PreparedStatementCallback<T> camel, RequiredRows rule)
      throws SQLException {
    T result = camel.doInPreparedStatement(watched(prepared, rule));
    // The SQL may have several statements, and Camel reads only the first result.
    int current = 0;
    for (Check check : rule.checks) {
      for (; current < check.statement(); current++) {
        prepared.getMoreResults();
      }
      if (current > 0 && hasNoRow(prepared)) {
        throw rule.failure(check);
      }
    }
    return result;
  }

  private static PreparedStatement watched(PreparedStatement prepared, RequiredRows rule) {
    if (rule.checks.isEmpty() || rule.checks.getFirst().statement() > 0) {
      return prepared;
    }
    return Reflection.newProxy(
        PreparedStatement.class,
        (proxy, method, arguments) -> {
          Object result = AopUtils.invokeJoinpointUsingReflection(prepared, method, arguments);
          if (result instanceof int[] batch
              ? IntStream.of(batch).anyMatch(rows -> rows == 0)
              : method.getName().equals("execute") && hasNoRow(prepared)) {
            throw rule.failure(rule.checks.getFirst());
          }
          return result;
        });
  }

  private static boolean hasNoRow(PreparedStatement executed) throws SQLException {
    return executed.getResultSet() == null
        ? executed.getUpdateCount() == 0
        : !executed.getResultSet().isBeforeFirst();
  }
}
