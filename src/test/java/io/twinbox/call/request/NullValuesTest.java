package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a null value enters a request only with {@code optional}. */
class NullValuesTest extends CallRouteFixture {

  private static final String PARSE =
      """
      - unmarshal: {json: {}}
      - to: {uri: "sql:SELECT 1?outputType=SelectOne", variableReceive: payment}
      - setVariable: {name: amount, simple: "${body[amount]}"}
      """;

  @BeforeEach
  void acceptEverything() {
    payload = "{\"id\": \"R-1\", \"amount\": null, \"lines\": [null], \"to\": {\"iban\": null}}";
    rows = "[]";
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${body[amount]}       | setBody: {simple: "${map(amount, VALUE)}"}               | {"amount":null}
          ${variable.payment}   | setBody: {simple: "${map(payment, VALUE)}"}              | {"payment":null}
          ${body[amount]}       | setBody: {simple: '{"amount": VALUE }'}                  | {"amount": null }
          ${variable.amuont}    | setBody: {simple: "${list(VALUE)}"}                      | [null]
          ${body[to][iban]}     | setBody: {simple: "${map(a, ${concat(DE,VALUE)})}"}      | {"a":"DE"}
          ${body[amount][net]}  | setBody: {simple: "${map(a, ${uppercase(VALUE)})}"}      | {"a":null}
          ${body[lines][0]}     | setBody: {simple: "id=VALUE"}                            | id=
          ${long:body[amount]}  | setBody: {simple: "${map(amount, VALUE)}"}               | {"amount":null}
          ${substringAfter(${body[id]},/)} | setBody: {simple: "${map(a, VALUE)}"}         | {"a":null}
          ${body[amount]}       | setHeader: {name: Stripe-Account, simple: "VALUE"}       |
          ${body[amount]}       | setVariable: {name: query, simple: "amount=VALUE"}       |
          """)
  void aRequestWithANullValueIsSentOnlyIfTheValueIsOptional(
      String value, String step, String sent) {
    String steps = PARSE + "- " + step + "\n" + CHARGE;
    String optional = "${optional(%s)}".formatted(value);

    CallException failure = failure(steps.replace("VALUE", value));

    if (!value.contains("[net]")) {
      assertThat(failure)
          .hasMessageContaining(value + " is null. Fix the data first")
          .hasMessageContaining(optional + ", which sends the request without the value");
    }
    assertThat(failure.mayHaveBeenMade() || failure.isOutage()).isFalse();
    assertThat(provider.requests()).isEmpty();

    call(steps.replace("VALUE", optional), Map.of());
    assertThat(request().body())
        .isEqualTo(sent == null ? payload.replace(": ", ":").replace(", ", ",") : sent);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- to: sql:SELECT 1?outputType=SelectOne\n" + CHARGE,
        "- setBody: {variable: amount}\n" + CHARGE,
        """
        - setVariable: {name: a, simple: '${optional(${body[amount]})}'}
        - to: {uri: 'sql:SELECT 2?outputType=SelectOne', variableReceive: a}
        - setBody: {simple: '${map(amount, ${variable.a})}'}
        """
            + CHARGE,
        "- setBody: {simple: '${optional(${body[amount]})}'}\n" + CHARGE,
        "- setBody: {simple: '${map(amount, ${variable.amount})}'}\n" + CHARGE,
        "- setBody: {simple: '${map(text, Paid ? Thanks, amount, ${body[amount]})}'}\n" + CHARGE,
        "- to: {uri: PROVIDER/charges, variableSend: amount}",
        "- setBody: {simple: '${body[amount]} ?: ${body[to][iban]}'}\n" + CHARGE,
        "- setVariables: {variables: [{name: a, simple: '${body[amount]}'}, {name: b, simple: '${list(${body[amount]})}'}]}\n"
            + CHARGE,
        "- split: {simple: '${body[amount]}', steps: [to: 'PROVIDER/charges?httpMethod=PUT']}"
      })
  void aNullValueCannotEnterARequestInAnotherWay(String steps) {
    assertThat(failure(PARSE + steps)).hasMessageMatching(".* is (missing or )?null.*");
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void anOptionalValueStaysOptionalInAVariableAndAsAnAmount() {
    call(
        PARSE
            + """
            - setVariable: {name: unused, simple: "${body[missing]}"}
            - setVariable: {name: coupon, simple: "${optional(${body[coupon]})}"}
            - setBody:
                simple: ${map(a, ${uppercase(${variable.coupon})}, b, ${minorUnits(${optional(${body[amount]})}, EUR)})}
            - to: PROVIDER/charges
            """,
        Map.of());

    assertThat(request().body()).isEqualTo("{\"a\":null,\"b\":null}");
  }

  @Test
  void conditionsAndDefaultsMayReadNullAndAWholeObjectKeepsItsNulls() {
    call(
        PARSE
            + """
            - filter: {simple: "${variable.amount} != null", steps: [setBody: {variable: amount}]}
            - setHeader: {name: X-A, simple: "${trim(${body[amount]})} ?: 'none'"}
            - setHeader: {name: X-B, simple: "${iif(${length(${body[amount]})} > 0,${body[amount]},none)}"}
            - setHeader: {name: X-C, simple: "${body[amount] == null ? 'none' : body[amount]}"}
            - setHeader: {name: X-D, simple: "${isEmpty(${variable.payment})}"}
            - setBody: {simple: "${map(to, ${body[to]}, note, ${null})}"}
            - to: PROVIDER/charges
            """,
        Map.of());

    assertThat(request().body()).isEqualTo("{\"to\":{\"iban\":null},\"note\":null}");
    assertThat(request().headers())
        .containsAllEntriesOf(Map.of("x-a", "none", "x-b", "none", "x-c", "none", "x-d", "true"));
  }
}
