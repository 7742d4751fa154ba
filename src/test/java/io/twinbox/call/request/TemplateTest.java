package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.local.provider.LocalStripe;
import io.twinbox.testing.Checks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that inline and file templates both escape the values inserted into them. */
class TemplateTest extends CallRouteFixture {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FORM =
      "{setHeader: {name: Content-Type, constant: application/x-www-form-urlencoded}}";
  private static final String NAME = "Müller & Söhne <\"Einkauf\">\\";
  private static final String ESCAPED = "Müller &amp; Söhne &lt;&quot;Einkauf&quot;&gt;\\";

  private Request send(String steps, String template, String value) throws IOException {
    payload = JSON.writeValueAsString(Map.of("v", value));
    Path file = Files.writeString(topicDir.resolve("template"), "\uFEFF" + template + "\n");
    Request inline = send(steps.replace("TEXT", JSON.writeValueAsString(template)));
    assertThat(send(steps.replace("TEXT", "'resource:file:" + file + "'"))).isEqualTo(inline);
    return inline;
  }

  private Request send(String steps) {
    provider.reset();
    provider.answerWith(request -> new Answer(200, "{}"));
    call("[{unmarshal: {json: {}}}, " + steps + ", {to: 'PROVIDER/send'}]", Map.of());
    return request();
  }

  private static String field(Request request, String name) throws IOException {
    return JSON.readTree(request.body()).path(name).asText();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {setBody: {simple: TEXT}}                            | {"item": "${body[v]}"} | {"item": "24\\" & ä"}
          {transform: {simple: TEXT}}                          | {"für": "{{provider.path}}", "item": "${body[v]}" } | {"für": "v2/shop", "item": "24\\" & ä" }
          {setBody: {constant: TEXT}}                          | für {{provider.path}} ${body} | für v2/shop ${body}
          {setBody: {simple: TEXT}}                            | ${map(a, ${list(${body[v]}, b)})} | {"a":["24\\" & ä","b"]}
          FORM, {setBody: {simple: TEXT}}                      | item=${body[v]}&n=1 | item=24%22%20%26%20%C3%A4&n=1
          {setVariable: {name: a, simple: TEXT}}, SEND         | {{provider.path}} ${body[v]} | v2/shop 24" & ä
          {setVariables: {variables: [{name: a, simple: TEXT}]}}, SEND | {{provider.path}} ${body[v]} | v2/shop 24" & ä
          {doTry: {steps: [{throwException: {exceptionType: java.lang.Exception, message: TEXT}}], doCatch: [{exception: [java.lang.Exception], steps: [{setBody: {simple: '${exception.message}'}}]}]}} | {{provider.path}} ${body[v]} | v2/shop 24" & ä
          {choice: {when: [{simple: TEXT, steps: [{setBody: {constant: matched}}]}]}} | ${body[v]} != '{{provider.path}}' && 'v2/shop' == '{{provider.path}}' | matched
          {filter: {simple: TEXT, steps: [{setBody: {constant: matched}}]}}           | 'v2/shop' == '{{provider.path}}' | matched
          """)
  void aTemplateFileGivesTheSameRequestAsAnInlineTemplate(
      String steps, String template, String body) throws IOException {
    String all = steps.replace("FORM", FORM).replace("SEND", "{setBody: {variable: a}}");
    assertThat(send(all, template, "24\" & ä").body()).isEqualTo(body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${env.UNSET_NICK} ?: ${body[v]}                        | &lt;b&gt;
          ${env.UNSET_NICK} ?: ${sys.unset.nick} ?: ${body[v]}   | &lt;b&gt;
          ${env.UNSET_NICK} ?: ${properties:unset.nick:<i>}      | <i>
          ${properties:unset.nick:<i>} ?: ${body[v]}             | <i>
          """)
  void aDefaultFromTheMessageIsEscapedAlthoughTheSettingBeforeItIsNot(
      String expression, String sent) {
    payload = "{\"v\": \"<b>\"}";

    Request request = send("{setBody: {simple: '<p>Hello %s </p>'}}".formatted(expression));

    assertThat(request.body()).isEqualTo("<p>Hello %s </p>".formatted(sent));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{setHeader: {name: CamelHttpPath, simple: TEXT}}",
        "{setHeaders: {headers: [{name: CamelHttpPath, simple: TEXT}]}}"
      })
  void valuesInAUrlPathFromATemplateFileAreEncoded(String step) throws IOException {
    assertThat(send(step, "/a/${body[v]}", "2026/17").path()).isEqualTo("/send/a/2026%2F17");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'language:simple:resource:file:FILE'",
        "'language:simple:file:FILE?contentCache=false'",
        "{uri: language, parameters: {languageName: simple, resourceUri: 'file:FILE'}}",
        "'language:simple:{\"item\":\"${body[v]}\"}'"
      })
  void aTemplateFileIsReadWhenItsRouteLoadsAndEscapesInsertedValues(String uri) throws IOException {
    Path file = topicDir.resolve("request.json");
    payload = "{\"v\": \"24\\\" ä\"}";
    for (String name : new String[] {"old", "item"}) {
      Files.writeString(file, "{\"" + name + "\": \"${body[v]}\"}");
      load(
          "- unmarshal: {json: {}}\n- to: " + uri.replace("FILE", file.toString()) + "\n" + CHARGE);
    }
    Files.delete(file);
    run("INV-1", Map.of(), false);

    assertThat(field(request(), "item")).isEqualTo("24\" ä");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          <p>Dear VALUE</p>                    | A & <B> &amp; ${body} | A &amp; &lt;B&gt; &amp;amp; ${body}
          Dear VALUE,<br>                      | <b>                   | &lt;b&gt;
          <!DOCTYPE html><title>VALUE</title>  | </title>              | &lt;/title&gt;
          <?xml version="1.0"?><HTML>VALUE     | <b>                   | &lt;b&gt;
          <style>p{a:b}</style>It's VALUE      | a <b>                 | a &lt;b&gt;
          <style>@media print{p{a:b}}</style>VALUE | <b>               | &lt;b&gt;
          <img alt="a > VALUE">                | " onload="x           | &quot; onload=&quot;x
          <img alt='VALUE'>                    | ' onload='x           | &#39; onload=&#39;x
          <img alt=VALUE>                      | a onload=x            | a&#32;onload=x
          <a href="https://x/VALUE">           | C-1/2026 "ä"          | C-1%2F2026%20%22%C3%A4%22
          <a title="a>" HREF = 'https://x?a=VALUE'> | a&b=c#d          | a%26b%3Dc%23d
          <a href="mailto:VALUE">              | a@b.de?bcc=c          | a@b.de%3Fbcc%3Dc
          <a href="VALUE">                     | https://x/a?b=1&c="   | https://x/a?b=1&amp;c=&quot;
          <a href=" VALUE">                    | JavaScript:go(1)//    | JavaScript%3Ago%281%29%2F%2F
          <a href="https://x" title="VALUE">   | a/b c                 | a/b c
          <a href="https://x">VALUE</a>        | a/b c                 | a/b c
          Dear VALUE <b@example.com>           | A & <B>               | A & <B>
          """)
  void valuesAreEscapedInHtmlButNotInPlainText(String text, String value, String sent)
      throws IOException {
    assertThat(send("{setBody: {simple: TEXT}}", text.replace("VALUE", "${body[v]}"), value).body())
        .isEqualTo(text.replace("VALUE", sent));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          KEEP, {setBody: {simple: '${map(name, ${body[v]}, html, ${variable.a})}'}}       | <p title="VALUE">VALUE</p>
          KEEP, {setBody: {simple: '{"name": "${body[v]}", "html": "${variable.a}"}'}}     | <p title="VALUE">VALUE</p>
          KEEP, {setBody: {simple: '{"name": "${body[v]}", "html": "<p title=\\"${body[v]}\\">${variable.a}"}'}} | VALUE</p>
          KEEP, {setVariable: {name: b, simple: '<p title="${body[v]}">${variable.a}'}}, {setBody: {simple: '${map(name, ${body[v]}, html, ${variable.b})}'}} | VALUE</p>
          {setBody: {simple: TEXT}} | {"html": "<p title=\\"VALUE\\">VALUE</p>", "name": "VALUE"}
          {setBody: {simple: TEXT}} | ${map(name, VALUE, html, '<p title="VALUE">VALUE</p>')}
          FORM, {setBody: {simple: TEXT}} | name=VALUE&html=<p title="VALUE">VALUE</p>
          FORM, KEEP, {setBody: {simple: 'name=${body[v]}&html=${variable.a}'}}            | <p title="VALUE">VALUE</p>
          FORM, KEEP, {setBody: {simple: '${map(name, ${body[v]}, html, ${variable.a})}'}} | <p title="VALUE">VALUE</p>
          """)
  void aValueInHtmlIsNotDoubleEscapedWhenTheHtmlIsSentInJsonOrAForm(String steps, String template)
      throws IOException {
    Request request =
        send(
            steps.replace("FORM", FORM).replace("KEEP", "{setVariable: {name: a, simple: TEXT}}"),
            template.replace("VALUE", "${body[v]}"),
            NAME);

    Map<?, ?> fields =
        steps.startsWith("FORM")
            ? LocalStripe.form(request)
            : JSON.readValue(request.body(), Map.class);
    assertThat(fields)
        .isEqualTo(Map.of("name", NAME, "html", "<p title=\"%s\">%1$s</p>".formatted(ESCAPED)));
  }

  @Test
  void aTemplateValueIsHtmlEscapedUnlessItIsWrappedInTheHtmlFunction() throws IOException {
    String template = "<div>${html(${body[v]})} ${body[v]}</div>";
    assertThat(send("{setBody: {simple: TEXT}}", template, "<b>a, b</b>").body())
        .isEqualTo("<div><b>a, b</b> &lt;b&gt;a, b&lt;/b&gt;</div>");
  }

  @Test
  void aSettingIsResolvedInATemplateWhoseCssContainsDoubleBraces() throws IOException {
    String template = "<style>@media print{p{a:b}}</style>${properties:provider.path}";
    assertThat(send("{setBody: {simple: TEXT}}", template, "").body())
        .isEqualTo("<style>@media print{p{a:b}}</style>v2/shop");
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "constant"})
  void escapedPlaceholdersOfAnotherLanguageStayUnchangedInATemplateFile(String language)
      throws IOException {
    String text = "{\"a\": {\"b\": \"{{#if x}}{{ name }}{{/if}} {{{raw}}}\"}}";
    Path file =
        Files.writeString(topicDir.resolve("template"), text.replaceAll("\\{\\{|}}", "\\\\$0"));
    assertThat(send("{setBody: {%s: 'resource:file:%s'}}".formatted(language, file)).body())
        .isEqualTo(text);
  }

  @Test
  void aPlaceholderEscapedWithBackslashesIsSentLiterally() throws IOException {
    assertThat(send("{setBody: {simple: TEXT}}", "<p>${body[v]} \\{{name\\}}</p>", "a").body())
        .isEqualTo("<p>a {{name}}</p>");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          setBody: {simple: 'FILE'}       | <p>;${bodi[name]}</p>  | mail.html:2: Unknown function: bodi[name]
          log: 'FILE'                     | <p>;${body[name}</p>   | mail.html:1: a square bracket is missing
          setBody: {constant: 'FILE'}     | <p>;Müller</p>         | mail.html:2: this line is not UTF-8
          setBody: {simple: 'FILE'}       | <p>{{missing}}</p>     | mail.html:1: {{missing}} is not a setting
          setBody: {simple: 'FILE'}       | Dear ${body[name]}     | mail.html:1: the first tag is not one of HTML's
          to: 'language:simple:FILE.bak'  | <p>                    | mail.html.bak does not exist
          setBody: {simple: 'FILE${body}'} | <p>                   | handle.camel.yaml:3: the message chooses this file
          """)
  void checkReportsMistakesInATemplateFile(
      String step, String text, String mistake, @TempDir Path folder)
      throws IOException, SQLException {
    Path file = Files.writeString(folder.resolve("mail.html"), text.replace(';', '\n'), ISO_8859_1);
    Files.writeString(
        folder.resolve("topic.properties"), "topic.name=orders\nsubscription.name=abc");
    Files.writeString(
        folder.resolve("handle.camel.yaml"),
        "- from:\n    uri: direct:handle\n    steps:\n      - "
            + step.replace("FILE", "resource:file:{{twinbox.topic-dir}}/" + file.getFileName()));

    List<String> found = new ArrayList<>();
    Checks.ofFiles(folder, null, warning -> found.add("warning: " + warning))
        .forEach(finding -> found.add(finding.toString()));
    assertThat(found)
        .extracting(line -> line.replace(folder + "/", ""))
        .singleElement()
        .asString()
        .contains(mistake)
        .doesNotStartWith("warning");
  }
}
