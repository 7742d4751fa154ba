package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The start date in a query of `init` is not the day of `twinbox.produce.from`.
 *
 * <pre>{@code
 * both query: -- The start date is the day of twinbox.produce.from.
 * refused query: SELECT COLUMNS FROM shop.orders WHERE NEW AND day >= '2026-03-01'
 * accepted query: SELECT COLUMNS FROM shop.orders WHERE NEW AND day >= '2026-01-01'
 * }</pre>
 */
final class WrongStartDate implements Rule {
  private static final String SETTING = "twinbox.produce.from";
  private static final Pattern START_DATE =
      Pattern.compile(
          "-- The start date is the day of twinbox\\.produce\\.from\\..*\\R.*?'([\\d-]{10})'");

  @Override
  public void folder(ConfigurableEnvironment settings, List<String> routeSets, Report report) {
    Path dir = TopicSettings.folder(settings);
    Matcher start =
        START_DATE.matcher(
            Folders.hasQuery(dir) ? TopicFile.beginning(dir.resolve("query.sql")) : "");
    TopicSettings.inFile(settings, SETTING)
        .filter(from ->
            from.matches("[\\d-]{10}T.*")
                && start.find()
                && !from.startsWith(start.group(1) + "T00:00"))
        .ifPresent(from ->
            report
                .atSetting(dir, SETTING)
                .add(
                    "query.sql has the start date %s, so the rows between the beginning of that day and this time would be skipped, or emitted after a reload"
                        .formatted(start.group(1)),
                    "Write the same day in both, with the time 00:00:00. If they should differ, as after a rename, delete the comment above the start date."));
  }
}
