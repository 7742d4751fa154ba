package io.twinbox.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTest {

  private record Field(String text, BitSet values) {}

  @ParameterizedTest
  @CsvSource({
    "10 4 * * *, six parts",
    "@daily UTC, six parts",
    "0 10 4 * * *, time zone",
    "10 4 * * * +02:00, time zone",
    "10 4 1 * MON UTC, both a day",
    "10 4 L * * UTC, invalid cron field",
    "10 4 * * 1#2 UTC, invalid cron field",
    "10 4 * * 7 UTC, invalid cron field",
    "10 4 * * FRI-SUN UTC, invalid cron field",
    "10 4 * * */2 UTC, invalid cron field",
    "*/0 4 * * * UTC, invalid cron field",
    "10 24 * * * UTC, invalid cron field",
    "10 4 30 2 * UTC, no existing date",
    "0 2 29 * * Europe/Amsterdam, daylight saving"
  })
  void aScheduleIsRejectedIfAKubernetesCronJobWouldNotRunItAsWritten(String text, String problem) {
    assertThatThrownBy(() -> new Schedule(text)).hasMessageContainingAll(text, problem);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 2027-01-01T00:15:00Z, 2027-01-01T00:30:00Z",
    "0 0 * feb sun-sun UTC, 2027-01-01T00:00:00Z, 2027-02-07T00:00:00Z",
    "0 2 1 * * Europe/Amsterdam, 2027-03-01T01:00:00Z, 2027-04-01T00:00:00Z",
    "30 * * * * Europe/Amsterdam, 2027-03-28T00:30:00Z, 2027-03-28T01:30:00Z",
    "30 * * * * Europe/Amsterdam, 2027-10-31T01:10:00Z, 2027-10-31T01:30:00Z"
  })
  void theNextRunTimeIsFoundEvenAcrossDaylightSavingChanges(
      String text, Instant after, Instant next) {
    assertThat(new Schedule(text).next(after)).isEqualTo(next);
  }

  @Test
  void theNextRunTimeIsTheFirstMinuteThatMatchesAllCronFields() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      Field minute = field(random, 0, 59, false);
      Field hour = field(random, 0, 23, false);
      Field day = field(random, 1, 31, seed % 2 == 0);
      Field month = field(random, 1, 12, day.values.nextSetBit(0) > 28);
      Field weekday = field(random, 0, 6, seed % 2 == 1);
      String zone = List.of("UTC", "Asia/Kathmandu", "Pacific/Honolulu").get(seed % 3);
      String text =
          String.join(" ", minute.text, hour.text, day.text, month.text, weekday.text, zone);
      Instant after = Instant.ofEpochSecond(1_800_000_000L + random.nextInt(100_000_000));

      ZonedDateTime tick = after.atZone(ZoneId.of(zone)).withSecond(0).plusMinutes(1);
      while (!(minute.values.get(tick.getMinute())
          && hour.values.get(tick.getHour())
          && day.values.get(tick.getDayOfMonth())
          && month.values.get(tick.getMonthValue())
          && weekday.values.get(tick.getDayOfWeek().getValue() % 7))) {
        tick = tick.plusMinutes(month.values.get(tick.getMonthValue()) ? 1 : 60 - tick.getMinute());
      }

      assertThat(new Schedule(text).next(after))
          .as("seed %d: %s after %s", seed, text, after)
          .isEqualTo(tick.toInstant());
    }
  }

  private static Field field(Random random, int min, int max, boolean isAny) {
    BitSet values = new BitSet();
    if (isAny || random.nextInt(4) == 0) {
      values.set(min, max + 1);
      return new Field("*", values);
    }
    StringJoiner text = new StringJoiner(",");
    do {
      int form = random.nextInt(max == 6 ? 2 : 4);
      int from = form == 3 ? min : random.nextInt(min, max + 1);
      int to = form == 0 ? from : form == 3 ? max : random.nextInt(from, max + 1);
      int step = form < 2 ? 1 : random.nextInt(1, max);
      text.add(List.of("%d", "%d-%d", "%d-%d/%d", "*/%3$d").get(form).formatted(from, to, step));
      for (int value = from; value <= to; value += step) {
        values.set(value);
      }
    } while (random.nextBoolean());
    return new Field(text.toString(), values);
  }
}
