package io.twinbox.produce;

import io.twinbox.files.SqlText;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;

/** The fixed day from which a BigQuery statement selects rows, as in used_on >= '2026-01-01'. */
public final class StartDate {
  private static final Pattern CONDITION =
      Pattern.compile(
          "(?i)\\b(?:WHERE|AND)[\\s(]+[\\w.`()]+\\s*>=\\s*(?:DATE\\s*)?['\"](\\d{4}-\\d\\d-\\d\\d)['\"]");

  private StartDate() {}

  /**
   * Whether the statement itself leaves out the days before this time. Each of its rows is then
   * owed, even one that was loaded earlier, such as a prepayment.
   */
  public static boolean excludesDaysBefore(Path statement, Instant start) {
    // The start may be a local midnight, which is up to 12 hours later than that of UTC.
    String earliest = start.minus(Duration.ofHours(12)).toString();
    return CONDITION
        .matcher(new SqlText(TopicFile.read(statement), SqlText.Dialect.BIGQUERY).uncommented())
        .results()
        .anyMatch(day -> (day.group(1) + "T00:00:00Z").compareTo(earliest) >= 0);
  }
}
