package io.twinbox.check;

import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;

/** Finds a query of {@code init} whose start date does not begin at twinbox.produce.from. */
final class StartDateCheck {
  private static final String SETTING = "twinbox.produce.from";
  private static final Pattern START_DATE =
      Pattern.compile(
          "-- The start date is the day of twinbox\\.produce\\.from\\..*\\R.*?'([\\d-]{10})'");

  private StartDateCheck() {}

  static Optional<Finding> find(Environment settings) {
    Path dir = TopicSettings.folder(settings);
    Matcher start =
        START_DATE.matcher(
            Folders.hasQuery(dir) ? TopicFile.beginning(dir.resolve("query.sql")) : "");
    return TopicSettings.inFile(settings, SETTING)
        .filter(from ->
            from.matches("[\\d-]{10}T.*")
                && start.find()
                && !from.startsWith(start.group(1) + "T00:00"))
        .map(from ->
            PropertiesFileCheck.finding(
                dir,
                SETTING,
                "query.sql has the start date %s, so the rows between the beginning of that day and this time would be skipped, or emitted after a reload"
                    .formatted(start.group(1)),
                "Write the same day in both, with the time 00:00:00. If they should differ, as after a rename, delete the comment above the start date."));
  }
}
