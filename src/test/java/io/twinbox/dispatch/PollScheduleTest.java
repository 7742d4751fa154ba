package io.twinbox.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PollScheduleTest {

  private final PollSchedule schedule = new PollSchedule(100, 0);
  private long now;

  private List<Long> waits(int claims, long claimTime) {
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < claims; i++) {
      schedule.foundNothing(now, claimTime);
      waits.add(schedule.takeTurn(now));
      now += waits.get(i);
    }
    return waits;
  }

  private void events(int count, long between) {
    for (int i = 0; i < count; i++) {
      now += between;
      schedule.foundEvents(now);
    }
  }

  @Test
  void pollingSpeedsUpWhileEventsFlowAndSlowsDownWhenTheyStop() {
    assertThat(waits(2, 1)).containsOnly(100L);
    events(10, 20);
    assertThat(waits(9, 3)).containsExactly(10L, 10L, 10L, 15L, 22L, 33L, 50L, 75L, 100L);
  }

  @Test
  void rareEventsDoNotSpeedUpPolling() {
    events(3, 1_000);
    assertThat(waits(2, 1)).containsOnly(100L);
  }

  @Test
  void onlyOneThreadOfARoutePollsInEachInterval() {
    waits(1, 1);
    assertThat(schedule.takeTurn(now)).isZero();
    assertThat(schedule.takeTurn(now)).isEqualTo(100);
  }

  @Test
  void pollingBacksOffOnlyWhileItsQueriesStaySlow() {
    waits(4, 2);
    assertThat(waits(7, 4_000)).containsExactly(100L, 160L, 320L, 640L, 1_280L, 2_000L, 2_000L);
    assertThat(waits(1, 2)).containsExactly(100L);
  }
}
