package io.twinbox.handler;

import com.google.common.reflect.Reflection;
import io.twinbox.config.Edition;
import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.handler.camel.StrictMode;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.Endpoint;
import org.apache.camel.LineNumberAware;
import org.apache.camel.component.sql.SqlComponent;
import org.apache.camel.component.sql.SqlEndpoint;
import org.apache.camel.component.sql.SqlOutputType;
import org.apache.camel.spi.annotations.Component;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;
import org.springframework.jdbc.core.PreparedStatementCreator;

/**
 * Extends Camel's SQL component so that an UPDATE fails if it changes no row. It asks the JDBC
 * driver for row counts, because Camel's counts are misleading for batches and for NULL results.
 */
@Component("sql")
final class CheckedUpdates extends SqlComponent {

  private static final String OPTION = "allowNoRows";
  private static final String REMEDY =
      "If that is expected, add the option `allowNoRows=true` to the step.";
  private static final Pattern UPDATE =
      Pattern.compile(
          "(?is)\\s*(?>WITH\\b.*?\\s(?=(SELECT|INSERT|UPDATE|DELETE|MERGE)\\b(?!\\s+AS\\b)))?UPDATE\\b");

  private final boolean isEnforced;

  CheckedUpdates(Environment settings) {
    isEnforced = Edition.includes(settings, Edition.V0_9);
  }

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    parameters.remove(OPTION);
    return super.createEndpoint(uri, remaining, parameters);
  }

  /**
   * Makes the step fail if its UPDATE changes no row. If twinbox.edition is below 0.9, {@code
   * twinbox check} only prints a note instead. The endpoint must have loaded its SQL already.
   */
  void watch(LineNumberAware step, SqlEndpoint sql, List<Finding> notes) {
    List<Boolean> isUpdate =
        Stream.of(SqlText.withoutBrackets(new SqlText(sql.getQuery()).code()).split(";"))
            .filter(statement -> !statement.isBlank())
            .map(statement -> UPDATE.matcher(statement).lookingAt())
            .toList();
    if (!isUpdate.contains(true) || sql.getEndpointUri().contains(OPTION + "=true")) {
      return;
    }
    if (!isEnforced) {
      String change = "with twinbox.edition=0.9, the message fails if this UPDATE changes no row";
      if (StrictMode.isOn(getCamelContext())) {
        notes.add(Finding.at(step, change, REMEDY).asNoteInEveryEdition());
      }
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
          @Override
          public <T> T execute(
              PreparedStatementCreator creator, PreparedStatementCallback<T> camel) {
            return plain.execute(
                creator,
                statement -> {
                  T result =
                      camel.doInPreparedStatement(isUpdate.get(0) ? watched(statement) : statement);
                  // The SQL may have several statements, and Camel reads only the first result.
                  for (boolean needsRow : isUpdate.subList(1, isUpdate.size())) {
                    statement.getMoreResults();
                    failIf(needsRow && hasNoRow(statement));
                  }
                  return result;
                });
          }
        });
  }

  private static PreparedStatement watched(PreparedStatement statement) {
    return Reflection.newProxy(
        PreparedStatement.class,
        (proxy, method, arguments) -> {
          Object result = AopUtils.invokeJoinpointUsingReflection(statement, method, arguments);
          failIf(
              result instanceof int[] batch
                  ? IntStream.of(batch).anyMatch(rows -> rows == 0)
                  : method.getName().equals("execute") && hasNoRow(statement));
          return result;
        });
  }

  private static boolean hasNoRow(PreparedStatement executed) throws SQLException {
    return executed.getResultSet() == null
        ? executed.getUpdateCount() == 0
        : !executed.getResultSet().isBeforeFirst();
  }

  private static void failIf(boolean changedNoRow) {
    if (changedNoRow) {
      throw new IllegalStateException("The UPDATE changed no row. " + REMEDY);
    }
  }
}
