package io.twinbox.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.grpc.Status;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClosingStreamsTest {

  private Duration now = Duration.ZERO;
  private final ClosingStreams streams =
      new ClosingStreams(
          new Ticker() {
            @Override
            public long read() {
              return now.toNanos();
            }
          });

  private void close(int times, int secondsApart) {
    for (int i = 0; i < times; i++) {
      now = now.plusSeconds(secondsApart);
      streams.closed(Status.UNAVAILABLE);
    }
  }

  @Test
  void occasionalStreamClosuresOnAnIdleSubscriptionAreNotAFailure() {
    close(100, 90);
    assertThat(streams.failure()).isNull();
  }

  @Test
  void pubSubCountsAsHealthyWhileItRespondsEvenIfItOftenClosesItsStreams() {
    for (int i = 0; i < 100; i++) {
      streams.responded();
      close(1, 1);
    }
    assertThat(streams.failure()).isNull();
  }

  @Test
  void pubSubStreamsThatKeepClosingAreReportedAsAFailureUntilOneStaysOpen() {
    close(100, 45);
    assertThat(streams.failure()).hasMessage("UNAVAILABLE");

    now = now.plusSeconds(60);
    assertThat(streams.failure()).isNull();
  }
}
