package io.twinbox.call.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.LargeResponses;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LargeResponsesTest extends CallRouteFixture {

  private static final int LIMIT = 100 * 1024;
  private static final String TOO_LARGE = "larger than twinbox.consume.max-response-size";

  @AutoClose private final LargeResponses service = new LargeResponses();

  LargeResponsesTest() {
    settings.setProperty("twinbox.consume.max-response-size", "100KB");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"plain", "chunked", "gzip", "gzip?httpClient.contentCompressionEnabled=false"})
  void aResponseArrivesWholeUpToTheLimitAndNotAtAllAboveIt(String form) {
    assertThat(call("- to: " + service.url(200, LIMIT, form), Map.of())).hasSize(LIMIT);

    CallException failure = failure("- to: " + service.url(200, LIMIT + 1, form));

    assertThat(failure).hasMessageContainingAll("answered 200", TOO_LARGE, "call-answer");
    assertThat(failure.mayHaveBeenMade()).isTrue();
    assertThat(failure.isOutage()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "422, '', false, false",
    "503, '', true, true",
    "402, '?okStatusCodeRange=200-299,402', true, false",
    "200, '?httpMethod=GET', false, false"
  })
  void theStatusOfAnEndlessResponseDecidesWhetherTheCallWasMadeAndNoRouteCanCatchTheError(
      int status, String options, boolean mayHaveBeenMade, boolean isOutage) {
    CallException failure =
        failure(
            """
            - doTry:
                steps: [to: "%s"]
                doCatch: [{exception: [java.lang.Exception], steps: [setBody: {constant: ok}]}]
            """
                .formatted(service.url(status, Long.MAX_VALUE, "chunked" + options)));

    assertThat(failure).hasMessageContaining("answered " + status);
    assertThat(failure.mayHaveBeenMade()).isEqualTo(mayHaveBeenMade);
    assertThat(failure.isOutage()).isEqualTo(isOutage);
  }

  @Test
  void aResponseThatTheRouteIgnoresMayHaveAnySize() {
    String url = service.url(200, Long.MAX_VALUE, "chunked?ignoreResponseBody=true");

    assertThat(call("- to: " + url, Map.of())).isEmpty();
  }

  @Test
  void anEndlessResponseOfATokenEndpointIsAnOutageWithoutARequest() {
    CallException failure =
        failure(
            CHARGE
                + "?oauth2ClientId=a&oauth2ClientSecret=b&oauth2TokenEndpoint="
                + service.url(200, Long.MAX_VALUE, "chunked"));

    assertThat(failure).hasMessageContaining("too large to be a token");
    assertThat(failure.mayHaveBeenMade()).isFalse();
    assertThat(failure.isOutage()).isTrue();
  }
}
