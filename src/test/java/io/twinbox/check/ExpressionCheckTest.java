package io.twinbox.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.errors.Causes;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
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
      new Handlers(new MockEnvironment(), TwinboxTest.dataSource(TwinboxTest.createDatabase()));

  private static final Map<String, Object> PAYLOAD =
      Map.of("id", "INV-17", "total", new BigDecimal("100.75"), "rate", 0, "tags", "a|b");

  @TempDir Path dir;

  /** Loads the step, or returns why it is refused. */
  private List<Finding> check(String step) {
    try {
      return HANDLERS.load(dir, "- " + step);
    } catch (StartupException e) {
      return e.findings();
    }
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
          ${header.type == 'refund'} ; Close the braces ; ${iif(${header.type} == 'refund',true,false)} ; true
          ${variable.total * 100} ; minorUnits ; ${minorUnits(${body[total]}, EUR)} ; 10075
          ${body[total]} * 100 ; minorUnits ; ${body[total]} * 100 pieces ; 100.75 * 100 pieces
          ${body[total]} / 100 ; minorUnits ; ${body[total]} / ${body[id]} ; 100.75 / INV-17
          ${replace('-', '', ${body[id]})} ; spaces ; ${replace('-','',${body[id]})} ; INV17
          ${substringAfter(${body[id]}, '-')} ; spaces ; ${substringAfter(${body[id]},'-')} ; 17
          ${contains(${body[id]}, 'INV')} ; spaces ; ${contains(${body[id]},'INV')} ; true
          ${${body[id]} == '007' ? 'a' : 'b'} ; iif ; ${iif(${body[id]} == '007',a,b)} ; b
          ${iif(${body[rate]} == 0 || ${body[id]} == 'x' && ${body[id]} == 'y',a,b)} ; B && C || A ; ${iif(${body[id]} == 'x' && ${body[id]} == 'y' || ${body[rate]} == 0,a,b)} ; a
          ${iif(${body[total]} > 0,'charge','refund')} ; Leave them out ; ${iif(${body[total]} > 0,charge,refund)} ; charge
          ${${body[total]} > 100 ? 'large' : 'small'} ; iif ; ${iif(${body[total]} > 100,large,small)} ; large
          ${split(${body[tags]},'|')} ~> ${body.length} ; [|] ; ${split(${body[tags]},'[|]')} ~> ${body.length} ; 2
          ${body[id].split('.').length} ; [.] ; ${body[id].split('[.]').length} ; 1
          """)
  void anExpressionWithASurprisingResultIsRefusedWithTheRightWay(
      String wrong, String advice, String right, String result) {
    assertThat(check(setBody(wrong)))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains(advice);

    assertThat(check(setBody(right))).isEmpty();
    assertThat(result()).isEqualTo(result);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "filter: {simple: \"${header.type == 'refund'}\", steps: [log: a]}",
        "choice: {when: [{simple: \"${body[total] > 100}\", steps: [log: a]}]}",
        "to: 'sql:SELECT :#${body[total] * 100}'",
        "setBody: {simple: '${map(amount, ${body[total]} * 100)}'}",
        "unmarshal: {json: {unmarshalType: java.lang.Float}}"
      })
  void conditionsStatementsAndOptionsAreCheckedToo(String step) {
    assertThat(check(step)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setBody: {simple: {expression: '${body}', resultType: TYPE}}",
        "setHeaders: {headers: [{name: a, simple: {expression: '${header.total}', resultType: TYPE}}]}",
        "convertBodyTo: TYPE",
        "convertHeaderTo: {name: total, type: TYPE}",
        "setVariable: {name: total, header: total}\n- convertVariableTo: {name: total, type: TYPE}",
        "setBody: {simple: '<a>${body}</a>'}\n- setBody: {xpath: {expression: /a, resultType: TYPE}}",
        "to: 'language:simple:${body}?resultType=TYPE'",
        "setBody: {simple: '${convertTo(${body},TYPE)}'}",
        "setBody: {simple: '${bodyAs(TYPE)}'}",
        "to: 'sql:SELECT CAST(:#${headerAs(total, TYPE)} AS numeric)'"
      })
  void aConversionFailsOnlyIfItWouldChangeTheNumber(String step) {
    for (String type : List.of("java.lang.Float", "java.lang.Integer", "java.lang.Long")) {
      assertThat(
              check("setHeader: {name: total, simple: '${body}'}\n- " + step.replace("TYPE", type)))
          .isEmpty();
      assertThat(HANDLERS.run(new BigDecimal("131072.01"), Map.of()).getException())
          .as(type)
          .isNotNull();
      assertThat(HANDLERS.run(new BigDecimal("3"), Map.of()).getException()).as(type).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "simple: '${body}'",
        "simple: '${body} && ${header.type} == null'",
        "simple: \"${iif(${body},a,b)} == 'a'\"",
        "header: flag"
      })
  void aValueThatIsAConditionByItselfFailsIfItCouldMeanNo(String condition) {
    assertThat(
            check(
                "setHeader: {name: flag, simple: '${body}'}\n- filter: {%s, steps: [setBody: {constant: taken}]}"
                    .formatted(condition)))
        .isEmpty();

    for (Object no : List.of(0, new BigDecimal("0.0"), "0", "N", "no")) {
      assertThat(Causes.describe(HANDLERS.run(no, Map.of()).getException()))
          .as("%s", no)
          .contains("condition by itself");
    }
    for (Object yes : List.of(true, 1, "SAVE10")) {
      assertThat(HANDLERS.run(yes, Map.of()).getMessage().getBody()).isEqualTo("taken");
    }
    assertThat(HANDLERS.run(false, Map.of()).getMessage().getBody()).isEqualTo(false);
  }

  @Test
  void aSettingThatIsAConditionByItselfFailsIfItIsZero() {
    assertThat(check("filter: {simple: '${properties:dry-run:0}', steps: [log: a]}")).isEmpty();

    assertThat(Causes.describe(HANDLERS.run("", Map.of()).getException()))
        .contains("condition by itself");
  }

  @Test
  void theConditionOfATernaryFailsIfItCouldMeanNo() {
    check(setBody("${${body[rate]} ? 'yes' : 'no'}"));
    assertThat(result()).isEqualTo("fails");
    check(setBody("${${body[id]} ? 'yes' : 'no'}"));
    assertThat(result()).isEqualTo("yes");
  }

  @Test
  void replaceWithAValueThatItWouldNotEvaluateIsRefused() {
    String step = setBody("${replace(NAME,${body[id]},Dear NAME)}");
    assertThat(check(step)).hasSize(1);
    check(step.replace("{simple", "{note: on purpose, simple"));
    assertThat(result()).isEqualTo("Dear ${body[id]}");
  }

  @Test
  void theFunctionLongDropsNoDecimals() {
    check(setBody("${long:body[total]}"));
    assertThat(Causes.describe(HANDLERS.run(PAYLOAD, Map.of()).getException()))
        .contains("cannot hold this number exactly")
        .doesNotContain("100.75");
    check(setBody("${long:body[rate]}"));
    assertThat(result()).isEqualTo("0");
  }

  @Test
  void theSeparatorOfTokenizeIsCheckedToo() {
    String option = "tokenize: '|'";
    String steps =
        "%s\n- split: {%s, steps: [validate: {simple: '${exchangeProperty.CamelSplitIndex} < 2'}]}";

    assertThat(check(steps.formatted(setBody("${body[tags]}"), option))).hasSize(1);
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
  void aSimilarExpressionThatIsRightIsAccepted(String expression) {
    assertThat(check(setBody(expression))).isEmpty();
  }
}
