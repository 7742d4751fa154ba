package io.twinbox.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Finding;
import io.twinbox.handler.camel.StrictMode;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.camel.Exchange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class ExpressionCheckTest {

  @AutoClose
  private static final Handlers HANDLERS =
      new Handlers(
          new MockEnvironment().withProperty("twinbox.edition", "0.10"),
          TwinboxTest.dataSource(TwinboxTest.createDatabase()));

  private static final Map<String, Object> PAYLOAD =
      Map.of("id", "INV-17", "total", new BigDecimal("100.75"), "rate", 0, "tags", "a|b");

  @TempDir Path dir;

  private List<Finding> check(String step) {
    StrictMode.turnOn(HANDLERS.camel);
    return HANDLERS.load(dir, "- " + step);
  }

  private static String result() {
    Exchange result = HANDLERS.run(PAYLOAD, Map.of("type", "refund"));
    return result.isFailed() ? "fails" : String.valueOf(result.getMessage().getBody());
  }

  private static String setBody(String expression) {
    return "setBody: {simple: \"%s\"}".formatted(expression);
  }

  @Test
  void aVeryLongExpressionCanBeChecked() {
    assertThat(
            check(setBody("${map(" + "a_long_field_name, ${body[id]}, ".repeat(500) + "last, 1)}")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          ${header.type == 'refund'} ; null ; Close the braces ; ${iif(${header.type} == 'refund',true,false)} ; true
          ${variable.total * 100} ; null ; minorUnits ; ${minorUnits(${body[total]}, EUR)} ; 10075
          ${body[total]} * 100 ; 100.75 * 100 ; minorUnits ; ${body[total]} * 100 pieces ; 100.75 * 100 pieces
          ${replace('-', '', ${body[id]})} ; ` INV 17` ; spaces ; ${replace('-','',${body[id]})} ; INV17
          ${substringAfter(${body[id]}, '-')} ; null ; spaces ; ${substringAfter(${body[id]},'-')} ; 17
          ${contains(${body[id]}, 'INV')} ; false ; spaces ; ${contains(${body[id]},'INV')} ; true
          ${body[rate]} ?: 19 ; 19 ; iif ; ${iif(${body[rate]} != null,${body[rate]},19)} ; 0
          ${iif(${body[rate]} == 0 || ${body[id]} == 'x' && ${body[id]} == 'y',a,b)} ; b ; B && C || A ; ${iif(${body[id]} == 'x' && ${body[id]} == 'y' || ${body[rate]} == 0,a,b)} ; a
          ${iif(${body[total]} > 0,'charge','refund')} ; 'charge' ; Leave them out ; ${iif(${body[total]} > 0,charge,refund)} ; charge
          ${long:body[total]} ; 100 ; rejects decimals ; ${minorUnits(${body[total]}, 0)} ; fails
          ${convertTo(${body[total]},int)} ; 100 ; rejects decimals ; ${long:val(3)} ; 3
          ${${body[total]} > 100 ? 'large' : 'small'} ; small ; iif ; ${iif(${body[total]} > 100,large,small)} ; large
          ${split(${body[tags]},'|')} ~> ${body.length} ; 3 ; [|] ; ${split(${body[tags]},'[|]')} ~> ${body.length} ; 2
          ${body[id].split('.').length} ; 0 ; [.] ; ${body[id].split('[.]').length} ; 1
          """)
  void anExpressionWithASurprisingResultGetsAWarningThatShowsTheRightWay(
      String wrong, String surprise, String advice, String right, String result) {
    assertThat(check(setBody(wrong)))
        .singleElement()
        .returns("0.10", Finding::warningSince)
        .extracting(Finding::remedy)
        .asString()
        .contains(advice);
    assertThat(result()).isEqualTo(surprise);

    assertThat(check(setBody(right))).isEmpty();
    assertThat(result()).isEqualTo(result);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "filter: {simple: \"${header.type == 'refund'}\", steps: [log: a]}",
        "choice: {when: [{simple: \"${body[total] > 100}\", steps: [log: a]}]}",
        "to: 'sql:SELECT :#${long:body[total]}'",
        "setBody: {simple: {expression: '${body[total]}', resultType: java.lang.Long}}"
      })
  void conditionsStatementsAndOptionsAreCheckedToo(String step) {
    assertThat(check(step)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setBody: {simple: {expression: '${body[total]}', resultType: TYPE}}",
        "setHeaders: {headers: [{name: a, simple: {expression: '${header.total}', resultType: TYPE}}]}",
        "convertBodyTo: TYPE",
        "convertHeaderTo: {name: total, type: TYPE}",
        "convertVariableTo: {name: total, type: TYPE}",
        "unmarshal: {json: {unmarshalType: TYPE}}",
        "setBody: {simple: '${convertTo(${body[total]},TYPE)}'}",
        "setBody: {simple: '${bodyAs(TYPE)}'}",
        "to: 'sql:SELECT :#${headerAs(total, TYPE)}'"
      })
  void aTypeThatChangesAnAmountIsReportedWhereverARouteNamesIt(String step) {
    assertThat(check(step.replace("TYPE", "java.lang.Float")))
        .singleElement()
        .matches(Finding::staysNote)
        .asString()
        .contains("131072.02", "BigDecimal");
    assertThat(check(step.replace("TYPE", "java.lang.Integer")))
        .singleElement()
        .asString()
        .contains("drops decimals");
    assertThat(check(step.replace("TYPE", "java.math.BigDecimal"))).isEmpty();
  }

  @Test
  void aFloatIsReportedInAnyLanguageAndACountMayBeAnInteger() {
    assertThat(check("setBody: {xpath: {expression: /total, resultType: float}}")).hasSize(1);
    assertThat(check("to: 'language:simple:${body}?resultType=java.lang.Float'")).hasSize(1);
    assertThat(check("setBody: {simple: {expression: '${body.size}', resultType: int}}")).isEmpty();
  }

  @Test
  void theSeparatorOfTokenizeIsCheckedToo() {
    String option = "tokenize: '|'";
    String steps =
        "%s\n- split: {%s, steps: [validate: {simple: '${exchangeProperty.CamelSplitIndex} < 2'}]}";

    assertThat(check(steps.formatted(setBody("${body[tags]}"), option))).hasSize(1);
    assertThat(result()).isEqualTo("fails");
    assertThat(check(steps.formatted(setBody("${body[tags]}"), option.replace("|", "[|]"))))
        .isEmpty();
    assertThat(result()).isEqualTo("a|b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<p>${body[a > b]} - ${body[net - tax]} * ${header.x-type}</p>",
        "${body[id].replace('*', ' - ')}",
        "${body[rate]} ?: 0",
        "${iif(${body[id]} == 'a || b && c',x,y)}",
        "Hello ${concat(${body[id]},'${body[id]}')}, paid ? thanks : no",
        "${body[note]} ?: 'none'",
        "${header.type == 'refund' ? 'a' : 'b'}",
        "${join(', ')} ${replace(-, ,${body[id]})} ${map(a, ${body[id]}, b, 'c')}",
        "${iif(${header.type} == 'a' || ${header.type} == 'b',x,y)}",
        "{\\\"kind\\\": ${iif(${body[total]} > 0,\\\"charge\\\",\\\"refund\\\")}}"
      })
  void aSimilarExpressionThatIsRightGetsNoWarning(String expression) {
    assertThat(check(setBody(expression))).isEmpty();
  }
}
