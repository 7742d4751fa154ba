package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests that the editions 0.9 and 0.10 report user mistakes that would otherwise go unnoticed. */
@Tag("slow")
class SilentMistakesTest extends CommandTestBase {

  private static final String EDITION = "twinbox.edition=0.9\n";
  private static final String LATEST = "twinbox.edition=0.10\n";
  private static final String REFUND =
      """
      {unmarshal: {json: {}}}, {setBody: {simple: '${map(total, ${body[totl]})}'}}, {to: '{{provider.url}}/refunds'}""";

  @AutoClose private final LocalProvider provider = new LocalProvider(0);

  private void properties(String folder, String lines) throws IOException {
    Files.createDirectories(topicDir.resolve(folder));
    topicFile(
        folder + "topic.properties",
        "topic.name=orders\ntwinbox.consume.repeat-call=23h\nprovider.url=%s\n%s"
            .formatted(provider.url(), lines));
  }

  private void route(String folder, String name, String steps) throws IOException {
    topicFile(
        folder + name + ".camel.yaml",
        "- from: {uri: 'direct:%s', steps: [%s]}".formatted(name, steps));
  }

  private void deploy() {
    List.copyOf(running()).forEach(this::stop);
    start("consume", "twinbox.edition=0.7", "twinbox.consume.max-attempts=1");
  }

  private void awaitDeadLetter() {
    eventually().until(() -> count("inbox_message WHERE state = 'dead' AND NOT replay") == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void anUpdateThatMatchesNoRowCausesADeadLetterThatCanBeReplayed(int batchSize)
      throws IOException {
    properties("", EDITION + "twinbox.consume.batch-size=" + batchSize);
    jdbc.execute("CREATE TABLE stock AS SELECT generate_series(1, 29) AS id, 0 AS n");
    route(
        "",
        "handle",
        "to: 'sql:file:{{twinbox.topic-dir}}/post.sql', unmarshal: {json: {}}, to: 'sql:UPDATE stock SET n = n - 1 WHERE id = :#id'");
    createTopicAndSubscription();
    for (int id = 0; id < 30; id++) {
      publish("{\"id\": %d}".formatted(id), Map.of("outbox_id", "event-" + id));
    }
    deploy();
    awaitDeadLetter();
    eventually().until(() -> count("effect") == 29);
    assertThat(rows("failures", "error").get(0))
        .contains("handle.camel.yaml:1", "allowNoRows=true");

    jdbc.execute("INSERT INTO stock VALUES (0, 0)");
    repair("inbox-replay --consumer=ledger");

    eventually().until(() -> count("stock WHERE n = -1") == 30);
    assertThat(effects()).hasSize(30);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void aHandlerThatWouldSkipAPriceOrAFieldCausesADeadLetterThatIsAppliedOnceAfterTheFix(
      int batchSize) throws IOException {
    properties("", LATEST + "twinbox.consume.batch-size=" + batchSize);
    jdbc.execute(
        "CREATE TABLE price AS SELECT generate_series(1, 29) AS id; CREATE TABLE booked (id int, n int)");
    String steps =
        "to: 'sql:file:{{twinbox.topic-dir}}/post.sql', unmarshal: {json: {}}, to: 'sql:INSERT INTO booked SELECT id, :#${body[n]} FROM price WHERE id = :#id'";
    route("", "handle", steps);
    createTopicAndSubscription();
    for (int id = 0; id < 30; id++) {
      publish(
          "{\"id\": %d%s}".formatted(id, id == 15 ? "" : ", \"n\": 1"),
          Map.of("outbox_id", "event-" + id));
    }

    deploy();

    eventually().until(() -> count("inbox_dead") == 2 && count("booked WHERE n = 1") == 28);
    assertThat(rows("failures", "error").toString())
        .contains("The INSERT changed no row", "${body[n]} is missing");

    jdbc.execute("INSERT INTO price VALUES (0)");
    route("", "handle", steps.replace(":#${body[n]}", "coalesce(:#${optional(${body[n]})}, 1)"));
    deploy();
    repair("inbox-replay --consumer=ledger");

    eventually().until(() -> count("inbox_message") == 0);
    assertThat(jdbc.queryForList("SELECT id FROM booked WHERE n = 1", Integer.class))
        .hasSize(30)
        .doesNotHaveDuplicates();
    assertThat(effects()).hasSize(30);
  }

  @Test
  void aTransferWhoseLookupFindsNoRowIsSentAfterTheRowIsAdded() throws IOException {
    properties("", LATEST);
    jdbc.execute("CREATE TABLE seller (account text)");
    route(
        "",
        "call",
        """
        {to: '{{provider.url}}/charges'},
        {to: {uri: 'sql:SELECT account FROM seller?outputType=SelectOne', variableReceive: account}},
        {setBody: {simple: '${map(total, 5, to, ${variable.account})}'}}, {to: '{{provider.url}}/transfers'}"""
            .replace("\n", " "));
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
    createTopicAndSubscription();
    publish("{\"total\": 5}", Map.of("outbox_id", "a"));

    deploy();

    awaitDeadLetter();
    assertThat(rows("failures", "error", "repairs").get(0))
        .contains("${variable.account} is null", "call-answer")
        .doesNotContain("call-never-made");

    jdbc.execute("INSERT INTO seller VALUES ('acct_1')");
    repair("inbox-replay --consumer=ledger");

    eventually().until(() -> count("effect") == 1);
    assertThat(provider.requests())
        .extracting(request -> request.path() + " " + request.key())
        .containsExactly("/charges a", "/charges a", "/transfers a");
    assertThat(provider.requests().get(2).body()).contains("acct_1");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aStopInASplitIsANoteAndAWarningInTheLogUntilTheEditionIsRaised(CapturedOutput log)
      throws IOException {
    route("", "handle", "split: {simple: '${body}', steps: [stop: {}]}");
    properties("", EDITION);
    createTopicAndSubscription();

    deploy();

    assertThat(log).containsPattern("WARN.*this `stop` also skips");
    assertThat(run("check", "--strict")).as("%s", out).isZero();
    assertThat(out.toString()).containsPattern("note: .*this `stop` also skips");

    properties("", LATEST);
    assertThat(run("check")).isOne();
  }

  @Test
  void aRequestThatReadsAMisspeltFieldIsSentOnlyAfterTheRouteIsCorrected() throws IOException {
    replayAfterFixing(REFUND);

    eventually().until(() -> count("effect") == 1);
    assertThat(provider.requests())
        .extracting(LocalProvider.Request::body)
        .containsExactly("{\"total\":5}");
  }

  @Test
  void anOperatorMustSupplyTheResponseIfACallFailsAfterItsFirstRequestSucceeded()
      throws IOException {
    replayAfterFixing(
        "{to: '{{provider.url}}/charges'}, {setBody: {constant: '{\"total\": 5}'}}, " + REFUND);
    awaitDeadLetter();
    assertThat(rows("failures", "repairs").get(0))
        .contains("call-answer")
        .doesNotContain("call-never-made");

    repair("call-answer --consumer=ledger --ids=a --answer={}");

    eventually().until(() -> count("effect") == 1);
    assertThat(provider.requests())
        .extracting(LocalProvider.Request::path)
        .containsExactly("/charges");
  }

  private void replayAfterFixing(String call) throws IOException {
    properties("", EDITION + "twinbox.consume.batch-size=100");
    route("", "call", call);
    createTopicAndSubscription();
    publish("{\"total\": 5}", Map.of("outbox_id", "a"));
    deploy();
    awaitDeadLetter();
    assertThat(rows("failures", "error").get(0)).contains("${body[totl]} is missing");
    route("", "call", call.replace("totl", "total"));
    deploy();
    repair("inbox-replay --consumer=ledger");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "0.7 | 0.9 | handle | to: 'sql:UPDATE effect SET what = what' | The UPDATE changed no row",
        "0.7 | 0.9 | call | " + REFUND + " | The request was not sent",
        "0.9 | 0.10 | handle | to: 'sql:INSERT INTO effect SELECT * FROM effect' | The INSERT changed no row",
        "0.9 | 0.10 | handle | to: 'sql:SELECT CAST(:#${header.a} AS text)' | ${header.a} is missing",
        "0.9 | 0.10 | call | setBody: {simple: '${list(${variable.response})}'}, to: '{{provider.url}}' | is null"
      })
  void aMistakeSuchAsAMissingFieldFailsATestOnlyIfTheProjectOptsInToStricterRules(
      String older, String edition, String route, String steps, String error) throws IOException {
    route("", route, steps);
    topicFile(
        "a.test.yaml",
        "- {name: It works, events: [payload: {total: 5}], expect: {pubsub_outbox_done: []}}");
    properties("", "twinbox.edition=" + older);
    assertThat(run("test")).as("%s%s", out, err).isZero();
    assertThat(run("check", "--strict")).as("%s", out).isZero();
    assertThat(out.toString()).containsPattern("note: .*twinbox.edition=" + edition);

    properties("", "twinbox.edition=" + edition);
    assertThat(run("test")).isOne();
    assertThat(out.toString()).contains(error);
  }

  @Test
  void checkWarnsOfAHandlerThatEmitsAnEventWithoutAnEventKey() throws IOException {
    topicFile(
        "post.sql",
        """
        SELECT outbox_put('a', jsonb_build_object('a', 1, 'event_key', 2, 'c', 3)),
               outbox_put('a', '{}', '{}', 'order', source => 'b'),
               outbox_put('a', '{}', event_key => NULL),
               outbox_put('a', '{}', '{}', NULL, 'key'),
               outbox_put('a', to_jsonb(1), event_key => :#${body[id]})
        """);
    assertThat(warningsOfNewEdition(""))
        .contains("post.sql:1", "post.sql:2", "post.sql:3", "found: 3");
  }

  @Test
  void theCheckCommandWarnsIfACallIsMadeForEventTypesThatTheHandlerRejects() throws IOException {
    String ofType = "validate: {simple: \"${header.type} == 'placed'\"}";
    route("", "handle", ofType);
    route("", "call", "validate: {simple: '${header.type} != null'}, " + REFUND);
    assertThat(warningsOfNewEdition("")).contains("Begin the call with the same condition");

    route("", "call", ofType + ", " + REFUND);
    assertThat(run("check", "--strict")).as("%s", out).isZero();
  }

  @Test
  void checkWarnsOfTwoConsumersThatSendTheSameIdempotencyKey() throws IOException {
    for (String folder : List.of("a/", "b/")) {
      properties(folder, "");
      route(folder, "handle", "log: applied");
      route(folder, "call", "to: '{{provider.url}}/%s'".formatted(folder));
    }
    assertThat(warningsOfNewEdition("a/")).contains("b sends the same idempotency key");

    route(
        "a/",
        "call",
        "setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/a'}, " + REFUND);
    assertThat(run("check", "--strict")).as("%s", out).isZero();
  }

  private String warningsOfNewEdition(String folder) throws IOException {
    properties(folder, "twinbox.edition=0.7");
    assertThat(run("check", "--strict")).as("%s", out).isZero();
    properties(folder, EDITION);
    assertThat(run("check", "--strict")).as("%s", out).isOne();
    return out.toString();
  }
}
