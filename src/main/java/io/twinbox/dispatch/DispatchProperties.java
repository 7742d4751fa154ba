package io.twinbox.dispatch;

import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/**
 * Settings of the dispatching side. {@code application.properties} documents each of them. A number
 * without a unit means seconds in PostgreSQL, which also reads {@code claimTimeout}.
 */
@ConfigurationProperties("twinbox.dispatch")
public record DispatchProperties(
    String topic,
    @DurationMin(millis = 1) Duration pollInterval,
    @DurationMin(millis = 1) Duration retryInterval,
    @DurationUnit(ChronoUnit.SECONDS) @DurationMin(seconds = 3) Duration claimTimeout,
    @Min(1) int maxAttempts) {

  /**
   * How long to publish the events of a claim. A call that begins just before this time may take as
   * long again, and the outcome has to be recorded before the claim is lost.
   */
  public Duration publishTimeout() {
    return claimTimeout.dividedBy(3);
  }
}
