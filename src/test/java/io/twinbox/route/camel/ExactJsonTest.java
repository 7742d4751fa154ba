package io.twinbox.route.camel;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.test.TopicTests;
import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.testing.TwinboxTest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExactJsonTest extends TwinboxTest {

  private static final String AMOUNT = "1234567890123456.78";

  /** A sample Jackson setting, to check that a consumer's own settings take effect. */
  private static final String SETTING =
      "camel.dataformat.jackson.enable-features=ACCEPT_SINGLE_VALUE_AS_ARRAY";

  private static final List<String> STEPS =
      List.of(
          "unmarshal: {json: {}}",
          "unmarshal: {json: {enableFeatures: ACCEPT_SINGLE_VALUE_AS_ARRAY}}",
          "unmarshal: {json: {disableFeatures: USE_BIG_DECIMAL_FOR_FLOATS}}",
          "unmarshal: {json: {library: Jackson, unmarshalType: java.util.TreeMap}}",
          "unmarshal: {json: {autoDiscoverObjectMapper: true}}",
          "unmarshal: {json: {objectMapper: 'class:com.fasterxml.jackson.databind.ObjectMapper'}}",
          "unmarshal: {custom: jackson}",
          "to: 'dataformat:jackson:unmarshal?enableFeatures=USE_LONG_FOR_INTS'");

  @Test
  @Tag("slow")
  void aDecimalIsStoredExactlyByBothTheConsumerAndTheTestCommand() throws Exception {
    jdbc.execute("CREATE TABLE booked (amount numeric)");
    topicFile("topic.properties", "topic.name=orders\n" + SETTING);
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - setVariable: {name: payload, simple: '${body}'}
              - setBody: {constant: '1'}
              - unmarshal: {json: {useList: true}}
        """
            + STEPS.stream()
                .map(step ->
                    """
                    - setBody: {variable: payload}
                    - STEP
                    - to: sql:INSERT INTO booked VALUES (:#amount)
                    """
                        .replace("STEP", step)
                        .indent(6))
                .collect(Collectors.joining()));
    String payload = "{\"amount\": " + AMOUNT + "}";
    topicFile(
        "a.test.yaml",
        "- {name: exact, events: [payload: '%s'], expect: {booked: [%s]}}"
            .formatted(payload, ("{amount: " + AMOUNT + "},").repeat(STEPS.size())));
    assertThat(TopicTests.run(topicDir, jdbc.getDataSource(), Map.of()))
        .containsExactly(new Result("exact", List.of()));

    createTopicAndSubscription();
    start("consume", SETTING);
    publish(payload, Map.of("outbox_id", "1"));
    eventually().until(() -> backlog() == 0);

    assertThat(jdbc.queryForList("SELECT CAST(amount AS text) FROM booked", String.class))
        .hasSameSizeAs(STEPS)
        .containsOnly(AMOUNT);
  }
}
