package io.twinbox.command.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class QueryClockTest {

  private static final List<Map.Entry<String, String>> CALLS =
      List.of(
          Map.entry("CURRENT_TIMESTAMP()", "(@_at             )"),
          Map.entry("current_timestamp", "(@_at)           "),
          Map.entry("CURRENT_DATE", "DATE(@_at)  "),
          Map.entry("CURRENT_DATE\n( /* UTC */ )", "DATE(@_at   \n  /* UTC */ )"),
          Map.entry("Current_Date('Asia/Tokyo')", "DATE(@_at,   'Asia/Tokyo')"),
          Map.entry("SAFE.CURRENT_DATETIME(zone)", "DATETIME(@_at,        zone)"),
          Map.entry("CURRENT_TIME()", "TIME(@_at    )"));

  private static final List<String> OTHERS =
      List.of(
          "'CURRENT_DATE'",
          "t.current_date",
          "`current_date`",
          "1 AS current_time",
          "current_dates",
          "is_current_date",
          "/* CURRENT_DATE( */ 1");

  @Test
  void currentTimeFunctionsAreReplacedButSimilarNamesStringsAndCommentsAreNot() {
    long seed = Long.getLong("seed", 71);
    Random random = new Random(seed);
    for (int i = 0; i < 200; i++) {
      StringBuilder query = new StringBuilder();
      StringBuilder expected = new StringBuilder();
      for (int part = 0; part < 5; part++) {
        String other = OTHERS.get(random.nextInt(OTHERS.size()));
        Map.Entry<String, String> next =
            random.nextBoolean()
                ? CALLS.get(random.nextInt(CALLS.size()))
                : Map.entry(other, other);
        String separator = List.of(",", " < ", "\n-").get(random.nextInt(3));
        query.append(separator).append(next.getKey());
        expected.append(separator).append(next.getValue());
      }
      assertThat(QueryClock.set(query.toString()))
          .as("seed %d", seed)
          .isEqualTo(expected.toString());
    }
  }
}
