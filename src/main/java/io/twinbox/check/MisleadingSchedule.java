package io.twinbox.check;

import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.QueryDelay;
import io.twinbox.produce.query.QueryModel;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Pattern;

/**
 * A query runs at other times than its schedule seems to say, or misses a month.
 *
 * <pre>{@code
 * both query: SELECT COLUMNS FROM shop.orders WHERE NEW
 * refused topic.properties: twinbox.produce.schedule=0 6 31 * * UTC
 * accepted topic.properties: twinbox.produce.schedule=0 6 1 * * UTC
 * }</pre>
 */
final class MisleadingSchedule implements Rule {

  private static final Pattern ZONE = Pattern.compile("['\"](\\w+/[\\w/+-]+)['\"]");

  @Override
  public void query(QueryModel query, Report report) {
    if (!report.mistakes.isEmpty() || TopicSettings.lacks(query.settings(), Schedule.SETTING)) {
      return;
    }
    Schedule schedule = Schedule.of(query.settings());
    Report.Place place = report.atSetting(TopicSettings.folder(query.settings()), Schedule.SETTING);
    if (schedule.hasOverlongStep()) {
      place.add(
          "A step is longer than its field, so the query runs more often than it seems. For example, */90 minutes means every hour",
          "Use a step of a larger field, as in `0 */2 * * *`.");
    }
    if (schedule.skipsShortMonths()) {
      place.add(
          "Some months do not have this day, so the query does not run in them",
          "Choose a day up to 28, or list the months. To bill a whole month, run it early in the next one.");
    }
    if (schedule.isRare() && comesTooEarly(schedule, query.sql())) {
      place.add(
          "At this time, the query still holds back the last month's rows, so they would wait for the next run",
          "Run it on a later day of the month, or every day (docs/query-recipes.md#closed-periods). If the rows are meant to wait, end the line of their condition with `-- on purpose`.");
    }
  }

  private static boolean comesTooEarly(Schedule schedule, SqlText sql) {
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
