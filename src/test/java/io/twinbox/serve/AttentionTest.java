package io.twinbox.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.serve.Attention.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Status;

class AttentionTest {

  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private final Attention attention = new Attention(() -> now);

  private Status after(int minutes, Problem... problems) {
    now = now.plus(Duration.ofMinutes(minutes));
    attention.update(List.of(problems));
    return attention.health().getStatus();
  }

  private static Problem delayed(String state) {
    return new Problem("inbox mail", state, false, null, "Wait.");
  }

  @Test
  void theHealthStatusIsDownOnceEventsHaveBeenDelayedForHalfAnHour() {
    assertThat(after(0, delayed("waiting"))).isEqualTo(Status.UP);
    assertThat(after(29, delayed("failing"))).isEqualTo(Status.UP);
    assertThat(after(1, delayed("waiting"))).isEqualTo(Status.DOWN);
    assertThat(after(1)).isEqualTo(Status.UP);
    assertThat(after(1, delayed("waiting"))).isEqualTo(Status.UP);
  }

  @Test
  void healthIsDownIfTheLastStatusUpdateIsMissingOrStale() {
    assertThat(attention.health().getStatus()).isEqualTo(Status.DOWN);
    assertThat(after(0)).isEqualTo(Status.UP);

    now = now.plus(Duration.ofMinutes(6));

    assertThat(attention.health().getStatus()).isEqualTo(Status.DOWN);
  }
}
