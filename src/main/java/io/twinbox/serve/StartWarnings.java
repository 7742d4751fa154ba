package io.twinbox.serve;

import io.twinbox.config.SecretNames;
import io.twinbox.config.StandIn;
import io.twinbox.errors.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Finds settings with which the service starts, but probably does not do what the user means. */
final class StartWarnings {

  private StartWarnings() {}

  static Stream<Finding> ofVariables(Map<String, String> variables) {
    return variables.keySet().stream()
        .sorted()
        .filter(name ->
            SecretNames.isSecretSetting(name)
                && variables.get(name).strip().matches("(?s)([\"']).*\\1"))
        .map(name ->
            new Finding(
                name + " has quotes, which are part of its value",
                "Remove them, unless they belong to the secret. Unlike a shell, docker --env-file keeps quotes."));
  }

  static Stream<Finding> ofFolder(Environment settings) {
    List<Finding> warnings = new ArrayList<>();
    if (settings.resolvePlaceholders("${spring.datasource.url:}").matches(".*[?&]options=.*")) {
      warnings.add(
          new Finding(
              "The parameter options in SPRING_DATASOURCE_URL replaces Twinbox's session settings, so a frozen process can keep its locks for hours",
              "Remove it. Select a schema with currentSchema, and set anything else with ALTER ROLE ... SET."));
    }

    if (settings.containsProperty(StandIn.URL_FOR_SERVE)) {
      warnings.add(
          new Finding(
              "This is a rehearsal, so a stand-in responds to the requests of calls",
              "In production, unset LOCAL_RUN_SEND_REQUESTS_TO."));
    }
    if (settings.getProperty("twinbox.reload", Boolean.class, false)) {
      warnings.add(
          new Finding(
              "twinbox.reload has no effect, because serve reads its files once",
              "Restart the service after an edit."));
    }
    return warnings.stream();
  }
}
