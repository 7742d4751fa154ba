package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.Causes;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends texts with the signs of Camel, Spring, SQL and JSON through handlers and calls. */
class TextStaysTextTest extends CallRouteFixture {

  private static final long SEED = Long.getLong("seed", 1);
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final List<String> SIGNS =
      List.of(
          """
          {{provider.key}} {{env:PATH}} {{?absent}} {{absent:x}} {{first_name}} \\{{a\\}} {{ }} @@[ \
          ${properties:provider.key} $simple{properties:provider.key} ${body} ${provider.key} ${ #{1+1} \
          #1001 #dataSource #bean:dataSource #type:javax.sql.DataSource #class:java.util.Date \
          global:a route:b ref:dataSource resource:classpath:application.properties RAW(a) \
          :#text :?text ' " \\ \\n ; -- /* $1 $$ % %41 & + ? ?: ~> , ( ) [ ] { } null ü 株\
          """
              .split(" "));

  /** Steps that put the text into the variable `out`, from the body's field or the attribute. */
  static final List<String> WAYS =
      Stream.concat(
              Stream.of(
                      "${body[text]}",
                      "${body[text].trim()}",
                      "${body.get('text').toString()}",
                      "${header.text}",
                      "${header.text.trim()}",
                      "${headers[text].strip()}",
                      "${variable.text.trim()}",
                      "${variable.text?.substring(0)}",
                      "${exchangeProperty.text.trim()}",
                      "${variable.fields[text].trim()}",
                      "${variable.fields[same][${exchangeProperty.key}]}",
                      "${body[same][${exchangeProperty.key}]}",
                      "${variable.none.concat(${body[key]}).replace('key', '')}",
                      "${bean:type:java.util.Objects?method=toString(${body[key]}).replace('key', '')}",
                      "${trim(${body[text]})}",
                      "${concat(${variable.none},${body[text]})}",
                      "${replace(absent-word,b,${body[text]})}",
                      "${substringAfter(key${body[text]},key)}",
                      "${val(${body[text]})}",
                      "${body[text]} ?: 'none'",
                      "${body[text]} ~> ${body.trim()}",
                      "${iif(${header.text.trim()} == ${body[text]},${body[text]},differs)}",
                      "${header.text != null ? body[text] : 'none'}",
                      "${list(${body[text]})} ~> ${body[0]}",
                      "${map(a, ${body[text]})} ~> ${body[a]}",
                      "${optional(${body[text]})}")
                  .map("- setVariable: {name: out, simple: \"%s\"}"::formatted),
              Stream.of(
                  """
                  - setBody: {simple: "${body[text]}"}
                  - setVariable: {name: out, simple: "${body.trim()}"}
                  - setVariable: {name: out, simple: "${bodyAs(String).trim()}"}
                  """,
                  """
                  - split:
                      simple: ${list(${body[text]})}
                      steps: [validate: {simple: "${body.trim()} == ${variable.text}"}]
                  - setVariable: {name: out, variable: text}
                  """,
                  """
                  - validate: {simple: "${concat(${variable.none},'${body[text]}')} == ${body[text]}"}
                  - validate: {simple: "${header.text} == '${body[text]}'"}
                  - log: {message: "${header.text.trim()}", loggingLevel: TRACE}
                  - to: language:simple:${header.text.trim()}
                  - setVariable: {name: out, simple: "${body}"}
                  """))
          .toList();

  private static final String PREPARE =
      """
      - setVariable: {name: fields, simple: "${body}"}
      - setVariable: {name: text, simple: "${body[text]}"}
      - setVariable: {name: none, simple: "${empty(string)}"}
      - setProperty: {name: text, simple: "${body[text]}"}
      - setProperty: {name: key, simple: "${body[key]}"}
      """;

  private static final String PARSE = "- unmarshal: {json: {}}\n";

  /** Steps that fill the body from the payload, from a lookup and from a response. */
  private static final List<String> SOURCES =
      List.of(
          PARSE,
          "- to: sql:SELECT 1?outputType=SelectOne\n",
          "- to: PROVIDER/customer?httpMethod=GET\n" + PARSE);

  private Handlers handlers;
  private Path handlerDir;

  @BeforeAll
  void startHandlers(@TempDir Path dir) {
    handlerDir = dir;
    settings.setProperty("price.gold", "30");
    handlers = new Handlers(settings, TwinboxTest.dataSource(TwinboxTest.createDatabase()));
  }

  @AfterAll
  void stopHandlers() {
    handlers.close();
  }

  private static List<String> randomTexts(Random random, int count) {
    List<String> texts = new ArrayList<>(List.of("{{provider.key}}", "#1001", "a:b"));
    while (texts.size() < count) {
      texts.add(
          IntStream.rangeClosed(0, random.nextInt(4))
              .mapToObj(i -> SIGNS.get(random.nextInt(SIGNS.size())))
              .collect(Collectors.joining(random.nextBoolean() ? " " : "")));
    }
    return texts;
  }

  /** The field `key` has letters at both ends, as Camel removes the quotes around an argument. */
  private static String payloadWith(String text) {
    String key = "key" + text + "key";
    return JSON.valueToTree(Map.of("text", text, "key", key, "same", Map.of(key, text))).toString();
  }

  private static String expected(String way, String text) {
    return way.contains("replace('key'") ? text.replace("key", "") : text;
  }

  /** Returns the handler's final body, or else its error. */
  private String handle(String text) {
    Exchange result = handlers.run(payloadWith(text).getBytes(UTF_8), Map.of("text", text));
    return result.isFailed()
        ? Causes.describe(result.getException())
        : result.getMessage().getBody(String.class);
  }

  @ParameterizedTest
  @FieldSource("WAYS")
  void aHandlerStoresATextAsItWasWritten(String way) {
    handlers.load(
        handlerDir,
        PARSE
            + PREPARE
            + way
            + "\n- to: sql:SELECT CAST(:#${variable.out.toString()} AS text)?outputType=SelectOne");

    for (String text : randomTexts(new Random(SEED + way.hashCode()), 20)) {
      assertThat(handle(text)).as("-Dseed=%d", SEED).isEqualTo(expected(way, text));
    }
  }

  @ParameterizedTest
  @FieldSource("WAYS")
  void aCallSendsATextAsItWasWritten(String way) throws IOException {
    provider.answerWith(request -> new LocalProvider.Answer(200, payload));
    Random random = new Random(SEED + way.hashCode());
    load(
        SOURCES.get(random.nextInt(SOURCES.size()))
            + PREPARE
            + way
            + """

            - setHeader: {name: CamelHttpQuery, simple: "q=${variable.out}"}
            - setBody: {simple: '{"text": "${variable.out}"}'}
            - to: PROVIDER/charges?httpMethod=POST
            """);

    for (String text : randomTexts(random, 10)) {
      payload = payloadWith(text);
      rows = "[" + payload + "]";
      run("INV-1", Map.of("text", text), false);

      LocalProvider.Request sent = provider.requests().getLast();
      assertThat(
              List.of(
                  JSON.readTree(sent.body()).get("text").asText(),
                  URLDecoder.decode(sent.path().split("\\?q=", 2)[1], UTF_8)))
          .as("-Dseed=%d", SEED)
          .containsOnly(expected(way, text));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ${variable.none.concat(${body[text]})} | 'a' | a
          ${variable.none.concat(${body[text]})} | "a" | a
          ${bean:type:java.util.Objects?method=isNull(${body[text]})} | null | true
          ${map(a, 1)} ~> ${body[${variable.text}]} | ` 'a' ` | 1
          """)
  void camelRemovesTheQuotesAroundAnArgumentOrAKeyAndReadsTheArgumentNullAsNull(
      String expression, String text, String result) {
    handlers.load(
        handlerDir, PARSE + PREPARE + "- setBody: {simple: \"%s\"}".formatted(expression));

    assertThat(handle(text)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${properties:price.${body[text]}:none}   | x:1
          ${properties:price.${body[text]}}        | gold}}{{provider.key
          $simple{properties:price.${header.text}} | x:{{provider.key}}
          ${load(x:file:DIR/prices/${body[text]})} | ../secret
          """)
  void aTextCanBeAPartOfTheNameOfASettingOrAFileButCannotLeaveThatName(
      String expression, String escaping) throws IOException {
    Files.writeString(Files.createDirectories(handlerDir.resolve("prices")).resolve("gold"), "30");
    Files.writeString(handlerDir.resolve("secret"), "sk_test");
    handlers.load(
        handlerDir,
        PARSE + "- setBody: {simple: '%s'}".formatted(expression.replace("DIR", "" + handlerDir)));

    assertThat(handle("gold")).isEqualTo("30");
    assertThat(handle(escaping)).doesNotContain("sk_test").isNotEqualTo("1");
    for (String text : randomTexts(new Random(SEED), 20)) {
      assertThat(handle("x:" + text)).as("-Dseed=%d", SEED).doesNotContain("sk_test");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          setBody: {simple: "${properties:${body[text]}}"}
          setBody: {simple: "${env:${variable.text}}"}
          setBody: {simple: "${ref:${header.a}.${header.b}}"}
          setBody: {simple: "resource:file:${body[text]}"}
          setBody: {ref: "${body[text]}"}
          setBody: {simple: {expression: "Dear ${body[text]}", nested: true}}
          setBody: {xpath: "function:simple(/name)"}
          setHeader: {name: CamelLanguageScript, variable: text}
          setHeader: {name: CamelSqlQuery, simple: "SELECT '${body[text]}'"}
          setBody: {simple: "${${concat(${body[a]},'${body[text]}')} == 'a' ? 'b' : 'c'}"}
          to: "sql:SELECT :#${properties:${body[text]}}"
          """)
  void aStepThatTakesATemplateOrAWholeNameFromTheMessageIsRefused(String step) {
    assertThatThrownBy(() -> handlers.load(handlerDir, PREPARE + "- " + step))
        .hasMessageContaining("handle.camel.yaml:")
        .hasMessageContaining("whoever writes a text in the message");
  }

  @ParameterizedTest
  @ValueSource(strings = {"19%", "1..10", "other?", "a b", "eu/de"})
  void aTextWithPunctuationFindsItsSettingInsteadOfTheDefault(String text) {
    settings.setProperty("vat." + text, "19");
    handlers.load(handlerDir, PARSE + "- setBody: {simple: '${properties:vat.${body[text]}:0}'}");

    assertThat(handle(text)).isEqualTo("19");
  }

  @ParameterizedTest
  @ValueSource(strings = {"constant: price.gold", "simple: 'price.${header.text}'"})
  void aRouteCanChooseASettingWithAVariableThatHoldsItsOwnText(String value) {
    handlers.load(
        handlerDir,
        "- setVariable: {name: plan, %s}\n- setBody: {simple: '${properties:${variable.plan}}'}"
            .formatted(value));

    assertThat(handle("gold")).isEqualTo("30");
  }
}
