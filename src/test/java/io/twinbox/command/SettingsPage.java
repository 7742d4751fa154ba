package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.config.SettingNames;
import io.twinbox.database.SqlResources;
import java.util.Properties;

/** Generates docs/settings.md from the settings and comments in application.properties. */
final class SettingsPage {

  private static final String INTRODUCTION =
      """
      # Settings

      Write a setting into the `topic.properties` of a topic or a consumer, or set its environment variable, which overrides the file. Durations need a unit, as in `500ms`, `30s`, `15m`, `1h` or `7d`.

      [Start a project](start-a-project.md#what-you-have-to-choose) says which settings you have to choose. Your routes can also have settings of their own, such as `provider.url` for [a call](call-an-external-service.md).

      """;

  private static final Properties SERVE = SettingNames.load("io/twinbox/serve/defaults.properties");

  private SettingsPage() {}

  static String text() {
    String[] parts = SqlResources.read("application.properties").split("# Internal settings -", 2);
    assertThat(parts[1].lines().filter(line -> line.startsWith("twinbox.")))
        .as("Twinbox's own settings belong above the heading \"Internal settings\"")
        .isEmpty();
    StringBuilder page = new StringBuilder(INTRODUCTION);
    StringBuilder comment = new StringBuilder();
    for (String line : parts[0].lines().toList()) {
      if (line.endsWith("---")) {
        page.append('#').append(line.replaceFirst(" -+$", "\n\n"));
      } else if (line.startsWith("# ")) {
        comment.append(line.substring(1));
      } else {
        if (!line.isBlank()) {
          // A line such as #server.address= documents a setting that keeps Spring's default.
          String[] setting = line.replaceFirst("^#", "").split("=", 2);
          page.append(section(setting[0], setting[1], comment.toString().strip()));
        }
        comment.setLength(0);
      }
    }
    return page.toString();
  }

  private static String section(String name, String value, String comment) {
    assertThat(comment).as("The comment on %s in application.properties", name).isNotEmpty();
    String underServe =
        SERVE.containsKey(name) ? ", or `%s` under `serve`".formatted(SERVE.get(name)) : "";
    return "### %s\n\n%s\n\nDefault: %s%s. Variable: `%s`.\n\n"
        .formatted(
            name, Markdown.of(comment), describe(value), underServe, SettingNames.variable(name));
  }

  private static String describe(String value) {
    if (value.matches("\\$\\{[^:]+:?}")) {
      return "the value of `" + value.replaceAll("[${:}]", "") + "`";
    }
    return value.isEmpty() ? "empty" : "`" + value + "`";
  }
}
