package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that what fails {@code check} also stops a start, and that its advice ends both. */
@Tag("slow")
class MistakesTest extends CommandTestBase {

  private static final String SETTINGS =
      """
      topic.name=orders
      twinbox.source=orders-source
      subscription.name=orders-ledger
      twinbox.consumer=ledger
      twinbox.produce.from=2026-01-01T00:00:00Z
      twinbox.consume.repeat-call=23h
      provider.url=https://provider.invalid
      """;

  private static final String QUERY =
      "SELECT id AS event_key, p AS payload, ts AS watermark FROM d.t WHERE ts >= @since AND ts < @until";

  private static final String NO_BIGQUERY = "bigquery.emulator.host=127.0.0.1:1";

  @BeforeEach
  void writeSettings() throws IOException {
    topicFile("topic.properties", SETTINGS);
    createTopicAndSubscription();
  }

  private void route(String name, String steps) throws IOException {
    topicFile(
        name + ".camel.yaml", "- from: {uri: 'direct:%s', steps: [%s]}".formatted(name, steps));
  }

  private String check(int exitCode, String... options) {
    assertThat(run(ObjectArrays.concat("check", options))).as("%s%s", out, err).isEqualTo(exitCode);
    return out.toString();
  }

  private void assertRefused(String routeSet, String problem) {
    assertThat(check(1)).contains(problem).doesNotContain("warning:", "note:");
    assertThatThrownBy(() -> start(routeSet, NO_BIGQUERY)).hasStackTraceContaining(problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          handle | to: "sql:SELECT outbox_put('a', '{}')"                     | no event key
          handle | loop: {constant: 2, steps: [stop: {}]}                     | also skips the remaining parts
          handle | log: '${body[total}'                                       | square bracket
          handle | setBody: {simple: '${abs(${body[total]})}'}                | would treat 100.75 as 100
          handle | setBody: {simple: '${body[total]} * 100'}                   | does not calculate
          handle | to: "sql:SELECT 1; UPDATE effect SET what = 'a'; UPDATE effect SET what = 'b'?allowNoRows=true" | covers all writes
          call   | to: '{{provider.url}}?authPasword=a'                       | is not an option
          call   | to: '{{provider.url}}?auth_password=a'                      | is not an option
          call   | setHeader: {name: CamelHttpQuery, constant: a=1}, to: '{{provider.url}}' | is a GET
          call   | to: '{{provider.url}}/charges', to: '{{provider.url}}/transfers' | same idempotency key
          """)
  void aMistakeInARouteStopsItsConsumerButNoOtherProcess(String file, String steps, String problem)
      throws IOException {
    route(file, steps);

    assertRefused("consume", problem);
    assertThat(start("dispatch").isRunning()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          id AS     | GENERATE_UUID() AS                    | GENERATE_UUID() has another result
          p AS      | SUM(amount) AS                        | SUM() sees only the rows after @since
          d.t       | d.t TABLESAMPLE SYSTEM (10 PERCENT)   | TABLESAMPLE
          @until    | @until AND RAND() < 0.1               | RAND() has another result
          @until    | @until AND TIMESTAMP_DIFF(CURRENT_TIMESTAMP(), ts, HOUR) >= 1 | wait for the next run
          @until    | @until LIMIT 10                       | beyond this LIMIT
          @since    | @watermark                            | does not filter by @since
          @until    | @until AND ts < CURRENT_TIMESTAMP() - INTERVAL 1 HOUR | wait for the next run
          """)
  void aMistakeInAQueryStopsProduceButNoOtherProcess(String right, String wrong, String problem)
      throws IOException {
    topicFile("topic.properties", SETTINGS + "twinbox.produce.schedule=0 0 1 * * UTC");
    topicFile("query.sql", QUERY);
    check(0, "--strict");

    topicFile("query.sql", QUERY.replace(right, wrong));
    assertRefused("produce", problem);
    assertThat(start("dispatch").isRunning()).isTrue();
  }

  @Test
  void theCommandTestRefusesAQueryThatCheckRefuses() throws IOException {
    topicFile("topic.properties", SETTINGS);
    topicFile("query.sql", QUERY.replace("@until", "@until LIMIT 10"));

    assertThat(run("test", "--strict", topicDir.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("[limited-rows]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | validate: {simple: "${header.type} == 'placed'"}, BOOK
          true  | choice: {when: [{simple: "${body[test]}", steps: [stop: {}]}]}, BOOK
          true  | setHeader: {name: a, simple: "${body[a]}"}, filter: {simple: "${header.a}", steps: [BOOK]}
          true  | choice: {when: [{simple: "${body[real]}", steps: [BOOK]}], otherwise: {steps: [log: a]}}
          true  | to: 'micrometer:counter:a', to: 'sql:SELECT 1 FROM effect?outputHeader=a', filter: {simple: "${body[a]}", steps: [BOOK]}
          true  | to: 'direct:more'
          false | choice: {when: [{simple: "${body[test]}", steps: [log: a test]}]}, BOOK
          false | filter: {simple: "${body[extra]}", steps: [BOOK]}, BOOK
          false | choice: {when: [{simple: "${body[a]}", steps: [BOOK]}], otherwise: {steps: [BOOK]}}
          false | setBody: {simple: "${variable.response}"}, filter: {simple: "${body} != ''", steps: [BOOK]}
          """)
  void aCallForEveryEventIsRefusedIfItsHandlerBooksOnlySome(boolean isRefused, String handler)
      throws IOException {
    route("handle", handler.replace("BOOK", "to: 'sql:SELECT 1'"));
    if (handler.contains("direct:more")) {
      route("more", "filter: {simple: '${body[a]}', steps: [to: 'sql:SELECT 1']}");
    }
    route("call", "to: '{{provider.url}}'");
    if (isRefused) {
      assertRefused("consume", "Begin the call with the same condition");
      route("call", "filter: {constant: true, steps: [to: '{{provider.url}}']}");
    }

    check(0, "--strict");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          1 | filter: {simple: "${body[extra]}", steps: [setHeader: {name: b, constant: c}]}, CALL
          1 | filter: {simple: "${header.type} == 'placed'", steps: [CALL]}
          1 | validate: {simple: "${header.type} != null && ${body[real]} != null"}, CALL
          0 | filter: {simple: "${header.type} == 'placed' && ${body[real]}", steps: [CALL]}
          0 | validate: {header: type}, setVariable: {name: v, simple: "${body[real]}"}, filter: {variable: v, steps: [CALL]}
          1 | filter: {simple: "${header.type} == 'placed' && ${body[real]}", steps: [log: a]}, CALL
          0 | filter: {simple: "${header.type} != 'placed'", steps: [stop: {}]}, validate: {simple: "${body[real]}"}, CALL
          0 | to: '{{provider.url}}?httpMethod=GET'
          0 | setHeader: {name: CamelHttpMethod, constant: GET}, CALL
          """)
  void aCallThatChangesSomethingHasToTestEachValueOfItsHandlersCondition(int exitCode, String call)
      throws IOException {
    route(
        "handle",
        """
        setHeader: {name: a, simple: "${body[real]}"}, \
        filter: {simple: "${header.type} == 'placed'", steps: [filter: {header: a, steps: [to: 'sql:SELECT 1']}]}
        """);
    route("call", call.replace("CALL", "to: '{{provider.url}}'"));

    assertThat(check(exitCode).contains("Begin the call with the same")).isEqualTo(exitCode == 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "to: '{{provider.url}}/oauth/token?grant_type=client_credentials', to: '{{provider.url}}/charges'",
        "to: '{{provider.url}}/charges', to: 'https://other.invalid/charges'",
        "to: '{{provider.url}}/charges', to: '{{provider.url}}/transfers?allowAnyKey=true'"
      })
  void requestsWhoseKeysCannotClashAreAccepted(String steps) throws IOException {
    route("call", steps);

    check(0, "--strict");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          1 | POST                                | POST
          1 | KEY/a'}, POST                       | setVariable: {name: k, constant: /a}, KEY${variable.k}'}, POST
          1 | setHeader: {name: PayPal-Request-Id, header: outbox_id}, KEY/a'}, POST | setHeader: {name: PayPal-Request-Id, header: outbox_id}, POST
          1 | IF 'a'", steps: [POST]}             | POST
          0 | IF 'a'", steps: [POST]}             | IF 'b'", steps: [POST]}
          0 | KEY/a'}, POST                       | POST
          0 | KEY/{{twinbox.consumer}}'}, POST    | KEY/{{twinbox.consumer}}'}, POST
          0 | setBody: {simple: '${map(idempotency_key, ${header.outbox_id}/a)}'}, POST | POST
          0 | to: '{{provider.url}}/charges?httpMethod=PUT'    | POST
          0 | to: '{{provider.url}}/charges?allowAnyKey=true'  | POST
          """)
  void twoConsumersMayNotSendOneServiceTheSameKeys(int exitCode, String ledger, String payout)
      throws IOException {
    UnaryOperator<String> expand =
        steps ->
            steps
                .replace("POST", "to: '{{provider.url}}/charges'")
                .replace("IF", "filter: {simple: \"${header.type} ==")
                .replace(
                    "KEY", "setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}");
    route("call", expand.apply(payout));
    Files.createDirectory(topicDir.resolve("payout"));
    topicFile("payout/topic.properties", SETTINGS.replace("ledger", "payout"));
    for (String file : List.of("handle.camel.yaml", "post.sql", "call.camel.yaml")) {
      Files.copy(topicDir.resolve(file), topicDir.resolve("payout/" + file));
    }
    route("call", expand.apply(ledger));

    assertThat(check(exitCode).contains("sends the same idempotency key")).isEqualTo(exitCode == 1);
  }

  @Test
  void onlyEventsWithoutAKeyAreRefused() throws IOException {
    topicFile(
        "post.sql",
        """
        SELECT outbox_put('a', jsonb_build_object('a', 1, 'event_key', 2, 'c', 3)),
               outbox_put('a', '{}', '{}', 'order', source => 'b'),
               outbox_put('a', '{}', event_key => NULL),
               outbox_put('a', '{}', event_key => gen_random_uuid()::text),
               outbox_put('a', jsonb_build_object('id', gen_random_uuid()), '{}', NULL, 'key'),
               outbox_put('a', to_jsonb(1), event_key => :#${body[id]})
        """);

    assertThat(check(1))
        .contains("post.sql:1", "post.sql:2", "post.sql:3", "post.sql:4")
        .hasLineCount(4);
  }

  @Test
  void checkListsAllMissingSettingsAsLinesThatWorkOnceTheyAreFilledIn() throws IOException {
    Files.delete(topicDir.resolve("topic.properties"));
    topicFile("query.sql", QUERY.replace("d.t", "{{source.dataset}}.t"));
    route(
        "call",
        "setHeader: {name: A, simple: '${properties:provider.key} ${properties:shop.region}'}, toD: '{{provider.url}}/${header.id}'");

    List<String> lines = check(1).lines().skip(1).toList();
    assertThat(lines)
        .filteredOn(line -> !line.startsWith("#"))
        .map(line -> line.replaceFirst("=.*", ""))
        .containsExactlyInAnyOrder(
            "topic.name",
            "twinbox.source",
            "subscription.name",
            "twinbox.consumer",
            "twinbox.produce.from",
            "twinbox.consume.repeat-call",
            "source.dataset",
            "provider.url",
            "shop.region");

    topicFile("topic.properties", String.join("\n", lines));
    assertThat(check(1)).containsOnlyOnce("topic.properties").contains("settings are missing");
    topicFile(
        "topic.properties",
        ("twinbox.produce.schedule=\n" + String.join("\n", lines))
            .replaceAll("(?m)=$", "=\\${UNSET}"));
    check(0, "--strict");
  }

  @Test
  void aProcessNeedsTheSettingsThatCanCostMoneyAndNamesTheValuesThatItHadBefore()
      throws IOException {
    topicFile("query.sql", QUERY);
    route("call", "to: '{{provider.url}}'");

    assertThatThrownBy(() -> start("produce", NO_BIGQUERY, "twinbox.produce.from="))
        .hasMessageContainingAll("twinbox.produce.from=", "write 1970-01-01T00:00:00Z");
    assertThatThrownBy(() -> start("consume", "twinbox.consume.repeat-call="))
        .hasMessageContainingAll("twinbox.consume.repeat-call=", "23h keeps its behaviour");
    assertThatThrownBy(() -> start("consume", "provider.url=https://shared.invalid"))
        .hasStackTraceContaining("provider.url=${LEDGER_PROVIDER_URL:");
  }

  @Test
  void testNeedsNoneOfTheSettingsThatATeamHasToChoose() throws IOException {
    Files.delete(topicDir.resolve("topic.properties"));
    route("call", "to: '{{provider.url}}/charges'");
    topicFile(
        "a.test.yaml", "- {name: It charges, events: [payload: {}], request: {path: /charges}}");

    assertThat(run("test", "--strict")).as("%s%s", out, err).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          twinbox.edition=0.7                                  | docs/upgrade.md#from-an-older-edition
          twinbox.produce.first-watermark=2026-01-01T00:00:00Z | Set twinbox.produce.from
          twinbox.produce.schedule=0 0 * *                     | topic.properties:8
          twinbox.consume.max-atempts=3                                               | Did you mean twinbox.consume.max-attempts
          """)
  void aMistakeInASettingStopsTheStartButNoRepair(String line, String advice) throws IOException {
    topicFile("topic.properties", SETTINGS + "twinbox.edition=0.10");
    check(0, "--strict");

    topicFile("topic.properties", SETTINGS + line);
    assertRefused("consume", advice);
    assertThat(run("status")).as("%s", err).isZero();
    repair("pause --consumer=ledger");
  }

  @Test
  void checkRefusesANameThatPubSubWouldRefuse() throws IOException {
    topicFile("topic.properties", SETTINGS.replace("orders-ledger", "orders ledger"));

    assertThat(check(1)).contains("topic.properties:3", "is not a name that Pub/Sub accepts");
  }

  @Test
  void aRepairIsRefusedIfTheConsumersNameIsMisspelt() throws IOException {
    topicFile("topic.properties", SETTINGS.replace("twinbox.consumer", "twinbox.consumr"));

    assertThat(commit("inbox-replay")).isOne();
    assertThat(err.toString()).contains("Did you mean twinbox.consumer?");
  }
}
