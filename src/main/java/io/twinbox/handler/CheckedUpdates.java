package io.twinbox.handler;

import com.google.common.reflect.Reflection;
import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.handler.check.TableReads;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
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
  private static final String ADD_OPTION = "add the option `allowNoRows=true` to the step";
  private static final String SPLIT_STEP =
      "move it into a step of its own, and give only that step the option `allowNoRows=true`";

  /** Matches a write, except for INSERT … VALUES … ON CONFLICT, which is meant to skip a row. */
  private static final Pattern WRITE =
      Pattern.compile(
          "(?isU)\\s*(?>WITH\\b.*?\\s(?=(?:SELECT|INSERT|UPDATE|DELETE|MERGE)\\b(?!\\s+AS\\b)))?"
              + "(UPDATE|MERGE|INSERT(?!(?!.*\\sSELECT\\b).*\\sVALUES\\b.*\\sON\\s+CONFLICT\\b))\\b");

  @Override
  protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters)
      throws Exception {
    parameters.remove(OPTION);
    return super.createEndpoint(uri, remaining, parameters);
  }

  /** Makes the step fail if one of its writes changes no row. The endpoint must have its SQL. */
  void watch(LineNumberAware step, SqlEndpoint sql, List<Finding> mistakes) {
    String code = new SqlText(sql.getQuery()).code();
    List<String> statements = Stream.of(code.split(";")).filter(it -> !it.isBlank()).toList();
    List<String> unread = unreadWrites(code);
    boolean hasSeveral =
        statements.stream().filter(it -> checkedWrite(it) != null).count() + unread.size() > 1;
    if (sql.getEndpointUri().contains(OPTION + "=true")) {
      if (hasSeveral) {
        mistakes.add(
            Finding.at(
                step,
                "`allowNoRows` covers all writes of this step, so a message is applied even if none of them changes a row",
                "For each write that may change nothing, %s.".formatted(SPLIT_STEP)));
      }
      return;
    }
    for (String name : unread) {
      mistakes.add(
          Finding.at(
              step,
              "nothing reads the result of the write `%s` in WITH, so a message is applied even if it changes no row"
                  .formatted(name),
              "Make it a statement of its own. Or add RETURNING, and let the main write select from `%s`."
                  .formatted(name)));
    }
    // The option covers a whole step, so it must not be advised for one of several writes.
    String remedy = hasSeveral ? SPLIT_STEP : ADD_OPTION;
    List<String> writes = statements.stream().map(CheckedUpdates::writeOrItsResult).toList();
    if (writes.stream().allMatch(Objects::isNull)) {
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
                  T result = camel.doInPreparedStatement(watched(statement, writes.get(0), remedy));
                  // The SQL may have several statements, and Camel reads only the first result.
                  for (String write : writes.subList(1, writes.size())) {
                    statement.getMoreResults();
                    failIf(write != null && hasNoRow(statement), write, remedy);
                  }
                  return result;
                });
          }
        });
  }

  /** Returns the names of the writes in WITH that may find no row, without anything noticing. */
  private static List<String> unreadWrites(String code) {
    List<String> names = new ArrayList<>();
    for (MatchResult query : writesInWith(code).toList()) {
      String body = body(query, code);
      String read =
          "(?isU).*(\\b(FROM|JOIN|USING|TABLE)\\s|,)\\s*%s(?![\\w.]|\\s*\\(|\\s+AS\\s*\\().*"
              .formatted(Pattern.quote(query.group(1)));
      if (!(body.matches("(?isU).*\\bRETURNING\\b.*")
          && code.substring(query.end() + body.length()).matches(read))) {
        names.add(query.group(1));
      }
    }
    return names;
  }

  /** Returns the statement's keyword, such as UPDATE, if it has to change a row. Otherwise null. */
  private static String checkedWrite(String statement) {
    Matcher write = WRITE.matcher(SqlText.withoutBrackets(statement));
    return write.lookingAt() ? write.group(1).toUpperCase(Locale.ROOT) : null;
  }

  /** Like {@link #checkedWrite}, but an unfiltered SELECT from a write in WITH needs a row too. */
  private static String writeOrItsResult(String statement) {
    if (SqlText.withoutBrackets(statement)
        .matches("(?isU).*\\b(INSERT|UPDATE|DELETE|MERGE|WHERE|HAVING|JOIN)\\b.*")) {
      return checkedWrite(statement);
    }
    return writesInWith(statement)
        .map(query -> checkedWrite(body(query, statement)))
        .findFirst()
        .orElse(null);
  }

  /** Returns the queries in WITH that write, and that may find no row in a table. */
  private static Stream<MatchResult> writesInWith(String code) {
    return TableReads.withQueries(code).stream()
        .filter(query -> {
          String write = checkedWrite(body(query, code));
          return write != null
              && (!write.equals("INSERT") || TableReads.readsTable(body(query, code), code));
        });
  }

  private static String body(MatchResult query, String code) {
    return code.substring(query.end(), SqlText.closingBracket(code, query.end()));
  }

  private static PreparedStatement watched(
      PreparedStatement statement, String write, String remedy) {
    if (write == null) {
      return statement;
    }
    return Reflection.newProxy(
        PreparedStatement.class,
        (proxy, method, arguments) -> {
          Object result = AopUtils.invokeJoinpointUsingReflection(statement, method, arguments);
          failIf(
              result instanceof int[] batch
                  ? IntStream.of(batch).anyMatch(rows -> rows == 0)
                  : method.getName().equals("execute") && hasNoRow(statement),
              write,
              remedy);
          return result;
        });
  }

  private static boolean hasNoRow(PreparedStatement executed) throws SQLException {
    return executed.getResultSet() == null
        ? executed.getUpdateCount() == 0
        : !executed.getResultSet().isBeforeFirst();
  }

  private static void failIf(boolean changedNoRow, String write, String remedy) {
    if (changedNoRow) {
      throw new IllegalStateException(
          "The %s changed no row. Add the row that it needs, and replay the message. If the statement may change nothing, or a trigger writes the row elsewhere and returns NULL, %s"
              .formatted(write, remedy));
    }
  }
}
