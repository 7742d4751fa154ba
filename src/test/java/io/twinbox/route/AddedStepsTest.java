package io.twinbox.route;

import static io.twinbox.route.EditableRoute.APPLY;
import static io.twinbox.route.EditableRoute.CONSUME;
import static io.twinbox.route.EditableRoute.PUBLISH;
import static io.twinbox.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.twinbox.check.FolderCheck;
import io.twinbox.errors.Finding;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.project.Project;
import io.twinbox.route.camel.RouteSource;
import io.twinbox.start.HandlerReload;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs events through the steps that a folder adds to the built-in routes. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class AddedStepsTest extends TwinboxTest {

  private static final String FAILING =
      "{loggingLevel: WARN, message: '${properties:no.such.setting}'}";

  @BeforeEach
  void prepare() {
    createTopicAndSubscription();
    jdbc.execute(
        "CREATE TABLE event_audit (outbox_id text); ALTER TABLE effect ADD CHECK (what <> 'fails')");
  }

  @Test
  void theEditsOfTheManualWork(CapturedOutput output) throws Exception {
    for (EditableRoute route : List.of(CONSUME, PUBLISH, APPLY)) {
      write(route, route.newCopy());
      CopyEdits.asInManual(route, topicDir);
    }
    FolderCheck check = new FolderCheck(Project.in(List.of(topicDir)), topicDir, warning -> {});
    assertThat(check.mistakes(jdbc.getDataSource())).allMatch(Checks::isAboutSettings);
    assertThat(check.statements()).anyMatch(statement -> statement.file().endsWith("audit.sql"));
    CamelContext camel =
        start("dispatch,consume", "logging.level.root=INFO").getBean(CamelContext.class);

    String id = put("event").toString();
    put("fails", "{}", "ordered");
    awaitRest();
    assertThat(published())
        .hasSize(2)
        .allMatch(message -> message.getAttributesOrThrow("region").equals("europe-west1"));
    publish("duplicate", Map.of("outbox_id", id));
    awaitRest();

    assertThat(effects()).containsExactly("event");
    assertThat(jdbc.queryForList("TABLE event_audit", String.class)).containsExactly(id);
    assertThat(output).contains("Received event " + id, "The built-in route apply is edited in");
    assertThat(camel.getRoutesByGroup("edited")).hasSize(3);
  }

  @Test
  void aFailingLogStepAtEveryPositionIsReportedAndChangesNothing(CapturedOutput output)
      throws IOException {
    assumeTrue(LocalBigQuery.MISSING == null);
    Map<EditableRoute, List<String>> places = new HashMap<>();
    for (EditableRoute route : EditableRoute.values()) {
      String copy = route.newCopy();
      // The last position of apply is after its transaction, and is refused.
      for (CopyEdits.Position position :
          CopyEdits.positions(copy).stream().skip(route == APPLY ? 1 : 0).toList()) {
        copy =
            position.insert(
                "log: " + FAILING + "\n- setVariable: {name: pages, constant: ours}", copy);
      }
      write(route, copy);
      for (Matcher step = Pattern.compile(FAILING, Pattern.LITERAL).matcher(copy); step.find(); ) {
        places
            .computeIfAbsent(route, key -> new ArrayList<>())
            .add("%s.camel.yaml:%d failed".formatted(route.id, Finding.line(copy, step.start())));
      }
    }
    topicFile(
        "query.sql",
        "SELECT id AS event_key, id AS payload, made AS watermark FROM shop.orders WHERE made >= @since AND made < @until");

    int logged;
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      String host = "bigquery.emulator.host=" + bigQuery.url();
      stop(start("produce", host));
      assertThat(count("produce_run WHERE error LIKE '%orders%'"))
          .as("a failed run stays failed")
          .isOne();
      logged = output.length();
      bigQuery.createTable(
          "shop",
          "orders",
          "[{\"name\": \"id\", \"type\": \"STRING\"}, {\"name\": \"made\", \"type\": \"TIMESTAMP\"}]");
      bigQuery.append(
          "shop", "orders", List.of("{\"id\": \"a\", \"made\": \"2026-03-01T10:00:00Z\"}"));
      start("produce", host);
    }
    start("dispatch,consume");
    awaitRest();

    assertThat(publishedTexts()).containsExactly("a");
    assertThat(effects()).containsExactly("a");
    String log = output.toString().substring(logged);
    // An empty poll of the outbox may reach the end of publish first.
    assertThat(log).contains(places.remove(PUBLISH));
    places.values().forEach(lines -> assertThat(log).containsSubsequence(lines));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PUBLISH | 5 | setHeader: {name: region, simple: '${properties:on.purpose}'}
          PUBLISH | 5 | setHeaders: {headers: [{name: a, constant: b}, {name: purpose, simple: '${env:NO_SUCH_NAME}'}]}
          PUBLISH | 5 | step: {id: group, steps: [setHeader: {name: purpose, simple: '${header.purpose}'}]}
              APPLY   | 2 | to: sql:SELECT on_purpose()?noop=true
          """)
  void aFailingStepWithAnEffectIsRefusedOrKeepsTheEventUntilTheCopyIsDeleted(
      EditableRoute route, int allowed, String step, CapturedOutput output) throws Exception {
    List<String> events = new ArrayList<>();
    for (CopyEdits.Position position : CopyEdits.positions(route.newCopy())) {
      write(route, position.insert(step, route.newCopy()));
      if (Checks.ofFiles(topicDir, null, warning -> {}).isEmpty()) {
        int logged = output.length();
        put("event " + events.size());
        events.add("event " + events.size());
        ConfigurableApplicationContext pod =
            start(
                "dispatch,consume",
                "twinbox.consume.max-attempts=1",
                "twinbox.consume.check-statements=false");
        eventually().until(() -> output.toString().substring(logged).contains("purpose"));
        stop(pod);
        assertThat(effects()).isEmpty();
        assertThat(output.toString().substring(logged))
            .containsPattern(route.id + ".camel.yaml:\\d+: ")
            .doesNotContain("unmarshal");
      }
    }

    Files.delete(route.fileIn(topicDir));
    jdbc.execute("UPDATE transactional_inbox_dead_letter SET due_at = now(), replay = true");
    start("dispatch,consume");

    eventually().until(() -> count("transactional_inbox") == allowed);
    assertThat(effects()).isEqualTo(events);
  }

  @Test
  void aCopyWorksAfterItsOriginalHasGainedAStepAndChangedAStatement() throws IOException {
    String current = PUBLISH.original().text();
    String older =
        current
            .replace(CopyEdits.step("publish-settle", current).text(), "")
            .replace("read-events.sql", "gone.sql");
    String copy = CopiedYaml.of(new RouteSource("classpath", "older", older));
    write(
        PUBLISH,
        CopyEdits.before(
            "publish-send", "setHeader: {id: publish-settle, name: region, constant: eu}", copy));
    start("dispatch,consume");

    put("event");
    awaitRest();

    assertThat(published())
        .singleElement()
        .matches(message -> message.containsAttributes("region"));
  }

  @Test
  void ownVariablesReachLaterAddedStepsButNotTheHandler() throws IOException {
    topicFile(
        "post.sql",
        "INSERT INTO effect VALUES (coalesce(:#${optional(${variable.kind})}, 'unseen'))");
    String copy =
        CopyEdits.before(
            "apply-transaction",
            "setVariable: {id: attempt-try, name: kind, header: type}",
            APPLY.newCopy());
    write(
        APPLY,
        copy
            + CopyEdits.step("apply-handle", copy)
                .sibling(
                    """
                    choice:
                        when:
                          - simple: ${variable.kind} == 'paid'
                            steps:
                              - log: %s
                              - to: sql:INSERT INTO effect VALUES (:#kind)?noop=true
                        otherwise:
                          steps:
                            - to: micrometer:counter:shop.others?tags=kind=${variable.kind}\
                    """
                        .formatted(FAILING)));
    MeterRegistry meters = start("dispatch,consume").getBean(MeterRegistry.class);

    put("1", "{\"type\": \"paid\"}", null);
    put("2", "{\"type\": \"sent\"}", null);
    awaitRest();

    assertThat(effects()).containsExactly("paid", "unseen", "unseen");
    assertThat(meters.get("shop.others").tag("kind", "sent").counter().count()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop-edits.yaml", "utility-edits.yaml"})
  void ordinaryEditsRunWithoutAFailureAndChangeNoEvent(String file, CapturedOutput output)
      throws IOException {
    assumeTrue(LocalBigQuery.MISSING == null);
    Map<EditableRoute, String> copies = new HashMap<>();
    OrdinaryCases.in(file)
        .map(Named::getPayload)
        .forEach(edit ->
            copies.put(
                edit.route(),
                edit.addTo(copies.getOrDefault(edit.route(), edit.route().newCopy()))));
    for (EditableRoute route : EditableRoute.values()) {
      write(route, copies.get(route));
    }
    jdbc.execute("ALTER TABLE event_audit ADD note text");
    topicFile(
        "query.sql",
        """
        SELECT id AS event_key, id AS payload, made AS watermark, '{"type": "paid", "tenant": "south"}' AS attributes
        FROM (SELECT 'a' AS id, TIMESTAMP '2026-03-01' AS made) WHERE made >= @since AND made < @until\
        """);

    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT)) {
      start("produce", "bigquery.emulator.host=" + bigQuery.url(), "shop.region=eu");
    }
    String id = put("b", "{\"type\": \"sent\", \"tenant\": \"north\"}", null).toString();
    start("dispatch,consume", "shop.region=eu");
    awaitRest();
    publish("duplicate", Map.of("outbox_id", id, "type", "sent"));
    awaitRest();

    assertThat(effects()).containsExactly("a", "b");
    assertThat(count("event_audit")).isPositive();
    assertThat(output).doesNotContain("was skipped", "Retrying");
  }

  @Test
  void aMeterCountsEventsThatLackItsTagInAHandlerAndInACopy() throws Exception {
    String meter = "to: micrometer:counter:%s?tags.tenant=${header.tenant}";
    write(
        CONSUME,
        CopyEdits.before("consume-attempt", meter.formatted("orders-received"), CONSUME.newCopy()));
    topicFile(
        "handle.camel.yaml",
        "- from:\n    uri: direct:handle\n    steps:\n      - " + meter.formatted("orders.booked"));
    ConfigurableApplicationContext pod = start("dispatch,consume", "twinbox.reload=true");
    MeterRegistry meters = pod.getBean(MeterRegistry.class);
    assertThat(pod.getBean(HandlerReload.class).reload(pod.getBean(CamelContext.class))).isEmpty();

    put("1", "{\"tenant\": \"north\"}", null);
    put("2");
    awaitRest();

    for (String name : List.of("orders-received", "orders.booked")) {
      assertThat(meters.get(name).counters())
          .extracting(counter -> counter.getId().getTag("tenant") + "=" + counter.count())
          .containsExactlyInAnyOrder("north=1.0", "=1.0");
    }
  }

  @Test
  void anAddedStepSeesItsOwnPropertiesAndAnErrorWithoutItsValues(CapturedOutput output)
      throws IOException {
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - to: sql:INSERT INTO effect VALUES (coalesce(:#${optional(${exchangeProperty.kind})}, 'unseen'))?noop=true
              - setProperty: {name: kind, constant: of-handler}
              - to: sql:SELECT CAST(CAST(:#${body} AS text) AS int)\
        """);
    String copy =
        CopyEdits.before(
            "apply-handle", "setProperty: {name: kind, constant: own}", APPLY.newCopy());
    write(
        APPLY,
        copy
            + CopyEdits.step("apply-handle", copy)
                .sibling("to: sql:INSERT INTO effect VALUES (:#${exchangeProperty.kind})"));
    write(
        CONSUME,
        CONSUME.newCopy()
            + CopyEdits.step("consume-attempt", CONSUME.newCopy())
                .sibling("log: {loggingLevel: WARN, message: 'Error: [${exception}]'}"));
    start("dispatch,consume");

    put("1");
    put("private");
    awaitRest();

    assertThat(effects()).containsExactly("own", "unseen");
    assertThat(output).containsPattern("Error: \\[.*invalid input").doesNotContain("private");
  }

  @Test
  void aCopyOfApplyIsReloadedWithTheHandler() throws Exception {
    ConfigurableApplicationContext pod = start("dispatch,consume", "twinbox.reload=true");
    write(
        APPLY,
        CopyEdits.before(
            "apply-handle",
            "to: sql:INSERT INTO effect VALUES ('added')?noop=true",
            APPLY.newCopy()));
    for (String event : List.of("first", "second")) {
      assertThat(pod.getBean(HandlerReload.class).reload(pod.getBean(CamelContext.class)))
          .isEmpty();
      put(event);
      awaitRest();
      Files.deleteIfExists(APPLY.fileIn(topicDir));
    }

    assertThat(effects()).containsExactly("added", "first", "second");
  }

  @Test
  void aCopyThatTheCommandDidNotWriteStopsTheStart() throws IOException {
    write(
        PUBLISH,
        CopyEdits.before(
            "publish-send", "setHeader: {name: region, constant: eu}", PUBLISH.original().text()));

    assertThatThrownBy(() -> start("dispatch"))
        .hasMessageContainingAll("publish.camel.yaml:1: the note", "twinbox edit-route");
  }

  private void write(EditableRoute route, String text) throws IOException {
    Files.writeString(route.fileIn(topicDir), text);
  }

  private void awaitRest() {
    eventually().until(() -> count("pubsub_outbox_queue") == 0 && backlog() == 0);
  }
}
