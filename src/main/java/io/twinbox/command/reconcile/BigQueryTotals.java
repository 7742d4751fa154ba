package io.twinbox.command.reconcile;

import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics.StatementType;
import com.google.cloud.bigquery.QueryJobConfiguration;
import io.twinbox.command.reconcile.Columns.Column;
import io.twinbox.command.reconcile.Columns.ValueType;
import io.twinbox.config.QueryText;
import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.TopicQuery;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;

/** The query that sums amounts in BigQuery. The constructor validates it with a dry run. */
final class BigQueryTotals {

  private final TotalsQuery sql;
  private final QueryJob job;
  private final List<Column> columns;

  BigQueryTotals(Path file, Environment settings, Instant since, Instant until, long maxBytes) {
    QueryText text = new QueryText(file, settings);
    sql = new TotalsQuery(text.toString());
    QueryJobConfiguration.Builder query =
        QueryJobConfiguration.newBuilder(sql.withFirstWatermark())
            .addNamedParameter("since", TopicQuery.timestamp(since))
            .addNamedParameter("until", TopicQuery.timestamp(until))
            .setMaximumBytesBilled(maxBytes);
    job =
        new QueryRunner(settings, "Choose a shorter time range with --from and --until.")
            .dryRun(file.toString(), query, text::relocate);
    if (!StatementType.SELECT.equals(job.plan().getStatementType())) {
      throw new IllegalArgumentException(file + " must be a single SELECT.");
    }
    columns = job.plan().getSchema().getFields().stream().map(f -> column(file, f)).toList();
  }

  private static Column column(Path file, Field field) {
    if (field.getMode() == Field.Mode.REPEATED
        || field.getSubFields() != null
        || field.getName().equals("payload")) {
      throw new IllegalArgumentException(
          "%s: column %s cannot name a group. Return strings, numbers or dates, and no payload."
              .formatted(file, field.getName()));
    }
    ValueType type =
        switch (field.getType().getStandardType()) {
          case INT64, NUMERIC, BIGNUMERIC -> ValueType.EXACT_NUMBER;
          case FLOAT64 -> ValueType.FLOATING_POINT;
          case TIMESTAMP, DATETIME -> ValueType.TIMESTAMP;
          default -> ValueType.OTHER;
        };
    return new Column(field.getName(), type);
  }

  List<Column> columns() {
    return columns;
  }

  boolean uses(String parameter) {
    return sql.uses(parameter);
  }

  QueryJob job() {
    return job;
  }

  /** Reads the query's rows, and formats grouping columns as {@link PostgresTotals} does. */
  void forEachRow(Progress progress, Consumer<Object[]> rows) {
    job.forEachRow(
        progress,
        row -> {
          for (int i = 0; i < row.length; i++) {
            if (row[i] instanceof String value && !columns.get(i).isTotal()) {
              row[i] = groupValue(value, columns.get(i).type());
            }
          }
          rows.accept(row);
        });
  }

  private static String groupValue(String value, ValueType type) {
    return switch (type) {
      case EXACT_NUMBER -> new BigDecimal(value).stripTrailingZeros().toPlainString();
      case TIMESTAMP -> {
        String time = value.replace('T', ' ').replace("Z", "");
        time = time.contains(".") ? time.replaceFirst("\\.?0*$", "") : time;
        yield time.endsWith(" 00:00:00") ? time.substring(0, time.indexOf(' ')) : time;
      }
      default -> value;
    };
  }
}
