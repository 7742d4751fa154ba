package io.twinbox.config;

import io.twinbox.errors.StartupException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.support.CronExpression;

/** A job's cron schedule, limited to syntax that Spring and Kubernetes interpret alike. */
public final class Schedule {

  public static final String SETTING = "twinbox.produce.schedule";

  private static final String DEFAULT = "*/15 * * * * Etc/UTC";
  private static final String EXAMPLE =
      "Write five cron fields and a time zone, such as `10 4 * * * Europe/Amsterdam`, or `on-demand`.";
  private static final Pattern FIELDS =
      Pattern.compile(
          "(PART(,PART)* ){4}(\\*|DAY(-DAY)?(,DAY(-DAY)?)*)"
              .replace("PART", "(VALUE|(\\*|VALUE-VALUE)(/\\d\\d?)?)")
              .replace("VALUE", "(\\d\\d?|[A-Z]{3})")
              .replace("DAY", "([0-6]|[A-Z]{3})"));

  /** Validation checks run times from this fixed date, so that its result never changes. */
  private static final Instant CHECKED_FROM = Instant.parse("2027-01-01T00:00:00Z");

  /** How many daylight saving changes to check: two a year, over the 28-year calendar cycle. */
  private static final int CLOCK_CHANGES = 56;

  private final String text;
  private final String cron;
  private final ZoneId zone;
  private final CronExpression expression;

  public Schedule(String setting) {
    text = setting.strip().replaceAll("\\s+", " ");
    String full = isDefault() || isOnDemand() ? DEFAULT : text;
    String[] fields = full.split(" ", -1);
    require(fields.length == 6, "does not have six parts", EXAMPLE);
    require(
        ZoneId.getAvailableZoneIds().contains(fields[5]) && !fields[5].startsWith("SystemV"),
        "has an unknown time zone",
        EXAMPLE);
    require(
        fields[2].equals("*") || fields[4].equals("*"),
        "has both a day of the month and a day of the week",
        "Write * for one of them.");
    zone = ZoneId.of(fields[5]);
    cron = full.substring(0, full.lastIndexOf(' '));
    // Spring reads SUN as 7 and Kubernetes as 0, so replace SUN with 0.
    String days = cron.toUpperCase(Locale.ROOT).replaceAll("\\bSUN\\b(?!.* )", "0");
    require(
        FIELDS.matcher(days).matches() && CronExpression.isValidExpression("0 " + days),
        "has an invalid cron field",
        "Use *, numbers, lists, ranges and steps, such as 1,15 or 8-18/2. Days of the week are 0 (SUN) to 6 (SAT), without steps.");
    expression = CronExpression.parse("0 " + days);
    require(expression.next(CHECKED_FROM.atZone(zone)) != null, "names no existing date", EXAMPLE);
    require(
        fields[1].equals("*") || !hasSkippedTime(),
        "names a time that is skipped when daylight saving time begins",
        "Choose another hour, or the time zone Etc/UTC.");
  }

  public static Schedule of(Environment settings) {
    return new Schedule(settings.getProperty(SETTING, ""));
  }

  private void require(boolean condition, String problem, String remedy) {
    if (!condition) {
      throw new StartupException("%s is `%s`, which %s".formatted(SETTING, text, problem), remedy);
    }
  }

  private boolean hasSkippedTime() {
    return Stream.iterate(
            zone.getRules().nextTransition(CHECKED_FROM),
            Objects::nonNull,
            change -> zone.getRules().nextTransition(change.getInstant()))
        .limit(CLOCK_CHANGES)
        .filter(ZoneOffsetTransition::isGap)
        .anyMatch(gap ->
            expression
                .next(gap.getDateTimeBefore().minusSeconds(1))
                .isBefore(gap.getDateTimeAfter()));
  }

  /** Returns whether no schedule is set, in which case the job runs every 15 minutes. */
  public boolean isDefault() {
    return text.isEmpty();
  }

  public boolean isOnDemand() {
    return text.equals("on-demand");
  }

  /**
   * Returns the cron expression. The schedule "on-demand" returns the default one, because
   * Kubernetes requires an expression even for a suspended CronJob.
   */
  public String cron() {
    return cron;
  }

  public ZoneId zone() {
    return zone;
  }

  /**
   * Returns whether a step is longer than its field, such as 90 minutes. Cron ignores the excess.
   */
  public boolean hasOverlongStep() {
    List<Integer> lengths = List.of(60, 24, 31, 12);
    String[] fields = cron.split(" ", -1);
    return IntStream.range(0, lengths.size())
        .anyMatch(i ->
            Pattern.compile("/(\\d+)")
                .matcher(fields[i])
                .results()
                .anyMatch(step -> Integer.parseInt(step.group(1)) > lengths.get(i)));
  }

  /** Returns whether one of the schedule's months has none of its days, such as the 31st. */
  public boolean skipsShortMonths() {
    CronExpression months = CronExpression.parse("0 0 0 1 %s *".formatted(cron.split(" ", -1)[3]));
    return Stream.iterate(LocalDateTime.ofInstant(CHECKED_FROM, zone), months::next)
        .skip(1)
        .limit(12)
        .anyMatch(first -> !expression.next(first.minusSeconds(1)).isBefore(first.plusMonths(1)));
  }

  /** Returns whether there are days without a run. */
  public boolean isRare() {
    return isOnDemand()
        || Stream.iterate(CHECKED_FROM, day -> day.plus(Duration.ofDays(1)))
            .limit(366)
            .anyMatch(day -> Duration.between(day, next(day)).toHours() > 25);
  }

  /**
   * Returns whether a run comes less than {@code delay} after its month begins in the given zone,
   * and is the last one for about two weeks or more.
   */
  public boolean missesMonth(ZoneId ofMonth, Duration delay) {
    return Stream.iterate(next(CHECKED_FROM), this::next)
        .limit(12)
        .filter(run -> Duration.between(run, next(run)).toDays() >= 13)
        .anyMatch(run ->
            run.isBefore(
                LocalDate.ofInstant(run, zone)
                    .withDayOfMonth(1)
                    .atStartOfDay(ofMonth)
                    .toInstant()
                    .plus(delay)));
  }

  /** Returns the next run time. An hour that daylight saving repeats is scheduled only once. */
  public Instant next(Instant after) {
    ZonedDateTime start = after.atZone(zone);
    LocalDateTime next = expression.next(start.toLocalDateTime());
    return ZonedDateTime.ofLocal(next, zone, start.getOffset()).toInstant();
  }

  @Override
  public String toString() {
    return text;
  }
}
