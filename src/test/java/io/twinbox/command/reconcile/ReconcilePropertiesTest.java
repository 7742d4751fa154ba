package io.twinbox.command.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class ReconcilePropertiesTest {

  @ParameterizedTest
  @CsvSource({
    "day, 2026-03-30",
    "week, 2026-03-23",
    "month, 2026-02-01",
    "quarter, 2025-10-01",
    "year, 2025-01-01"
  })
  void theStartOfThePreviousBillingPeriodIsComputedForEveryPeriodLength(
      String period, String start) {
    MockEnvironment settings =
        new MockEnvironment().withProperty("twinbox.reconcile.period", period);

    assertThat(
            ReconcileProperties.of(settings)
                .startOfPreviousPeriod(Instant.parse("2026-03-31T23:59:59Z")))
        .isEqualTo(start + "T00:00:00Z");
  }
}
