package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Finding;
import io.twinbox.testing.Checks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that are found when a handler is loaded. */
class HandlerGuardTest {

  @TempDir private Path topicDir;

  /** Each file begins with the expected message. */
  @TestFactory
  Stream<DynamicTest> handlersThatCouldLoseOrRepeatMessagesAreRejected() throws IOException {
    return HandlerExamplesTest.examples("refused").stream()
        .map(file ->
            DynamicTest.dynamicTest(
                file.getFileName().toString(),
                () -> {
                  String text = Files.readString(file);
                  assertThat(check(text))
                      .isEqualTo(
                          text.lines()
                              .takeWhile(line -> line.startsWith("# "))
                              .map(line -> line.substring(2))
                              .collect(Collectors.joining("\n")));
                }));
  }

  private String check(String handler) throws Exception {
    Files.writeString(topicDir.resolve("handle.camel.yaml"), handler);
    return check();
  }

  private String check() throws Exception {
    return Checks.ofFiles(topicDir, null, warning -> {}).stream()
        .map(it -> new Finding(it.file(), it.line(), it.problem(), it.remedy()).toString())
        .collect(Collectors.joining("\n"))
        .replace(topicDir + "/", "");
  }

  /** The steps begin at line 4. */
  private String checkSteps(String steps) throws Exception {
    return check("- from:\n    uri: direct:handle\n    steps:\n" + steps.indent(6));
  }

  @Test
  void allMistakesAreReportedAtOnceEvenInNestedSteps() throws Exception {
    assertThat(
            checkSteps(
                """
                - choice:
                    when:
                      - simple: ${header.a} == 1
                        steps:
                          - wireTap:
                              uri: log:x
                    otherwise:
                      steps:
                        - doTry:
                            steps:
                              - to: seda:x
                            doCatch:
                              - exception: [java.lang.Exception]
                                steps:
                                  - toD: ${header.a}
                            doFinally:
                              steps:
                                - to: mock:x
                """))
        .matches(
            "(?s)handle.camel.yaml:8: `wireTap`.*\n.*:14: `seda`.*\n.*:18: `toD`.*\n.*:21: `mock`.*");
  }

  @Test
  void mistakesInYamlAndExpressionsAreReportedWithFileAndLine() throws Exception {
    assertThat(checkSteps("- tto: log:a")).startsWith("handle.camel.yaml:4: Unknown node id: tto.");
    assertThat(checkSteps("- to:\n\turi: log:a"))
        .startsWith("handle.camel.yaml:5: found a key after \\t(TAB)");
    assertThat(checkSteps("- log: x\n- choice: &a\n    when: [*a]"))
        .isEqualTo("handle.camel.yaml:5: this part contains an alias of itself. Remove it.");
    assertThat(checkSteps("- log: x\n- setBody:\n    simple: ${bdy}"))
        .startsWith("handle.camel.yaml:5: Unknown function: bdy.");
    assertThat(checkSteps("- to: sql:select 1?noopp=true"))
        .startsWith("handle.camel.yaml:4: ")
        .contains("Unknown parameters=[{noopp=true}]");
    assertThat(checkSteps("- log: x\n- to:\n- to: direct:a"))
        .isEqualTo("handle.camel.yaml:5: the URI is missing. Write one.");
    assertThat(checkSteps("- log: x\n- to:\n    id: a"))
        .isEqualTo("handle.camel.yaml:5: this step has no `uri`. Add one.");
    assertThat(checkSteps("- to: direct:dead-letter"))
        .startsWith("handle.camel.yaml:4: no route starts at direct:dead-letter.");
    assertThat(check("- from:\n    uri: direct:handel\n    steps:\n      - log: x"))
        .startsWith("handle.camel.yaml:1: no route starts at direct:handle.");
    assertThat(check("route:\n  from:\n    uri: direct:handle"))
        .isEqualTo(
            "handle.camel.yaml:1: this file must be a list of routes. Begin each one with `-"
                + " route:`.");
    String route = "- from:\n    uri: direct:handle\n    steps:\n      - log: x\n";
    assertThat(check(route + route))
        .startsWith("handle.camel.yaml:5: another route already starts at direct:handle.");
    Files.writeString(
        topicDir.resolve("call.camel.yaml"),
        "- from:\n    uri: direct:call\n    steps:\n      - setHeadr: {}");
    assertThat(check(route))
        .isEqualTo(
            "call.camel.yaml:4: Unknown node id: setHeadr. Compare it with the same file in"
                + " Twinbox's sample, topics/charges.");
  }

  @Test
  void statementsThatCamelWouldChangeAreRejected() throws Exception {
    assertThat(
            checkSteps(
                "- to:\n"
                    + "    uri: sql\n"
                    + "    parameters:\n"
                    + "      query: >-\n"
                    + "        delete from a -- old ones\n"
                    + "        where b = 1"))
        .startsWith("handle.camel.yaml:4: this comment may swallow the rest of the statement");
  }

  @Test
  void inlineStatementsThatCamelWouldMisreadAreReported() throws Exception {
    assertThat(checkSteps("- to:\n    uri: sql\n    parameters:\n      query: SELECT a ?? 'b'"))
        .startsWith("handle.camel.yaml:4: `?` would end this inline statement. Write `#` or");
    assertThat(checkSteps("- to: sql:delete from a where b = ?"))
        .startsWith("handle.camel.yaml:4: `?` would end this inline statement.");
    assertThat(checkSteps("- to: sql:post.sql"))
        .startsWith("handle.camel.yaml:4: `post.sql` would be run as a statement. Write `file:");
    String jdbc = "- setBody:\n    constant: SELECT a %s 'b'\n- to: jdbc:dataSource";
    assertThat(checkSteps(jdbc.formatted("?"))).as("without parameters").isEmpty();
    assertThat(checkSteps(jdbc.formatted("?") + "?useHeadersAsParameters=true"))
        .startsWith("handle.camel.yaml:6: the operator `?` would be treated as a parameter.");
  }

  private String checkStatement(String sql) throws Exception {
    Files.writeString(topicDir.resolve("post.sql"), sql);
    return checkSteps("- to: sql:file:{{twinbox.topic-dir}}/post.sql");
  }

  @Test
  void eachMissingBracketIsReportedAtItsLineOfTheStatement() throws Exception {
    assertThat(
            checkStatement("-- Posts it.\nSELECT :#${body[a},\n:#${body[b]},\n:#${body[c}").lines())
        .containsExactly(
            "post.sql:2: a square bracket is missing in `${body[a}`. Add it.",
            "post.sql:4: a square bracket is missing in `${body[c}`. Add it.");
  }

  @Test
  void jsonOperatorsThatJdbcTakesForParametersAreReported() throws Exception {
    String expected = "post.sql:2: the operator `?` would be treated as a parameter. Write `??`.";
    assertThat(checkStatement("SELECT\n:#id, a ? b FROM c")).isEqualTo(expected);
    assertThat(checkStatement("SELECT\na ?| array['b'] FROM c")).isEqualTo(expected);
    for (String operation :
        List.of("? 'b'", "?| :#b", "?& $$b$$", "? b.c", "? lower('B')", "@? '$.b'", "? ?")) {
      assertThat(checkStatement("SELECT\na " + operation)).as(operation).isEqualTo(expected);
    }
    assertThat(checkStatement("SELECT a ?? :#b, 'why?' -- ?\nFROM c")).isEmpty();
    assertThat(checkStatement("INSERT INTO a VALUES (?, ?, #)")).isEmpty();
    assertThat(checkStatement("SELECT ? || 'a' FROM b WHERE c = ? AND d > ? LIMIT ?")).isEmpty();
    assertThat(checkStatement("SELECT :#${body ? 'a' : 'b'}")).isEmpty();
  }

  @Test
  void whatOnlyLooksLikeAValueIsAccepted() throws Exception {
    assertThat(
            checkStatement(
                """
                SELECT a[1 :n], b ::int, 'color:#fff', ':#123', 'Dear ${body.name}', :#${header.${body[x]}}, 12 :: text
                FROM c
                """))
        .isEmpty();
  }

  @Test
  void aStatementThatTampersWithTheInboxIsReportedHoweverItIsWritten() throws Exception {
    for (String table :
        List.of("transactional_inbox", "\"transactional_inbox\"", "public . transactional_inbox")) {
      assertThat(checkStatement("DELETE FROM " + table))
          .startsWith("post.sql:1: `transactional_inbox` records which messages were applied");
    }
    assertThat(checkStatement("SELECT 'DELETE FROM transactional_inbox', $$;COMMIT$$")).isEmpty();
  }

  @Test
  void charactersThatCannotBeSeenAreNamed() throws Exception {
    assertThat(checkStatement("SELECT 'a\u00a0b'\nFROM\u00a0a"))
        .isEqualTo(
            "post.sql:2: PostgreSQL treats NO-BREAK SPACE (U+00A0) as a letter. Replace it with an"
                + " ordinary space.");
    assertThat(checkStatement("-- Nothing\n;")).startsWith("post.sql:1: there is no statement.");
    Files.writeString(
        topicDir.resolve("query.sql"),
        "SELECT\u00a0'\u200b'\nFROM a WHERE b > @since\u200b AND b < @until");
    assertThat(checkStatement("SELECT 1"))
        .isEqualTo("query.sql:2: BigQuery cannot read ZERO WIDTH SPACE (U+200B). Remove it.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "- to:~    uri: sql:insert into a values (1)~    uri: sql:insert into b values (1) | 6: duplicate key `uri`,",
        "- to:~    uri: log:x~    parameters: {showBody: true, show-body: false} | 6: duplicate key `show-body`,",
        "- to:~    uri: sql:insert into a values (1)~    parameters:~      query: insert into b values (1)"
            + " | 4: this step has two statements,",
        "- filter:~    simple: ${body} == 1~    expression:~      constant: true~    steps:~      - log: x"
            + " | 6: `expression` is a second expression,",
        "- log: a~  setBody:~    constant: b | 4: Node should have only have 1 key",
        "- to: sql:insert into a values (':#id') | 4: `:#id` is inside a string,",
        "- to: sql:insert into a values (':#état') | 4: `:#état` is inside a string,",
        "- to: sql:insert into a values (:id, b::text) | 4: `:id` is not replaced by a value. Write `:#name`",
        "- to: sql:insert into a values ('${body[b]}') | 4: `${body[b]}` is inside a string,",
        "- to: sql:select :#${body[total} | 4: a square bracket is missing in `${body[total}`",
        "- log: ${body[${header.a}]} ${body[${header.k}} | 4: a square bracket is missing in `${body[${header.k}}`",
        "- log: ${body[a]b]} | 4: a square bracket is missing in `${body[a]b]}`",
        "- setBody:~    simple: ${body[a[b]} | 4: a square bracket is missing in `${body[a[b]}`",
        "- to: sql:select :#b.c | 4: `:#b.c` is not a field of the message.",
        "- log: a~- setBody:~    simple: ${sum(${body[a]},1)} | 5: `sum` would treat 100.75 as 100.",
        "- setBody:~    simple: \"${body[a] > 100 ? 'a' : 'b'}\" | 4: `body[a] > 100 ?` would treat 100.75 as 100.",
      })
  void whatCamelWouldIgnoreIsReported(String steps, String message) throws Exception {
    assertThat(checkSteps(steps.replace('~', '\n'))).startsWith("handle.camel.yaml:" + message);
  }

  @Test
  void rowsWithAnOrderingKeyNeedAnOrder() throws Exception {
    String query =
        "SELECT a AS event_key, b AS ordering_key FROM c WHERE d >= @since AND d < @until";
    Files.writeString(topicDir.resolve("query.sql"), query);
    assertThat(checkStatement("SELECT 1"))
        .isEqualTo(
            "query.sql:1: the query has an ordering_key, but BigQuery returns rows in any order."
                + " End it with ORDER BY. One in a subquery or in OVER (...) does not order the result.");
    Files.writeString(topicDir.resolve("query.sql"), query + "\nORDER BY d");
    assertThat(check()).isEmpty();
  }

  @Test
  void filesInAnotherEncodingAreReported() throws Exception {
    String umlaut = "- log: gelöscht";
    checkSteps(umlaut);
    Path handler = topicDir.resolve("handle.camel.yaml");
    Files.writeString(handler, Files.readString(handler), StandardCharsets.ISO_8859_1);
    Files.writeString(topicDir.resolve("query.sql"), "SELECT 'ä'", StandardCharsets.ISO_8859_1);
    Files.writeString(topicDir.resolve("a.metric.sql"), "SELECT 1", StandardCharsets.UTF_16);
    assertThat(check())
        .contains(
            "handle.camel.yaml:4: ",
            "a.metric.sql:1: this file is saved as UTF-16",
            "query.sql:1: this line is not UTF-8");
  }

  @Test
  void aTopicCanBeInAFolderOfAnyName() throws Exception {
    topicDir = Files.createDirectory(topicDir.resolve("c++ 100%"));
    assertThat(checkStatement("SELECT 1")).isEmpty();
  }

  @Test
  void misspelledSettingsOfTheTopicAreReported() throws Exception {
    Files.writeString(
        topicDir.resolve("topic.properties"), "topic.name=orders\ntwinbox.consummer=b\n");
    assertThat(checkSteps("- log: x"))
        .isEqualTo(
            "topic.properties:2: Unknown setting twinbox.consummer. Did you mean"
                + " twinbox.consumer?");
  }

  @Test
  void aCallMayReadTheDatabaseButNotWriteToIt() throws Exception {
    assertThat(checkCall("to: sql:select 1")).isEmpty();
    for (String step : List.of("to: sql:delete from effect", "to: sql:select 1; select 2")) {
      assertThat(checkCall(step))
          .startsWith("call.camel.yaml:4: a call may be repeated, so it only reads");
    }
    // The header would be sent to the service.
    assertThat(checkCall("to: sql:select 1?outputHeader=PayPal-Request-Id"))
        .contains("`variableReceive: NAME`");
    assertThat(checkCall("to: jdbc:dataSource")).contains("Read with a `sql` step");
  }

  private String checkCall(String step) throws Exception {
    Files.writeString(
        topicDir.resolve("call.camel.yaml"),
        "- from:\n    uri: direct:call\n    steps:\n      - " + step);
    return checkSteps("- log: x");
  }

  @Test
  void aRequestWithAQueryNeedsAMethod() throws Exception {
    String call =
        "- from:\n    uri: direct:call\n    steps:\n"
            + "      - setHeader: {name: CamelHttpQuery, simple: 'id=${header.id}'}\n"
            + "      - to: http://localhost/charges";
    Files.writeString(topicDir.resolve("call.camel.yaml"), call);
    assertThat(checkSteps("- log: x"))
        .startsWith("call.camel.yaml:5: with the header CamelHttpQuery, this request is a GET");
    Files.writeString(topicDir.resolve("call.camel.yaml"), call + "?httpMethod=POST");
    assertThat(checkSteps("- log: x")).isEmpty();

    String method = "- setHeader: {name: CamelHttpMethod, constant: GET}\n      - to:";
    Files.writeString(topicDir.resolve("call.camel.yaml"), call.replace("- to:", method));
    assertThat(checkSteps("- log: x")).isEmpty();
    // A query string applies to one request only.
    Files.writeString(
        topicDir.resolve("call.camel.yaml"),
        call + "?httpMethod=POST\n      - to: http://other.invalid");
    assertThat(checkSteps("- log: x")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          setBody: {jsonpath: $.a}                         | `simple: ${body[lines][0][sku]}`
          routingSlip: {constant: 'direct:a,direct:b'}     | Write a `to` step for each
          circuitBreaker: {steps: [log: a]}                | Remove it and keep its steps
          to: 'sql-stored:book(INTEGER ${header.id})'      | checked for missing values
          """)
  void anOrdinaryStepThatIsRefusedGetsItsTrueReason(String step, String reason) throws Exception {
    assertThat(checkSteps("- " + step)).contains(reason).doesNotContain("lets the message choose");
  }

  @Test
  void whatIsNotInTheImageIsNamed() throws Exception {
    for (Map.Entry<String, String> step :
        Map.of(
                "jslt", "- to: jslt:file:a.jslt",
                "xslt-saxon", "- to: xslt-saxon:a.xsl",
                "zipFile", "- unmarshal:\n    zipFile: {}",
                "groovy", "- setBody:\n    groovy: a")
            .entrySet()) {
      assertThat(checkSteps(step.getValue()))
          .startsWith(
              "handle.camel.yaml:4: `%s` is not part of Twinbox's image. Use "
                  .formatted(step.getKey()));
    }
    assertThat(checkSteps("- unmarshal:\n    json: {}\n- marshal:\n    json: {}")).isEmpty();
    assertThat(checkSteps("- setBody:\n    constant:\u00a0a"))
        .isEqualTo(
            "handle.camel.yaml:5: NO-BREAK SPACE (U+00A0) does not count as a space in YAML. Replace it with an ordinary space.");
  }

  @Test
  void filesThatWouldNotBeDeployedAreReported() throws Exception {
    Files.writeString(
        topicDir.resolve("kustomization.yaml"),
        "configMapGenerator:\n"
            + "  - name: topic\n"
            + "    files:\n"
            + "      - handle.camel.yaml\n"
            + "      - old.sql\n");
    Files.writeString(topicDir.resolve("business-tables.sql"), "-- Not used");
    assertThat(checkStatement("SELECT 1"))
        .isEqualTo(
            "kustomization.yaml:5: post.sql is missing here, so it is not deployed. Add it, or run check --fix.\n"
                + "kustomization.yaml:5: old.sql does not exist. Remove it, or run check --fix.");
  }

  @Test
  void aStatementInAnotherEncodingIsReported() throws Exception {
    Files.writeString(topicDir.resolve("post.sql"), "SELECT 1", StandardCharsets.UTF_16LE);
    assertThat(checkSteps("- to: sql:file:{{twinbox.topic-dir}}/post.sql"))
        .isEqualTo("post.sql:1: this file is saved as UTF-16. Save the file as UTF-8.");
  }

  @Test
  void aStatementThatIsSetInAnotherBranchDoesNotProtectAStep() throws Exception {
    assertThat(
            checkSteps(
                """
                - choice:
                    when:
                      - simple: ${header.a} == 1
                        steps:
                          - setBody: {constant: SELECT 1}
                    otherwise:
                      steps:
                        - to: jdbc:dataSource
                - multicast:
                    steps:
                      - setBody: {constant: SELECT 1}
                      - to: jdbc:dataSource
                """))
        .matches(
            "(?s)handle.camel.yaml:11: this step runs the body as SQL.*:15: this step runs the body.*");
  }

  @Test
  void aQueryInOneBranchDoesNotMakeAGetOfTheRequestInAnother() throws Exception {
    Files.writeString(
        topicDir.resolve("call.camel.yaml"),
        """
        - from:
            uri: direct:call
            steps:
              - choice:
                  when:
                    - simple: ${header.a} == 1
                      steps:
                        - setHeader: {name: CamelHttpQuery, constant: a=1}
                        - to: http://127.0.0.1/charges?httpMethod=GET
                  otherwise:
                    steps:
                      - to: http://127.0.0.1/charges
        """);

    assertThat(checkSteps("- log: x")).isEmpty();
  }
}
