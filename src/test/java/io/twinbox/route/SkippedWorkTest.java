package io.twinbox.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.errors.Causes;
import io.twinbox.testing.Handlers;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.camel.Exchange;
import org.apache.camel.Header;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.env.MockEnvironment;

/** Tests that a handler does not skip a value or a step by accident. */
class SkippedWorkTest {

  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  @AutoClose private static final Handlers HANDLERS = new Handlers(new MockEnvironment(), DATABASE);

  private static final String PARSE = "- unmarshal: {json: {}}\n- ";
  private static final String COUPON = "setHeader: {name: coupon, simple: '${body[coupon]}'} THEN ";
  private static final String FEES = "io.twinbox.route.SkippedWorkTest$Fees";
  private static final String PAYLOAD =
      """
      {"amount": {"cents": 5}, "none": null, "lines": [{"sku": 1}], "gaps": [1, null], "empty": []}\
      """;

  @TempDir Path dir;

  public static final class Fees {
    public static String reference(@Header("coupon") String coupon) {
      return "coupon-" + coupon;
    }

    public static String describe(Object body) {
      return "body-" + body;
    }

    public static String nothing() {
      return null;
    }
  }

  @BeforeAll
  static void createSchema() {
    new JdbcTemplate(DATABASE)
        .execute(
            """
            CREATE PROCEDURE book(int) LANGUAGE sql AS '';
            CREATE TABLE customer (id int PRIMARY KEY, vat int);
            INSERT INTO customer VALUES (1, NULL)\
            """);
  }

  /** Returns the handler's error, or else "applied". */
  private String outcome(String steps) {
    HANDLERS.load(dir, PARSE + steps.replace(" THEN ", "\n- ").replace("FEES", FEES));
    Exchange result = HANDLERS.run(PAYLOAD.getBytes(UTF_8), Map.of());
    return result.isFailed() ? Causes.describe(result.getException()) : "applied";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ${body[amount][cnets]}   | to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body[lines][0][skus]}  | to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body[a b]}             | to: "sql:SELECT CAST(:#VALUE AS int)"
          ${header.type}           | to: "sql:SELECT CAST(:#VALUE AS text)"
          ${body[naem]}            | to: "sql:SELECT CAST(:#${trim(VALUE)} AS text)"
          ${variable.row[price]}   | to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body[skus]}            | setBody: {simple: "${body[lines]}"} THEN to: "sql:CALL book(:#VALUE)?batch=true"
          ${body[totl]}            | setVariable: {name: a, simple: "VALUE"} THEN to: "sql:SELECT CAST(:#${variable.a} AS int)"
          ${body[totl]}            | setHeader: {name: a, simple: "VALUE"} THEN to: "sql:SELECT CAST(:#a AS int)"
          ${body[totl]}            | setBody: {simple: "${map(a, VALUE)}"} THEN to: "sql:SELECT CAST(:#a AS int)"
          ${variable.totl}         | to: "sql:SELECT CAST(:#VALUE AS int)"
          ${headerAs(a,String)}    | to: "sql:SELECT CAST(:#VALUE AS text)"
          ${body[amount][${header.a}]} | setHeader: {name: a, constant: b} THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${header.b}              | setVariable: {name: a, simple: "VALUE"} THEN to: "sql:SELECT CAST(:#${variable.a} AS int)"
          ${variable.price}        | to: {uri: "sql:SELECT 1 WHERE false?outputType=SelectOne", variableReceive: price} THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${header.price}          | to: "sql:SELECT 1 WHERE false?outputType=SelectOne&outputHeader=price" THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${header.p}              | setHeader: {name: p, simple: "${body[none]}"} THEN to: {uri: "sql:SELECT 1 WHERE false", parameters: {outputType: SelectOne, outputHeader: p}} THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body}                  | to: "sql:SELECT 1 WHERE false?outputType=SelectOne" THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body[totl]}            | setHeader: {name: a, simple: "VALUE"} THEN to: "sql:SELECT CAST(:#${header.a} AS int)"
          ${body[totl]}            | setHeader: {name: a, simple: "VALUE"} THEN to: "sql:SELECT 1 IN (:#in:a)"
          ${body[totl]}            | setHeader: {name: a, simple: "VALUE"} THEN setBody: {constant: "SELECT CAST(:?a AS int)"} THEN to: jdbc:dataSource?useHeadersAsParameters=true
          ${body[totl]}            | setHeader: {name: a, simple: "VALUE"} THEN setHeader: {name: b, header: a} THEN removeHeader: a THEN to: "sql:CALL book(:#b)"
          ${body[totl]}            | setHeader: {name: a, simple: "VALUE"} THEN split: {header: a, steps: [log: a]}
          ${variable.p}            | to: {uri: "sql:SELECT sum(id) FROM customer WHERE false?outputType=SelectOne", variableReceive: p} THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${header.p}              | to: "sql:SELECT max(vat) AS vat FROM customer?outputType=SelectOne&outputHeader=p" THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body}                  | to: "sql:SELECT (SELECT id FROM customer WHERE false)?outputType=SelectOne" THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body}                  | to: "sql:SELECT b.id FROM customer a LEFT JOIN customer b ON false?outputType=SelectOne" THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${variable.p}            | to: {uri: "sql:SELECT id FROM customer?outputType=SelectOne", variableReceive: p} THEN removeVariable: p THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body}                  | to: "sql:SELECT id FROM customer?outputType=SelectOne" THEN bean: {beanType: FEES, method: nothing} THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body}                  | to: "sql:SELECT vat FROM customer?outputType=SelectOne" THEN bean: {beanType: FEES, method: nothing} THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body}                  | to: "sql:SELECT vat FROM customer?outputType=SelectOne" THEN setBody: {constant: SELECT 1 WHERE false} THEN to: jdbc:dataSource?outputType=SelectOne THEN to: "sql:SELECT CAST(:#VALUE AS int)"
          ${body[liens]}           | split: {simple: "VALUE", steps: [log: a]}
          ${body[none]}            | split: {simple: "VALUE", steps: [log: a]}
          ${body[gaps]}            | split: {simple: "VALUE", steps: [log: a]}
          ${body[liens]}           | split: {simple: "${distinct(VALUE)}", steps: [log: a]}
          ${variable.liens}        | split: {simple: "VALUE", steps: [log: a]}
          """)
  void anAbsentValueEntersAStatementOrASplitOnlyIfItIsOptional(String value, String steps) {
    String optional = "${optional(%s)}".formatted(value);

    assertThat(outcome(steps.replace("VALUE", value)))
        .contains("because " + value, "Fix the data first", optional);
    assertThat(outcome(steps.replace("VALUE", optional))).isEqualTo("applied");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "to: 'sql:SELECT CAST(:#${body[none]} AS int), CAST(:#${body[none][a]} AS int), CAST(:#none AS int)'",
        "to: 'sql:SELECT CAST(:#${variable.response} AS text)'",
        "setHeader: {name: a, simple: '${body[none]}'} THEN to: 'sql:SELECT 1 WHERE false?outputType=SelectOne&outputHeader=a' THEN bean: {beanType: java.lang.StringBuilder, method: toString} THEN to: 'sql:SELECT 1'",
        "to: 'sql:SELECT CAST(:#${iif(${body[totl]} == null,0,${body[totl]})} AS int)'",
        "setHeader: {name: a, simple: '${body[none]}'} THEN to: 'sql:SELECT CAST(:#${header.a} AS int)'",
        "setVariable: {name: a, simple: '${body[totl]} ?: 0'} THEN to: 'sql:SELECT 1'",
        "setVariable: {name: unused, simple: '${body[totl]}'} THEN log: '${body[totl]}'",
        "setVariable: {name: a, simple: '${body[none]}'} THEN to: 'sql:SELECT CAST(:#${variable.a} AS int)'",
        "setVariable: {name: a, simple: '${body[totl]}'} THEN to: 'sql:SELECT 1'",
        "setBody: {simple: '${body[empty]}'} THEN to: 'sql:CALL book(:#sku)?batch=true'",
        "split: {simple: '${body[empty]}', steps: [log: a]}"
      })
  void anExplicitNullADefaultAndAnEmptyListAreValues(String steps) {
    assertThat(outcome(steps)).isEqualTo("applied");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log: '${header.coupon}' THEN to: 'sql:SELECT 1'",
        "filter: {simple: '${header.coupon} != null', steps: [to: 'sql:CALL book(:#coupon)']} THEN to: 'sql:SELECT 1'",
        "removeHeader: coupon THEN to: 'sql:SELECT 1'",
        "filter: {simple: '${header.coupon} == null', steps: [setHeader: {name: coupon, constant: 0}]} THEN to: 'sql:CALL book(:#coupon)'",
        "setHeader: {name: coupon, simple: '${header.coupon} ?: 0'} THEN to: 'sql:CALL book(:#coupon)'",
        "setBody: {simple: \"1${header.coupon == null ? '0' : header.coupon}\"} THEN to: 'sql:CALL book(:#${body})'",
        "setBody: {simple: '1${optional(${header.coupon.trim()})}'} THEN to: 'sql:CALL book(:#${body})'",
        "setHeader: {name: coupon_id, constant: 1} THEN to: 'sql:CALL book(:#${header.coupon_id.trim()})'",
        "setBody: {constant: <coupon>1</coupon>} THEN setBody: {xpath: {expression: /coupon, resultType: String}} THEN to: 'sql:CALL book(:#${body})'",
        "setHeader: {name: coupon-id, constant: 1} THEN to: 'sql:CALL book(:#${int:header[coupon-id]})'",
        "setHeader: {name: a, constant: 1} THEN setBody: {simple: '${header.a} ?: ${header.coupon}'} THEN to: 'sql:CALL book(:#${body})'",
        "setBody: {simple: '${map(a, ${optional(${header.coupon})}, b, ${isEmpty(${header.coupon})})}'} THEN to: 'sql:CALL book(:#a)'",
        "to: 'sql:CALL book(:#${iif(${header.coupon} == null,0,${header.coupon})})'",
        "setHeader: {name: coupon, constant: 1} THEN setBody: {simple: '${int:header[coupon]}${bean:type:FEES?method=reference}'} THEN to: 'sql:SELECT 1'",
        "to: 'sql:SELECT 5?outputType=SelectOne&outputHeader=coupon' THEN to: 'sql:CALL book(:#coupon)'"
      })
  void aHeaderThatIsNullMayBeTestedLoggedReplacedOrRemoved(String steps) {
    assertThat(outcome(COUPON + steps)).isEqualTo("applied");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setBody: {simple: '/a/${header.coupon}/b'}",
        "setBody: {simple: '/a/${header.Coupon.trim()}/b'}",
        "setBody: {simple: '/a/${headers[coupon]}/b'}",
        "setBody: {simple: '/a/${in.header.coupon}/b'}",
        "setBody: {simple: '/a/${headerAs(coupon,String)}/b'}",
        "setBody: {simple: '/a/${trim(${headers[coupon]})}/b'}",
        "setBody: {simple: '/a/${date:now:yyyy}${header.coupon} ?: ${header.other}'}",
        "setBody: {simple: \"/a/${body[none] == null ? header.coupon : 'c'}/b\"}",
        "setBody: {constant: coupon} THEN setBody: {simple: '/a/${header.${body}}/b'}",
        "setBody: {simple: \"/a/${trim(${header.coupon})}/${header.language} ?: 'en'\"}",
        "setVariable: {name: a, header: coupon} THEN setBody: {simple: '/a/${variableAs(a,String)}/b'}",
        "removeHeader: coupon THEN setBody: {simple: '/a/${headerAs(coupon,String)}/b'}",
        "setBody: {header: coupon} THEN marshal: {json: {}}",
        "setBody: {header: coupon} THEN to: dataformat:jackson:marshal",
        "setVariable: {name: a, header: coupon} THEN to: {uri: 'dataformat:jackson:marshal', variableSend: a}",
        "setBody: {header: coupon} THEN removeHeader: coupon THEN bean: {beanType: FEES, method: describe}",
        "setBody: {simple: '${long:header[coupon]}'} THEN to: 'sql:CALL book(:#${body})'",
        "setBody: {simple: '${int:headers[Coupon]}'} THEN to: 'sql:CALL book(:#${body})'",
        "setBody: {simple: '${long:in.header.coupon}'} THEN to: 'sql:CALL book(:#${body})'",
        "setBody: {simple: '${headerAs(coupon,boolean)}'}",
        "setBody: {simple: '${iif(${body[none]} == null,${long:header[coupon]},1)}'} THEN to: 'sql:CALL book(:#${body})'",
        "setBody: {constant: coupon} THEN setBody: {simple: '${long:header.${body}}'} THEN to: 'sql:CALL book(:#${body})'",
        "setHeader: {name: order.total, header: coupon} THEN setBody: {simple: '${long:header.order.total}'} THEN to: 'sql:CALL book(:#${body})' THEN removeHeader: order.total",
        "removeHeader: coupon THEN setBody: {simple: '${long:header[coupon]}'} THEN to: 'sql:CALL book(:#${body})'",
        "setVariable: {name: a, header: coupon} THEN setBody: {simple: '${long:variable[a]}'} THEN to: 'sql:CALL book(:#${body})'",
        "to: 'sql:CALL book(:#${int:header[coupon]})'",
        "setVariable: {name: a, simple: '${bean:type:FEES?method=reference}'}",
        "setVariable: {name: a, simple: '${bean:type:FEES?method=reference} ?: 0'}",
        "setBody: {simple: '${in.headers}'}",
        "setBody: {simple: '${headers}'}",
        "setBody: {method: {beanType: java.util.Objects, method: 'toString(${header.coupon})'}}",
        "bean: {beanType: java.util.Objects, method: 'toString(${header.coupon})'}",
        "to: 'class:java.lang.StringBuilder?method=toString'"
      })
  void whatIsBuiltFromAHeaderThatIsNullReachesNoStatement(String step) {
    assertThat(outcome(COUPON + step + " THEN removeHeader: coupon THEN to: 'sql:SELECT 1'"))
        .containsPattern("The statement was not run, because .* is (missing|null)");
  }

  @Test
  void theErrorForAMissingFieldSaysWhereTheResponseOfACallIs() {
    assertThat(
            outcome(
                "setVariable: {name: response, constant: a} THEN to: 'sql:CALL book(:#charge_id)'"))
        .contains("Cannot find key [charge_id]", "${variable.response}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "to: 'LOOKUP&outputHeader=vat' THEN to: 'sql:CALL book(:#vat)'",
        "to: 'LOOKUP&outputHeader=vat' THEN to: 'sql:CALL book(:#${header.vat})'",
        "to: {uri: 'LOOKUP', variableReceive: vat} THEN to: 'sql:CALL book(:#vat)'",
        "to: {uri: 'LOOKUP', variableReceive: vat} THEN to: 'sql:CALL book(:#${variable.vat})'",
        "enrich: {expression: {constant: 'LOOKUP'}, variableReceive: vat} THEN to: 'sql:CALL book(:#${variable.vat})'",
        "to: 'LOOKUP' THEN to: 'sql:CALL book(:#${body})'",
        "to: 'LOOKUP' THEN setHeader: {name: vat, simple: '${body}'} THEN to: 'sql:CALL book(:#vat)'"
      })
  void aRowsNullIsAValueButNoRowIsAbsent(String steps) {
    String lookup = "sql:SELECT vat FROM customer WHERE %s?outputType=SelectOne";
    String withRow = steps.replace("LOOKUP", lookup.formatted(true));
    String withoutRow = steps.replace("LOOKUP", lookup.formatted(false));

    assertThat(outcome(withRow)).isEqualTo("applied");
    assertThat(outcome(withoutRow)).containsAnyOf("is null", "Cannot find key");
    assertThat(outcome(withRow + " THEN " + withoutRow))
        .containsAnyOf("is null", "Cannot find key");
  }

  @Test
  void aComputedNullFailsTheShortFormOfAParameterUnlessTheLookupGivesADefault() {
    String steps =
        "to: {uri: 'sql:SELECT %s FROM customer?outputType=SelectOne', variableReceive: p} THEN to: 'sql:CALL book(:#p)'";

    assertThat(outcome(steps.formatted("max(vat)")))
        .contains("${variable.p} is null", "write ${optional(${variable.p})}");
    assertThat(outcome(steps.formatted("coalesce(max(vat), 0)"))).isEqualTo("applied");
  }

  @Test
  void aMetersTagsCannotComeFromAHeaderBecauseCamelWouldRunTheirText() {
    assertThatThrownBy(
            () -> outcome("setHeader: {name: CamelMetricsTags, simple: '${body[tags]}'}"))
        .hasMessageContaining("that text is run as a template");
  }

  @Test
  void aMeterThatFailsDoesNotFailTheMessage() {
    assertThat(outcome("to: 'micrometer:counter:lines?increment=${body[lines][7]}'"))
        .isEqualTo("applied");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "split: {simple: '${body[lines]}', steps: [filter: {simple: '${body[sku]} == 0', steps: [stop: {}]}]}",
        "multicast: {steps: [stop: {}, log: a]}",
        "loop: {constant: 3, steps: [stop: {}]}",
        "split: {simple: '${body[lines]}', steps: [to: 'direct:line']}",
        "multicast: {steps: [enrich: {constant: 'direct:skip'}]}"
      })
  void aStopBelowASplitAMulticastOrALoopIsRefused(String steps) throws IOException {
    writeRoutesThatStop();

    assertThatThrownBy(() -> outcome(steps))
        .hasMessageContaining("this `stop` also skips the remaining parts")
        .hasMessageContaining("`filter`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"liens", "none"})
  void aBatchNeedsAList(String field) {
    String steps =
        "setBody: {simple: '${body[%s]}'} THEN to: 'sql:CALL book(:#sku)?batch=true'"
            .formatted(field);

    assertThat(outcome(steps)).contains("its list is missing or null");
  }

  @Test
  void theShortFormOfAParameterFailsIfItsHeaderComesFromALookupWithoutARow() {
    String steps =
        "to: 'sql:SELECT 1 WHERE false?outputType=SelectOne&outputHeader=price' THEN to: 'sql:CALL book(:#price)'";

    assertThat(outcome(steps)).contains("${header.price} is null");
  }

  @Test
  void aStopAfterASplitIsAllowed() throws IOException {
    writeRoutesThatStop();

    assertThat(outcome("split: {simple: '${body[lines]}', steps: [log: a]} THEN to: direct:line"))
        .isEqualTo("applied");
  }

  private void writeRoutesThatStop() throws IOException {
    Files.writeString(
        dir.resolve("lines.camel.yaml"),
        """
        - from: {uri: 'direct:line', steps: [to: 'direct:skip']}
        - from: {uri: 'direct:skip', steps: [stop: {}]}
        """);
  }
}
