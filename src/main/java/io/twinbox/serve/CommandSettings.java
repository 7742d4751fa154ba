package io.twinbox.serve;

import io.twinbox.config.OwnVariables;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Gives a command the prefixed variables of its folder, as serve would. */
public final class CommandSettings {

  /** Set for a process that the command produce or backfill has started. */
  public static final String IS_COMMAND = "produce.is-command";

  private static final String VARIABLES =
      StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

  private CommandSettings() {}

  /** Returns the settings with the folder's prefixed variables, as serve reads them. */
  public static Environment withOwnVariables(Environment settings) {
    ConfigurableEnvironment copy = (ConfigurableEnvironment) TopicSettings.with(settings, Map.of());
    copy.getPropertySources().addFirst(ownVariables(settings));
    // Replace the view through which Spring Boot binds settings, which shows only the original.
    copy.getPropertySources().remove("configurationProperties");
    ConfigurationPropertySources.attach(copy);
    return copy;
  }

  /** Returns the folder's prefixed variables. A pod has no project, and so has none. */
  public static SystemEnvironmentPropertySource ownVariables(Environment settings) {
    Folder folder = Folder.of(settings);
    Map<String, String> variables = variables(settings);
    variables.keySet().removeIf(name -> !name.startsWith(folder.prefix()));
    List<Path> project =
        variables.isEmpty() ? List.of() : Folders.project(folder.dir()).stream().toList();
    Project read = Project.in(project);
    List<Folder> all =
        read.folders().stream()
            .map(dir -> Folders.isSame(dir, folder.dir()) ? folder : read.folder(dir))
            .toList();
    Map<String, Object> own = new FolderSettings(all, variables, Map.of()).ownVariables(folder);
    // A prefix never changes the identity of events. serve refuses that too.
    own.keySet().removeAll(Set.of("TOPIC_NAME", "TWINBOX_SOURCE", "TWINBOX_CONSUMER"));
    return new SystemEnvironmentPropertySource(OwnVariables.SOURCE, own);
  }

  /**
   * Returns the values that a command would see for these settings. {@code unlessSet} holds
   * defaults for environment variables, which the real variables override.
   */
  public static List<String> values(
      List<String> names, Environment settings, Map<String, String> unlessSet) {
    Map<String, Object> variables = new HashMap<>(unlessSet);
    variables.putAll(variables(settings));
    ConfigurableEnvironment copy = (ConfigurableEnvironment) TopicSettings.with(settings, Map.of());
    copy.getPropertySources().addFirst(new SystemEnvironmentPropertySource(VARIABLES, variables));
    Environment complete = withOwnVariables(copy);
    return names.stream().map(name -> complete.resolvePlaceholders("${" + name + "}")).toList();
  }

  private static Map<String, String> variables(Environment settings) {
    Map<String, String> variables = new HashMap<>();
    if (((ConfigurableEnvironment) settings).getPropertySources().get(VARIABLES)
        instanceof MapPropertySource source) {
      source.getSource().forEach((name, value) -> variables.put(name, value.toString()));
    }
    return variables;
  }
}
