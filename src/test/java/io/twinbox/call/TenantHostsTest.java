package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests a consumer that sends each webhook to the URL that its event names. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class TenantHostsTest extends TwinboxTest {
  @AutoClose private final LocalProvider limited = new LocalProvider(0);
  @AutoClose private final LocalProvider healthy = new LocalProvider(0);

  @BeforeEach
  void consumer() throws IOException {
    topicFile(
        "call.camel.yaml",
        """
        - from:
            uri: direct:call
            steps:
              - setHeader: {name: CamelHttpUri, simple: "${header.url}"}
              - to: %s
        """
            .formatted(healthy.url()));
    createTopicAndSubscription();
    healthy.answerWith(request -> new Answer(200, "ok"));
  }

  private void webhooks(LocalProvider tenant, String prefix, int count) {
    IntStream.range(0, count)
        .forEach(i -> publish("{}", Map.of("outbox_id", prefix + i, "url", tenant.url())));
  }

  @ParameterizedTest
  @CsvSource({"429, 23h, 0", "503, 23h, 0", "403, 23h, 0", "503, 0s, 3"})
  void retryAfterPausesOnlyTheHostThatSendsIt(
      int status, String repeatCall, int lost, CapturedOutput log) {
    limited.answerWith(request -> new Answer(status, "", Map.of("Retry-After", "900")));
    start("consume", "twinbox.consume.repeat-call=" + repeatCall);
    webhooks(limited, "refused-", 3);
    eventually().until(() -> count("inbox_message") == 3);

    webhooks(limited, "postponed-", 10);
    webhooks(healthy, "sent-", 20);

    eventually().until(() -> count("effect") == 20 && backlog() == 0);
    assertThat(limited.requests()).hasSize(3);
    assertThat(count("inbox_dead")).isEqualTo(lost);
    assertThat(count("inbox_message WHERE attempts = 0 AND next_attempt_at > now() + '10 minutes'"))
        .isEqualTo(13 - lost);
    assertThat(
            count("inbox_message WHERE key LIKE 'postponed%' AND call_state = 'not carried out'"))
        .isEqualTo(10);
    assertThat(count("inbox_message WHERE last_error LIKE '%paused until%'"))
        .isGreaterThanOrEqualTo(10);
    assertThat(
            count(
                "inbox_message WHERE twinbox_error_kind(last_error) <> twinbox_error_kind(replace(last_error, '.0.1:', '.0.2:'))"))
        .as("Another host would have its own group of failures")
        .isEqualTo(13);
    assertThat(log).contains(URI.create(limited.url()).getAuthority() + " are paused until");
  }

  @ParameterizedTest
  @CsvSource({"23h, 23 hours, 25 hours", "3d, 71 hours, 73 hours", "0s, 23 hours, 25 hours"})
  void aHostThatStaysUnavailableEndsInADeadLetterThatCanBeReplayed(
      String repeatCall, String early, String late) {
    limited.close();
    start("consume", "twinbox.consume.repeat-call=" + repeatCall);
    webhooks(limited, "gone-", 1);

    failAgainAfter(early);
    assertThat(count("inbox_dead")).isZero();
    failAgainAfter(late);
    assertThat(count("inbox_dead WHERE last_error LIKE '%unavailable for at least a day%'"))
        .isOne();

    try (LocalProvider back = new LocalProvider(URI.create(limited.url()).getPort())) {
      jdbc.execute("SELECT inbox_replay(array_agg(id), 'back') FROM inbox_dead");
      eventually().until(() -> count("effect") == 1);
      assertThat(back.requests()).hasSize(1);
    }
  }

  /** Waits for a failure, dates its outage back, and waits for the next failure. */
  private void failAgainAfter(String time) {
    String failed =
        "transactional_inbox_dead_letter, transactional_inbox_call WHERE running = '{}' AND host_down_since IS NOT NULL";
    eventually().until(() -> count(failed) == 1);
    jdbc.update(
        """
        WITH outage AS (UPDATE transactional_inbox_call SET host_down_since = now() - CAST(? AS interval))
        UPDATE transactional_inbox_dead_letter SET due_at = now(), reason = 'retry'
        """,
        time);
    eventually().until(() -> count("inbox_message WHERE last_error <> 'retry'") == 1);
  }

  @Test
  void aCallToTwoFixedHostsIsNotPostponedHalfway() throws IOException {
    topicFile(
        "call.camel.yaml",
        "- from: {uri: 'direct:call', steps: [to: '%s/tax', to: '%s/charges']}"
            .formatted(healthy.url(), limited.url()));
    limited.answerWith(request -> new Answer(429, "", Map.of("Retry-After", "2")));
    start("consume");
    webhooks(limited, "refused-", 3);
    eventually().until(() -> count("inbox_message") == 3);
    limited.answerWith(request -> new Answer(200, "ok"));

    webhooks(limited, "later-", 10);

    eventually().until(() -> count("effect") == 13);
    assertThat(healthy.requests()).hasSameSizeAs(limited.requests());
  }

  @Test
  void databaseErrorsWhileRecordingCallsDoNotThrottleLaterCalls() {
    jdbc.execute("ALTER TABLE transactional_inbox_call ADD CHECK (idempotency_key LIKE 'sent%')");
    start("consume", "twinbox.consume.repeat-call=0s", "twinbox.consume.max-attempts=1");

    webhooks(healthy, "unrecorded-", 30);
    eventually().until(() -> count("inbox_dead") == 30);
    webhooks(healthy, "sent-", 1);

    eventually().until(() -> count("effect") == 1);
  }
}
