package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.twinbox.config.Schedule;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
    jdbc.execute("DELETE FROM twinbox_tick");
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
        .runIfDue(
            () -> {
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

  @Test
  @Tag("slow")
  void aLongRunRenewsItsLease() throws Exception {
    process(RARELY)
        .runIfDue(
            () -> {
              set("leased_until = now()");
              await()
                  .atMost(Patience.LIMIT)
                  .until(
                      () ->
                          jdbc.queryForObject(
                              "SELECT leased_until > now() FROM twinbox_tick", Boolean.class));
              return true;
            });
  }

  private boolean failsAfter(String time) {
    set("leased_until = leased_until - interval '%s'".formatted(time));
    return catchThrowable(
            () ->
                process(RARELY)
                    .runIfDue(
                        () -> {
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
