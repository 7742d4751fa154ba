package io.twinbox.command.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-31T09:00:00Z",
        "2026-01-31T09:00:00.000000Z",
        "2026-01-31t09:00z",
        "2026-01-31 09:00",
        "2026-01-31 09:00Z",
        "2026-01-31 09:00:00+00",
        " 2026-01-31 10:00:00.000 +01:00 ",
      })
  void timesAreParsedInIsoPostgresAndAbbreviatedFormats(String text) {
    assertThat(Input.time(text)).isEqualTo(Instant.parse("2026-01-31T09:00:00Z"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-01-31", "2026-01-31 00:00", "2026-01-31Z"})
  void aDateIsMidnightInUtc(String text) {
    assertThat(Input.time(text)).isEqualTo(Instant.parse("2026-01-31T00:00:00Z"));
  }
}
