package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.provider.LocalProvider;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DynamicPathsTest extends CallRouteFixture {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "STEP",
        "filter: {constant: true, steps: [STEP]}",
        "choice: {when: [{constant: true, steps: [STEP]}]}",
        "choice: {when: [{constant: false, steps: [log: a]}], otherwise: {steps: [STEP]}}",
        "doTry: {steps: [STEP], doFinally: {steps: [log: a]}}",
        "doTry: {steps: [log: a], doFinally: {steps: [STEP]}}",
        "doTry: {steps: [throwException: {exceptionType: java.lang.IllegalStateException, message: a}], doCatch: [{exception: [java.lang.Exception], steps: [STEP]}]}"
      })
  void aValueInThePathStaysOneSegment(String steps) {
    provider.answerWith(request -> new LocalProvider.Answer(200, "{}"));
    String step = "toD: '{{provider.url}}/{{provider.path}}/${header.id}/pay?httpMethod=PUT&v=2'";

    call(
        "- " + steps.replace("STEP", step) + "\n" + CHARGE, Map.of("id", "a/{{provider.key}}?b#c"));

    assertThat(provider.requests())
        .extracting(LocalProvider.Request::path)
        .containsExactly("/v2/shop/a%2F%7B%7Bprovider.key%7D%7D%3Fb%23c/pay?v=2", "/charges");
    assertThat(provider.requests().get(0).headers()).containsEntry("idempotency-key", "INV-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "toD: '${header.url}/a'",
        "toD: 'http://${header.host}/a'",
        "toD: '{{provider.url}}${header.path}'",
        "toD: '{{provider.url}}/a?httpMethod=${header.method}'",
        "toD: 'direct:a/${header.name}'",
        "multicast: {steps: [toD: 'PROVIDER/${header.id}']}",
        "setHeader: {name: CamelHttpPath, constant: /a}\n- toD: 'PROVIDER/${header.id}'"
      })
  void anyOtherToDIsRefused(String steps) {
    assertThatThrownBy(() -> load("- " + steps)).hasMessageContaining("`toD` lets the message");
  }
}
