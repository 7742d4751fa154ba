package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingFieldsTest extends CallRouteFixture {

  private static final String PARSE =
      """
      - unmarshal: {json: {}}
      - setVariable: {name: order, simple: "${body}"}
      """;

  @BeforeEach
  void acceptEverything() {
    payload = "{\"name\": \"A & B\", \"none\": null, \"lines\": [{\"sku\": 1}]}";
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ${body[amout]}          | setBody: {simple: "${map(a, ${map(b, FIELD)})}"}
          ${body[lines][0][skus]} | setBody: {simple: '{"a": FIELD }'}
          ${body[an amount]}      | setBody: {simple: "${map(a, ${uppercase(FIELD)})}"}
          ${long:body[amout]}     | setBody: {simple: "${list(1, FIELD)}"}
          ${variable.order[id]}   | setHeader: {name: CamelHttpPath, simple: "/a-FIELD"}
          ${body.get('amout')}    | setBody: {simple: "${map(a, FIELD)}"}
          ${variable.odrer[name]} | setBody: {simple: "${map(a, FIELD)}"}
          ${header.Idempotency}   | setHeader: {name: Idempotency-Key, simple: "FIELD/charge", note: on purpose}
          ${body[id]}             | setVariable: {name: html, simple: "<p>FIELD</p>"}
          """)
  void aRequestWithAMissingFieldIsSentOnlyIfTheFieldIsOptional(String field, String step) {
    String steps = PARSE + "- " + step + "\n" + CHARGE;
    String optional = "${optional(%s)}".formatted(field);

    CallException failure = failure(steps.replace("FIELD", field));
    assertThat(failure).hasMessageContaining(optional).hasMessageNotContaining("A & B");
    assertThat(failure.mayHaveBeenMade() || failure.isOutage()).isFalse();
    assertThat(provider.requests()).isEmpty();

    assertThat(sent(steps, optional)).isEqualTo(sent(steps, "${optional(${body[none]})}"));
    assertThat(sent(steps, "${optional(${body[lines][0][sku]})}"))
        .isEqualTo(sent(steps, "${body[lines][0][sku]}"));
  }

  private String sent(String steps, String field) {
    call(steps.replace("FIELD", field), Map.of());
    LocalProvider.Request last = provider.requests().getLast();
    return last.path() + last.body();
  }

  @Test
  void aMissingPayloadFieldDoesNotFailTheCallIfNoRequestNeedsIt() {
    call(
        PARSE
            + """
            - log: ${body[x]}
            - filter: {simple: "${body[x]} != null", steps: [setBody: {simple: "${body[x]}"}]}
            - setHeader: {name: X-A, simple: "${body[x]} ?: 'none'"}
            - setHeader: {name: X-B, simple: "${iif(${body[x]} != null, ${body[x]}, none)}"}
            - setHeader: {name: CamelHttpPath, simple: "/${optional(${body[name]})}${optional(${body[x][y]})}"}
            - to: PROVIDER
            - unmarshal: {json: {}}
            - setBody: {simple: "${body[x]}"}
            """,
        Map.of());

    assertThat(request().path()).isEqualTo("/A%20&%20B");
    assertThat(request().headers()).containsEntry("x-a", "none").containsEntry("x-b", "none");
  }
}
