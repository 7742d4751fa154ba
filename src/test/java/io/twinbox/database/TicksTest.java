package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.config.Schedule;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class TicksTest {

  private static final String RARELY = "7 5 29 2 * UTC";

  private static SingleConnectionDataSource database;

  private final JdbcTemplate jdbc = new JdbcTemplate(database);

  @BeforeAll
  static void connect() throws Exception {
    database =
        new SingleConnectionDataSource(
            TwinboxTest.dataSource(TwinboxTest.createDatabase()).getConnection(), true);
  }

  @AfterAll
  static void disconnect() {
    database.destroy();
  }

  @BeforeEach
  void missSeveralTicks() {
    jdbc.execute("DELETE FROM twinbox_tick; DELETE FROM produce_run");
    process(RARELY).report();
    set("due_at = '2016-02-29 05:07Z'");
  }

  @Test
  void aJobRunsImmediatelyOnFirstStartupOnlyIfNoScheduleIsConfigured() throws Exception {
    assertThat(runs("8 5 29 2 * UTC")).isFalse();
    assertThat(runs("on-demand")).isFalse();
    assertThat(runs("")).isTrue();
    assertThat(runs(RARELY)).as("the old version of a rollout keeps its tick").isTrue();
  }

  @Test
  void missedScheduledRunsCauseOneCatchUpRunInOneProcess() throws Exception {
    AtomicBoolean otherRan = new AtomicBoolean(true);
    process(RARELY)
        .runIfDue(() -> {
          otherRan.set(runs(RARELY));
          return true;
        });

    assertThat(otherRan).isFalse();
    assertThat(runs(RARELY)).isFalse();
  }

  @Test
  void aFailingScheduledRunIsAttemptedThreeTimes() {
    assertThat(failsAfter("0 s")).isTrue();
    assertThat(failsAfter("61 s")).isTrue();
    assertThat(failsAfter("30 min")).isFalse();
    assertThat(failsAfter("32 min")).isTrue();
    assertThat(failsAfter("20 days")).isFalse();

    set("next_tick = now()");
    assertThat(failsAfter("0 s")).isTrue();
    assertThat(failsAfter("61 s")).isTrue();
  }

  @Test
  void aScheduleThatIsEnabledAgainDoesNotCatchUpOnMissedRuns() throws Exception {
    set("seen_at = now() - interval '11 min'");
    process("on-demand").report();

    assertThat(runs(RARELY)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    // The day of the new monthly run, the old schedule's next and last run, and the result.
    "0, 1 hour, 30 days, true",
    "0, -1 hour, 30 days, true",
    "7, 3 days, 27 days, true",
    "0, 1 hour, 23 hours, false",
    "0, 1 hour, , true",
    "3, 20 hours, , false",
    "8, 20 days, 10 days, false",
    "20, 2 days, 28 days, false"
  })
  void aChangedScheduleIsOverdueIfItHasSkippedARareRunButStillWaits(
      int daysAgo, String oldNext, String oldLast, boolean isOverdue) throws Exception {
    ZonedDateTime time = ZonedDateTime.now(ZoneOffset.UTC).minusDays(daysAgo).minusHours(2);
    assumeTrue(time.getDayOfMonth() <= 28, "Some months lack this day");
    String changed = "0 %d %d * * UTC".formatted(time.getHour(), time.getDayOfMonth());
    set("seen_at = now() - interval '1 hour', due_at = now() + interval '%s'".formatted(oldNext));
    if (oldLast != null) {
      succeed(oldLast);
    }

    assertThat(runs(changed)).isFalse();
    assertThat(runs(changed)).isFalse();
    assertThat(isOverdue()).isEqualTo(isOverdue);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSkippedRunIsMadeUpByHandOrAtTheNextScheduledTime(boolean isByHand) throws Exception {
    assertThat(runs("8 5 29 2 * UTC")).isFalse();
    assertThat(isOverdue()).isTrue();
    if (isByHand) {
      succeed("0 s");
    } else {
      set("next_tick = now()");
    }
    assertThat(runs("8 5 29 2 * UTC")).isEqualTo(!isByHand);
    assertThat(isOverdue()).isFalse();
  }

  @Test
  @Tag("slow")
  void aLongRunRenewsItsLease() throws Exception {
    process(RARELY)
        .runIfDue(() -> {
          set("leased_until = now()");
          await()
              .atMost(Patience.LIMIT)
              .until(() ->
                  jdbc.queryForObject(
                      "SELECT leased_until > now() FROM twinbox_tick", Boolean.class));
          return true;
        });
  }

  private void succeed(String ago) {
    jdbc.update(
        """
        INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, watermark, since, until, max_bytes_billed)
        VALUES ('orders', 'usage', '', now() - CAST(? AS interval), now(), now(), now(), now(), 1)
        """,
        ago);
  }

  /** The overview and the alert TwinboxProduceDelayed both go by this column. */
  private boolean isOverdue() {
    return jdbc.queryForObject("SELECT overdue > '1 hour' FROM produce_schedule", Boolean.class);
  }

  private boolean failsAfter(String time) {
    set("leased_until = leased_until - interval '%s'".formatted(time));
    return catchThrowable(() ->
        process(RARELY)
            .runIfDue(() -> {
              throw new InterruptedException();
            }))
        instanceof InterruptedException;
  }

  private void set(String assignment) {
    jdbc.execute("UPDATE twinbox_tick SET " + assignment);
  }

  private static boolean runs(String schedule) throws Exception {
    AtomicBoolean ran = new AtomicBoolean();
    process(schedule).runIfDue(() -> ran.compareAndSet(false, true));
    return ran.get();
  }

  private static Ticks process(String schedule) {
    return new Ticks(database, "produce", "orders", "usage", new Schedule(schedule));
  }
}
