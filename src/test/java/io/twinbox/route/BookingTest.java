package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

/** Tests that no event is charged without a trace, in a consumer that runs. */
class BookingTest extends TwinboxTest {

  @Test
  void aChargeThatTheHandlerSkipsIsADeadLetterAndIsNotRepeated() throws Exception {

    Files.writeString(
        topicDir.resolve("call.camel.yaml"),
        """
        - from:
            uri: direct:call
            steps:
              - filter: {simple: "${header.type} != 'viewed'", steps: [to: "{{provider.url}}/charges"]}
        """);
    Files.writeString(
        topicDir.resolve("handle.camel.yaml"),
        """
        - from:
            uri: direct:handle
            steps:
              - filter: {simple: "${header.type} in 'viewed,shared'", steps: [stop: {}]}
              - to: "sql:INSERT INTO booked VALUES (:#type)"
        """);
    jdbc.execute("CREATE TABLE booked (type text)");
    createTopicAndSubscription(true);
    try (LocalProvider provider = new LocalProvider(0)) {
      provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
      start(
          "consume", providerVariable() + "=" + provider.url(), "twinbox.consume.repeat-call=23h");

      publish(
          Stream.of("viewed", "shared", "sold")
              .map(type -> message("{}", Map.of("outbox_id", type, "type", type), ""))
              .toList());

      eventually().until(() -> count("transactional_inbox") == 2 && count("inbox_dead") == 1);
      assertThat(jdbc.queryForList("SELECT type FROM booked", String.class))
          .containsExactly("sold");
      assertThat(jdbc.queryForObject("SELECT last_error FROM inbox_dead", String.class))
          .contains("the handler has skipped the event");
      assertThat(provider.requests())
          .map(LocalProvider.Request::key)
          .containsExactlyInAnyOrder("shared", "sold");
    }
  }

  @Test
  void aResponseWithInvalidBytesFailsTheStepThatReadsIt(@TempDir Path dir) throws IOException {
    Files.writeString(
        dir.resolve("call.camel.yaml"),
        "- from: {uri: 'direct:call', steps: [to: 'https://pay.example']}");
    try (Handlers handlers = new Handlers(new MockEnvironment(), jdbc.getDataSource())) {
      String respond = "- setVariable: {name: response, constant: M\uFDE2ller}\n";
      handlers.load(dir, respond + "- to: sql:SELECT 1");
      assertThat(handlers.run("", Map.of()).getException()).isNull();

      handlers.load(dir, respond + "- to: sql:SELECT CAST(:#${variable.response} AS text)");
      assertThat(handlers.run("", Map.of()).getException())
          .hasMessageContaining("invalid in its charset");
    }
  }
}
