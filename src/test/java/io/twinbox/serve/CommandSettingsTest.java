package io.twinbox.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.twinbox.command.Commands;
import io.twinbox.config.TopicSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@Tag("slow")
class CommandSettingsTest {

  @TempDir private Path root;
  private SampleProject project;

  @BeforeEach
  void writeProject() throws IOException {
    project = SampleProject.writeTo(root);
    project.set("invoices", "billing.dataset=${DATASET:dev}");
    project.write("invoices/query.sql", "SELECT * FROM {{billing.dataset}}.invoices");
  }

  private Environment settings(String variables) {
    ConfigurableEnvironment settings = TopicSettings.read(project.path("invoices"), Map.of());
    settings
        .getPropertySources()
        .replace(
            "systemEnvironment",
            new SystemEnvironmentPropertySource(
                "systemEnvironment",
                new HashMap<>(
                    Splitter.on(' ')
                        .omitEmptyStrings()
                        .withKeyValueSeparator('=')
                        .split(variables))));
    return settings;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          deploy         | DATASET=live                          | ''                          | produce  | true
          deploy         | DATASET=live                          | ''                          | reconcile | true
          deploy         | BILLING_DATASET=live                  | ''                          | backfill | true
          deploy         | INVOICES_TWINBOX_PRODUCE_LOOKBACK=30d | ''                          | produce  | true
          deploy         | INVOICES_TWINBOX_PRODUCE_LOOKBACK=30d | ''                          | backfill | false
          deploy         | DATASET=live                          | DATASET=live                | produce  | false
          deploy         | INVOICES_TWINBOX_PRODUCE_MAX_WAIT=3d  | ''                          | reconcile | true
          deploy         | TWINBOX_PRODUCE_MAX_EVENTS=1          | ''                          | backfill | true
          deploy         | DATASET=dev                           | ''                          | produce  | false
          deploy         | MAIL_PROVIDER_URL=x                   | ''                          | produce  | false
          deploy-staging | DATASET=trial                         | GOOGLE_CLOUD_PROJECT=other  | produce  | false
          deploy-staging | DATASET=trial                         | GOOGLE_CLOUD_PROJECT=theirs | produce  | true
          """)
  void aRunIsRefusedWithoutADeployedVariableThatAffectsIt(
      String environment, String deployed, String exported, String command, boolean isRefused)
      throws IOException {
    Path dir = Files.createDirectory(root.resolve(environment));
    Files.writeString(dir.resolve("settings.properties"), "# Variables\r\n" + deployed + "\r\n");
    Files.writeString(dir.resolve("environment.properties"), "GOOGLE_CLOUD_PROJECT=theirs");
    List<String[]> runs = new ArrayList<>();
    StringWriter errors = new StringWriter();

    Commands.line(settings(exported), runs::add, null)
        .setErr(new PrintWriter(errors))
        .execute(
            command
                .replace("backfill", "backfill --from=2026-01-01 --until=2026-02-01")
                .split(" "));

    assertThat(runs).as(errors::toString).hasSize(isRefused ? 0 : 1);
    assertThat(errors.toString().startsWith(deployed.replaceFirst("=.*", " is set in")))
        .isEqualTo(isRefused);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          deploy         | literals: [DATASET=live]                               | ''           | true
          deploy         | envs: [more.env]                                       | ''           | true
          deploy         | literals: [DATASET=live]                               | DATASET=live | false
          deploy         | literals: [DATASET=dev]                                | ''           | false
          deploy         | literals: ["DATASET=${DATASET}"]                       | ''           | true
          deploy         | literals: [malformed                                   | ''           | false
          deploy-staging | literals: [GOOGLE_CLOUD_PROJECT=theirs, DATASET=trial] | ''           | false
          deploy-staging | literals: [GOOGLE_CLOUD_PROJECT=theirs, DATASET=trial] | GOOGLE_CLOUD_PROJECT=theirs | true
          """)
  void aVariableOfTheOverlayIsRequiredToo(
      String environment, String source, String exported, boolean isRefused) throws IOException {
    Path dir = Files.createDirectory(root.resolve(environment));
    Path other = Files.createDirectory(root.resolve("deploy-encrypted"));
    Files.write(other.resolve("settings.properties"), new byte[] {'A', (byte) 0xFC, 'B'});
    Files.writeString(dir.resolve("more.env"), "DATASET=live");
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        "configMapGenerator: [{name: environment, %s}]".formatted(source));
    List<String[]> runs = new ArrayList<>();
    StringWriter errors = new StringWriter();

    Commands.line(settings(exported), runs::add, null)
        .setErr(new PrintWriter(errors))
        .execute("produce");

    assertThat(runs).as(errors::toString).hasSize(isRefused ? 0 : 1);
    assertThat(errors.toString()).matches(isRefused ? "DATASET is set in .*\\R" : "");
  }

  @ParameterizedTest
  @CsvSource({"/etc/twinbox/topic, false", "/etc/twinbox/typo, true"})
  void aMissingFolderIsWarnedOfUnlessItIsTheImagesDefault(Path dir, boolean isRefused) {
    StringWriter errors = new StringWriter();

    Commands.line(TopicSettings.read(dir, Map.of()), arguments -> {}, null)
        .setErr(new PrintWriter(errors))
        .execute("produce");

    assertThat(errors.toString().contains("which does not exist")).isEqualTo(isRefused);
  }

  @Test
  void aCommandReadsOnlyThePrefixedVariablesOfItsOwnFolder() throws IOException {
    project.set("invoices/eu", "twinbox.consumer=invoices-eu");

    Environment own =
        CommandSettings.withOwnVariables(
            settings(
                "TWINBOX_PRODUCE_LOOKBACK=1d INVOICES_TWINBOX_PRODUCE_LOOKBACK=30d INVOICES_EU_KEY=a INVOICES_TWINBOX_SOURCE=other"));

    assertThat(own.getProperty("twinbox.produce.lookback")).isEqualTo("30d");
    assertThat(own.getProperty("eu.key")).isNull();
    assertThat(own.getProperty("twinbox.source")).isEqualTo("billing");
  }

  @Test
  void aCommandDoesNotPrintThePasswordInAMalformedUrl() {
    StringWriter errors = new StringWriter();

    Commands.line(
            settings("SPRING_DATASOURCE_URL=postgresql://shop:hunter2@127.0.0.1/shop"),
            arguments -> {},
            null)
        .setErr(new PrintWriter(errors))
        .execute("status");

    assertThat(errors.toString()).contains("not a valid PostgreSQL URL").doesNotContain("hunter2");
  }
}
