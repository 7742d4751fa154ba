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
import org.apache.camel.Exchange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          false | to: {uri: 'sql:WITH a AS (TABLE booked) SELECT 1 FROM a', variableReceive: a}
          false | to: 'sql:SELECT type FROM booked'
          false | to: 'sql:SELECT count(*) FROM booked'
          false | to: 'sql:SELECT pg_advisory_xact_lock(abs(1))'
          false | to: {uri: 'sql:SELECT gen_random_uuid(), clock_timestamp() FROM booked', variableReceive: a}
          true  | to: 'sql:SELECT pg_notify(current_user, current_user)'
          false | choice: {when: [{constant: false, note: on purpose, steps: [log: a]}, {constant: false, steps: [WRITE]}]}
          true  | to: 'sql:SELECT book() FROM unnest(ARRAY[1])'
          true  | to: {uri: 'sql:SELECT book() FROM unnest(ARRAY[1])', variableReceive: a}
          true  | setBody: {simple: '${exchange.getVariable("response")}'}
          true  | filter: {constant: false, note: on purpose, steps: [WRITE]}
          false | filter: {constant: true, note: on purpose, steps: [filter: {constant: false, steps: [WRITE]}]}
          true  | filter: {constant: true, note: on purpose, steps: [stop: {}]}
          false | filter: {constant: false, note: on purpose, steps: [stop: {}]}
          true  | filter: {constant: true, steps: [stop: {note: on purpose}]}
          true  | choice: {when: [{constant: false, note: on purpose, steps: [WRITE]}]}
          """)
  void anEventCountsAsBookedOnlyIfAStepWritesOrSkipsItOnPurpose(
      boolean isBooked, String step, @TempDir Path dir) throws IOException {
    jdbc.execute(
        "CREATE TABLE booked (type text); CREATE FUNCTION book() RETURNS void LANGUAGE sql AS 'INSERT INTO booked VALUES (1)'");
    String handler = "- %s\n- filter: {constant: false, steps: [WRITE]}".formatted(step);

    assertThat(books(handler.replace("WRITE", "to: 'sql:INSERT INTO booked VALUES (1)'"), dir))
        .isEqualTo(isBooked);
  }

  @Test
  void aHandlerThatOnlyReadsHasSkippedNothing(@TempDir Path dir) throws IOException {
    assertThat(books("- to: sql:SELECT count(*) FROM pg_am\n- to: sql:SELECT 1", dir)).isTrue();
  }

  private boolean books(String handler, Path dir) throws IOException {
    Files.writeString(
        dir.resolve("call.camel.yaml"),
        "- from: {uri: 'direct:call', steps: [filter: {constant: true, steps: [to: 'https://pay.example']}]}");
    try (Handlers handlers = new Handlers(new MockEnvironment(), jdbc.getDataSource())) {
      handlers.load(dir, handler);
      Exchange result = handlers.run(it -> Booking.expect(it, true));
      assertThat(result.getException()).isNull();
      return !Booking.isMissing(result);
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
