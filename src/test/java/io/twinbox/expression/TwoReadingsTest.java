package io.twinbox.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Causes;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Path;
import java.util.Map;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

/**
 * Tests that an expression fails where it could be meant in two ways that have different results.
 */
class TwoReadingsTest {
  @AutoClose
  private static final Handlers HANDLERS =
      new Handlers(new MockEnvironment(), TwinboxTest.dataSource(TwinboxTest.createDatabase()));

  private static final Map<String, Object> PAYLOAD =
      Map.of(
          "rate",
          0,
          "std",
          19,
          "paid",
          false,
          "plan",
          "7",
          "sum",
          "1.10",
          "answer",
          "yes",
          "at",
          "2026-01-01T11:00:00+02:00");

  private static final String XML =
      "<doc xmlns:b='urn:new'><b:entry>5</b:entry><empty a='1' b='2'/></doc>";

  @TempDir Path dir;

  private String result(Object body, String steps) {
    HANDLERS.load(dir, steps.replace(" THEN ", "\n- ").replaceFirst("^", "- "));
    Exchange result = HANDLERS.run(body, Map.of());
    return result.isFailed()
        ? Causes.describe(result.getException())
        : "=" + result.getMessage().getBody(String.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          ${body[rate]} ?: 19                       ; To keep it, write ${iif(${body[rate]} != null,${body[rate]},19)}
          ${body[rate]} ?: ${body[std]}             ; would replace 0
          ${body[paid]} ?: true                     ; would replace false
          ${iif(${body[rate]} != null,${body[rate]},19)}                        ; =0
          ${iif(${body[rate]} != null && ${body[rate]} != 0,${body[rate]},19)}  ; =19
          ${body[rate]} ?: 0.0                      ; =0.0
          ${body[paid]} ?: false                    ; =false
          ${body[none]} ?: 19                       ; =19
          ${long:body[none]} ?: 19                  ; =19
          ${body[std]} ?: 7                         ; =19
          ${iif(${body[plan]} == '007',a,b)}        ; put a sign before both
          ${iif(${body[sum]} != '1.1',a,b)}         ; put a sign before both
          ${iif(${body[plan]} =~ '007',a,b)}        ; put a sign before both
          ${iif('#${body[plan]}' == '#007',a,b)}    ; =b
          ${iif('#${body[plan]}' == '#7',a,b)}      ; =a
          ${iif(${body[plan]} == 007,a,b)}          ; =a
          ${iif(${body[plan]} == '7',a,b)}          ; =a
          ${iif(${body[plan]} < '10',a,b)}          ; =a
          ${iif(${body[answer]} == false,a,b)}      ; text in quotes
          ${iif(${body[answer]} > 100,a,b)}         ; is no number
          ${iif(${body[at]} > '2026-01-01T10:00:00Z',a,b)}                      ; two times
          ${iif(${body[at]} > '2026-01-01T08:00:00Z',a,b)}                      ; =a
          ${body[none]} ?: ${body[rate]} ?: 3       ; write ${iif(${body[rate]} != null,${body[rate]},3)}
          ${iif(${long:header.none} == 0,a,b)}      ; could be meant to count as
          ${iif(${long:header.none} > 0,a,b)}       ; =b
          """)
  void aDefaultOrAComparisonFailsOnlyIfItsReadingsDiffer(String expression, String expected) {
    assertThat(result(PAYLOAD, "setBody: {simple: \"%s\"}".formatted(expression)))
        .contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          filter: {simple: "${body[plan]} in '007,008'", steps: [log: a]}               ; put a sign before both
          filter: {simple: "${body[plan]} in '007,7'", steps: [setBody: {constant: a}]} ; =a
          filter: {simple: "${body[rate]} ?: 19 > 7", steps: [log: a]}                  ; would replace 0
          filter: {simple: "${convertTo(${body[sum]},java.math.BigDecimal)} == '1.1'", steps: [setBody: {constant: a}]} ; =a
          """)
  void conditionsFollowTheSameRules(String step, String expected) {
    assertThat(result(PAYLOAD, step)).contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          split: {xpath: {expression: '//b:entry', namespace: [{key: b, value: 'urn:old'}]}, steps: [log: a]} ; matches nothing
          split: {xpath: {expression: '//b:entry', namespace: [{key: b, value: 'urn:new'}]}, steps: [log: a]} ; =<doc
          filter: {xpath: //none, steps: [split: {xpath: //none, steps: [log: a]}]}             ; =<doc
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN SELECT     ; ${optional(${header.a})}
          setHeader: {name: a, xpath: {expression: //none, resultType: Double}} THEN SELECT     ; ${optional(${header.a})}
          setHeader: {name: a, xpath: /doc/*} THEN SELECT                                       ; several matches
          setHeader: {name: a, xpath: {expression: /doc/*, resultType: String}} THEN SELECT     ; several matches
          setHeader: {name: b, xpath: //empty/@*} THEN setHeader: {name: a, simple: 'x${header.b}'} THEN SELECT ; several matches
          setHeader: {name: b, xpath: /doc/*} THEN setHeader: {name: a, simple: '${long:header.b}'} THEN SELECT ; several matches
          setHeader: {name: b, xpath: /doc/*} THEN setHeader: {name: a, simple: 'x${header.b}'} THEN SELECT ; =[x<
          setHeader: {name: a, xpath: {expression: //none, resultType: Boolean}} THEN SELECT    ; =[f
          setHeader: {name: a, xpath: {expression: /doc/*, resultType: Boolean}} THEN SELECT    ; =[t
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: '${header.a} < 5', steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a} == 'x'", steps: [log: a]} ; =<doc
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: '${header.b} < 5', steps: [log: a]} ; =<doc
          setBody: {constant: <paid>false</paid>} THEN setHeader: {name: a, xpath: {expression: /paid, resultType: Boolean}} ; would read as true
          setHeader: {name: a, xpath: //none/text()} THEN SELECT                                ; ${optional(${header.a})}
          setHeader: {name: a, xpath: {expression: //empty, resultType: String}} THEN SELECT    ; =[]
          setHeader: {name: a, xpath: {expression: 'string(//none)', resultQName: STRING}} THEN SELECT ; =[]
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a} == ''", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a.isEmpty()}", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a.length()} > 0", steps: [log: a]} ; =<doc
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a} != null && ${header.a.isEmpty()}", steps: [log: a]} ; =<doc
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a}", steps: [log: a]} ; =<doc
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN setVariable: {name: b, simple: '${header.a}'} THEN filter: {simple: "${variable.b} == ''", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN setProperty: {name: b, header: a} THEN filter: {simple: "${exchangeProperty.b} regex '.*'", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: '${header.b}'} THEN filter: {simple: "${header.a} == ''", steps: [log: a]} ; =<doc
          setHeader: {name: a, xpath: //none} THEN filter: {simple: "${header.a.getLength()} == 0", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a} != '' || ${header.b} != ''", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.a} == ${header.b}", steps: [log: a]} ; =<doc
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: "${header.b != '' ? 'some' : 'none'}"} THEN SELECT ; string()
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: "${header.b == 'x' ? 'some' : 'none'}"} THEN SELECT ; =[none]
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: "${header.b == 'x' ? 'some' : 'none'} ${uuid}"} THEN SELECT ; =[none
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: "${header.b != '' ? 'some' : 'none'} ${uuid}"} THEN SELECT ; string()
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: "${header.b != '' ? ${uuid} : 'none'}"} THEN SELECT ; string()
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN setHeader: {name: a, simple: "${header.b == null ? 'a' : 'b'}${header.b != '' ? 'c' : 'd'}"} THEN SELECT ; string()
          setHeader: {name: b, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${headerAs(b,String)} != null", steps: [log: a]} ; =<doc
          setProperty: {name: b, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${exchange.getProperty('b')} != null", steps: [log: a]} ; =<doc
          setHeader: {name: société, xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${header.société} == ''", steps: [log: a]} ; string()
          setBody: {xpath: {expression: //none, resultType: String}} THEN filter: {simple: "${body} == ''", steps: [log: a]} ; string()
          setHeader: {name: a, xpath: {expression: '/doc/*[1]', resultType: java.math.BigDecimal}} THEN SELECT ; =[5.0]
          setHeader: {name: a, xpath: {expression: //empty, resultType: Double}} THEN SELECT    ; not a number
          """)
  void anXPathWithoutAMatchIsMissing(String steps, String expected) {
    String select = "to: \"sql:SELECT format('[%s]', :#a)?outputType=SelectOne\"";

    assertThat(result(XML, steps.replace("SELECT", select))).contains(expected);
  }
}
