package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartDateTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          FROM t WHERE (t.used_on >= '2026-03-01' OR used_on IS NULL)     | true
          FROM t WHERE paid AND DATE(used_at) >= DATE "2026-04-01"        | true
          FROM t WHERE used_on >= '2026-02-28'                            | false
          FROM t WHERE used_on >= '2026-03-01' AND born >= '2020-01-01'   | true
          FROM t -- WHERE used_on >= '2026-03-01'                         | false
          SUM(IF(used_on >= '2026-06-01', new_price, old_price)) FROM t   | false
          """)
  void onlyAFilterOnADayFromTheStartOnExcludesEarlierDays(
      String sql, boolean excludes, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("query.sql"), "SELECT id, " + sql);

    assertThat(StartDate.excludesDaysBefore(file, Instant.parse("2026-03-01T00:00:00Z")))
        .isEqualTo(excludes);
    assertThat(StartDate.excludesDaysBefore(file, Instant.parse("2026-03-01T00:00:00-05:00")))
        .isEqualTo(excludes);
  }
}
