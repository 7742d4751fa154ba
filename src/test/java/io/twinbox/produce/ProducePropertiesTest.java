package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.context.properties.EnableConfigurationProperties.VALIDATOR_BEAN_NAME;

import io.twinbox.check.InvalidSetting;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.validation.Validator;

class ProducePropertiesTest {

  @EnableConfigurationProperties(ProduceProperties.class)
  static class Configuration {}

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withBean(VALIDATOR_BEAN_NAME, Validator.class, InvalidSetting.VALIDATOR)
          .withUserConfiguration(Configuration.class)
          .withPropertyValues(
              "twinbox.produce.from=2026-01-01T00:00:00Z",
              "twinbox.produce.until=2026-02-01T00:00:00Z",
              "twinbox.produce.step=1d",
              "twinbox.produce.lookback=1h",
              "twinbox.produce.max-wait=35d",
              "twinbox.produce.interval=",
              "twinbox.produce.max-bytes-billed=1",
              "twinbox.produce.max-bytes-billed-per-day=1");

  @ParameterizedTest
  @CsvSource({
    "step=0s, must be a positive duration",
    "step=-1h, must be a positive duration",
    "step=10, must be a positive duration",
    "until=2025-12-31T00:00:00Z, until must be later than from",
    "interval=1m, a backfill (until) runs once",
    "max-bytes-billed=0, must be greater than 0",
  })
  void aSettingThatMakesNoSenseIsRefusedAtStart(String setting, String message) {
    runner.run(context -> assertThat(context).hasNotFailed());
    runner
        .withPropertyValues("twinbox.produce." + setting)
        .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
  }
}
