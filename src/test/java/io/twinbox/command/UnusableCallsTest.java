package io.twinbox.command;

import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.LargeResponses;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how an operator settles a call whose response or key Twinbox cannot use. */
@Tag("slow")
class UnusableCallsTest extends CommandTestBase {

  @AutoClose private final LargeResponses service = new LargeResponses();

  private void call(String steps) throws IOException {
    topicFile("call.camel.yaml", "- from: {uri: 'direct:call', steps: [%s]}".formatted(steps));
    createTopicAndSubscription();
  }

  private void awaitDeadLetter() {
    eventually().until(() -> count("inbox_message WHERE state = 'dead' AND NOT replay") == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"23h", "0s"})
  void aSuccessWithAHugeResponseIsADeadLetterThatCallAnswerSettles(String repeatCall)
      throws IOException {
    call("to: '%s'".formatted(service.url(200, 400L << 20, "plain")));
    start("consume", "twinbox.consume.repeat-call=" + repeatCall);

    publish("{}", Map.of("outbox_id", "a"));

    awaitDeadLetter();
    assertThat(rows("failures", "error", "repairs").get(0))
        .contains("answered 200", "max-response-size", "call-answer")
        .doesNotContain("call-never-made");
    commit("call-never-made --consumer=ledger --ids=a");
    assertThat(out + "" + err).contains("must not be sent with a new key");

    repair("call-answer --consumer=ledger --ids=a --answer={}");

    eventually().until(() -> count("effect") == 1);
    assertThat(service.keys).containsExactly("a");
  }

  @Test
  void aReplayAfterRaisingTheLimitUsesTheSameKeyAndALargeResponseIsStoredForTheHandler()
      throws IOException {
    call("to: '%s'".formatted(service.url(200, 100_000, "plain")));
    topicFile(
        "handle.camel.yaml",
        "- from: {uri: 'direct:handle', steps: [to: 'sql:INSERT INTO size VALUES (length(:#${variable.response}))']}");
    jdbc.execute("CREATE TABLE size (n int CONSTRAINT small CHECK (n < 10))");
    start("consume", "twinbox.consume.max-response-size=50KB");
    publish("{}", Map.of("outbox_id", "a"));
    awaitDeadLetter();

    List.copyOf(running()).forEach(this::stop);
    start("consume", "twinbox.consume.max-attempts=1");
    repair("inbox-replay --consumer=ledger");
    eventually().until(() -> count("inbox_dead WHERE last_error LIKE '%small%'") == 1);
    jdbc.execute("ALTER TABLE size DROP CONSTRAINT small");
    repair("inbox-replay --consumer=ledger");

    eventually().until(() -> count("size WHERE n = 100000") == 1);
    assertThat(service.keys).containsExactly("a", "a");
  }
}
