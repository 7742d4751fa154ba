package io.twinbox.serve;

import io.twinbox.call.CallSettings;
import io.twinbox.config.OwnVariables;
import io.twinbox.config.SettingNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Finds settings that two consumers would read from the same variable or file when they call
 * external services. One consumer's API key would then be sent to the other's service.
 */
final class SharedSecrets {

  private record Place(String source, String name) {}

  private final FolderSettings settings;
  private final Map<Place, Folder> readers = new HashMap<>();
  private final Set<Finding> findings = new LinkedHashSet<>();

  private SharedSecrets(FolderSettings settings) {
    this.settings = settings;
  }

  /**
   * Reports secrets that several consumers would read. Pass all of the project's folders, because a
   * secret may belong to a consumer that this process does not run.
   */
  static Set<Finding> find(List<Folder> folders, FolderSettings settings) {
    SharedSecrets secrets = new SharedSecrets(settings);
    for (Folder folder : folders) {
      if (Folders.hasCall(folder.dir())) {
        ConfigurableEnvironment environment = settings.of(folder);
        Set<CallSettings.Use> seen = new HashSet<>();
        Queue<CallSettings.Use> uses = new ArrayDeque<>(CallSettings.usesOfCall(environment));
        while (!uses.isEmpty()) {
          CallSettings.Use use = uses.remove();
          if (seen.add(use) && !isSame(use.name(), "google.cloud.project")) {
            // Also check the settings that the value refers to, as ${name} or as {{name}}.
            uses.addAll(
                CallSettings.usesIn(
                    secrets.read(folder, use, environment).replace("${", "{{"), environment));
          }
        }
      }
    }
    return secrets.findings;
  }

  /**
   * Reports a setting that this consumer reads from the same variable or file as another consumer.
   * Returns the raw value, so that its placeholders can be checked too. Returns "" for a consumer's
   * own variable, which may refer to a shared secret on purpose.
   */
  private String read(Folder folder, CallSettings.Use use, ConfigurableEnvironment environment) {
    boolean skipsOwn = use.isOfProcess() || !environment.containsProperty(use.name());
    for (PropertySource<?> source : environment.getPropertySources()) {
      String[] names =
          source instanceof EnumerablePropertySource<?> known
              ? known.getPropertyNames()
              : new String[0];
      String name =
          Stream.of(names).filter(other -> isSame(other, use.name())).findFirst().orElse(null);
      if (name == null || (skipsOwn && TopicSettings.isFile(source))) {
        continue;
      }
      if (source.getName().equals(OwnVariables.SOURCE)) {
        if (skipsOwn) {
          findings.add(
              new Finding(
                  "The call of %s reads %s straight from the process's environment, so it would not get %s"
                      .formatted(folder.dir(), use.name(), folder.prefix() + name),
                  "Write ${properties:%s} in the call.".formatted(name)));
        }
        return "";
      }
      List<Folder> owners = settings.owners(name);
      if (owners.contains(folder) || "".equals(source.getProperty(name))) {
        return "";
      }
      Folder other =
          owners.stream()
              .filter(owner -> Folders.hasCall(owner.dir()))
              .findFirst()
              .orElseGet(() ->
                  readers.computeIfAbsent(new Place(source.getName(), name), place -> folder));
      if (!other.equals(folder)) {
        String variable = SettingNames.variable(name);
        findings.add(
            new Finding(
                "The calls of %s and %s would share %s, so one consumer's secret could reach the other's service"
                    .formatted(other.dir(), folder.dir(), name),
                owners.contains(other)
                    ? "Let the second one read a variable that begins with %s."
                        .formatted(folder.prefix())
                    : "Set %s and %s instead, even if their values are equal."
                        .formatted(other.prefix() + variable, folder.prefix() + variable)));
      }
      return String.valueOf(source.getProperty(name));
    }
    return "";
  }

  /** Compares names of settings ignoring case and separators, as Spring and Camel do. */
  private static boolean isSame(String one, String other) {
    return one.replaceAll("[._-]", "").equalsIgnoreCase(other.replaceAll("[._-]", ""));
  }
}
