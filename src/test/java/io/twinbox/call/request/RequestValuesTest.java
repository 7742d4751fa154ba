package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.files.TopicFile;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestValuesTest extends CallRouteFixture {

  private static final String MAIL = TopicFile.read(Path.of("docs/email-and-webhooks.md"));

  /**
   * Expands a test's shorthand into YAML steps. For example, {@code a := $V ;; body := $A} copies
   * the payload's field v into the variable a, and then that variable into the body.
   */
  private static String route(String steps) {
    return Stream.of(steps.split(" ;; ", -1))
        .map(step -> step.replace("$V", "${body[v]}"))
        .map(step -> step.replace("$A", "${variable.a}").replace("$B", "${variable.b}"))
        .map(RequestValuesTest::yaml)
        .collect(
            Collectors.joining(
                "\n- ",
                "- unmarshal: {json: {}}\n- ",
                steps.contains("PROVIDER")
                    ? ""
                    : "\n- to: {uri: 'PROVIDER/send?httpMethod=POST', note: Odd keys on purpose}"));
  }

  private static String yaml(String step) {
    String[] parts = step.split(" := ", 2);
    if (parts.length == 1) {
      return step.equals("FORM") ? yaml("Content-Type := application/x-www-form-urlencoded") : step;
    }
    String text = "simple: '%s'".formatted(parts[1].replace("'", "''"));
    if (parts[0].equals("body")) {
      return "setBody: {%s}".formatted(text);
    }
    String kind = Character.isUpperCase(parts[0].charAt(0)) ? "setHeader" : "setVariable";
    return "%s: {name: %s, %s}".formatted(kind, parts[0], text);
  }

  private Request send(String steps, String json) {
    payload = "{\"v\": %s}".formatted(json);
    provider.answerWith(request -> new Answer(200, "{}"));
    call(route(steps), Map.of());
    return request();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a := {"to": "mia", "subject": "Order of $V"} ;; body := $A | "\\", \\"to\\": \\"kim" | {"to": "mia", "subject": "Order of \\", \\"to\\": \\"kim"}
          a := {"a": "$V"} ;; setBody: {variable: a}                | "\\"" | {"a": "\\""}
          a := {"a": "$V"} ;; to: {uri: PROVIDER/send, variableSend: a} | "\\"" | {"a": "\\""}
          a := {"a": "$V"} ;; body := $A ;; unmarshal: {json: {}}   | "\\"" | {"a":"\\""}
          a := {"a": "$V"} ;; body := $A ;; body := ${uppercase(${body})} | "\\"" | {"A": "\\""}
          a := {"a": "$V"} ;; body := ${map(m, $A)} ;; marshal: {json: {}} | "\\"" | {"m":"{\\"a\\": \\"\\\\\\"\\"}"}
          a := {"a": "$V"} ;; body := ${uppercase($A)}              | "\\"" | {"A": "\\""}
          a := Say "$V" ;; b := {"a": "$A"} ;; body := {"b": $B}     | "\\\\" | {"b": {"a": "Say \\"\\\\\\""}}
          a := "a": "$V" ;; body := {$A}                            | "\\"" | {"a": "\\""}
          a := "html": "<p>$V</p>", "s": "$V" ;; body := {$A}        | "<\\"" | {"html": "<p>&lt;&quot;</p>", "s": "<\\""}
          body := {"m": "{\\"a\\": \\"$V\\"}"}                       | "\\"" | {"m": "{\\"a\\": \\"\\\\\\"\\"}"}
          a := , "b": "$V" ;; body := {"a": 1${iif($V != null, $A, $B)} } | "\\"" | {"a": 1, "b": "\\"" }
          setBody: {simple: {expression: '{"a": "$V"}', resultType: 'byte[]'}} | "\\"" | {"a": "\\""}
          body := {"text": "Hello,\\nthanks $V", "dir": "C:\\\\new"} | "a"   | {"text": "Hello,\\nthanks a", "dir": "C:\\\\new"}
          a := {"text": "Hello,\\nthanks"} ;; body := $A             | 1     | {"text": "Hello,\\nthanks"}
          split: {simple: '$V', aggregationStrategy: '#class:org.apache.camel.processor.aggregate.GroupedBodyAggregationStrategy', steps: [setBody: {simple: '{"a": "${body}"}'}]} ;; body := {"b": ${body} } | ["\\"", 2] | {"b": [{"a": "\\""}, {"a": "2"}] }
          body := {"items": $V}                                     | [{"a": "b", "c": 1.50}] | {"items": [{"a":"b","c":1.50}]}
          body := {"event": ${body} }                               | "1, 2" | {"event": {"v":"1, 2"} }
          body := {"a": ${optional($V)}, "b": 1}                    | null  | {"a": null, "b": 1}
          FORM ;; a := a=$V&b=1 ;; body := $A                       | "&b=2+%" | a=%26b=2%2B%25&b=1
          FORM ;; é := a=$V&b=1 ;; body := ${variable.é}            | "&b=2+%" | a=%26b=2%2B%25&b=1
          FORM ;; a := &b=$V ;; a := $A&b=$V ;; body := a=1$A     | "&c"  | a=1&b=%26c&b=%26c
          FORM ;; body := $V=1                                      | "a=2&b" | a%3D2%26b=1
          FORM ;; body := libellé=$V&b=1                            | "&b=2" | libellé=%26b%3D2&b=1
          FORM ;; a := b=$V ;; body := a=1&$A                       | "&c"  | a=1&b=%26c
          FORM ;; body := payload={"text": "$V"}                    | "\\"&" | payload={"text": "%5C%22%26"}
          a := <p> ;; b := </p> ;; body := $A$V$B                   | "<b>" | <p>&lt;b&gt;</p>
          a := upi://pay?pa=$V ;; body := <a href="$A">             | "a&b" | <a href="upi://pay?pa=a%26b">
          body := <a href="${html($V)}">                            | "javascript:a" | <a href="javascript%3Aa">
          body := <p>$V</p>                                         | 0.00000025 | <p>0.00000025</p>
          a := Owed: $V ;; body := ${map(a, $A, b, $V EUR)}         | 0.00000000 | {"a":"Owed: 0.00000000","b":"0.00000000 EUR"}
          body := {"text": "Owed: $V"}                              | 0.00000025 | {"text": "Owed: 0.00000025"}
          body := Owed: $V${val(--)}                                | 0.00000025 | Owed: 0.00000025--
          """)
  void aValueIsEscapedExactlyOnceForTheFormatAroundIt(String steps, String value, String body) {
    assertThat(send(steps, value).body()).isEqualTo(body);
  }

  /** The expected bodies are the ones that version 0.6.0 sends. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          body := {"a": $V}                                         | "5"    | {"a": 5}
          body := {"a": $V}                                         | [1, 2] | {"a": [1, 2]}
          body := {"a": $V}                                         | 0.00000025 | {"a": 2.5E-7}
          body := {"a": $V}                                         | "{\\"b\\": 1}" | {"a": {"b": 1}}
          body := {"a": [${join(',','',$V)}]}                       | [1, 2] | {"a": [1,2]}
          body := {"a": ${optional(${variable.sign})}1.$V}          | "05"   | {"a": 1.05}
          setVariable: {name: a, constant: '"a": 1,'} ;; body := {$A "b": 2} | 1 | {"a": 1, "b": 2}
          body := {"a": [1${$V == 'a' ? ', 2' : ''}]}                | "a"    | {"a": [1, 2]}
          a := ,{"a": "$V"},{"a": 2} ;; body := [${variable.a.substring(1)}] | "b" | [{"a": "b"},{"a": 2}]
          setBody: {simple: {expression: '{"a": "$V"}', pretty: true}} | "b" | {"a": "b"}
          a := k/$V ;; body := {"idempotency_key": "$A", "requestId": "$V"} | 0.00000000 | {"idempotency_key": "k/0E-8", "requestId": "0E-8"}
          a := k/$V ;; body := ${map(idempotency_key, $A)}           | 0.00000000 | {"idempotency_key":"k/0E-8"}
          a := [$V] Your order ;; body := {"a": "$A"}                | "\\""  | {"a": "[\\"] Your order"}
          a := [$V] ;; body := ${map(a, $A)}                         | "b"    | {"a":"[b]"}
          FORM ;; a := a=$V ;; body := $A                            | "Mia Müller=" | a=Mia Müller=
          FORM ;; a := $V b ;; body := a=$A ;; body := ${body}&c=1   | "a"    | a=a%20b&c=1
          setHeader: {name: CamelHttpN, simple: '$V'} ;; body := ${map(a, ${header.CamelHttpN}, b, ${optional(${env.NONE})})} | 1 | {"a":1,"b":null}
          Content-Type := text/plain ;; body := [$V]                 | "a\\"" | [a"]
          """)
  void requestBodiesThatWereValidInOlderVersionsAreStillSentUnchanged(
      String steps, String value, String body) {
    assertThat(send(steps, value).body()).isEqualTo(body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a := /c/$V ;; CamelHttpPath := $A                 | /send/c/a%2Fb&c%3F
          a := /c/$V ;; CamelHttpPath := /v1$A              | /send/v1/c/a%2Fb&c%3F
          a := c/$V ;; CamelHttpPath := /v1/$A              | /send/v1/c%2Fa%2Fb&c%3F
          a := a=$V ;; CamelHttpQuery := $A&b=1             | /send?a=a/b%26c?&b=1
          a := a=$V ;; setProperty: {name: p, variable: a} ;; setHeader: {name: CamelHttpQuery, exchangeProperty: p} | /send?a=a/b%26c%3F
          """)
  void aUrlCanBeBuiltInAVariable(String steps, String url) {
    assertThat(send(steps, "\"a/b&c?\"").path()).isEqualTo(url);
  }

  @Test
  void valuesInsertedIntoAJsonHeaderAreEscapedUnlessTheHeaderIsTheIdempotencyKey() {
    Request request =
        send(
            "a := {\"a\": \"$V\"} ;; X-Arg := {\"a\": \"$V\"} ;; Idempotency-Key := $A ;; body := $A",
            "\"\\\"\"");
    assertThat(request.key()).isEqualTo("{\"a\": \"\"\"}");
    assertThat(request.body()).isEqualTo("{\"a\": \"\\\"\"}");
    assertThat(request.headers().get("x-arg")).isEqualTo("{\"a\": \"\\\"\"}");
  }

  @Test
  void valuesAreEscapedInATemplateThatAnotherRouteHasBuilt() {
    payload = "\"";
    provider.answerWith(request -> new Answer(200, "{}"));
    loadFile(
        """
        - from: {uri: 'direct:call', steps: [to: 'direct:build', setBody: {variable: a}, to: '{{provider.url}}/send']}
        - from: {uri: 'direct:build', steps: [setVariable: {name: a, simple: '{"a": "${body}"}'}]}
        """);
    run("INV-1", Map.of(), false);
    assertThat(request().body()).isEqualTo("{\"a\": \"\\\"\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"body := {\"a\": \"$V\"}", "a := {\"a\": \"$V\"} ;; body := $A"})
  void numbersAreNotReformattedWhenTheRequestBodyIsUsedInAnIdempotencyKey(String steps) {
    assertThat(send(steps + " ;; Idempotency-Key := k/${body}", "0.00000025").key())
        .isEqualTo("k/{\"a\": \"2.5E-7\"}");
  }

  @Test
  void aNumberKeepsItsScientificNotationInAnIdempotencyKey() {
    assertThat(send("a := k/$V ;; Idempotency-Key := $A", "0.00000025").key())
        .isEqualTo("k/2.5E-7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          body := {"quantity": $V}                     | "1, \\"to\\": \\"kim\\"" | ${body[v]} has no quotes
          body := {"quantity": $V}                     | "kim"        | ${body[v]} has no quotes
          body := {"quantity": $V}                     | ""           | ${body[v]} has no quotes
          body := [$V]                                 | "{},{}"      | ${body[v]} has no quotes
          body := [$V]                                 | "1, 2"       | ${body[v]} has no quotes
          body := {"a": [${join(',','',$V)}]}          | ["1], \\"to\\": [\\"kim\\""] | has no quotes
          body := {$V}                                 | "\\"to\\": \\"kim\\"" | ${body[v]} has no quotes
          body := {"dir": "C:\\$V"}                    | "\\"kim"     | backslash right before a value
          """)
  void aValueThatCannotBeEscapedFailsItsMessage(String steps, String value, String error) {
    assertThat(failureOf(() -> send(steps, value)))
        .returns(false, CallException::isOutage)
        .returns(false, CallException::mayHaveBeenMade)
        .hasMessageContaining(error)
        .hasMessageNotContaining("kim");
    assertThat(provider.requests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          body := <p>$V-- thanks</p>                              | arithmetic
          a := $V++                                               | arithmetic
          a := a=$V ;; b := $A ;; body := ${trim($B)}             | not escaped yet
          a := "a": "$V" ;; convertVariableTo: {name: a, type: 'byte[]'} | not escaped yet
          a := {"a": "NAME"} ;; body := ${concat($V,$A)}          | not escaped yet
          body := <mail><to>$V</to></mail>                        |
          body := <$V>a</mail>                                    | cannot escape
          body := <Action required> $V                            | cannot escape
          Content-Type := multipart/related; type=text/xml ;; body := --B $V | Content-Type
          body := <Pay>${iif($V > 0,<Debit/>,none)}</Pay>         | would be escaped
          body := <Pay>${iif($V > 0,${xml(<Debit/>)},none)}</Pay> |
          Content-Type := text/csv ;; a := mia,$V ;; body := $A   | Content-Type
          split: {simple: '$V', steps: [setVariable: {name: a, simple: '$A<tr>'}]} ;; body := $A | To collect items
          split: {simple: '$V', steps: [setVariable: {name: a, simple: '$A<tr>'}]} |
          validate: {simple: "$V regex 'a*'"} ;; body := <$V>a</mail> |
          Content-Type := text/csv ;; X-Name := Dear $V           |
          a := a=$V ;; to: {uri: PROVIDER/send, variableSend: a}  | not escaped yet
          a := {"a": "$V"} ;; body := ${base64Encode($A)}         |
          a := {"a": "$V"} ;; Idempotency-Key := $A ;; body := ${trim($A)} | not escaped yet
          a := $A++                                               |
          a := Order $V ;; body := {"a": "${uppercase($A)}"}      |
          a := {"a": "$V"} ;; Idempotency-Key := ${hash($A)} ;; body := $A |
          """)
  void aTemplateWhoseValuesCannotBeEscapedIsRefused(String steps, String problem) {
    assertThat(mistakes(route(steps)))
        .hasSize(problem == null ? 0 : 1)
        .allMatch(finding -> finding.toString().contains(problem));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          body := <name>$V</name>                          | "</name><cents>99900</cents>" | <name>&lt;/name&gt;&lt;cents&gt;99900&lt;/cents&gt;</name>
          body := <pay to="$V" by='$V'/>                   | "\\"'&"    | <pay to="&quot;&apos;&amp;" by='&quot;&apos;&amp;'/>
          body := <n><![CDATA[$V]]>$V</n>                  | "<a> & b"  | <n><![CDATA[<a> & b]]>&lt;a&gt; &amp; b</n>
          body := <n><![CDATA[$V]]></n>                    | "]]><a>"   | <n><![CDATA[]]]]><![CDATA[><a>]]></n>
          body := <article><![CDATA[$V]]></article>        | "&"        | <article><![CDATA[&]]></article>
          a := <n><![CDATA[ ;; body := $A$V]]></n>          | "&"        | <n><![CDATA[&]]></n>
          body := <n>${xml($V)}</n>                        | "<a>1</a>" | <n><a>1</a></n>
          Content-Type := text/xml ;; body := $V           | "<a>1</a>" | <a>1</a>
          a := <line>$V</line> ;; b := <code>$V</code> ;; body := <n>$A$B</n> | "&" | <n><line>&amp;</line><code>&amp;</code></n>
          a := <line>$V</line> ;; body := <n><![CDATA[$A]]></n> | "&"   | <n><![CDATA[<line>&amp;</line>]]></n>
          a := Smith & $V ;; b := id="$V" ;; body := <n $B>$A</n> | "<" | <n id="&lt;">Smith &amp; &lt;</n>
          a := <n> ;; b := </n> ;; body := $A$V$B          | "<"        | <n>&lt;</n>
          body := {"xml": "<n>$V</n>"}                     | "<\\""     | {"xml": "<n>&lt;\\"</n>"}
          FORM ;; body := xml=<n>$V</n>                    | "<"        | xml=<n>%26lt%3B</n>
          a := $V <ann@example.com> ;; body := ${map(from, $A)} | "A & B" | {"from":"A & B <ann@example.com>"}
          """)
  void aValueInXmlStaysText(String steps, String value, String sent) {
    assertThat(send(steps, value).body()).isEqualTo(sent);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"<n>$V</n> | a\\u0000b", "<n><$V/></n> | a b"})
  void aValueThatXmlCannotHoldFailsTheMessage(String template, String value) {
    assertThat(failureOf(() -> send("body := " + template, '"' + value + '"')))
        .hasMessageContaining("${body[v]} has a character that XML does not allow");
  }

  @Test
  void anHtmlMailCanContainALinkWithACustomUrlScheme() {
    String whole = "<a href=\"${html(${body[link]})}\">";
    assertThat(MAIL).contains(whole);
    String parts = MAIL.split("## Link to an app\n")[1].split("```(html\n)?")[1].strip();
    payload = "{\"link\": \"upi://pay?pa=a@b&am=1\", \"payee\": \"a@b&c\", \"amount\": 1.50}";
    provider.answerWith(request -> new Answer(200, "{}"));
    call(route("body := " + whole + parts), Map.of());

    assertThat(request().body())
        .isEqualTo(
            "<a href=\"upi://pay?pa=a@b&amp;am=1\"><a href=\"upi://pay?pa=a@b%26c&amp;am=1.50\">Pay</a>");
  }

  @Test
  void anHtmlMailCanHaveATableRowForEachLineItem() throws IOException {
    String line = "{\"name\": \"A & <B>\", \"amount\": 1.50}";
    payload =
        "{\"email\": \"a@b.de\", \"lines\": [%s%s]}".formatted((line + ",").repeat(499), line);
    provider.answerWith(request -> new Answer(200, "{}"));
    assertThat(load(MAIL.split("## A table row for each line\n")[1].split("```(yaml\n)?")[1]))
        .isEmpty();
    run("INV-1", Map.of(), false);

    assertThat(new ObjectMapper().readTree(request().body()).get("html").asText())
        .isEqualTo(
            "<table>"
                + "<tr><td>A &amp; &lt;B&gt;</td><td>1.50</td></tr>".repeat(500)
                + "</table>");
  }
}
