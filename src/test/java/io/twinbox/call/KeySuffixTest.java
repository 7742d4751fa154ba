package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.call.walk.CallWalk;
import io.twinbox.check.TopicCheck;
import io.twinbox.route.TopicCamel;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.support.PluginHelper;
import org.apache.camel.support.ResourceHelper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class KeySuffixTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /pay        | SEND                                                                         | /pay
          /pay        | {choice: {when: [{constant: true, steps: [SEND]}], otherwise: {steps: [SEND]}}} | /pay
          /pay        | SEND, {filter: {constant: true, steps: [SEND]}}                              |
          /pay        | {split: {constant: a, steps: [SEND]}}                                        |
          /pay        | {setHeader: {name: Idempotency-Key, constant: other}}, SEND                  |
          /${body[n]} | SEND                                                                         |
          """)
  void aConstantSuffixThatARouteAppendsToTheIdempotencyKeyIsDetected(
      String suffix, String steps, String expected) throws Exception {
    assertThat(
            suffixOf(
                "{setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}%s'}}, %s"
                    .formatted(suffix, steps)))
        .isEqualTo(expected);
  }

  @Test
  void aRouteThatNeverSetsTheIdempotencyKeyIsNotTreatedAsAppendingToIt() throws Exception {
    assertThat(suffixOf("SEND")).isEmpty();
    assertThat(suffixOf("{setBody: {simple: '${header.Idempotency-Key}/pay'}}, SEND")).isNull();
  }

  private static String suffixOf(String steps) throws Exception {
    String route =
        "- from: {uri: 'direct:call', steps: [%s]}"
            .formatted(steps.replace("SEND", "{to: 'http://127.0.0.1/pay'}"));
    try (DefaultCamelContext camel =
        (DefaultCamelContext) TopicCamel.create(new MockEnvironment(), TopicCheck.NO_DATABASE)) {
      PluginHelper.getRoutesLoader(camel).loadRoutes(ResourceHelper.fromString("call.yaml", route));

      return KeySuffix.of(CallWalk.requests(camel, camel.getRouteDefinitions()));
    }
  }
}
