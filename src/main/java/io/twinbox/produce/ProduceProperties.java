package io.twinbox.produce;

import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.PositiveOrZero;
import java.math.BigDecimal;
import java.time.Instant;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.StringUtils;

/**
 * Settings of produce, which {@code application.properties} documents. The statements read them as
 * texts; this record refuses what they could not use, before anything is billed.
 */
@ConfigurationProperties("twinbox.produce")
record ProduceProperties(
    @NotNull Instant from,
    Instant until,
    @Pattern(regexp = OPTIONAL_DURATION, message = POSITIVE_DURATION) String step,
    @NotNull
        @Pattern(regexp = "\\d+(s|m|h|d)", message = "must be a duration with a unit, such as 1h")
        String lookback,
    @NotBlank @Pattern(regexp = OPTIONAL_DURATION, message = POSITIVE_DURATION) String maxWait,
    @Pattern(regexp = OPTIONAL_DURATION + "|schedule", message = POSITIVE_DURATION) String interval,
    @Positive long maxBytesBilled,
    @Positive long maxBytesBilledPerDay,
    @PositiveOrZero Long maxEvents,
    @PositiveOrZero BigDecimal maxAmount,
    String amountField) {

  private static final String OPTIONAL_DURATION = "([1-9]\\d*(s|m|h|d))?";
  private static final String POSITIVE_DURATION =
      "must be a positive duration with a unit, such as 6h";

  boolean isBackfill() {
    return until != null;
  }

  @AssertTrue(message = "max-amount needs amount-field, the field of the payload to add up")
  boolean isAmountNamed() {
    return maxAmount == null || StringUtils.hasText(amountField);
  }

  @AssertTrue(message = "until must be later than from")
  boolean isRange() {
    return until == null || until.isAfter(from);
  }

  @AssertTrue(message = "a backfill (until) runs once, so interval must be empty")
  boolean isRunOnceForBackfill() {
    return !isBackfill() || interval.isEmpty();
  }
}
