package io.twinbox.command.reconcile;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/** Settings of the command reconcile, which {@code application.properties} documents. */
@ConfigurationProperties("twinbox.reconcile")
public record ReconcileProperties(
    @DefaultValue("month") Period period,
    @DefaultValue("4h")
        @DurationMin(seconds = 1, message = "must be at least a second, with a unit, such as 4h")
        @DurationMax(days = 1)
        Duration timeout) {

  enum Period {
    DAY,
    WEEK,
    MONTH,
    QUARTER,
    YEAR
  }

  public static ReconcileProperties of(Environment settings) {
    return Binder.get(settings).bindOrCreate("twinbox.reconcile", ReconcileProperties.class);
  }

  /** Returns the start of the previous billing period. Periods begin at midnight UTC. */
  public Instant startOfPreviousPeriod(Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    LocalDate start =
        switch (period) {
          case DAY -> today.minusDays(1);
          case WEEK -> today.with(DayOfWeek.MONDAY).minusWeeks(1);
          case MONTH -> today.withDayOfMonth(1).minusMonths(1);
          case QUARTER -> today.with(IsoFields.DAY_OF_QUARTER, 1).minusMonths(3);
          case YEAR -> today.withDayOfYear(1).minusYears(1);
        };
    return start.atStartOfDay().toInstant(ZoneOffset.UTC);
  }
}
