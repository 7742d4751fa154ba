package io.twinbox.handler.call;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.support.PluginHelper;
import org.apache.camel.support.ResourceHelper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
  void onlyASingleRequestWithAFixedSuffixHasOne(String suffix, String steps, String expected)
      throws Exception {
    String route =
        "- from: {uri: 'direct:call', steps: [{setHeader: {name: Idempotency-Key, simple: '${header.Idempotency-Key}%s'}}, %s]}"
            .formatted(suffix, steps.replace("SEND", "{to: 'http://127.0.0.1/pay'}"));
    try (DefaultCamelContext camel = new DefaultCamelContext()) {
      PluginHelper.getRoutesLoader(camel).loadRoutes(ResourceHelper.fromString("call.yaml", route));

      assertThat(KeySuffix.of(camel, camel.getRouteDefinitions())).isEqualTo(expected);
    }
  }
}
