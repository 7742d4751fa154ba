package io.twinbox.produce;

import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics.StatementType;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.QueryParameterValue;
import com.google.cloud.bigquery.StandardSQLTypeName;
import com.google.common.base.Joiner;
import io.twinbox.config.QueryText;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.QueryModel;
import io.twinbox.produce.query.SingleSelectCheck;
import io.twinbox.produce.query.Token;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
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

  /** Reads the query, and throws if it lacks a time range filter or has invisible characters. */
  public static TopicQuery read(Path file, Environment settings) {
    TopicQuery query = new TopicQuery(file, settings);
    QueryModel.requireTimeRange(file, query.sql);
    return query;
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
    QueryModel.requireSingleSelect(path, sql);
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
