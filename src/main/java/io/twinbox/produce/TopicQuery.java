package io.twinbox.produce;

import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics.StatementType;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.QueryParameterValue;
import com.google.cloud.bigquery.StandardSQLTypeName;
import com.google.common.base.Joiner;
import io.twinbox.config.QueryText;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Invisible;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.QueryCheck;
import io.twinbox.produce.query.SingleSelectCheck;
import io.twinbox.produce.query.Token;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.env.Environment;

/** Loads a topic's {@code query.sql}, and validates its time range filter and its columns. */
public final class TopicQuery {

  static final Map<String, List<StandardSQLTypeName>> COLUMNS =
      Map.of(
          "event_key", List.of(StandardSQLTypeName.STRING),
          "payload", List.of(StandardSQLTypeName.STRING, StandardSQLTypeName.BYTES),
          "attributes", List.of(StandardSQLTypeName.STRING),
          "ordering_key", List.of(StandardSQLTypeName.STRING),
          "topic_name", List.of(StandardSQLTypeName.STRING),
          "watermark", List.of(StandardSQLTypeName.TIMESTAMP));

  private static final Map<String, Pattern> TIME_RANGE =
      Map.of("@since", parameter("since"), "@until", parameter("until"));

  private static final Pattern ORDERED =
      Pattern.compile("\\bordering_key\\b", Pattern.CASE_INSENSITIVE);
  private static final Pattern ORDER =
      Pattern.compile("\\bORDER\\s+BY\\b", Pattern.CASE_INSENSITIVE);

  private final Path path;
  private final String file;
  private final QueryText source;
  private final String text;
  private final SqlText sql;

  private TopicQuery(Path file, Environment settings) {
    this.path = file;
    this.file = file.getFileName().toString();
    this.source = new QueryText(file, settings);
    this.text = source.toString();
    this.sql = new SqlText(text, SqlText.Dialect.BIGQUERY);
  }

  private static Pattern parameter(String name) {
    return Pattern.compile("(?<!@)@\\s*`?" + name + "\\b", Pattern.CASE_INSENSITIVE);
  }

  /** Reads the query, and throws if it lacks a time range filter or has invisible characters. */
  public static TopicQuery read(Path file, Environment settings) {
    TopicQuery query = new TopicQuery(file, settings);
    String code = query.sql.code();
    String missing =
        TIME_RANGE.keySet().stream()
            .filter(name -> !TIME_RANGE.get(name).matcher(code).find())
            .sorted()
            .collect(Collectors.joining(" and "));
    if (!missing.isEmpty()) {
      query.assertSingleSelect();
      throw new StartupException(
          file,
          1,
          "the query does not filter by %s, so each run would read and bill rows outside its time range"
              .formatted(missing),
          "Add a condition such as updated_at >= @since AND updated_at < @until.");
    }
    // BigQuery accepts all Unicode spaces, so look only for other invisible characters.
    int invisible = Invisible.find(code.replaceAll("\\p{Zs}", " "));
    if (invisible >= 0) {
      throw new StartupException(
          file,
          query.sql.line(invisible),
          "BigQuery cannot read " + Invisible.name(code.charAt(invisible)),
          "Remove it.");
    }
    return query;
  }

  public static List<Finding> check(Path file, Environment settings) {
    try {
      TopicQuery query = read(file, settings);
      query.assertSingleSelect();
      List<Finding> mistakes = new ArrayList<>(QueryCheck.in(file.toString(), query.sql));
      String code = query.sql.code();
      if (ORDERED.matcher(code).find() && !ORDER.matcher(outermost(code)).find()) {
        mistakes.add(
            new Finding(
                file.toString(),
                1,
                "the query has an ordering_key, but BigQuery returns rows in any order",
                "End it with ORDER BY. One in a subquery or in OVER (...) does not order the result."));
      }
      return mistakes;
    } catch (StartupException e) {
      return e.findings();
    }
  }

  private void assertSingleSelect() {
    SingleSelectCheck.in(path, text)
        .ifPresent(script -> {
          throw new StartupException(script);
        });
  }

  private static String outermost(String code) {
    StringBuilder outside = new StringBuilder();
    int depth = 0;
    for (int i = 0; i < code.length(); i++) {
      char c = code.charAt(i);
      depth += c == '(' ? 1 : c == ')' ? -1 : 0;
      outside.append(depth > 0 || c == ')' || c == ';' ? ' ' : c);
    }
    int open = code.indexOf('(');
    int close = code.lastIndexOf(')');
    boolean allInParentheses = outside.toString().isBlank() && 0 <= open && open < close;
    return allInParentheses ? outermost(code.substring(open + 1, close)) : outside.toString();
  }

  public QueryJobConfiguration.Builder rows(Instant since, Instant until) {
    return QueryJobConfiguration.newBuilder(text)
        .addNamedParameter("since", timestamp(since))
        .addNamedParameter("until", timestamp(until));
  }

  /** Creates a TIMESTAMP parameter. Camel's BigQuery component would bind a DATE instead. */
  public static QueryParameterValue timestamp(Instant time) {
    return QueryParameterValue.timestamp(
        time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000);
  }

  public String select() {
    assertSingleSelect();
    return sql.withoutEnd();
  }

  /** Wraps the query in a SELECT. WITH RECURSIVE stays at the top level, as BigQuery requires. */
  String select(String columns) {
    List<Token> tokens = Token.read(sql);
    int i = 1;
    while (i + 4 < tokens.size() && tokens.get(i).is(i == 1 ? "RECURSIVE" : ",")) {
      i += 4;
    }
    int start = i == 1 ? 0 : tokens.get(i).position();
    return "%sSELECT %s FROM (\n%s\n)"
        .formatted(text.substring(0, start), columns, select().substring(start));
  }

  /** Checks the columns of the query with a dry run, which is free. */
  public QueryJob dryRun(QueryRunner runner, QueryJobConfiguration.Builder query) {
    return dryRun(runner, query, error -> error);
  }

  /** Dry-runs a rewritten query. {@code relocate} makes errors point to the original's lines. */
  public QueryJob dryRun(
      QueryRunner runner, QueryJobConfiguration.Builder query, UnaryOperator<String> relocate) {
    QueryJob job = runner.dryRun(file, query, error -> source.relocate(relocate.apply(error)));
    assertValid(job.plan());
    return job;
  }

  private void assertValid(QueryStatistics plan) {
    if (!StatementType.SELECT.equals(plan.getStatementType())) {
      throw new IllegalArgumentException(
          "%s must be a single SELECT, not %s. %s"
              .formatted(file, plan.getStatementType(), SingleSelectCheck.REASON));
    }
    List<String> mistakes = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (Field field : plan.getSchema().getFields()) {
      List<StandardSQLTypeName> expected = COLUMNS.get(field.getName());
      StandardSQLTypeName actual = field.getType().getStandardType();
      names.add(field.getName());
      if (expected == null) {
        mistakes.add("unknown column " + field.getName());
      } else if (!expected.contains(actual) || field.getMode() == Field.Mode.REPEATED) {
        mistakes.add(
            "column %s must be %s".formatted(field.getName(), Joiner.on(" or ").join(expected)));
      }
    }
    for (String required : List.of("event_key", "payload", "watermark")) {
      if (!names.contains(required)) {
        mistakes.add("column %s is missing".formatted(required));
      }
    }
    if (!mistakes.isEmpty()) {
      throw new IllegalArgumentException(file + ": " + String.join("; ", mistakes));
    }
  }
}
