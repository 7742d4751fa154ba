package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.context.properties.EnableConfigurationProperties.VALIDATOR_BEAN_NAME;

import io.twinbox.check.InvalidSetting;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.validation.Validator;

class CallPropertiesTest {

  @EnableConfigurationProperties(CallProperties.class)
  static class Settings {}

  private static ApplicationContextRunner repeatCall(String value) {
    return new ApplicationContextRunner()
        .withBean(VALIDATOR_BEAN_NAME, Validator.class, InvalidSetting.VALIDATOR)
        .withUserConfiguration(Settings.class)
        .withPropertyValues("twinbox.consume.repeat-call=" + value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "0"})
  void settingRepeatCallToZeroMakesCallsAtMostOnce(String value) {
    repeatCall(value)
        .run(context -> assertThat(context.getBean(CallProperties.class).atMostOnce()).isTrue());
  }

  @ParameterizedTest
  @ValueSource(strings = {"23", "59s", "-1h"})
  void theRepeatCallSettingMustBeZeroOrAtLeastOneMinute(String value) {
    repeatCall(value)
        .run(context ->
            assertThat(context.getStartupFailure())
                .rootCause()
                .hasMessageContaining("must be 0s or at least a minute"));
  }
}
