package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.SettingNames;
import io.twinbox.operate.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.mock.env.MockEnvironment;

class ReferenceTest {

  /** Names that look like settings, but are files, tracing attributes or variables of a CI job. */
  private static final List<String> NO_SETTINGS =
      List.of(
          "twinbox.jar",
          "twinbox.outcome",
          "twinbox.outbox_id",
          "TWINBOX_DEV_SERVER",
          "TWINBOX_ENV_FILE",
          "TWINBOX_URL",
          "TWINBOX_VERSION");

  static final String FIRST_COLUMN = "(?m)^\\| \\[?`([^`]+)`";

  private final MockEnvironment noTopic =
      new MockEnvironment().withProperty("twinbox.topic-dir", "none");

  @Test
  void theReferenceManualListsAllExistingMetricsAndNoOthers() throws IOException {
    List<String> metrics = new ArrayList<>();
    for (SqlFile file : SqlFile.readAll("metric", noTopic)) {
      file.fields().forEach(column -> metrics.add("twinbox_" + file.name() + "_" + column.name()));
    }
    String code = readAll("src/main/java", ".java");
    for (String gauge : find("Gauge\\.builder\\(\"(twinbox\\.[a-z.]+)\"", code)) {
      metrics.add(gauge.replace('.', '_'));
    }
    for (String timer : find("timer\\(\"(twinbox\\.[a-z.]+)\"", code)) {
      metrics.add(timer.replace('.', '_') + "_seconds");
    }
    assertThat(find(FIRST_COLUMN, section("docs/reference.md", "Metrics")))
        .hasSameElementsAs(metrics);
  }

  @Test
  void everySettingThatTheManualNamesExists() throws IOException {
    List<String> known = new ArrayList<>(NO_SETTINGS);
    known.addAll(SettingNames.load("removed-settings.properties").stringPropertyNames());
    for (String setting : settings().stringPropertyNames()) {
      known.add(setting);
      known.add(setting.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"));
    }
    String manual = readAll("docs", ".md") + read("README.md") + read("SECURITY.md");
    // Match the names of settings, but not packages (io.twinbox.call), paths (k8s/twinbox.json) or
    // labels (twinbox.io/topic).
    String setting = "(?<![\\w./-])(twinbox(?:\\.[a-z_-]++)++(?!/)|TWINBOX_[A-Z_]+)";
    assertThat(find(setting, manual)).isNotEmpty().isSubsetOf(known);
  }

  @Test
  void theDefaultsInTheManualAreThoseOfTheProgram() throws IOException {
    Properties settings = settings();
    String table = section("docs/start-a-project.md", "Settings to review before production");
    for (String setting : find(FIRST_COLUMN, table)) {
      String value = settings.getProperty(setting);
      assertThat(value).as(setting).isNotNull();
      assertThat(table)
          .contains(
              "| `%s` | %s".formatted(setting, value.isEmpty() ? "empty" : "`" + value + "`"));
    }
  }

  @Test
  void theRunbookDocumentsEveryDefinedAlertAndNoOthers() throws IOException {
    assertThat(find("(?m)^### (.+)", section("docs/runbook.md", "Alerts")))
        .containsExactlyInAnyOrderElementsOf(find("alert: (\\w+)", read("k8s/alerts/rules.yaml")));
  }

  @Test
  void theRunbookQuotesLogMessagesThatExist() throws IOException {
    String code = readAll("src/main/java", ".java") + "APPLICATION FAILED TO START";
    String messages =
        String.join("", find("(?m)^\\| (`.+?`) \\|", section("docs/runbook.md", "Log messages")));
    List<String> phrases = find("([^…]+)", String.join("…", find("`([^`]+)`", messages)));
    assertThat(phrases).isNotEmpty();
    assertThat(phrases.stream().filter(phrase -> !code.contains(phrase.strip()))).isEmpty();
  }

  private static Properties settings() throws IOException {
    return PropertiesLoaderUtils.loadProperties(new ClassPathResource("application.properties"));
  }

  static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  static String section(String page, String heading) throws IOException {
    List<String> sections = find("(?s)\n## " + heading + "\n(.*?)(?=\n## |\\z)", read(page));
    assertThat(sections).as("%s in %s", heading, page).hasSize(1);
    return sections.get(0);
  }

  static String read(String file) throws IOException {
    return Files.readString(Path.of(file));
  }

  private static String readAll(String folder, String extension) throws IOException {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      for (Path file : files.filter(path -> path.toString().endsWith(extension)).toList()) {
        text.append(Files.readString(file));
      }
    }
    return text.toString();
  }
}
