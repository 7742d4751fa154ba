package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class StoppedPodTest extends TwinboxTest {

  @Test
  void aPodThatIsStoppedDuringASlowHandlerExitsWithoutLosingTheMessage() throws Exception {
    createTopicAndSubscription(true);
    try (TwinboxProcess pod = configure(TwinboxProcess.classes("stopped"), "consume").start();
        Connection other = dataSource(databaseUrl).getConnection();
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE effect");
      publish("slow", Map.of("outbox_id", "slow"));
      awaitBlockedSessions(1);

      pod.sigterm();

      assertThat(pod.exitCode(Duration.ofMinutes(1))).isEqualTo(143);
    }
    assertThat(count("effect")).isZero();
    assertThat(backlog() + count("transactional_inbox_dead_letter")).isEqualTo(1);
  }
}
