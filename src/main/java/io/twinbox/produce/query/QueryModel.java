package io.twinbox.produce.query;

import io.twinbox.config.QueryText;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Invisible;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.Select.Use;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.env.Environment;

/**
 * A topic's query, as the rules see it.
 *
 * @param key the tokens that the event key is computed from
 */
public record QueryModel(
    Path file,
    Environment settings,
    SqlText sql,
    Select select,
    List<Use> key,
    List<Condition> conditions) {

  private static final Map<String, Pattern> TIME_RANGE =
      Map.of("@since", parameter("since"), "@until", parameter("until"));

  private static Pattern parameter(String name) {
    return Pattern.compile("(?<!@)@\\s*`?" + name + "\\b", Pattern.CASE_INSENSITIVE);
  }

  /** Reads a query, and throws if it is not one SELECT with a time range. */
  public static QueryModel read(Path file, Environment settings) {
    SqlText sql = new SqlText(new QueryText(file, settings).toString(), SqlText.Dialect.BIGQUERY);
    requireTimeRange(file, sql);
    requireSingleSelect(file, sql);
    return of(file, settings, sql);
  }

  public static void requireSingleSelect(Path file, SqlText sql) {
    StartupException.throwIfAny(SingleSelectCheck.in(file, sql.toString()).stream().toList());
  }

  /** Throws if the query lacks a time range filter or has invisible characters. */
  public static void requireTimeRange(Path file, SqlText sql) {
    String code = sql.code();
    String missing =
        TIME_RANGE.keySet().stream()
            .filter(name -> !TIME_RANGE.get(name).matcher(code).find())
            .sorted()
            .collect(Collectors.joining(" and "));
    if (!missing.isEmpty()) {
      requireSingleSelect(file, sql);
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
          sql.line(invisible),
          "BigQuery cannot read " + Invisible.name(code.charAt(invisible)),
          "Remove it.");
    }
  }

  public static QueryModel of(Path file, Environment settings, SqlText sql) {
    Select select = Select.read(sql);
    return new QueryModel(
        file, settings, sql, select, select.trace("EVENT_KEY"), Condition.allOf(select));
  }
}
