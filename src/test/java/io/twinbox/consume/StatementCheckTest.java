package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class StatementCheckTest extends TwinboxTest {

  @Test
  void aConsumerReadsNoMessagesAndIsNotReadyUntilItsHandlersTableExists(CapturedOutput log)
      throws Exception {
    createTopicAndSubscription();
    publish("event", Map.of("outbox_id", "1"));
    jdbc.execute("ALTER TABLE effect RENAME TO not_migrated");

    ConfigurableApplicationContext pod =
        start(
            "consume",
            "twinbox.consume.check-statements=true",
            "server.port=0",
            "server.address=127.0.0.1");
    ConsumerNameLease lease = pod.getBean(ConsumerNameLease.class);
    lease.renew();

    assertThat(probe(pod, "readiness")).isEqualTo(503);
    assertThat(probe(pod, "liveness")).isEqualTo(200);
    assertThat(log)
        .contains("post.sql:1: relation \"effect\" does not exist", "check-statements=false");
    assertThat(backlog()).isOne();
    assertThat(count("transactional_inbox_consumer")).as("does not count as running").isZero();

    jdbc.execute("ALTER TABLE not_migrated RENAME TO effect");
    lease.renew();
    eventually().until(() -> effects().size() == 1);

    jdbc.execute("DROP TABLE effect");
    lease.renew();
    assertThat(probe(pod, "readiness")).as("checks only until its first success").isEqualTo(200);
  }

  @Test
  void aConsumerWaitsIfAWriteCannotBeCheckedEvenIfItsOtherChecksAreOff(CapturedOutput log)
      throws Exception {
    createTopicAndSubscription();
    topicFile("post.sql", "WITH debit AS (UPDATE effect SET what = 'a') SELECT 1");

    StatementCheck check =
        start("consume", "twinbox.consume.check-statements=false").getBean(StatementCheck.class);

    assertThat(check.passes()).isFalse();
    assertThat(log)
        .contains("takes no messages", "`debit` in WITH")
        .doesNotContain("check-statements=false");
  }

  private static int probe(ConfigurableApplicationContext pod, String name) throws Exception {
    String port = pod.getEnvironment().getProperty("local.server.port");
    URI probe = URI.create("http://127.0.0.1:%s/actuator/health/%s".formatted(port, name));
    return ((HttpURLConnection) probe.toURL().openConnection()).getResponseCode();
  }
}
