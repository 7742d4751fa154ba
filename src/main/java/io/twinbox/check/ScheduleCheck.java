package io.twinbox.check;

import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.QueryText;
import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.QueryDelay;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;

/** Finds a schedule with which a query runs at other times than it seems to, or misses a month. */
final class ScheduleCheck {

  private static final Pattern ZONE = Pattern.compile("['\"](\\w+/[\\w/+-]+)['\"]");

  private ScheduleCheck() {}

  static List<Finding> find(Environment settings) {
    if (TopicSettings.lacks(settings, Schedule.SETTING)) {
      return List.of();
    }
    Path dir = TopicSettings.folder(settings);
    Schedule schedule = Schedule.of(settings);
    Map<String, String> mistakes = new LinkedHashMap<>();
    if (schedule.hasOverlongStep()) {
      mistakes.put(
          "A step is longer than its field, so the query runs more often than it seems. For example, */90 minutes means every hour",
          "Use a step of a larger field, as in `0 */2 * * *`.");
    }
    if (schedule.skipsShortMonths()) {
      mistakes.put(
          "Some months do not have this day, so the query does not run in them",
          "Choose a day up to 28, or list the months. To bill a whole month, run it early in the next one.");
    }
    if (schedule.isRare()
        && comesTooEarly(schedule, new QueryText(dir.resolve("query.sql"), settings))) {
      mistakes.put(
          "At this time, the query still holds back the last month's rows, so they would wait for the next run",
          "Run it on a later day of the month, or every day (docs/query-recipes.md#closed-periods). If the rows are meant to wait, end the line of their condition with `-- on purpose`.");
    }
    return mistakes.entrySet().stream()
        .map(it -> PropertiesFileCheck.finding(dir, Schedule.SETTING, it.getKey(), it.getValue()))
        .toList();
  }

  private static boolean comesTooEarly(Schedule schedule, QueryText query) {
    SqlText sql = new SqlText(query.toString(), SqlText.Dialect.BIGQUERY);
    // BigQuery's months begin in UTC, unless the query names a time zone.
    ZoneId zone =
        ZONE.matcher(sql.uncommented())
            .results()
            .map(name -> name.group(1))
            .filter(ZoneId.getAvailableZoneIds()::contains)
            .map(ZoneId::of)
            .findFirst()
            .orElse(ZoneOffset.UTC);
    return QueryDelay.of(sql).filter(delay -> schedule.missesMonth(zone, delay)).isPresent();
  }
}
