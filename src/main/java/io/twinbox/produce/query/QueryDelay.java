package io.twinbox.produce.query;

import static io.twinbox.produce.query.Select.Use.has;
import static io.twinbox.produce.query.Token.CLOCK;

import com.google.common.collect.Iterables;
import io.twinbox.files.SqlText;
import io.twinbox.files.Waiver;
import io.twinbox.produce.query.Select.Use;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads from a query's text how long it waits before it emits a row. */
public final class QueryDelay {
  private static final Pattern INTERVAL =
      Pattern.compile("(?i)INTERVAL\\s+(\\d{1,6})\\s+(SECOND|MINUTE|HOUR|DAY)\\b");

  /** Another way to wait for the clock: TIMESTAMP_DIFF(CURRENT_TIMESTAMP(), ts, HOUR) >= 1. */
  private static final Pattern AGE =
      Pattern.compile(
          "(?i)\\w+_DIFF\\(\\s*"
              + CLOCK
              + "(\\([^()]*\\))?\\s*,(?<time>[^;]{1,200}?),\\s*(?<unit>\\w+)\\s*\\)\\s*>=?\\s*(?<count>\\d+)");

  /** Matches a subtraction that is written as DATE_ADD(day, INTERVAL -3 DAY). */
  private static final Pattern ADDED_NEGATIVE =
      Pattern.compile("(?i)_ADD(\\s*\\((?:[^()]|\\([^()]*\\)){1,200}?,\\s*INTERVAL\\s+)-");

  /**
   * A longer interval is usually an age, as in a reminder after 14 days, rather than a wait for
   * late rows. A condition on a month's end may wait longer.
   */
  private static final int MAX_DAYS_OF_DELAY = 7;

  private static final int MAX_DAYS_AFTER_MONTH = 27;

  private QueryDelay() {}

  /**
   * Returns for how long after their time the query holds rows back, or empty if it does not wait
   * for the clock at all.
   */
  public static Optional<Duration> of(SqlText query) {
    String subtracting = ADDED_NEGATIVE.matcher(query.uncommented()).replaceAll("_SUB$1");
    SqlText sql =
        new SqlText(
            AGE.matcher(subtracting)
                .replaceAll("${time} < CURRENT_TIMESTAMP() - INTERVAL ${count} ${unit}"),
            SqlText.Dialect.BIGQUERY);
    Select select = Select.read(sql);
    List<Use> watermark = select.trace("WATERMARK");
    return Condition.allOf(select).stream()
        .filter(it -> has(clockSide(it), CLOCK) && !has(clockSide(it), ".*_ADD|\\+"))
        .filter(it -> Use.shareColumn(it.uses(), watermark))
        .filter(it -> !Waiver.isOnLine(query, sql.line(it.tokens().get(0).position())))
        .map(it -> delay(it, sql))
        .max(Comparator.naturalOrder());
  }

  /** Returns what a condition such as {@code due < now} compares a row's time with. */
  private static List<Use> clockSide(Condition condition) {
    List<Token> tokens = condition.tokens();
    int at = Token.indexOf(tokens, token -> token.is("[<>]=?"));
    return at == tokens.size()
        ? List.of()
        : condition
            .select()
            .trace(
                tokens.get(at).is("<=?")
                    ? tokens.subList(at, tokens.size())
                    : tokens.subList(0, at));
  }

  private static Duration delay(Condition condition, SqlText sql) {
    String own =
        sql.code()
            .substring(
                condition.tokens().get(0).position(), Iterables.getLast(condition.tokens()).end());
    // The query may calculate its cut-off time elsewhere.
    String cutOff =
        clockSide(condition).stream()
            .map(use -> use.token().text().replace("#", ""))
            .collect(Collectors.joining(" "));
    return INTERVAL
        .matcher(own + " " + cutOff)
        .results()
        .map(it ->
            Duration.of(
                Long.parseLong(it.group(1)),
                ChronoUnit.valueOf(it.group(2).toUpperCase(Locale.ROOT) + "S")))
        .filter(interval ->
            interval.toDays()
                <= (isAboutMonths(condition) ? MAX_DAYS_AFTER_MONTH : MAX_DAYS_OF_DELAY))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private static boolean isAboutMonths(Condition condition) {
    return has(condition.uses(), "LAST_DAY|#MONTH");
  }
}
