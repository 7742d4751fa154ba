package io.twinbox.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.check.InvalidSetting;
import io.twinbox.errors.Finding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Checks that values in topic.properties are either read as they appear, or rejected. */
class TopicPropertiesTest {

  @TempDir Path topicDir;

  private ConfigurableEnvironment load(Map<String, Object> variables) {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(
            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
            new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("test", Map.of("twinbox.topic-dir", topicDir.toString())));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  private ConfigurableEnvironment load(String text) throws IOException {
    Files.writeString(topicDir.resolve("topic.properties"), text);
    return load(Map.of());
  }

  private String findings(ConfigurableEnvironment environment) {
    return SettingsCheck.check(environment).stream()
        .map(Finding::toString)
        .collect(Collectors.joining("\n"))
        .replace(topicDir + "/", "");
  }

  private String check(String text) throws IOException {
    return findings(load(text));
  }

  @Test
  void valuesAreReadAsUtf8WithoutAByteOrderMark() throws IOException {
    ConfigurableEnvironment environment =
        load("\uFEFFtopic.name=orders\nshop.name = Müller & Söhne 🛒\nshop.color=gr\\u00fcn\n");

    assertThat(environment.getProperty("topic.name")).isEqualTo("orders");
    assertThat(environment.getProperty("shop.name")).isEqualTo("Müller & Söhne 🛒");
    assertThat(environment.getProperty("shop.color")).isEqualTo("grün");
    assertThat(findings(environment)).isEmpty();
  }

  @Test
  void environmentVariableNamesWorkAsKeysInThePropertiesFile() throws IOException {
    ConfigurableEnvironment environment =
        load("SUBSCRIPTION_NAME=orders-ledger\nTWINBOX_CONSUME_MAX_ATTEMPTS=3\nPROVIDER_KEY=k");

    assertThat(environment.getProperty("subscription.name")).isEqualTo("orders-ledger");
    assertThat(environment.getProperty("twinbox.consume.max-attempts")).isEqualTo("3");
    assertThat(environment.getProperty("PROVIDER_KEY")).isEqualTo("k");
    assertThat(findings(environment)).isEmpty();
  }

  @Test
  void aDuplicateSettingIsReported() throws IOException {
    assertThat(
            check(
                "topic.name=a\n"
                    + "#twinbox.source=b\n\n"
                    + "TOPIC_NAME=c\n"
                    + "twinbox.source=\\\n"
                    + "  topic.name=d"))
        .isEqualTo(
            "topic.properties:4: topic.name is set twice, and only the last value would be used."
                + " Remove one of them.");
    assertThat(
            check(
                "twinbox.routes[0]=consume\n"
                    + "twinbox.routes[1]=maintain\n"
                    + "#---\n"
                    + "shop=a\n"
                    + "#---\n"
                    + "shop=b"))
        .isEmpty();
  }

  @Test
  void aNonUtf8FileOrAnInvalidUnicodeEscapeIsReported() throws IOException {
    Files.writeString(
        topicDir.resolve("topic.properties"), "a=b\nshop=Müller", StandardCharsets.ISO_8859_1);
    assertThat(findings(load(Map.of()))).startsWith("topic.properties:2: this line is not UTF-8");
    assertThat(check("a=C:\\users"))
        .isEqualTo(
            "topic.properties:1: `\\u` in the value of a needs four digits. Write `\\\\` for a"
                + " backslash.");
  }

  @Test
  void aConsumerNameWithSuspiciousCharactersIsReportedInsteadOfSilentlyCorrected()
      throws IOException {
    String keep =
        "If events are stored under this name, keep it exactly: `twinbox.consumer=%s`. Otherwise"
            + " write `twinbox.consumer=%s`.";
    Map<String, String> problems =
        Map.of(
            "stock ", "begins or ends with a space or line break, which is part of the value",
            "stock\u00a0", "contains NO-BREAK SPACE (U+00A0), which cannot be seen",
            "sto\u200bck", "contains ZERO WIDTH SPACE (U+200B), which cannot be seen",
            "\"stock\"", "has quotes, which are part of the value",
            "stock # ours", "has a comment, which is part of the value",
            "stock\\a", "has a backslash, which is dropped",
            "läger",
                "has letters that are not ASCII, which different versions and machines may read differently");
    Map<String, String> old =
        Map.of(
            "stock ", "stock\\u0020",
            "stock\u00a0", "stock\\u00c2\\u00a0",
            "sto\u200bck", "sto\\u00e2\\u0080\\u008bck",
            "\"stock\"", "\\u0022stock\\u0022",
            "stock # ours", "stock\\u0020\\u0023\\u0020ours",
            "stock\\a", "stocka",
            "läger", "l\\u00c3\\u00a4ger");
    Map<String, String> correct = Map.of("stock\\a", "stocka", "läger", "l\\u00e4ger");
    for (String written : problems.keySet()) {
      String exact = old.get(written);
      assertThat(check("twinbox.consumer = " + written))
          .as(written)
          .isEqualTo(
              "topic.properties:1: twinbox.consumer %s. %s"
                  .formatted(
                      problems.get(written),
                      keep.formatted(exact, correct.getOrDefault(written, "stock"))));
      // The error suggests writing the name with escapes. Check that this suggestion works.
      ConfigurableEnvironment kept = load("twinbox.consumer=" + exact);
      assertThat(findings(kept)).isEmpty();
    }
    assertThat(load("twinbox.consumer=stock\\u0020").getProperty("twinbox.consumer"))
        .isEqualTo("stock ");
    assertThat(check("twinbox.consumer=${topic.name}-stock\ntopic.name = a.b_c~d\nshop = 'a' # b "))
        .isEmpty();
  }

  @Test
  void anEnvironmentVariableWithATrailingLineBreakOrQuotesIsReported() {
    assertThat(findings(load(Map.of("TWINBOX_SOURCE", "shop\n", "SHOP", " 'a' "))))
        .isEqualTo(
            "TWINBOX_SOURCE begins or ends with a space or line break, which is part of the value."
                + " If events are stored under this name, keep it exactly: write"
                + " `twinbox.source=shop\\u000a` in topic.properties and remove the variable."
                + " Otherwise: Set it to `shop`.");
    assertThat(findings(load(Map.of("GOOGLE_CLOUD_PROJECT", "\"shop\""))))
        .isEqualTo(
            "GOOGLE_CLOUD_PROJECT has quotes, which are part of the value. Set it to `shop`.");
  }

  /** Google Cloud's console shows the full path as a subscription's name, so users copy it. */
  @Test
  void aResourcePathInsteadOfASubscriptionNameIsReported() throws IOException {
    assertThat(check("subscription.name=projects/shop/subscriptions/stock"))
        .isEqualTo(
            "topic.properties:1: subscription.name is a path, and only its last part is the name."
                + " Write `subscription.name=stock`.");
    assertThat(check("twinbox.source=shop/orders")).isEmpty();
  }

  @Test
  void aRemovedSettingIsReportedWithItsReplacement() throws IOException {
    assertThat(check("twinbox.dispatch.lease=60s"))
        .isEqualTo(
            "topic.properties:1: The setting twinbox.dispatch.lease was removed. Set"
                + " twinbox.dispatch.claim-timeout.");
    assertThat(findings(load(Map.of("TWINBOX_DISPATCH_LEASE", "0"))))
        .contains(
            "The setting TWINBOX_DISPATCH_LEASE was removed. Set twinbox.dispatch.claim-timeout.");
  }

  @Test
  void aScheduleWithoutATimeZoneIsReported() throws IOException {
    assertThat(check("twinbox.produce.schedule=*/5 4 * * * Europe/Amsterdam")).isEmpty();
    assertThat(check("twinbox.produce.schedule=on-demand")).isEmpty();
    assertThat(check("twinbox.produce.schedule=10 4 * * *")).contains("and a time zone");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "consume.max-attempts=ten | consume.max-attempts cannot be `ten`. Write a whole number.",
        "consume.max-attempts=10 # ten | consume.max-attempts cannot be `10 # ten`. Write a whole",
        "consume.max-attempts=0 | consume.max-attempts must be greater than or equal to 1. It is",
        "consume.lock-timeout=10 s | consume.lock-timeout cannot be `10 s`. Write a duration with",
        "maintain.payload-retention=31 | maintain.payload-retention must be at least an hour,",
      })
  void anInvalidSettingValueIsReportedWithItsLine(String setting, String message)
      throws IOException {
    assertThat(InvalidSetting.check(load("a=b\ntwinbox." + setting)))
        .singleElement()
        .asString()
        .startsWith(topicDir + "/topic.properties:2: twinbox." + message);
  }

  @Test
  void conflictingSettingsAreReportedButAnUnsetEnvironmentVariableIsNot() throws IOException {
    assertThat(InvalidSetting.check(load("twinbox.produce.until=1970-01-01T00:00:00Z")))
        .singleElement()
        .asString()
        .endsWith("properties:1: twinbox.produce: until must be later than from. Correct them.");
    assertThat(InvalidSetting.check(load("twinbox.consume.max-attempts=${ATTEMPTS}"))).isEmpty();
  }
}
