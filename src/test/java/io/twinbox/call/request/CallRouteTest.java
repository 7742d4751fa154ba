package io.twinbox.call.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.twinbox.errors.Finding;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.testing.Manual;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallRouteTest extends CallRouteFixture {

  @Test
  void theServiceGetsThePayloadAndTheIdempotencyKey() {
    assertThat(call(CHARGE, Map.of())).isEqualTo("{\"id\": \"charge-1\"}");
    assertThat(request().body()).isEqualTo("{\"total\": \"119.00\", \"name\": \"Müller 株\"}");
    assertThat(request().headers())
        .containsEntry("idempotency-key", "INV-1")
        .containsEntry("content-type", "application/json");
  }

  @Test
  void thePayloadIsSentAsTheBodyEvenIfTheUrlHasAQueryString() {
    call(
        "- setHeader: {name: CamelHttpPath, simple: '/${header.id}'}\n"
            + CHARGE
            + "?expand=customer",
        Map.of("id", "C1"));
    assertThat(request().path()).isEqualTo("/charges/C1?expand=customer");
    assertThat(request().body()).contains("119.00");
  }

  @Test
  void aRouteCanReadMessageAttributesButTheyAreNotSentAsHeaders() {
    Map<String, String> attributes =
        Map.of(
            "Authorization", "Bearer stolen",
            "content-type", "text/plain",
            "Content-Encoding", "gzip",
            "idempotency-key", "chosen",
            "Host", "elsewhere.example",
            "type", "issued");
    String answer =
        call(
            """
            - setHeader:
                name: X-Type
                simple: ${header.type}
            - to: PROVIDER/charges
            - setBody:
                simple: ${header.type}
            """,
            attributes);

    assertThat(answer).isEqualTo("issued");
    assertThat(request().body()).contains("119.00");
    assertThat(request().headers())
        .containsEntry("x-type", "issued")
        .containsEntry("content-type", "application/json")
        .containsEntry("idempotency-key", "INV-1")
        .hasEntrySatisfying("host", host -> assertThat(host).startsWith("127.0.0.1:"))
        .doesNotContainKeys("authorization", "content-encoding", "type");
  }

  @Test
  void aRouteThatRemovesAllHeadersStillSendsTheIdempotencyKey() {
    call("- removeHeaders: '*'\n" + CHARGE, Map.of("x", "y"));
    assertThat(request().headers()).containsEntry("idempotency-key", "INV-1");
  }

  @Test
  void textIsSentAsUtf8() {
    call("- setBody:\n    constant: \"\\\"J\\u00fcrgen \\u682a\\\"\"\n" + CHARGE, Map.of());
    assertThat(request().body()).isEqualTo("\"Jürgen 株\"");
  }

  @Test
  void theResponseIsReturnedAsText() {
    assertThat(call(CHARGE + "\n- unmarshal:\n    json: {}", Map.of()))
        .isEqualTo("{\"id\":\"charge-1\"}");
    provider.answerWith(request -> new Answer(200, "Jürgen 株"));
    assertThat(call(CHARGE, Map.of())).isEqualTo("Jürgen 株");
    provider.answerWith(request -> new Answer(200, ""));
    assertThat(call(CHARGE, Map.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 408, 425, 429, 500, 503})
  void aRouteCannotTreatAnOutageStatusSuchAs503AsSuccess(int status) {
    provider.answerWith(request -> new Answer(status, "{\"code\": \"busy\"}"));
    for (String steps :
        List.of(
            CHARGE,
            CHARGE + "?throwExceptionOnFailure=false",
            CHARGE + "?okStatusCodeRange=200-599",
            "- to: {uri: 'PROVIDER/charges?throwExceptionOnFailure=false', variableReceive: r}",
            """
            - doTry:
                steps:
                  - to: PROVIDER/charges
                doCatch:
                  - exception: [java.lang.Exception]
                    steps:
                      - to: PROVIDER/elsewhere
            """)) {
      assertThat(failure(steps))
          .returns(true, CallException::isOutage)
          .hasMessageContaining("The service answered " + status);
    }
    assertThat(provider.requests()).as("repeated by nobody else").hasSize(5);
  }

  @Test
  void aFailureCarriesTheDelayFromTheRetryAfterHeader() {
    Map.of("60", 60_000L, "1.5", 1_500L, "soon", 0L, "Sun, 06 Nov 1994 08:49:37 GMT", 0L)
        .forEach((header, millis) -> {
          provider.answerWith(request -> new Answer(429, "", Map.of("Retry-After", header)));
          for (String steps : List.of(CHARGE, CHARGE + "?throwExceptionOnFailure=false")) {
            assertThat(failure(steps))
                .returns(429, CallException::status)
                .returns(millis, failure -> failure.retryAfter().toMillis());
          }
        });
    provider.answerWith(
        request -> new Answer(503, "", Map.of("Retry-After", "Fri, 01 Jan 2100 00:00:00 GMT")));
    assertThat(failure(CHARGE).retryAfter().toHours()).isOne();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          409 | conflict                        |                               | true
          409 | conflict                        | throwExceptionOnFailure=false | true
          409 | conflict                        | okStatusCodeRange=200-499     | true
          409 | idempotency_key_in_use          | okStatusCodeRange=200,409     | true
          409 | A request is outstanding for this Idempotency-Key | okStatusCodeRange=200,409 | true
          422 | already processed or in progress |                              | true
          409 | idempotent_creation_conflict    |                               | false
          """)
  void aRetryIsPostponedIfTheServiceMayStillBeProcessingTheOriginalRequest(
      int status, String body, String option, boolean waits) {
    provider.answerWith(request -> new Answer(status, body));
    assertThat(failure(CHARGE + (option == null ? "" : "?" + option), true).isOutage())
        .isEqualTo(waits);
  }

  @Test
  void aCallIsRetriedIfItsFirstAttemptGetsAnAlreadyInProgressResponse() {
    provider.answerWith(request -> new Answer(409, "A request with this key is being processed"));
    assertThat(failure(CHARGE + "?okStatusCodeRange=200,409").isOutage()).isTrue();
    provider.answerWith(request -> new Answer(409, "The customer has an outstanding balance"));
    assertThat(call(CHARGE + "?okStatusCodeRange=200,409", Map.of(), true)).contains("balance");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Same idempotency key used while original request is still in progress.",
        "concurrent_idempotent_requests",
        "IDEMPOTENCY_CONCURRENT_REQUEST",
        "idempotency_in_flight",
        "Request already in progress.",
        "There's another request currently being processed for this ID."
      })
  void aRequestStillInProgressIsRetriedEvenIfTheRouteTreatsStatus409AsSuccess(String body) {
    provider.answerWith(request -> new Answer(409, body));
    assertThat(failure(CHARGE + "?okStatusCodeRange=200-299,409", true))
        .returns(true, CallException::isOutage)
        .returns(true, CallException::mayHaveBeenMade);
  }

  @Test
  void aRouteCanTreatAnHttp409ResponseToARetryAsSuccess() {
    provider.answerWith(request -> new Answer(409, "{\"id\": \"PM1\"}"));
    assertThat(call(CHARGE + recipe("?okStatusCodeRange=200-299,409"), Map.of(), true))
        .contains("PM1");
    provider.answerWith(request -> new Answer(409, "idempotent_creation_conflict PM1"));
    assertThat(call(CHARGE + "?throwExceptionOnFailure=false", Map.of(), true)).contains("PM1");
  }

  @ParameterizedTest
  @CsvSource({
    "301, '', true",
    "302, '', true",
    "303, '', true",
    "307, '', false",
    "400, parameter_missing, false",
    "400, idempotency_error, true",
    "403, '', false",
    "409, invalid_state, false",
    "409, idempotent_creation_conflict, true",
    "422, DUPLICATE_REQUEST_ID, true"
  })
  void theErrorResponseDeterminesWhetherTheServiceMayHaveActedOnTheRequest(
      int status, String body, boolean effective) {
    provider.answerWith(request -> new Answer(status, body, Map.of("Location", "/charges/1")));
    assertThat(failure(CHARGE))
        .returns(false, CallException::isOutage)
        .returns(effective, CallException::mayHaveBeenMade);
    assertThat(provider.requests()).as("redirects are not followed").hasSize(1);
  }

  @Test
  void aRouteCanAcceptARedirectAndReturnItsLocation() {
    provider.answerWith(request -> new Answer(303, "", Map.of("Location", "/charges/1")));
    String steps =
        CHARGE
            + recipe("?okStatusCodeRange=200-299,303")
            + "\n"
            + step("setBody: {simple: \"${header.Location}\"}");
    assertThat(call(steps, Map.of())).isEqualTo("/charges/1");
  }

  @Test
  void aCallThatFailsAfterASuccessfulPostCountsAsPossiblyHavingHadAnEffect() {
    provider.answerWith(request -> request.path().equals("/second") ? new Answer(400, "") : null);
    String second = "\n- setBody: {constant: a}\n" + NEXT_KEY + "- to: PROVIDER/second";
    assertThat(failure(CHARGE + "?httpMethod=GET" + second).mayHaveBeenMade()).isFalse();
    assertThat(failure(CHARGE + second).mayHaveBeenMade()).isTrue();
  }

  @Test
  void theTimeoutCoversAResponseThatTrickles() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      load("- to: http://127.0.0.1:%d?responseTimeout=3000".formatted(server.getLocalPort()));
      CompletableFuture<CallException> failure =
          CompletableFuture.supplyAsync(() -> failureOf(() -> run("INV-1", Map.of(), false)));
      try (Socket client = server.accept()) {
        client
            .getOutputStream()
            .write("HTTP/1.1 200 OK\r\nContent-Length: 9999\r\n\r\n".getBytes(UTF_8));
        await()
            .atMost(Patience.LIMIT)
            .ignoreExceptions()
            .until(() -> {
              if (!failure.isDone()) {
                client.getOutputStream().write(' ');
              }
              return failure.isDone();
            });
      }
      assertThat(failure.join())
          .returns(true, CallException::isOutage)
          .returns(true, CallException::mayHaveBeenMade)
          .hasMessageContaining("timed out");
    }
  }

  @Test
  void aRequestCanHaveALongerTimeoutAndBasicAuthentication() {
    call(
        CHARGE
            + recipe("?responseTimeout=60000")
            + recipe(
                    "?authMethod=Basic&authenticationPreemptive=true&authUsername=shop&authPassword=RAW({{provider.password}})")
                .replace('?', '&'),
        Map.of());
    assertThat(request().headers()).containsEntry("authorization", "Basic c2hvcDpzK2NyZXQ=");
  }

  @Test
  void concurrentCallsThatEachFetchAnOauth2TokenDoNotRunOutOfHttpConnections() {
    load(CHARGE + oauth2().replace("=true", "=false"));
    provider.answerWith(request ->
        request.path().equals("/token") ? new Answer(200, "{\"access_token\": \"t\"}") : null);
    provider.hold();
    ExecutorService threads = Executors.newFixedThreadPool(64);
    List<CompletableFuture<String>> calls =
        IntStream.range(0, 64)
            .mapToObj(
                i -> CompletableFuture.supplyAsync(() -> run("K" + i, Map.of(), false), threads))
            .toList();
    threads.shutdown();
    await().atMost(Patience.LIMIT).until(() -> provider.requests().size() >= calls.size());
    provider.release();

    calls.forEach(CompletableFuture::join);
    assertThat(provider.requests())
        .filteredOn(request -> request.path().equals("/charges"))
        .hasSameSizeAs(calls)
        .allMatch(request -> request.headers().get("authorization").equals("Bearer t"));
  }

  @Test
  void aCallCountsAsNotMadeIfFetchingItsOauth2TokenFails() {
    provider.answerWith(request -> new Answer(401, "{}"));
    assertThat(failure("- to: PROVIDER/payments" + oauth2()))
        .returns(true, CallException::isOutage)
        .returns(false, CallException::mayHaveBeenMade);
    assertThat(request().path()).isEqualTo("/token");
  }

  @Test
  void anOauth2TokenRequestIsFormEncodedAndIncludesTheAudience() {
    call(
        CHARGE
            + oauth2()
            + "&oauth2BodyAuthentication=true&oauth2Scope=a:b c&oauth2Audience=RAW(urn:a+b)",
        Map.of());

    assertThat(provider.requests()).map(it -> it.path()).containsExactly("/token", "/charges");
    assertThat(provider.requests().get(0).body())
        .isEqualTo(
            "grant_type=client_credentials&scope=a:b+c&client_id=shop&client_secret=s%2Bcret&audience=urn%3Aa%2Bb");
  }

  @Test
  void ifOauth2BasicAuthenticationFailsTheErrorSuggestsSendingTheSecretInTheBody() {
    provider.answerWith(request -> new Answer(401, "{\"error\": \"invalid_client\"}"));

    assertThat(failure(CHARGE + oauth2() + "&oauth2Scope=refused"))
        .hasMessageContaining("oauth2BodyAuthentication=true");
    assertThat(request().headers()).containsEntry("authorization", "Basic c2hvcDpzK2NyZXQ=");
  }

  @Test
  void allCallsAndPathsShareOneOauth2TokenUntilItIsRevoked() {
    AtomicInteger issued = new AtomicInteger();
    AtomicInteger valid = new AtomicInteger(1);
    provider.answerWith(request ->
        request.path().equals("/token")
            ? new Answer(200, "{\"access_token\": \"%d\"}".formatted(issued.incrementAndGet()))
            : request.headers().get("authorization").equals("Bearer " + valid)
                ? null
                : new Answer(401, "{}"));
    load(
        "- setHeader: {name: CamelHttpPath, simple: '/${header.Idempotency-Key}'}\n"
            + CHARGE
            + oauth2()
            + "&oauth2Scope=all");
    IntStream.range(0, 40)
        .mapToObj(i ->
            CompletableFuture.supplyAsync(
                () -> run("K" + i, Map.of(), false), call -> new Thread(call).start()))
        .toList()
        .forEach(CompletableFuture::join);
    assertThat(issued).hasValue(1);

    valid.set(2);

    assertThat(failureOf(() -> run("next", Map.of(), false)))
        .returns(true, CallException::isOutage);
    Patience.eventually()
        .ignoreException(CallException.class)
        .until(() -> run("next", Map.of(), false) != null);
    assertThat(issued).hasValue(2);
  }

  @Test
  void anHttpErrorIsPermanentOnlyIfTheFinalStatusCodesOptionListsIt() {
    String step = CHARGE + recipe("?finalStatusCodes=404,422");
    provider.answerWith(request -> new Answer(422, "{}"));
    assertThat(failure(step)).returns(true, CallException::isFinal);
    assertThat(request().path()).isEqualTo("/charges");

    provider.answerWith(request -> new Answer(400, "{}"));
    assertThat(failure(step)).returns(false, CallException::isFinal);
    for (String status : List.of("401", "403", "429", "503", "200", "400-499")) {
      assertThatThrownBy(() -> load(step + "," + status))
          .hasMessageContaining("cannot be a final status");
    }
  }

  @Test
  void anInvalidHttpOptionIsReportedWithoutRevealingItsValue() {
    assertThat(load(CHARGE + oauth2() + "&author=a&finalStatusCodes=422&sslBundle=a")).isEmpty();

    List<Finding> found =
        mistakes(CHARGE + "?proxyHost=127.0.0.1&proxyPassword=RAW({{provider.key}})");

    assertThat(found).hasSize(2);
    assertThat(found.toString())
        .contains("`proxyPassword` is not an option", "only together")
        .doesNotContain("sk_test");
    assertThat(mistakes(CHARGE + "?httpMethd=PUT&okStatusCodeRang=1&customer=1")).hasSize(2);
  }

  private static String oauth2() {
    return Manual.block("write-a-request", "OAuth2", "");
  }

  @Test
  void aCallCountsAsNotMadeIfTheConnectionIsRefused() {
    LocalProvider gone = new LocalProvider(0);
    gone.close();
    assertThat(failure("- to: " + gone.url()))
        .returns(true, CallException::isOutage)
        .returns(false, CallException::mayHaveBeenMade)
        .hasMessageContaining("Connection refused");
  }

  @Test
  void aCallThatTimesOutHasAnUnknownOutcome() {
    provider.hold();
    assertThat(failure(CHARGE + "?responseTimeout=3000"))
        .returns(true, CallException::isOutage)
        .returns(true, CallException::mayHaveBeenMade);
    Patience.eventually().untilAsserted(() -> assertThat(provider.charges()).hasSize(1));
  }

  @Test
  void theErrorForARefusedRequestHasTheErrorCodesButNoPersonalData() {
    provider.answerWith(request ->
        new Answer(
            402,
            """
            {"error": {"type": "card_error", "decline_code": "insufficient_funds", "code": 4711,
             "message": "Card 4111 1111 of Ada Lovelace", "reason": "Ada has no money",
             "address": {"postal_code": "10115"}}}\
            """));
    assertThat(failure(CHARGE + "?key=secret"))
        .returns(false, CallException::isOutage)
        .returns(false, CallException::mayHaveBeenMade)
        .hasMessageEndingWith("The service answered 402: card_error, insufficient_funds, 4711")
        .hasNoCause();
  }

  @Test
  void aCallCanBeConfiguredToTreatAnHttpErrorStatusAsSuccess() {
    provider.answerWith(request -> new Answer(402, "declined"));
    assertThat(call(CHARGE + recipe("?okStatusCodeRange=200-299,402"), Map.of()))
        .isEqualTo("declined");
  }
}
