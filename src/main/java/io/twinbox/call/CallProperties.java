package io.twinbox.call;

import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** Settings of calls. {@code application.properties} documents them. */
@ConfigurationProperties("twinbox.consume")
public record CallProperties(
    @NotNull Duration repeatCall, @DecimalMin("0.01") Double requestsPerSecond) {

  boolean atMostOnce() {
    return repeatCall.isZero();
  }

  /** Rejects very short durations, because Spring reads a number without a unit as milliseconds. */
  @AssertTrue(message = "repeat-call must be 0s or at least a minute, with a unit, such as 23h")
  boolean isRepeatCallUsable() {
    return repeatCall == null || atMostOnce() || repeatCall.toMinutes() >= 1;
  }
}
