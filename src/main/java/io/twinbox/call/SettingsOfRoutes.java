package io.twinbox.call;

import io.twinbox.config.ConditionalOnRouteSet;
import io.twinbox.config.TwinboxProperties;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.TopicFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * Refuses to start without a setting that the consumer's routes use, such as a service's password.
 * Camel would notice some of them only when a message needs them.
 */
@Component
@ConditionalOnRouteSet("consume")
class SettingsOfRoutes {

  private static final Pattern SETTING =
      Pattern.compile("(?m)^\\s*#.*|\\{\\{([\\w.-]+)}}|\\$\\{properties:([\\w.-]+)}");

  SettingsOfRoutes(Environment environment, TwinboxProperties properties) {
    List<Finding> findings = new ArrayList<>();
    for (String name : List.of("call.camel.yaml", "handle.camel.yaml")) {
      Path file = properties.topicDir().resolve(name);
      if (Files.exists(file)) {
        findings.addAll(check(file, TopicFile.read(file), environment));
      }
    }
    if (!findings.isEmpty()) {
      throw new StartupException(findings);
    }
  }

  static List<Finding> check(Path file, String text, Environment environment) {
    List<Finding> findings = new ArrayList<>();
    Matcher settings = SETTING.matcher(text);
    while (settings.find()) {
      String name = settings.group(1) == null ? settings.group(2) : settings.group(1);
      if (name != null && environment.getProperty(name, "").isBlank()) {
        findings.add(
            new Finding(
                file.toString(),
                Finding.line(text, settings.start()),
                "The setting %s is missing".formatted(name),
                "Set the environment variable %s, or mount a file (docs/call-an-external-service.md)."
                    .formatted(name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))));
      }
    }
    return findings;
  }
}
