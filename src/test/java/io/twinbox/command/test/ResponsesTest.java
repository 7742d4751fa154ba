package io.twinbox.command.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponsesTest {

  private static final String CALL =
      """
      - from:
          uri: direct:call
          steps:
            - to: http://127.0.0.1:1/send?okStatusCodeRange=200-299,402,409
            - setBody:
                simple: ${header.CamelHttpResponseCode}/${header.X-Message-Id}/${bodyAs(String)}
      """;

  private static final String HANDLE =
      """
      - from:
          uri: direct:handle
          steps:
            - to: sql:INSERT INTO sent VALUES (:#${variable.response})
      """;

  private static final String TESTS =
      """
      - name: a header
        events: [{payload: a, request: {path: /send}, response_headers: {x-message-id: 17}}]
        expect: {sent: [{result: 200/17/}]}
      - name: an event overrides the test, and the route runs without `request`
        response_status: 202
        response: ok
        events: [{payload: a}, {payload: b, response_status: 402}, {payload: c, response_status: 409}]
        expect: {sent: [{result: 202//ok}, {result: 402//ok}, {result: 409//ok}]}
      - name: a status that the route does not accept
        events: [{payload: a, response_status: 422, response: {code: invalid_to}}]
        error: "The service answered 422: invalid_to"
        expect: {sent: []}
      - name: the response is only the body
        events: [{payload: a, request: {path: /send}, response: {status: 402, headers: {X-Message-Id: 1}}}]
        expect: {sent: [{result: '200//{"status":402,"headers":{"X-Message-Id":1}}'}]}
      - name: not a status
        events: [{payload: a, response_status: accepted}]
        expect: {sent: []}
      """;

  @Test
  @Tag("slow")
  void theCallRouteGetsTheResponseStatusAndHeadersThatTheTestDefines(@TempDir Path topic)
      throws Exception {
    Files.writeString(topic.resolve("call.camel.yaml"), CALL);
    Files.writeString(topic.resolve("handle.camel.yaml"), HANDLE);
    Files.writeString(topic.resolve("business-tables.sql"), "CREATE TABLE sent (result text)");
    Files.writeString(topic.resolve("a.test.yaml"), TESTS);

    List<Result> results =
        TopicTests.run(topic, TwinboxTest.dataSource(TwinboxTest.createDatabase()), Map.of());

    assertThat(results).hasSize(5);
    assertThat(results.stream().flatMap(result -> result.mistakes().stream()))
        .singleElement()
        .asString()
        .endsWith("a.test.yaml:17: `response_status` must be a number from 200 to 599");
  }

  @Test
  @Tag("slow")
  void aCatchBlockCannotHideThatAnAtMostOnceCallHasAnUnknownOutcome(@TempDir Path topic)
      throws Exception {
    Files.writeString(
        topic.resolve("call.camel.yaml"),
        "- from: {uri: 'direct:call', steps: [doTry: {steps: [to: 'http://127.0.0.1:1/send'],"
            + " doCatch: [{exception: [java.lang.Exception], steps: [log: caught]}]}]}");
    Files.writeString(topic.resolve("handle.camel.yaml"), HANDLE);
    Files.writeString(topic.resolve("topic.properties"), "twinbox.consume.repeat-call=0s");
    Files.writeString(topic.resolve("business-tables.sql"), "CREATE TABLE sent (result text)");
    Files.writeString(
        topic.resolve("a.test.yaml"),
        "- {name: a, events: [{payload: a, response_status: 303}], error: answered 303}");

    assertThat(
            TopicTests.run(topic, TwinboxTest.dataSource(TwinboxTest.createDatabase()), Map.of()))
        .singleElement()
        .returns(List.of(), Result::mistakes);
  }
}
