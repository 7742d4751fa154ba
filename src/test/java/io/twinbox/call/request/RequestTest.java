package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.errors.Finding;
import io.twinbox.files.TopicFile;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.local.provider.LocalStripe;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.camel.model.ModelCamelContext;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.support.PluginHelper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the requests that the examples in docs/write-a-request.md and topics/charges send. */
class RequestTest extends CallRouteFixture {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String UNMARSHAL = "- unmarshal: {json: {}}\n";
  private static final String FORM =
      step("setHeader: {name: Content-Type, constant: application/x-www-form-urlencoded}");
  private static final String INSTALMENTS =
      "{\"instalments\": [{\"total\": 500}, {\"total\": 500}, {\"total\": 500}]}";

  private void run() {
    run("INV-1", Map.of(), false);
  }

  private List<String> requestLines() {
    return provider.requests().stream()
        .map(request -> (request.method() + " " + request.path() + " " + request.body()).strip())
        .toList();
  }

  private void loadSample(String paymentMethod) {
    assertThat(loadFile(TopicFile.read(Path.of("topics/charges/call.camel.yaml")))).isEmpty();
    payload =
        """
        {"invoice_id": "x&capture=false", "total": "119.50", "customer_id": "cus_1",
         "payment_method": "%s"}
        """
            .formatted(paymentMethod);
  }

  @Test
  void theSampleRouteChargesOnceAtStripeWithASuffixedIdempotencyKey() {
    loadSample("pm_card_visa");
    String response = run("INV-1", Map.of(), false);

    assertThat(request().key()).isEqualTo("INV-1/charge");
    assertThat(LocalStripe.form(request()))
        .isEqualTo(
            Map.of(
                "amount", "11950",
                "currency", "eur",
                "customer", "cus_1",
                "payment_method", "pm_card_visa",
                "off_session", "true",
                "confirm", "true",
                "metadata[invoice_id]", "x&capture=false",
                "metadata[idempotency_key]", "INV-1/charge"));
    assertThat(run("INV-1", Map.of(), true)).isEqualTo(response).contains("succeeded");
    assertThat(provider.charges()).containsExactly(new BigDecimal("119.50"));
  }

  @Test
  void theSampleRouteReturnsACardDeclineAsItsResultWithoutRetrying() {
    loadSample("pm_card_visa_chargeDeclined");
    assertThat(run("INV-1", Map.of(), false)).contains("generic_decline");
    assertThat(provider.requests()).hasSize(1);
    assertThat(provider.charges()).isEmpty();
  }

  @Test
  void theDocsContainTheCurrentFilesOfTheChargesSample() {
    assertThat(TopicFile.read(Path.of("docs/call-an-external-service.md")))
        .contains(TopicFile.read(Path.of("topics/charges/call.camel.yaml")))
        .contains(TopicFile.read(Path.of("topics/charges/store-charge.sql")));
  }

  @Test
  void aMapBodyIsSentAsJsonOrAsAFormDependingOnTheContentType() {
    String steps = stepsUnder("Send other fields");
    payload = "{\"invoice_id\": \"INV-1\", \"total\": \"119.50\"}";
    call(steps, Map.of());
    call(FORM + steps, Map.of());
    assertThat(provider.requests())
        .extracting(request -> URLDecoder.decode(request.body(), UTF_8))
        .containsExactly(
            recipe(
                "{\"reference\":\"INV-1\",\"amount\":{\"value\":11950,\"currency\":\"EUR\"},\"tags\":[\"invoice\",\"online\"],\"capture\":true}"),
            recipe(
                "reference=INV-1&amount[value]=11950&amount[currency]=EUR&tags[0]=invoice&tags[1]=online&capture=true"));
  }

  @Test
  void theMapFunctionWritesConstantsAsJsonStringsAndOptionalFieldsAsNull() {
    String body =
        "- setBody:\n    simple: ${map(a,1,b,'x, y',c,${optional(${body[none]})},d,%s,e,%s)}\n"
            .formatted(recipe("${long:val(3)}"), recipe("${minorUnits(${body[total]}, 2)}"));
    call(UNMARSHAL + body + CHARGE, Map.of());
    call(UNMARSHAL + body + FORM + CHARGE, Map.of());
    assertThat(provider.requests())
        .extracting(Request::body)
        .containsExactly(
            "{\"a\":\"1\",\"b\":\"x, y\",\"c\":null,\"d\":3,\"e\":11900}",
            "a=1&b=x%2C+y&d=3&e=11900");
  }

  @Test
  void amountsAreConvertedToMinorUnitsExactlyOrRejected() {
    load(
        UNMARSHAL
            + "- setBody:\n    simple: ${minorUnits(${body[0]}, ${body[1]})} units\n"
            + CHARGE);
    Map.of(
            "\"119.50\", \"EUR\"", "11950",
            "19.99, \"usd\"", "1999",
            "\"119.500000000\", \"EUR\"", "11950",
            "-1e2, \"EUR\"", "-10000",
            "500, \"JPY\"", "500",
            "1.005, \"KWD\"", "1005",
            "92233720368547758.07, \"EUR\"", "9223372036854775807")
        .forEach((arguments, units) -> {
          provider.reset();
          payload = "[" + arguments + "]";
          provider.answerWith(request -> new Answer(200, "ok"));
          run();
          assertThat(request().body()).isEqualTo(units + " units");
        });
    for (String arguments :
        List.of(
            "0.995, \"EUR\"",
            "0.5, \"JPY\"",
            "\"119,50\", \"EUR\"",
            "null, \"EUR\"",
            "\"1e999999999\", \"EUR\"",
            "\"1e-999999999\", \"EUR\"",
            "119, \"Euro\"",
            "119, \"XAU\"",
            "119, null")) {
      payload = "[" + arguments + "]";
      assertThat(failureOf(this::run))
          .returns(false, CallException::mayHaveBeenMade)
          .hasMessageContaining("minorUnits: the ")
          .hasMessageNotContaining("119");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ISK, 500000",
    "ugx, 500000",
    "MGA, 5000",
    "EUR, 500000",
    "JPY, 5000",
    "CLP,",
    "CVE,",
    "idr,"
  })
  void aCurrencyWhoseDecimalsDependOnTheProviderNeedsThemInTheRoute(String currency, String units) {
    String amount = recipe("${minorUnits(${body[total]}, ${body[currency]}, ISK=2, UGX=2, MGA=0)}");
    String steps = UNMARSHAL + "- setBody: {simple: '${map(amount, %s)}'}\n" + FORM + CHARGE;
    payload = "{\"total\": 5000, \"currency\": \"%s\"}".formatted(currency);

    if (units == null) {
      assertThat(failure(steps.formatted(amount))).hasMessageContaining("providers differ");
    } else {
      call(steps.formatted(amount), Map.of());
      assertThat(request().body()).isEqualTo("amount=" + units);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISK", "UGX", "MGA"})
  void stripesSpecialCurrenciesAreNeverChargedWithTheDecimalsOfIso4217(String currency) {
    payload = "[5000, \"%s\"]".formatted(currency);

    assertThat(
            failure(
                UNMARSHAL
                    + "- setBody: {simple: '${minorUnits(${body[0]}, ${body[1]})} units'}\n"
                    + CHARGE))
        .hasMessageContaining(currency + "=2");
    assertThat(mistakes("- setBody: {simple: '${minorUnits(${body[0]}, %s)}'}".formatted(currency)))
        .singleElement()
        .asString()
        .contains("factor of 100");
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void anyTextArrivesUnchangedInAPathAQueryAFormAndJson() throws IOException {
    allowSharedKeys();
    load(
        UNMARSHAL
            + "- setVariable: {name: v, simple: '${body[email]}'}\n"
            + step("setHeader: {name: CamelHttpPath, simple: \"/${body[customer_id]}/charges\"}")
            + step("setHeader: {name: CamelHttpQuery, simple: \"email=${body[email]}\"}")
            + FORM
            + """
            - setBody: {simple: '${map(a,${map(b,${variable.v})})}'}
            - to: PROVIDER/map?httpMethod=POST
            - setHeaders:
                headers:
                  - {name: Content-Type, constant: application/x-www-form-urlencoded}
                  - {name: CamelHttpUri, simple: 'PROVIDER/uri/${variable.v}?email=${variable.v}'}
            - setBody: {simple: 'a[b]=${variable.v}&c=1'}
            - to: PROVIDER/form
            - setBody: {simple: '{"a": {"b": "${variable.v}!"}, "c": ${header.c} }'}
            - to: PROVIDER/json
            """);
    List<String> pieces =
        List.of(
            "/", "?", "#", "&", "=", "+", " ", "%", "%2F", ";", "..", "\"", "'", "\\", ",", "\n",
            "${body}", "{{x}}", "RAW(x)", "[", "ü", "東", "😀", "a");
    Random random = new Random(35);
    for (int i = 0; i < 100; i++) {
      String text =
          random.ints(3, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
      payload = JSON.writeValueAsString(Map.of("customer_id", text, "email", text));
      provider.reset();
      provider.answerWith(request -> new Answer(200, "ok"));
      run("INV-1", Map.of("c", "1"), false);

      List<Request> requests = provider.requests();
      for (Request request : requests.subList(0, 2)) {
        URI uri = URI.create(request.path());
        assertThat(URI.create("/" + uri.getRawPath().split("/")[2]).getPath())
            .isEqualTo("/" + text);
        assertThat(uri.getRawQuery()).doesNotContain("&");
        assertThat(URLDecoder.decode(uri.getRawQuery(), UTF_8)).isEqualTo("email=" + text);
      }
      assertThat(LocalStripe.form(requests.get(0))).isEqualTo(Map.of("a[b]", text));
      assertThat(LocalStripe.form(requests.get(1))).isEqualTo(Map.of("a[b]", text, "c", "1"));
      JsonNode json = JSON.readTree(requests.get(2).body());
      assertThat(json.at("/a/b").asText()).isEqualTo(text + "!");
      assertThat(json.get("c").intValue()).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          Path  | simple: '/c/${header.v}'                          | 2026/17 | /c/2026%2F17
          Path  | simple: '/c/${header.v}'                          | C1?x    | /c/C1%3Fx
          Path  | simple: '/c/${header.v}'                          | a@b:c   | /c/a@b:c
          Path  | simple: '${header.v}'                             | 2026/17 | /2026%2F17
          Path  | header: v                                         | 2026/17 | /2026%2F17
          Path  | simple: '${header.v}'                             | /c/1    | /c/1
          Path  | constant: c/1                                     | x       | /c/1
          Path  | simple: '/{{provider.path}}/${header.v}'          | 1       | /v2/shop/1
          Path  | simple: '/${properties:provider.path}/${header.v}' | 1      | /v2/shop/1
          Path  | simple: '/c/${header.none} ?: ${header.v}'        | a/b     | /c/a%2Fb
          Query | simple: '${header.v}'                             | a=1&b=2 | ?a=1&b=2
          """)
  void insertedValuesAreUrlEncodedButTheFixedPartsOfAUrlAreNot(
      String header, String expression, String value, String url) {
    call(
        "- setHeader: {name: CamelHttp%s, %s}\n%s?httpMethod=POST"
            .formatted(header, expression, CHARGE),
        Map.of("v", value));
    assertThat(request().path()).isEqualTo("/charges" + url);
  }

  @Test
  void theConsoleShowsAUrlPathExpressionAsTheUserWroteIt() throws Exception {
    load("- setHeader: {name: CamelHttpPath, simple: '/c/${header.id}'}\n" + CHARGE);
    RouteDefinition route = ((ModelCamelContext) camel).getRouteDefinitions().get(1);
    assertThat(PluginHelper.getModelToXMLDumper(camel).dumpModelAsXml(camel, route))
        .contains("/c/${header.id}</simple>");
  }

  @Test
  void aValueThatWouldRemoveASegmentOfThePathIsRejected() {
    load("- setHeader: {name: CamelHttpPath, simple: '/${header.id}/refunds'}\n" + CHARGE);
    for (Map<String, String> id : List.of(Map.of("id", ".."), Map.<String, String>of())) {
      assertThat(failureOf(() -> run("INV-1", id, false)))
          .returns(false, CallException::mayHaveBeenMade)
          .hasMessageContaining("would change the path");
    }
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void idempotencyKeysWithSpecialCharactersStayDistinctWhenEncodedAsHttpHeaders() {
    load(
        step("setHeader: {name: PayPal-Request-Id, simple: \"${header.Idempotency-Key}\"}")
            + step("setHeader: {name: X-Type, simple: \"${header.type}\"}")
            + CHARGE);
    List<String> intact = List.of("??-1", "Müller 1", "a", "a b", "%E6%9D%B1%E4%BA%AC-1", "[a,b]");
    List<String> others = List.of("東京-1", "大阪-1", "a ", " a", "a\nb", "a\u0085b");
    intact.forEach(key -> run(key, Map.of("type", "é東"), false));
    others.forEach(key -> run(key, Map.of("type", "é東"), false));

    assertThat(provider.charges()).hasSize(intact.size() + others.size());
    assertThat(provider.requests())
        .allMatch(request -> request.headers().get("paypal-request-id").equals(request.key()))
        .allMatch(request -> request.headers().get("x-type").equals("é%E6%9D%B1"))
        .extracting(Request::key)
        .containsAll(intact)
        .contains("56ccb3aa83fb2c7191fdc9c0fd1484ac");
  }

  @Test
  void theResponseToAGetCanBeUsedInTheNextRequest() {
    payload = "{\"email\": \"a+b@example.com\", \"total\": \"1.50\"}";
    provider.answerWith(request -> new Answer(200, "{\"id\": \"cus_1\"}"));
    assertThat(load(stepsUnder("Look something up first"))).isEmpty();
    run();
    assertThat(requestLines())
        .containsExactly(
            "GET /customers?email=a%2Bb@example.com",
            "POST /charges {\"customer\":\"cus_1\",\"total\":\"1.50\"}");
  }

  @Test
  void nothingOfARequestOrItsResponseLeaksIntoTheNext() {
    allowSharedKeys();
    payload = "{\"total\": 1}";
    provider.answerWith(request ->
        new Answer(
            200,
            "{\"id\": \"cus_1\"}",
            Map.of(
                "Content-Type", "text/plain; charset=ISO-8859-1",
                "X-Version", "theirs",
                "X-Session", "s1")));
    call(
        FORM
            + """
            - setHeader: {name: X-Version, constant: ours}
            - setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/charge'}
            - setBody: {simple: '${map(a,1)}'}
            - setHeader: {name: CamelHttpMethod, constant: GET}
            - setHeader: {name: CamelHttpPath, constant: /1}
            - setHeader: {name: CamelHttpQuery, constant: q=1}
            - to: PROVIDER/lookup
            - to: PROVIDER/form
            - unmarshal: {json: {}}
            - setHeader: {name: CamelHttpPath, simple: '/${body[id]}'}
            - to: PROVIDER/payload
            - setHeader: {name: X-Session, simple: '${header.X-Session}'}
            """
            + step("setBody: {simple: \"${body}\"}")
            + """
            - to: PROVIDER/response
            - setBody: {simple: '${map(name,東)}'}
            - to: {uri: PROVIDER/aside, variableReceive: aside}
            - setBody: {simple: '${body[name]}'}
            - to: PROVIDER/text
            """,
        Map.of());

    assertThat(requestLines())
        .containsExactly(
            "GET /lookup/1?q=1",
            "POST /form a=1",
            "POST /payload/cus_1 {\"total\": 1}",
            "POST /response {\"id\": \"cus_1\"}",
            "POST /aside {\"name\":\"東\"}",
            "POST /text 東");
    assertThat(provider.requests())
        .allMatch(request -> request.key().equals("INV-1/charge"))
        .allMatch(request -> request.headers().get("x-version").equals("ours"))
        .extracting(request -> request.headers().get("x-session"))
        .containsExactly(null, null, null, "s1", "s1", "s1");
    assertThat(provider.requests().get(2).headers())
        .containsEntry("content-type", "application/json");
  }

  @Test
  void aResponseThatTheRouteHasProcessedBecomesTheBodyOfTheNextRequest() {
    allowSharedKeys();
    provider.answerWith(request -> new Answer(200, "{\"id\": 1}"));
    call(
        """
        - enrich:
            constant: PROVIDER/quote?httpMethod=GET
            aggregationStrategy: '#class:org.apache.camel.processor.aggregate.UseLatestAggregationStrategy'
        - to: PROVIDER/orders
        - unmarshal: {json: {}}
        - script: {simple: '${mapAdd(paid,yes)}'}
        - to: PROVIDER/charges
        """,
        Map.of());
    assertThat(requestLines())
        .containsExactly(
            "GET /quote", "POST /orders {\"id\": 1}", "POST /charges {\"id\":1,\"paid\":\"yes\"}");
  }

  @Test
  void idempotencyKeySuffixesDoNotAccumulateOverSeveralRequests() {
    assertThat(load(stepsUnder("Several requests"))).isEmpty();
    run();
    assertThat(provider.requests())
        .extracting(Request::key)
        .containsExactly("INV-1/order", "INV-1/charge", "INV-1/receipt");
  }

  @Test
  void instalmentsWithDistinctIdempotencyKeysAreAllCharged() {
    payload = INSTALMENTS;
    assertThat(load(stepsUnder("One request for each item"))).isEmpty();
    assertThat(run("INV-1", Map.of(), false)).startsWith("{\"instalments\"");
    assertThat(provider.charges()).hasSize(3).containsOnly(new BigDecimal(500));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          setHeader: {name: PayPal-Request-Id, simple: "${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}"}
          setBody: {simple: "${map(idempotency_key, ${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex})}"}
          """)
  void theIdempotencyKeyCanBeSentInAnotherHeaderOrInTheBody(String step) {
    payload = INSTALMENTS;
    assertThat(load(split(step))).isEmpty();
    run();
    assertThat(provider.requests()).hasSize(3);
  }

  @Test
  void anIdempotencyKeyInTheBodyIsSentUnchanged() {
    String field = "idempotency_key, ${header.Idempotency-Key}";
    assertThat(TopicFile.read(Path.of("docs/call-an-external-service.md"))).contains(field);
    load("- setBody: {simple: '${map(%s)}'}\n%s".formatted(field, CHARGE));
    run("東京-1", Map.of(), false);
    assertThat(request().body()).isEqualTo("{\"idempotency_key\":\"東京-1\"}");
  }

  @Test
  void aSecondRequestWithTheSameIdempotencyKeyFailsTheCallDespiteACatchBlock() {
    payload = INSTALMENTS;
    // Only a message shows that these keys are the same.
    String sameKey =
        "setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}/${body[total]}'}";
    String caught =
        """
        - doTry:
            steps:
        %s
            doCatch: [{exception: [java.lang.Exception], steps: [removeHeader: x]}]
        """
            .formatted(split(sameKey).indent(6));
    assertThat(mistakes(split("removeHeader: x"))).hasSize(1);
    for (String steps : List.of(split(sameKey), caught)) {
      provider.reset();
      load(steps);
      assertThat(failureOf(this::run))
          .returns(false, CallException::isOutage)
          .returns(true, CallException::mayHaveBeenMade)
          .hasMessageContaining("${header.Idempotency-Key}/${exchangeProperty.CamelSplitIndex}");
      assertThat(provider.requests()).hasSize(1);
    }
  }

  private static String split(String step) {
    return UNMARSHAL
        + """
        - split:
            simple: ${body[instalments]}
            steps:
              - %s
              - to: PROVIDER/charges
        """
            .formatted(step);
  }

  @Test
  void oneIdempotencyKeyForTwoUrlPathsIsRefusedUnlessTheRouteAsksForIt() {
    assertThat(mistakes("- to: PROVIDER/orders\n" + CHARGE))
        .singleElement()
        .returns(5, Finding::line)
        .asString()
        .contains("same idempotency key");
    call("- to: PROVIDER/orders\n" + CHARGE + recipe("?allowAnyKey=true"), Map.of());
    assertThat(provider.requests())
        .extracting(it -> it.path() + " " + it.key())
        .containsExactly("/orders INV-1", "/charges INV-1");

    assertThat(
            load(
                """
                - choice:
                    when: [{simple: '${header.a} == 1', steps: [to: 'PROVIDER/charges']}]
                    otherwise: {steps: [to: 'PROVIDER/refunds']}
                - to: PROVIDER/orders?httpMethod=PUT
                """))
        .isEmpty();
  }

  @Test
  void aCallRouteThatSendsNoRequestReturnsNullUnlessItSetsABody() {
    String skipped =
        UNMARSHAL
            + "- filter: {simple: \"${body[total]} == 0\", steps: [to: 'PROVIDER/charges']}\n";

    assertThat(call(skipped, Map.of())).isNull();
    assertThat(call(skipped + "- setBody: {constant: free}", Map.of())).isEqualTo("free");
    assertThat(provider.requests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          removeHeader: unused | ENCODED
          setVariable: {name: name, simple: "ENCODED"} | ${variable.name}
          setHeader: {name: name, simple: "ENCODED"} | ${headers[name]}
          setProperty: {name: name, method: {beanType: java.net.URLEncoder, method: "encode(${body[name]})"}} | ${exchangeProperty.name}
          """)
  void aValueThatTheRouteHasEncodedIsNotEncodedAgain(String step, String value) {
    payload = "{\"name\": \"Smith & Sons\"}";
    String steps =
        "- %s\n- setBody: {simple: \"encoded=%s&plain=${body[name]}\"}\n"
            .formatted(step, value)
            .replace("ENCODED", "${bean:type:java.net.URLEncoder?method=encode(${body[name]})}");

    provider.answerWith(request -> new LocalProvider.Answer(200, ""));
    call(UNMARSHAL + FORM + steps + CHARGE, Map.of());

    assertThat(request().body()).isEqualTo("encoded=Smith+%26+Sons&plain=Smith%20%26%20Sons");
  }

  @Test
  void aRouteIsRefusedIfARequestSeemsToRelyOnThePreviousResponseOrUrlPath() {
    String lookup = "- to: PROVIDER/customers?httpMethod=GET\n";
    assertThat(mistakes(lookup + CHARGE))
        .singleElement()
        .returns(5, Finding::line)
        .returns("this request does not send the response of the one before it", Finding::problem);
    assertThat(load(lookup + "- setBody: {simple: '${body}'}\n" + CHARGE)).isEmpty();
    assertThat(load(stepsUnder("Look something up first"))).isEmpty();
    assertThat(load(stepsUnder("Several requests"))).isEmpty();

    String put = "- to: PROVIDER/charges?httpMethod=PUT\n";
    String path = "- setHeader: {name: CamelHttpPath, constant: /1}\n";
    assertThat(mistakes(path + put + put))
        .extracting(Finding::problem)
        .containsExactly("this request does not get the CamelHttpPath of the one before it");
    assertThat(load(path + put + path + put)).isEmpty();
  }

  @Test
  void requestsInDifferentBranchesOfAChoiceCauseNoWarning() {
    assertThat(
            load(
                """
                - choice:
                    when:
                      - simple: ${header.type} == 'refund'
                        steps:
                          - setHeader: {name: CamelHttpPath, constant: /refunds}
                          - to: PROVIDER/charges
                    otherwise:
                      steps:
                        - to: PROVIDER/charges
                """))
        .isEmpty();
  }
}
