package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.config.StandIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

class SettingTest {

  @Test
  void aMissingSecretIsReportedAtStartup() {
    MockEnvironment environment =
        new MockEnvironment()
            .withProperty("provider.url", "https://a.example")
            .withProperty(StandIn.URL, "");
    ConsumerFolder folder =
        new ConsumerFolder(
            TopicCamel.create(environment, new PGSimpleDataSource()), Path.of("topics/charges"));
    environment.setProperty("twinbox.topic-dir", "topics/charges");
    assertThatThrownBy(() -> folder.requireSettings(environment))
        .message()
        .hasLineCount(1)
        .startsWith(
            "topics/charges/call.camel.yaml:17: The setting provider.key is missing. Set the"
                + " environment variable PROVIDER_KEY");

    environment.setProperty("provider.key", "secret");
    assertThatNoException().isThrownBy(() -> folder.requireSettings(environment));
  }

  @Test
  void placeholdersWithDefaultsOrInCommentsAreNotRequiredSettings() {
    String text = "# {{a}}\n{{b:1}} {{?c}} {{env:D}} ${properties:e:2}\n  # ${properties:f}";
    assertThat(Setting.in(Path.of("call.camel.yaml"), text)).isEmpty();
  }

  @Test
  void aSecretCanBeAMountedFile(@TempDir Path secrets) throws IOException {
    Files.writeString(secrets.resolve("provider.key"), "secret\n");
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                Map.of(
                    "SPRING_CONFIG_IMPORT",
                    "configtree:" + secrets + "/",
                    "TWINBOX_TOPIC_DIR",
                    "topics/charges")));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);

    assertThat(environment.getProperty("provider.key")).isEqualTo("secret");
    assertThat(environment.getProperty("provider.url")).startsWith("https://");
  }
}
