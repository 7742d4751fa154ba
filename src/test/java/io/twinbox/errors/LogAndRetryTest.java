package io.twinbox.errors;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.camel.Exchange;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.support.DefaultExchange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

class LogAndRetryTest {

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void failuresThatAlternateAreLoggedOnceEach(CapturedOutput output) {
    LogAndRetry log = new LogAndRetry();

    for (int i = 0; i < 3; i++) {
      log.handleException(new IllegalStateException("The table is locked"));
      log.warn("Message " + i + " found\nno provider", "no provider");
    }

    assertThat(output.getAll())
        .containsOnlyOnce("The table is locked. Retrying.")
        .containsOnlyOnce("found no provider");
  }

  /** Otherwise retention retries hundreds of times a second while its statement fails. */
  @Test
  void aGreedySchedulerPausesAfterAFailure() {
    Exchange poll = new DefaultExchange(new DefaultCamelContext());

    new LogAndRetry().handleException(null, poll, new IllegalStateException("failed"));

    assertThat(poll.getProperty(Exchange.SCHEDULER_POLLED_MESSAGES, true, boolean.class)).isFalse();
  }
}
