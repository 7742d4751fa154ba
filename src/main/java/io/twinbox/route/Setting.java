package io.twinbox.route;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.SettingNames;
import io.twinbox.config.SettingUse;
import io.twinbox.errors.Finding;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.List;
import org.springframework.core.env.Environment;

/** A place where a consumer's routes use a setting that has no default. */
public record Setting(String name, Path file, int line) {

  static List<Setting> in(Path file, String yaml) {
    return find(file, yaml.replaceAll("(?m)^[ \\t]*#.*", ""), true);
  }

  /** Ignores {{name}}, which other template languages use. */
  static List<Setting> inTemplate(Path file) {
    // Read the file leniently, because a template may be binary or in any encoding.
    return find(file, TopicFile.beginning(file), false);
  }

  private static List<Setting> find(Path file, String text, boolean withPlaceholders) {
    return SettingUse.in(text).stream()
        .filter(use -> use.isRequired() && (withPlaceholders || !use.isPlaceholder()))
        .map(use -> new Setting(use.name(), file, Finding.line(text, use.start())))
        .toList();
  }

  Finding missing(Environment settings) {
    return new Finding(
        file.toString(),
        line,
        "The setting %s is missing".formatted(name),
        name.equals(OwnVariables.PROVIDER) && !OwnVariables.areRead(settings)
            ? "Set it in topic.properties. If it is set there, a variable for it is empty."
            : "Set the environment variable %s, or mount a file (docs/call-an-external-service.md)."
                .formatted(
                    OwnVariables.areRead(settings)
                        ? OwnVariables.name(settings, name)
                        : SettingNames.variable(name)));
  }
}
