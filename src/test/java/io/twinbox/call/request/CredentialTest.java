package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests credentials that a call route reads from the database with the option {@code outputHeader}.
 * They are sent as HTTP headers, but no step of the route can read them.
 */
class CredentialTest extends CallRouteFixture {

  private static final String LOOKUP = "- to: sql:SELECT status FROM invoice?outputHeader=status\n";

  @BeforeEach
  void findAPaidInvoice() {
    rows = "[{\"status\": \"paid\"}]";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "filter: {simple: \"${header.status} == 'paid'\", steps: [stop: {}]}",
        "filter: {simple: \"'paid' != ${headers[Status]}\", steps: [stop: {}]}",
        "filter: {header: status, steps: [stop: {}]}",
        "validate: {simple: '${header.status} != null'}",
        "to: 'sql:SELECT :#status'",
        "to: 'sql:SELECT :#${header.status}?outputHeader=X-Signature'",
        "setBody: {simple: '${map(status, ${header.status})}'}",
        "setHeader: {name: CamelHttpPath, simple: '/${header.status}'}",
        "setHeader: {name: status, simple: 'Bearer ${header.status}'}",
        "setVariable: {name: copy, header: status}",
        "split: {constant: 'a,b', steps: [log: a, setBody: {header: status}]}",
        "doTry: {steps: [setBody: {header: status}], doCatch: [{exception: [java.lang.Exception], steps: [log: caught]}]}"
      })
  void aRouteThatReadsAHeaderContainingCredentialsFailsBeforeSendingARequest(String step) {
    // The static check gives up at a step that may replace the header.
    load(LOOKUP + "- removeHeader: other\n- " + step + "\n" + CHARGE);

    assertThat(failureOf(() -> run("1", Map.of(), false)))
        .hasMessageContaining("variableReceive: status")
        .returns(false, CallException::mayHaveBeenMade)
        .returns(false, CallException::isOutage);
    assertThat(provider.requests()).isEmpty();
  }

  @Test
  void aCredentialCannotBeReadAfterARequestOrThroughTheMapOfAllHeaders() {
    assertThat(failure(LOOKUP + CHARGE + "\n- setBody: {header: status}"))
        .hasMessageContaining("variableReceive");
    assertThat(failure(LOOKUP + "- setBody: {simple: '${headers}'}\n" + CHARGE))
        .hasMessageContaining("variableReceive");
  }

  @Test
  void aRouteIsRefusedOnlyIfItIsCertainToReadASecretHeader() {
    String read = "- setBody: {header: status}\n";
    assertThat(mistakes(LOOKUP + read + CHARGE)).hasSize(1);
    assertThat(load(read + LOOKUP + "- setHeader: {name: status, constant: 1}\n" + read + CHARGE))
        .isEmpty();
    assertThat(run("1", Map.of("status", "{}"), false)).isNotNull();
  }

  @Test
  void aCallRouteMayLogItsHeadersAndReplaceOrRemoveACredentialHeader() {
    String steps =
        """
        - to: sql:SELECT 1?outputHeader=Authorization
        - log: ${headers} ${header.status}
        - to: log:call?showAll=true
        - split: {constant: '1,2', steps: [to: 'PROVIDER/a?httpMethod=GET']}
        - enrich: {constant: 'PROVIDER/b?httpMethod=GET'}
        - to: {uri: 'PROVIDER/c?httpMethod=GET', variableReceive: c}
        - removeHeader: status
        """;
    assertThat(load(LOOKUP + LOOKUP + steps + CHARGE)).isEmpty();

    run("1", Map.of("status", "new"), false);

    assertThat(provider.requests())
        .allMatch(request -> request.headers().get("authorization").equals("paid"))
        .map(request -> request.headers().get("status"))
        .containsExactly("paid", "paid", "paid", "paid", null);
  }
}
