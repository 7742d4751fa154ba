package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.check.Rules;
import io.twinbox.check.TopicCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.database.SqlResources;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.project.Project;
import io.twinbox.serve.SampleProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Tests which copies of built-in routes are accepted. */
@Tag("slow")
class RouteCopyTest {

  @TempDir Path project;
  private Path dir;
  private CamelContext camel;

  @BeforeEach
  void writeFolder() throws IOException {
    dir = SampleProject.writeTo(project).path("orders/warehouse");
    camel = TopicCamel.create(TopicSettings.read(dir, Map.of()), TopicCheck.NO_DATABASE);
  }

  @ParameterizedTest
  @EnumSource
  void anEditThatCouldSkipAnOriginalStepIsRefused(EditableRoute route) throws IOException {
    String copy = route.newCopy();
    assertThat(refusal(route, copy)).isEmpty();
    assertThat(CopyEdits.steps(copy)).isNotEmpty();
    for (CopyEdits.Step step : CopyEdits.steps(copy)) {
      String text = step.text();
      int line = Finding.line(copy, step.start());
      Map<String, String> edits =
          Map.of(
              step.sibling("log: removed"),
              "`%s` is missing".formatted(step.id()),
              step.sibling("filter:\n    constant: false\n    steps:") + text.indent(6),
              ":%d: the original step".formatted(line + 3),
              step.sibling("stop: {}") + text,
              ":%d: `stop` cannot be added".formatted(line),
              step.sibling("setBody: {constant: x}") + text,
              ":%d: `setBody` cannot be added".formatted(line),
              step.sibling("filter: {constant: false}") + text,
              route.id + ".camel.yaml:",
              text.replaceFirst("( +)id: .*\n", "$0$1disabled: true\n"),
              ":%d: the original step `%s` was changed".formatted(line, step.id()),
              text + text,
              route.id + ".camel.yaml:");
      for (Map.Entry<String, String> edit : edits.entrySet()) {
        assertThat(refusal(route, copy.replace(text, edit.getKey())))
            .as(edit.getKey())
            .contains(edit.getValue());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          produce-pages   | log: '${variable.pages.hasNext}'                       | is not available
          publish-send    | log: '${body.clear()}'                                 | is not available
          publish-send    | log: '${body[0].message}'                              | is not available
          publish-send    | to: 'micrometer:counter:n?increment=${body.remove(0)}' | is not available
          consume-attempt | setVariable: {name: a, simple: '${setHeader(a,b)}'}    | is not available
          consume-attempt | log: "$init{ $response := 'a'; }init$ a"              | is not available
          consume-attempt | log: '${uppercase(${exchange.setRouteStop(true)})}'    | is not available
          consume-attempt | choice: {when: [{simple: '${bean:x}', steps: [log: a]}]} | is not available
          consume-attempt | setVariable: {name: a, method: {ref: inbox}}           | `method` cannot be added
          publish-send    | setVariable: {name: 'global:lastKey', constant: z}     | cannot have this name
              publish-send    | setHeader: {name: region, header: type}                | not an event's attributes
              publish-send    | setHeader: {name: region}                              | has no value
              publish-send    | to: micrometer:timer:shop.send                         | would record nothing
          consume-attempt | setHeader: {name: amount, constant: 1}                 | before the step `publish-send`
          publish-settle  | setHeader: {name: region, constant: 1}                 | before the step `publish-send`
          publish-send    | setHeader: {name: CAMELSqlQuery, constant: SELECT 1}   | cannot be the name
          publish-send    | setHeader: {name: outbox_id, constant: 1}              | cannot be the name
          apply-handle    | to: direct:handle                                      | this endpoint cannot be added
          apply-handle    | to: micrometer:counter:twinbox.inbox.dead              | Twinbox does not use
          apply-once      | to: sql:SELECT 1?noop=true                             | outside the step `apply-once`
          apply-handle    | to: sql:SELECT 1                                       | `noop: true`
          apply-handle    | to: sql:SELECT 1?noop=true&outputHeader=amount         | `noop: true`
          apply-handle    | to: sql:DELETE FROM a RETURNING b                      | `noop: true`
          consume-attempt | to: log:orders                                         | Write a `log` step
          consume-attempt | to: log:orders?showBody=false&showAll=true             | Write a `log` step
          consume-attempt | to: micrometer:counter:${header.type}                  | into a tag
          consume-attempt | to: micrometer:counter:twinbox-inbox-dead              | Twinbox does not use
          consume-attempt | log: '${env:PROVIDER_KEY}'                             | is a secret
          consume-attempt | log: '${uppercase(${sys.db.password})}'                | is a secret
          consume-attempt | log: '${env:SPRING_DATASOURCE_URL}'                    | is a secret
          consume-attempt | to: 'log:orders?groupSize={{?unset}}'                  | Write a `log` step
          consume-attempt | log: '${env.${header.name}}'                           | is not available
          consume-attempt | log: '${messageHistory}'                               | is not available
          consume-attempt | log: '${exchangeProperty.failedStep}'                  | is not available
          consume-attempt | log: '${exchangeProperty.CamelToEndpoint}'             | is not available
          consume-attempt | log: '${exception.cause.message}'                      | is not available
          consume-attempt | log: '${header.a == 1 ? exchange.reset() : null}'      | is not available
          consume-attempt | log: '${${header.function}}'                           | is not available
          publish-send    | log: '${bodyAs(java.util.List).clear()}'               | is not available
          publish-send    | log: '${convertTo(${body},java.util.List).clear()}'    | is not available
          publish-send    | log: '${string:body.remove(0)}'                        | is not available
          publish-send    | log: '${listRemove(0)}'                                | is not available
          produce-pages   | log: '${variableAs(pages,java.util.List)}'             | is not available
          produce-pages   | log: '${distinct(${variable.pages})}'                  | is not available
          produce-pages   | log: '${variables}'                                    | is not available
          produce-pages   | to: {uri: 'micrometer:counter:a', variableReceive: run} | cannot have this name
          consume-attempt | setProperty: {name: CamelRouteStop, constant: true}    | cannot have this name
          consume-attempt | setHeader: {name: CamelMetricsName, constant: a}       | before the step `publish-send`
          consume-attempt | setHeaders: {headers: [{name: amount, constant: 1}]}   | before the step `publish-send`
          consume-attempt | step: {id: group}                                      | without `steps`
          apply-handle    | to: sql:COMMIT?noop=true                               | ends the message's transaction
          """)
  void anAddedStepThatCouldAffectOtherStepsIsRefusedWithItsLine(
      String before, String step, String problem) throws IOException {
    EditableRoute route = EditableRoute.named(before.split("-", 2)[0]).orElseThrow();
    String copy = CopyEdits.before(before, step, route.newCopy());

    assertThat(refusal(route, copy))
        .contains(".camel.yaml:%d: ".formatted(Finding.line(copy, copy.indexOf(step))), problem);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log: '${id} ${threadName} ${exception.message} ${env:POD_NAME} ${sys.user.name} ${camelContext.name}'",
        "log: '${date-with-timezone:now:UTC:HH:mm} ${date:exchangeCreated:HH} ${messageTimestamp}'",
        "log: '${header.type.toUpperCase()} ${header.type?.substring(0,2)} ${size()} ${headerAs(a,String)}'",
        "log: \"${header.type == null ? 'none' : header.type} ${${header.a} == 'b' ? 'c' : ${header.d}}\"",
        "setVariable: {name: a, constant: b}\n- filter: {variable: a, steps: [log: a]}",
        "setProperty: {name: a, constant: b}\n- setVariable: {name: c, exchangeProperty: a}",
        "to: micrometer:counter:orders-received"
      })
  void anAddedStepMayUseWhatOnlyReads(String step) throws IOException {
    String copy = CopyEdits.before("consume-attempt", step, EditableRoute.CONSUME.newCopy());

    assertThat(refusal(EditableRoute.CONSUME, copy)).isEmpty();
  }

  /** AddedExpressions accepts any function that it does not know to write. */
  @Test
  void camelHasNoFunctionThatNobodyHasReviewed() throws IOException {
    String catalog = SqlResources.read("META-INF/org/apache/camel/language/simple/simple.json");

    assertThat(new ObjectMapper().readTree(catalog).get("functions"))
        .as("Add each new function that writes or prints the body to AddedExpressions.DENIED")
        .hasSize(152);
  }

  @Test
  void everyRefusedStepIsReportedAtOnceWithWhatToWriteInstead() throws IOException {
    String steps =
        """
        wireTap: {uri: log:a}
        - unmarshal: {json: {}}
        - log: ${bean:a}
        - setVariable: {name: a, method: {ref: b}}
        - to: sql:COMMIT?noop=true\
        """;
    String copy = CopyEdits.before("apply-handle", steps, EditableRoute.APPLY.newCopy());
    Files.writeString(
        EditableRoute.APPLY.fileIn(dir), copy.replace("removeOnFailure: false", "eager: false"));
    Files.writeString(
        dir.resolve("handle.camel.yaml"), "- from: {uri: 'direct:handle', steps: [threads: {}]}");

    assertThatThrownBy(
            () -> Rules.guard(new ConsumerFolder(camel, dir), TopicCheck.NO_DATABASE, null))
        .hasMessageFindingMatch(
            String.join(
                ".*\n.*",
                "`threads`",
                "`apply-once` was changed.*Restore it",
                "`wireTap`.*Write `to`",
                "`unmarshal`.*Read an attribute",
                "bean:a.*Read a header",
                "`method`.*You can add",
                "`COMMIT`.*$"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          publish-send    | setHeader: {name: a, simple: '${body[customer_id]}'} | in query.sql, or with outbox_put
          publish-send    | setHeader: {name: a, simple: '${body[payload]}'}     | in query.sql, or with outbox_put
          publish-read    | setHeader: {name: a, simple: '${body[customer_id]}'} | in query.sql, or with outbox_put
          publish-send    | setHeader: {name: a, simple: '${variable.run[id]}'}  | always null
          publish-read    | setHeader: {name: a, simple: '${body[event_key]}'}   | in query.sql, or with outbox_put
          publish-send    | log: '${body[0][customer_id]}'                       | in query.sql, or with outbox_put
          produce-pages   | log: '${body[total]}'                                | in query.sql, or with outbox_put
          consume-attempt | log: '${body[total]}'                                | move the step into the handler
          consume-attempt | log: '${body.size}'                                  | ${body.length}
          apply-handle    | to: micrometer:summary:a?value=${body[total]}        | move the step into the handler
          apply-handle    | to: sql:SELECT :#${body[total]}?noop=true            | move the step into the handler
          """)
  void aStepThatCanNeverWorkIsRefusedUnlessItOnlyObserves(String before, String step, String advice)
      throws IOException {
    EditableRoute route = EditableRoute.named(before.split("-", 2)[0]).orElseThrow();
    Files.writeString(route.fileIn(dir), CopyEdits.before(before, step, route.newCopy()));

    RouteCopy copy = new RouteCopy(camel, route, dir);
    if (step.matches("(setHeader|to: sql).*")) {
      assertThatThrownBy(() -> Rules.guard(copy, TopicCheck.NO_DATABASE))
          .hasMessageContainingAll("can never work", advice);
    } else {
      assertThat(Rules.guard(copy, TopicCheck.NO_DATABASE))
          .singleElement()
          .asString()
          .contains("can never work", advice);
    }
  }

  @Test
  void anEditorMaySplitBigQuerysUriIntoTheOptionsOfCamelsCatalog() throws IOException {
    String copy = EditableRoute.PRODUCE.newCopy();
    String split =
        copy.replaceFirst(
            "( +)uri: google-bigquery-sql:(\\{\\{.*?}}):(.*)",
            "$1uri: google-bigquery-sql\n$1parameters: {projectId: '$2', queryString: '$3'}");

    assertThat(split).isNotEqualTo(copy);
    assertThat(refusal(EditableRoute.PRODUCE, split)).isEmpty();
    assertThat(refusal(EditableRoute.PRODUCE, split.replace("/query.sql", "/other.sql")))
        .contains("`produce-query` was changed");
  }

  @ParameterizedTest
  @EnumSource
  void aCommentMayNameTheNoteAndAFormatterMayQuoteAndWrapIt(EditableRoute route)
      throws IOException {
    DumperOptions quoted = new DumperOptions();
    quoted.setDefaultScalarStyle(DumperOptions.ScalarStyle.DOUBLE_QUOTED);
    quoted.setWidth(40);
    String copy = route.newCopy();

    assertThat(refusal(route, "# Keep the note twinbox-copy below.\n" + copy)).isEmpty();
    assertThat(refusal(route, new Yaml(quoted).dump(new Yaml().load(copy)))).isEmpty();
    assertThat(refusal(route, "# twinbox-copy\n" + route.original().text()))
        .contains("the note that lists the original steps is missing");
  }

  @ParameterizedTest
  @EnumSource
  void anEditorMayRewriteTheNotation(EditableRoute route) throws IOException {
    String copy =
        route
            .newCopy()
            .replaceAll("( +)uri: direct:(.*)", "$1parameters: {name: $2}\n$1uri: direct")
            .replaceAll("description: .*", "description: Ours");

    assertThat(
            refusal(route, "\uFEFF" + new Yaml().dump(new Yaml().load(copy)).replace("\n", "\r\n")))
        .isEmpty();
  }

  /** Projects have such files, so never update this one. */
  @Test
  void aCopyFromTheFirstVersionWithCopiesIsAccepted() throws IOException {
    assertThat(refusal(EditableRoute.PUBLISH, SqlResources.read("copies/publish.camel.yaml")))
        .isEmpty();
  }

  @Test
  void theStepIdsThatCopiesDependOnStillExist() {
    Map.of(
            EditableRoute.PRODUCE,
            "start-run if-started try query limit-events pages next-page unless-paused queue-events advance-watermark finally finish-run log",
            EditableRoute.PUBLISH,
            "poll-strategy if-any read claim-size send settle",
            EditableRoute.CONSUME,
            "attempt",
            EditableRoute.APPLY,
            "transaction once handle")
        .forEach((route, ids) ->
            assertThat(route.newCopy())
                .containsSubsequence(
                    Stream.of(ids.split(" "))
                        .map(id -> "id: %s-%s\n".formatted(route.id, id))
                        .toList()));
  }

  @Test
  void aCopyInAFolderThatDoesNotRunTheRouteIsRefused() throws IOException {
    for (EditableRoute route : EditableRoute.values()) {
      Files.writeString(route.fileIn(dir), route.newCopy());
    }

    assertThat(Rules.ofProject(Project.in(List.of(dir))))
        .extracting(Finding::problem)
        .containsExactly(
            "this folder does not run the route produce",
            "this folder does not run the route publish");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${header.region}",
        "${headers[Region]}",
        "header: {expression: region}",
        "sql:CALL book(:#region)",
        "- simple: resource:file:{{twinbox.topic-dir}}/request.json",
        "- simple: resource:file:{{twinbox.topic-dir}}/{{format}}.json",
        "- to: 'sql:file:{{twinbox.topic-dir}}/../shared statement?noop=true'"
      })
  void aHandlerCannotReadAnAddedAttribute(String use) throws IOException {
    Path topic = dir.getParent();
    Files.writeString(
        EditableRoute.PUBLISH.fileIn(topic),
        CopyEdits.before(
            "publish-send",
            "setHeader: {name: region, constant: eu}",
            EditableRoute.PUBLISH.newCopy()));
    Files.writeString(dir.resolve("request.json"), "${header.region}");
    Files.createDirectory(dir.resolve("old.sql"));
    Files.writeString(topic.resolve("shared statement"), "CALL book(:#region)");
    Files.writeString(dir.resolve("handle.camel.yaml"), "${body[region]} ${header.region_id}");
    assertThat(Rules.ofProject(Project.in(List.of(topic)))).isEmpty();

    Files.writeString(dir.resolve("handle.camel.yaml"), use);

    ConfigurableEnvironment served = TopicSettings.read(dir, Map.of("format", "request"));
    assertThat(Rules.ofProject(Project.inOneProcess(List.of(topic), List.of(served))))
        .singleElement()
        .asString()
        .contains("reads this attribute", ":#${body[region]}");
  }

  @Test
  void anAddedAttributeCannotBePartOfAMessageKey() throws IOException {
    Path topic = dir.getParent();
    Files.writeString(
        EditableRoute.PUBLISH.fileIn(topic),
        CopyEdits.before(
            "publish-send",
            "setHeader: {name: ref, simple: '${exchangeId}'}",
            EditableRoute.PUBLISH.newCopy()));
    assertThat(Rules.ofProject(Project.in(List.of(topic)))).isEmpty();

    Files.writeString(
        dir.resolve("topic.properties"), "topic.name=orders\ntwinbox.consume.key=attributes.ref");

    assertThat(Rules.ofProject(Project.in(List.of(topic))))
        .singleElement()
        .asString()
        .contains("warehouse has this attribute in its message key");
  }

  private String refusal(EditableRoute route, String copy) throws IOException {
    Files.writeString(route.fileIn(dir), copy);
    try {
      Rules.guard(new RouteCopy(camel, route, dir), TopicCheck.NO_DATABASE);
      return "";
    } catch (StartupException e) {
      return e.getMessage();
    }
  }
}
