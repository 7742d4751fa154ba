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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that mistakes which Camel or PostgreSQL would accept cause a failure that can be replayed.
 */
@Tag("slow")
class SilentMistakesTest extends CommandTestBase {

  private static final String REFUND =
      """
      {unmarshal: {json: {}}}, {setBody: {simple: '${map(total, ${body[totl]})}'}}, {to: '{{provider.url}}/refunds'}\
      """;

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
    start("consume", "twinbox.consume.max-attempts=1");
  }

  private void awaitDeadLetter() {
    eventually().until(() -> count("inbox_message WHERE state = 'dead' AND NOT replay") == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void anUpdateThatMatchesNoRowCausesADeadLetterThatCanBeReplayed(int batchSize)
      throws IOException {
    properties("", "twinbox.consume.batch-size=" + batchSize);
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
    properties("", "twinbox.consume.batch-size=" + batchSize);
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
    properties("", "");
    jdbc.execute("CREATE TABLE seller (account text)");
    route(
        "",
        "call",
        """
        {to: '{{provider.url}}/charges'},
        {to: {uri: 'sql:SELECT account FROM seller?outputType=SelectOne', variableReceive: account}},
        {setBody: {simple: '${map(total, 5, to, ${variable.account})}'}}, {setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/b'}},
        {to: '{{provider.url}}/transfers'}\
        """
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
        .containsExactly("/charges a", "/charges a", "/transfers a/b");
    assertThat(provider.requests().get(2).body()).contains("acct_1");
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
        "{to: '{{provider.url}}/charges'}, {setBody: {constant: '{\"total\": 5}'}}, "
            + "{setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/b'}}, "
            + REFUND);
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
    properties("", "twinbox.consume.batch-size=100");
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
        "handle | to: 'sql:UPDATE effect SET what = what' | The UPDATE changed no row",
        "call | " + REFUND + " | The request was not sent",
        "handle | to: 'sql:INSERT INTO effect SELECT * FROM effect' | The INSERT changed no row",
        "handle | to: 'sql:SELECT CAST(:#${header.a} AS text)' | ${header.a} is missing",
        "call | setBody: {simple: '${list(${variable.response})}'}, to: '{{provider.url}}' | is null"
      })
  void aMistakeSuchAsAMissingFieldFailsATest(String route, String steps, String error)
      throws IOException {
    route("", route, steps);
    topicFile(
        "a.test.yaml",
        "- {name: It works, events: [payload: {total: 5}], expect: {pubsub_outbox_done: []}}");
    properties("", "");
    assertThat(run("test")).isOne();
    assertThat(out.toString()).contains(error);
  }
}
