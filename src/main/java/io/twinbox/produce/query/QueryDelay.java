package io.twinbox.produce.query;

import static io.twinbox.produce.query.QueryCheck.CLOCK;

import com.google.common.collect.Iterables;
import io.twinbox.files.SqlText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads from a query's text how long it waits before it emits a row. */
public final class QueryDelay {
  private static final Pattern INTERVAL =
      Pattern.compile("(?i)INTERVAL\\s+(\\d{1,6})\\s+(SECOND|MINUTE|HOUR|DAY)\\b");
  private static final Pattern SHIFTED_CLOCK =
      Pattern.compile("(?i)" + CLOCK + "(\\([^()]*\\))?\\s*[,-]\\s*" + INTERVAL);

  /** Another way to wait for the clock: TIMESTAMP_DIFF(CURRENT_TIMESTAMP(), ts, HOUR) >= 1. */
  private static final Pattern AGE =
      Pattern.compile(
          "(?i)\\w+_DIFF\\(\\s*"
              + CLOCK
              + "(\\([^()]*\\))?\\s*,(?<time>[^;]{1,200}?),\\s*(?<unit>\\w+)\\s*\\)\\s*>=?\\s*(?<count>\\d+)");

  /** A longer interval is an age, as in a reminder after 30 days, and not a wait for late rows. */
  private static final int MAX_DAYS_OF_DELAY = 7;

  private QueryDelay() {}

  /**
   * Returns for how long after their time the query holds rows back, or empty if it does not wait
   * for the clock at all.
   */
  public static Optional<Duration> of(SqlText query) {
    SqlText sql =
        new SqlText(
            AGE.matcher(query.uncommented())
                .replaceAll("${time} < CURRENT_TIMESTAMP() - INTERVAL ${count} ${unit}"),
            SqlText.Dialect.BIGQUERY);
    List<String> waiting =
        Condition.allOf(Select.read(sql)).stream()
            .filter(QueryDelay::waitsForClock)
            .map(
                it ->
                    sql.code()
                        .substring(
                            it.tokens().get(0).position(), Iterables.getLast(it.tokens()).end()))
            .toList();
    // The query may also calculate its cut-off time elsewhere.
    Stream<String> shifts = SHIFTED_CLOCK.matcher(sql.code()).results().map(MatchResult::group);
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Stream.concat(waiting.stream(), shifts)
                .flatMap(text -> INTERVAL.matcher(text).results())
                .map(
                    it ->
                        Duration.of(
                            Long.parseLong(it.group(1)),
                            ChronoUnit.valueOf(it.group(2).toUpperCase(Locale.ROOT) + "S")))
                .filter(interval -> interval.toDays() <= MAX_DAYS_OF_DELAY)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO));
  }

  private static boolean waitsForClock(Condition condition) {
    List<Token> tokens = condition.tokens();
    int at = Token.indexOf(tokens, token -> token.is("[<>]=?"));
    return at < tokens.size()
        && condition
            .select()
            .trace(
                tokens.get(at).is("<=?")
                    ? tokens.subList(at, tokens.size())
                    : tokens.subList(0, at))
            .stream()
            .anyMatch(use -> use.token().is(CLOCK));
  }
}
