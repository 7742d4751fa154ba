package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.LocalCollector;
import io.twinbox.local.LocalCollector.Span;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests tracing with a consumer that calls an external service and emits an event. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TracesTest extends TwinboxTest {

  private static final String CALLER = "00f067aa0ba902b7";

  private LocalCollector collector;
  private LocalProvider provider;

  @Override
  @BeforeAll
  protected void freshServices() throws IOException {
    super.freshServices();
    collector = new LocalCollector();
    provider = new LocalProvider(0);
    createTopicAndSubscription(true);
    topicFile(
        "call.camel.yaml",
        """
        - route:
            from:
              uri: direct:call
              steps:
                - to: "{{provider.url}}/charges"
        """);
    topicFile(
        "handle.camel.yaml",
        """
        - route:
            from:
              uri: direct:handle
              steps:
                - to: sql:file:{{twinbox.topic-dir}}/post.sql
                - removeProperties:
                    pattern: "*"
                - doTry:
                    steps:
                      - throwException:
                          exceptionType: java.lang.IllegalStateException
                          message: The handler's own business
                    doCatch:
                      - exception: [java.lang.IllegalStateException]
                        steps:
                          - removeHeaders:
                              pattern: "*"
        """);
    topicFile(
        "post.sql",
        """
        SELECT outbox_put('receipts', 'x', jsonb_build_object('of', CAST(:#outbox_id AS text)), event_key => :#outbox_id)
        WHERE 1 / strpos(convert_from(CAST(:#${body} AS bytea), 'UTF8'), '{') = 1
        """);
    start(
        "dispatch,consume",
        "twinbox.consume.max-attempts=1",
        providerVariable() + "=" + provider.url(),
        "management.opentelemetry.otlp.endpoint=" + collector.url(),
        "management.opentelemetry.tracing.export.schedule-delay=20ms");
  }

  @Override
  @AfterAll
  protected void stopEverything() throws InterruptedException {
    super.stopEverything();
    provider.close();
    collector.close();
  }

  @BeforeEach
  void freshProvider() {
    provider.reset();
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aTraceFollowsAnEventFromTheOutboxToTheExternalServiceAcrossRetries(CapturedOutput log) {
    String trace = newTrace();
    provider.answerWith(
        request -> provider.requests().size() == 1 ? new Answer(503, "Mia Berg") : null);

    String id =
        put(
                "{\"name\": \"Mia Berg\"}",
                "{\"traceparent\": \"%s\", \"tracestate\": \"shop=7\"}".formatted(parent(trace)),
                null)
            .toString();

    List<Span> spans = awaitSpans(id, 2);
    assertThat(spans).extracting(Span::error).containsExactly(true, false);
    assertThat(spans.get(0).tags())
        .containsEntry("twinbox.outcome", "failed")
        .containsKey("error.type");
    assertThat(spans.get(1).tags()).containsEntry("twinbox.outcome", "applied");
    assertThat(spans)
        .allSatisfy(span -> {
          assertThat(span.trace()).isEqualTo(trace);
          assertThat(span.parent()).isEqualTo(CALLER);
          assertThat(span.name()).isEqualTo("process orders-ledger");
          assertThat(span.tags())
              .containsEntry("messaging.system", "gcp_pubsub")
              .containsEntry("messaging.destination.name", TOPIC)
              .containsEntry("messaging.message.id", published().getLast().getMessageId());
        });
    assertThat(provider.requests())
        .extracting(request -> request.headers().get("traceparent"))
        .containsExactly(spans.get(0).traceparent(), spans.get(1).traceparent());
    assertThat(emitted(id, "traceparent")).isEqualTo(spans.get(1).traceparent());
    assertThat(emitted(id, "tracestate")).isEqualTo("shop=7");
    assertThat(log).containsPattern("\\[%s] .*%s".formatted(trace, id));
    assertThat(collector.text()).doesNotContain("Mia Berg");
  }

  @Test
  void theConsumerContinuesATraceStartedByGooglesPubSubClient() {
    String trace = newTrace();
    Map<String, String> attributes =
        Map.of("outbox_id", "google", "googclient_traceparent", parent(trace));
    publish("{}", attributes);
    awaitSpans("google", 1);
    publish("{}", attributes);

    assertThat(awaitSpans("google", 2))
        .allMatch(span -> span.trace().equals(trace) && span.parent().equals(CALLER))
        .extracting(span -> span.tags().get("twinbox.outcome"))
        .containsExactly("applied", "duplicate");
  }

  @Test
  void aMessageWithoutAValidTraceparentStartsATrace() {
    publish("{}", Map.of("outbox_id", "invalid", "traceparent", "00-\r\nAuthorization: x"));

    Span span = awaitSpans("invalid", 1).get(0);
    assertThat(span.parent()).isEmpty();
    assertThat(emitted("invalid", "traceparent")).startsWith("00-" + span.trace());
  }

  @Test
  void theSpanOfAMessageThatWaitsBehindAFailedMessageIsNotMarkedAsAnError() {
    provider.answerWith(request -> new Answer(201, "{}"));
    publish(
        List.of(
            message("Mia Berg", Map.of("outbox_id", "poison"), "blocked"),
            message("{}", Map.of("outbox_id", "behind"), "blocked")));

    Span behind = awaitSpans("behind", 1).get(0);
    assertThat(behind.error()).isFalse();
    assertThat(behind.tags()).containsEntry("twinbox.outcome", "waiting");
    assertThat(awaitSpans("poison", 1).get(0).tags())
        .containsEntry("error.type", "org.postgresql.util.PSQLException");
    assertThat(collector.text()).doesNotContain("Mia Berg");
  }

  @Test
  void aTraceThatIsNotSampledHasNoSpansButIsPropagated() {
    String trace = newTrace();
    publish(
        List.of(
            message(
                "{}",
                Map.of(
                    "outbox_id",
                    "unsampled",
                    "traceparent",
                    "00-%s-%s-00".formatted(trace, CALLER)),
                "key"),
            message("{}", Map.of("outbox_id", "next"), "key")));

    awaitSpans("next", 1);
    assertThat(collector.spans()).noneMatch(span -> span.trace().equals(trace));
    assertThat(emitted("unsampled", "traceparent")).startsWith("00-" + trace).endsWith("-00");
  }

  @Test
  void anEmittedEventInheritsNoTraceContextIfItHasItsOwnOrHasTooManyAttributes() {
    jdbc.execute(
        """
        BEGIN;
        SET LOCAL twinbox.trace = '{"traceparent": "of the handler", "tracestate": "a=b"}';
        SELECT outbox_put('receipts', 'x', '{"of": "own", "traceparent": "its own"}', event_key => 'own');
        SELECT outbox_put('receipts', 'x', jsonb_object_agg(i, 'v') || '{"of": "full"}', event_key => 'full') FROM generate_series(1, 98) AS i;
        COMMIT;
        SELECT outbox_put('receipts', 'x', '{"of": "later"}', event_key => 'later');
        """);

    assertThat(emitted("own", "traceparent")).isEqualTo("its own");
    assertThat(emitted("own", "tracestate")).isNull();
    assertThat(emitted("full", "traceparent")).isNull();
    assertThat(emitted("later", "traceparent")).isNull();
  }

  private static String newTrace() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private static String parent(String trace) {
    return "00-%s-%s-01".formatted(trace, CALLER);
  }

  private List<Span> awaitSpans(String id, int count) {
    return eventually()
        .until(
            () ->
                collector.spans().stream()
                    .filter(span -> id.equals(span.tags().get("twinbox.outbox_id")))
                    .toList(),
            spans -> spans.size() == count);
  }

  private String emitted(String id, String attribute) {
    return jdbc.queryForObject(
        "SELECT attributes ->> ? FROM pubsub_outbox WHERE attributes ->> 'of' = ?",
        String.class,
        attribute,
        id);
  }
}
