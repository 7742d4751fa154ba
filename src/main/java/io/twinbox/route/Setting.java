package io.twinbox.route;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.SettingNames;
import io.twinbox.errors.Finding;
import io.twinbox.files.TopicFile;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;

/** A place where a consumer's routes use a setting that has no default. */
public record Setting(String name, Path file, int line) {

  private static final Pattern USE =
      Pattern.compile("(?m)^\\s*#.*|\\{\\{([\\w.-]+)}}|\\$\\{properties:([\\w.-]+)}");

  /** Matches a setting in a template file. Ignores {{name}}, which other template languages use. */
  private static final Pattern USE_IN_TEMPLATE = Pattern.compile("\\$\\{properties:([\\w.-]+)}");

  static List<Setting> in(Path file, String text) {
    return find(USE, file, text);
  }

  static List<Setting> inTemplate(Path file) {
    // Read the file leniently, because a template may be binary or in any encoding.
    return find(USE_IN_TEMPLATE, file, TopicFile.beginning(file));
  }

  private static List<Setting> find(Pattern uses, Path file, String text) {
    return uses.matcher(text)
        .results()
        .filter(use -> use.group(1) != null || use.group(2) != null)
        .map(use ->
            new Setting(
                use.group(use.group(1) == null ? 2 : 1), file, Finding.line(text, use.start())))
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
