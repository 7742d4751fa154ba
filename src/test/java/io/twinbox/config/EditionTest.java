package io.twinbox.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.TwinboxApplication;
import io.twinbox.command.Commands;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;

@Tag("slow")
class EditionTest extends TwinboxTest {

  private static final String PROVIDER = "provider.url=${MAIL_URL:https://mail.invalid}\n";
  private static final String CURRENT = "twinbox.edition=0.7\n";

  @BeforeEach
  void addQueryAndCall() throws IOException {
    Files.copy(Path.of("topics/invoices/query.sql"), topicDir.resolve("query.sql"));
    topicFile(
        "call.camel.yaml",
        "- from: {uri: 'direct:call', steps: [{to: '{{provider.url}}/mails?httpMethod=POST'}]}");
  }

  @Test
  void theCheckCommandWarnsAboutUnsetRecommendedSettingsOnlyIfTheProjectOptsIn()
      throws IOException {
    topicFile("topic.properties", PROVIDER);
    assertThat(checkStrictly(0))
        .containsPattern("note: .*Set twinbox.produce.from.*has run already.*1970-01-01T00:00:00Z")
        .containsPattern("note: .*Set twinbox.consume.repeat-call");

    topicFile("topic.properties", PROVIDER + CURRENT + "twinbox.consume.repeat-call=\n");
    assertThat(checkStrictly(1)).contains(": 2 warnings", "found: 2");

    // `check --strict` requires these two settings, and must accept these unusual ways to set them.
    String choices = "twinbox.produce.from=${START}\ntwinbox.consume.repeatCall=23h\n";
    topicFile("topic.properties", PROVIDER + CURRENT + choices);
    assertThat(checkStrictly(0)).doesNotContain("Set twinbox");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {validate: {simple: "${header.type} == 'placed'"}}                      | true
          {choice: {when: [{simple: "${body[test]}", steps: [stop: {}]}]}}        | true
          {choice: {when: [{simple: "${body[test]}", steps: [log: a test]}]}}     | false
          {validate: {simple: "${variable.response} != null"}}                    | false
          """)
  void theCheckCommandPointsOutThatEventsFilteredByTheHandlerStillCauseCalls(
      String step, boolean isNoted) throws IOException {
    topicFile("topic.properties", PROVIDER);
    topicFile("handle.camel.yaml", "- from: {uri: 'direct:handle', steps: [%s]}".formatted(step));

    assertThat(checkStrictly(0).contains("Begin the call with the same")).isEqualTo(isNoted);
  }

  @ParameterizedTest
  @CsvSource({
    "0.10, 0.7, true, true",
    "0.9, 0.10, true, true",
    "0.9, 0.7, true, false",
    "0.7, 0.6, false, false"
  })
  void editionZeroTenComesAfterZeroNineAndNoVariableLowersEither(
      String inFile, String variable, boolean hasNine, boolean hasTen) throws IOException {
    topicFile("topic.properties", "twinbox.edition=" + inFile);

    Environment settings = TopicSettings.read(topicDir, Map.of(Edition.SETTING, variable));

    assertThat(Edition.includes(settings, Edition.V0_9)).isEqualTo(hasNine);
    assertThat(Edition.includes(settings, Edition.V0_10)).isEqualTo(hasTen);
  }

  @Test
  void startupFailsIfASettingThatTheConfiguredEditionRequiresIsMissing() throws IOException {
    topicFile("topic.properties", PROVIDER + CURRENT);
    createTopicAndSubscription();

    assertThatThrownBy(() -> start("produce", "bigquery.emulator.host=127.0.0.1:1"))
        .hasMessageContaining("Set twinbox.produce.from");
    assertThatThrownBy(() -> start("consume"))
        .hasMessageContaining("Set twinbox.consume.repeat-call");
    String once = "twinbox.consume.repeat-call=0s";
    assertThatThrownBy(() -> start("consume", once, "provider.url=https://pay.invalid"))
        .hasStackTraceContaining("provider.url=${LEDGER_PROVIDER_URL:");

    assertThat(start("consume", once, "MAIL_URL=https://other.invalid").isRunning()).isTrue();
  }

  private String checkStrictly(int exitCode) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int actual =
        Commands.line(new MockEnvironment(), TwinboxApplication::run, null)
            .setOut(out)
            .setErr(out)
            .execute("check", "--strict", topicDir.toString());
    assertThat(actual).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }
}
