package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.TwinboxTest;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests that a call may keep a missing field as null, as long as no request uses it. */
class NullHeadersTest extends CallRouteFixture {

  private static final String PARSE =
      """
      - unmarshal: {json: {}}
      - setHeader: {name: coupon, simple: "${body[coupon]}"}
      """;

  private static final String COPY = "- setVariable: {name: code, header: coupon}\n";
  private static final String REMOVE = "- removeHeader: coupon\n";

  @BeforeEach
  void acceptEverything() {
    rows = "[]";
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- log: ${header.coupon}\n" + REMOVE,
        "- setBody: {simple: '${routeId} has no header coupon'}\n" + REMOVE,
        "- filter: {simple: '${header.coupon} == null', steps: [setHeader: {name: coupon, constant: none}]}\n",
        "- setHeader: {name: coupon, simple: \"${header.coupon} ?: 'none'\"}\n",
        "- setHeader: {name: coupon, simple: '${optional(${header.coupon})}'}\n",
        "- to: sql:SELECT 1?outputHeader=X-Token\n- removeHeaders: {pattern: '*'}\n"
      })
  void aRequestIsSentOnceTheHeaderIsReplacedOrRemoved(String steps) {
    call(PARSE + steps + CHARGE, Map.of());
    assertThat(provider.requests()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CHARGE,
        "- setBody: {header: coupon}\n- marshal: {json: {}}\n" + REMOVE + CHARGE,
        "- setBody: {header: coupon}\n- to: dataformat:jackson:marshal\n" + REMOVE + CHARGE,
        "- setBody: {simple: '${map(a, ${headerAs(coupon,boolean)})}'}\n" + REMOVE + CHARGE,
        "- convertHeaderTo: {name: coupon, toName: Code, type: String}\n" + REMOVE + CHARGE,
        "- split: {header: coupon, steps: [log: a]}\n" + REMOVE + CHARGE,
        "- setBody: {simple: 'a=${header.coupon.trim()}'}\n" + REMOVE + CHARGE,
        "- to: sql:SELECT :#coupon?outputHeader=X-Token\n" + REMOVE + CHARGE,
        "- doTry: {steps: [to: PROVIDER/a], doCatch: [{exception: [java.lang.Exception], steps: [removeHeader: coupon]}]}\n"
            + NEXT_KEY
            + CHARGE,
        COPY
            + REMOVE
            + "- setHeader: {name: Idempotency-Key, variable: code, note: on purpose}\n"
            + CHARGE,
        COPY + REMOVE + "- setHeader: {name: CamelHttpPath, variable: code}\n" + CHARGE,
        "- setHeader: {name: CamelHttpPath, simple: '/a/${header.coupon}/b'}\n" + REMOVE + CHARGE,
        "- setBody: {simple: '${map(a, ${headerAs(coupon,String)})}'}\n" + REMOVE + CHARGE,
        COPY + REMOVE + "- setBody: {simple: 'a=${variable.code.trim()}'}\n" + CHARGE,
        COPY + REMOVE + "- setBody: {variable: code}\n" + CHARGE,
        COPY + REMOVE + "- to: {uri: PROVIDER/charges, variableSend: code}",
        COPY + REMOVE + "- toD: PROVIDER/a/${variable.code}/b",
        COPY + REMOVE + "- split: {variable: code, steps: [log: a]}\n" + CHARGE,
        "- to: {uri: 'sql:SELECT :#coupon', variableReceive: a}\n" + REMOVE + CHARGE
      })
  void noRequestIsSentIfTheNullIsUsed(String steps) {
    assertThat(failure(PARSE + steps)).hasMessageMatching(".* is (missing|null).*");

    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void aColumnsNullMayEnterAnotherLookupButNoRequestAndAComputedNullNeither() {

    JdbcTemplate jdbc = new JdbcTemplate(TwinboxTest.dataSource(TwinboxTest.createDatabase()));
    jdbc.execute("CREATE TABLE customer AS SELECT '119.00' AS total, CAST(NULL AS int) AS vat");
    database = jdbc::execute;
    String lookups =
        """
        - unmarshal: {json: {}}
        - to: {uri: "sql:SELECT vat FROM customer WHERE total = :#total?outputType=SelectOne", variableReceive: vat}
        - to: {uri: "sql:SELECT CAST(:#vat AS int)", variableReceive: rate}
        """;

    assertThat(failure(lookups + "- setBody: {simple: 'vat=${variable.vat}'}\n" + CHARGE))
        .hasMessageContaining("${variable.vat} is null");
    assertThat(failure(lookups.replace("SELECT vat", "SELECT max(vat)") + CHARGE))
        .hasMessageContaining("${variable.vat} is null");
    call(lookups + CHARGE, Map.of());
    assertThat(provider.requests()).hasSize(1);
  }
}
