package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.check.Rules;
import io.twinbox.command.test.TopicTests;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.route.camel.Steps;
import io.twinbox.testing.Checks;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.apache.camel.NamedNode;
import org.apache.camel.model.ModelCamelContext;
import org.apache.camel.model.RouteDefinition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests routes that are in files other than handle.camel.yaml and call.camel.yaml. */
class FurtherRoutesTest extends TwinboxTest {

  private static final String INSERT = "to: \"sql:INSERT INTO effect VALUES ('%s')\"";

  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void nameTheConsumer() throws IOException {
    topicFile("topic.properties", "topic.name=orders\ntwinbox.consumer=ledger");
  }

  private static String route(String name, String steps) {
    return "- from:\n    {uri: 'direct:%s', steps: [%s]}\n".formatted(name, steps);
  }

  private void file(String name, String steps) throws IOException {
    topicFile(name + ".camel.yaml", route(name, steps));
  }

  private List<String> check() throws SQLException {
    warnings.clear();
    return Checks.ofFiles(topicDir, null, warning -> warnings.add(text(warning))).stream()
        .map(this::text)
        .toList();
  }

  private String text(Finding finding) {
    return finding.toString().replace(topicDir + "/", "");
  }

  private List<String> mistakesOfTest(String test) throws Exception {
    topicFile("one.test.yaml", "- {name: one, %s}".formatted(test));
    return TopicTests.run(topicDir, jdbc.getDataSource(), Map.of()).get(0).mistakes();
  }

  @Test
  @Tag("slow")
  void aRouteThatTheHandlerCallsInAnotherFileJoinsTheHandlersTransaction() throws IOException {
    file("handle", "to: 'direct:store', validate: {simple: \"${bodyAs(String)} != 'bad'\"}");
    file("store", "enrich: {constant: 'direct:insert'}");
    topicFile(
        "more.camel.yaml",
        route("insert", INSERT.formatted("stored")) + route("unused", INSERT.formatted("unused")));
    createTopicAndSubscription();

    CamelContext camel = start("consume").getBean(CamelContext.class);
    publish("bad", Map.of("outbox_id", "1"));
    publish("good", Map.of("outbox_id", "2"));

    eventually().until(() -> count("inbox_message") == 1 && count("transactional_inbox") == 1);
    assertThat(effects()).containsExactly("stored");
    assertThat(camel.getRoutes())
        .noneMatch(route -> route.getEndpoint().getEndpointUri().contains("often"));
  }

  @Test
  void theRestrictionsOnHandlersAndCallsAlsoApplyToRoutesThatTheyInvoke() throws Exception {
    file("handle", "to: 'direct:store'");
    file("call", "to: 'direct:send'");
    file("store", INSERT.formatted("a"));
    file("send", "to: 'http://127.0.0.1:1/a'");
    topicFile("topic.properties", "twinbox.consume.repeat-call=23h");
    assertThat(check()).isEmpty();
    assertThat(warnings).isEmpty();

    file("handle", "doTry: {steps: [log: a], doFinally: {steps: [to: 'direct:send']}}");
    file("call", "to: 'direct:send', to: 'direct:store'");
    assertThat(check())
        .satisfiesExactly(
            http -> assertThat(http).startsWith("send.camel.yaml:2: `http` works outside"),
            write -> assertThat(write).startsWith("store.camel.yaml:2: a call may be repeated"));
  }

  @Test
  void theHandlerAndTheCallCanShareARoute() throws Exception {
    file("price", "to: 'sql:SELECT 7 AS cents?outputType=SelectOne'");
    file(
        "call",
        "to: 'direct:price', setBody: {simple: '${body}'}, convertBodyTo: {type: String}, to: 'http://127.0.0.1:1/a'");
    file("handle", "to: 'direct:price', to: 'sql:INSERT INTO effect VALUES (:#${body})'");

    assertThat(
            mistakesOfTest(
                "events: [{payload: a, request: {body: '7'}}], expect: {effect: [what: '7']}"))
        .isEmpty();
  }

  @Test
  void aRouteThatWouldRunInPlainCamelIsAMistakeAndOneThatNothingCallsAWarning() throws Exception {
    file("handle", "to: 'direct:used'");
    topicFile("more.camel.yml", route("used", "log: a") + route("unused", "log: b"));
    assertThat(check()).isEmpty();
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("more.camel.yml:3: neither the handler nor the call");

    topicFile("broken.camel.yaml", "- from: {uri: 'direct:b', steps: [tto: a]}");
    topicFile("nightly.camel.yaml", "- from: {uri: 'timer:a', steps: [log: a]}");
    assertThat(check())
        .satisfiesExactly(
            it -> assertThat(it).startsWith("broken.camel.yaml:1: Unknown node id: tto"),
            it ->
                assertThat(it).startsWith("nightly.camel.yaml: neither the handler nor the call"));

    Files.delete(topicDir.resolve("handle.camel.yaml"));
    assertThat(check()).isNotEmpty().allMatch(it -> it.contains("has no handle.camel.yaml"));
  }

  @Test
  void aMissingRouteIsReportedTogetherWithTheRouteFilesThatFailedToLoad() throws Exception {
    file("handle", "to: 'direct:store'");
    file("store", "tto: a");
    topicFile("templated.camel.yaml", "- templatedRoute: {routeTemplateRef: store}");
    assertThat(check())
        .satisfiesExactly(
            m -> assertThat(m).startsWith("store.camel.yaml:2: Unknown node id: tto"),
            m -> assertThat(m).startsWith("templated.camel.yaml:1: `rest` and `templatedRoute`"),
            m -> assertThat(m).startsWith("handle.camel.yaml:2: no route starts at direct:store"));
  }

  @Test
  void twoRoutesCannotHaveTheSameFromUriOrTheSameId() throws Exception {
    String route = "- route: {id: same, from: {uri: 'direct:%s', steps: [%s]}}";
    topicFile("handle.camel.yaml", route.formatted("handle", "to: 'direct:store'"));
    topicFile("a.camel.yaml", route.formatted("store", "log: a"));
    topicFile("b.camel.yaml", route("store", "log: b"));
    assertThat(check())
        .satisfiesExactly(
            m -> assertThat(m).startsWith("b.camel.yaml:1: another route already starts at"),
            m -> assertThat(m).startsWith("a.camel.yaml:1: another route has the id `same`"));
  }

  @Test
  void checkReportsFilesThatRoutesUseButKustomizationYamlOmits() throws Exception {
    file("handle", "to: 'direct:store'");
    file("store", "setBody: {constant: 'resource:file:{{twinbox.topic-dir}}/my text.txt'}");
    file("unused", "log: a");
    topicFile("beans.camel.yaml", "- beans: [{name: list, type: java.util.ArrayList}]");
    topicFile("my text.txt", "a");
    topicFile(
        "kustomization.yaml",
        "configMapGenerator: [{files: [topic.properties, handle.camel.yaml]}]");

    assertThat(check())
        .extracting(mistake -> mistake.replaceAll(".*:1: | is missing here.*", ""))
        .contains("beans.camel.yaml", "my text.txt", "store.camel.yaml")
        .doesNotContain("unused.camel.yaml");
  }

  private List<String> ids() throws Exception {
    try (CamelContext camel =
        TopicCamel.create(TopicSettings.read(topicDir, Map.of()), jdbc.getDataSource())) {
      ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
      Rules.guard(folder, jdbc.getDataSource(), null);
      folder.startWithCamel();
      List<RouteDefinition> routes = ((ModelCamelContext) camel).getRouteDefinitions();
      return Stream.concat(routes.stream(), Steps.of(routes).stream())
          .map(NamedNode::getId)
          .toList();
    }
  }

  @Test
  void unnamedRoutesGetReadableIdsUnlessAnIdempotencyKeyUsesTheRouteId() throws Exception {
    String post = "'sql:file:{{twinbox.topic-dir}}/post.sql'";
    file("handle", "to: %s, to: 'direct:apply'".formatted(post));
    topicFile(
        "more.camel.yaml",
        route(
            "apply",
            "to: %s, choice: {when: [{id: call, simple: 'true', steps: [to: {id: mine, uri: %1$s}]}]}"
                .formatted(post)));
    file("call", "log: a");
    assertThat(ids())
        .contains("handle", "call-2", "direct-apply", "post.sql", "post.sql-2", "mine");

    file(
        "call",
        "setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/${routeId}'}");
    assertThat(ids()).contains("post.sql").filteredOn(id -> id.startsWith("route")).hasSize(3);
  }
}
