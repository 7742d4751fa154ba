package io.twinbox.consume;

import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the consuming side. {@code application.properties} documents each of them. A number
 * without a unit means seconds in PostgreSQL, which also reads {@code lockTimeout}.
 */
@ConfigurationProperties("twinbox.consume")
public record ConsumeProperties(
    @Min(1) @Max(200) int concurrency,
    @Min(1) @Max(500) int batchSize,
    @Min(1) int maxAttempts,
    boolean keepOrder,
    @DurationMin(millis = 10) @DurationMax(seconds = 5) Duration pollInterval,
    @DurationUnit(ChronoUnit.SECONDS) @DurationMin(millis = 1) Duration lockTimeout,
    DataSize maxResponseSize) {

  /** Rejects very small sizes, because Spring reads a number without a unit as bytes. */
  @AssertTrue(message = "max-response-size must be at least 1KB, with a unit, such as 10MB")
  boolean isMaxResponseSizeUsable() {
    return maxResponseSize != null && maxResponseSize.toKilobytes() >= 1;
  }
}
