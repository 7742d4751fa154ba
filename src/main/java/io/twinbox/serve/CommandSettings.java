package io.twinbox.serve;

import com.google.common.collect.Lists;
import io.twinbox.config.Edition;
import io.twinbox.config.QueryText;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Keeps a command on another computer from reading other rows than the deployed folder would. */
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
    List<Folder> all =
        Folders.in(project).stream()
            .map(dir -> Folders.isSame(dir, folder.dir()) ? folder : Folder.readNames(dir))
            .toList();
    Map<String, Object> own = new FolderSettings(all, variables, Map.of()).ownVariables(folder);
    // A prefix never changes the identity of events. serve refuses that too.
    own.keySet().removeAll(Set.of("TOPIC_NAME", "TWINBOX_SOURCE", "TWINBOX_CONSUMER"));
    return new SystemEnvironmentPropertySource(Edition.OWN_VARIABLES, own);
  }

  /**
   * Finds deployed variables that are unset here, and would change the SQL files (a glob) or the
   * given settings.
   */
  public static List<Finding> missingVariables(
      Environment settings, String files, String... alsoRead) {
    Path dir = TopicSettings.folder(settings);
    Optional<Path> project = Folders.project(dir);
    List<Path> queries = Folders.list(dir, files);
    if (project.isEmpty() || queries.isEmpty()) {
      return List.of();
    }
    Path file = deployment(project.get(), settings).resolve("settings.properties");
    if (!Files.exists(file)) {
      return List.of();
    }
    List<String> names = Lists.newArrayList(Lists.asList("topic.name", "twinbox.source", alsoRead));
    queries.forEach(query -> names.addAll(QueryText.settingsIn(query)));
    List<String> here = values(names, settings, Map.of());
    return read(file).entrySet().stream()
        .filter(variable -> !here.equals(values(names, settings, Map.ofEntries(variable))))
        .map(
            variable ->
                new Finding(
                    "%s is set in %s, but not here, so this run could read other rows than the deployed query"
                        .formatted(variable.getKey(), file),
                    "Export that variable. If the project runs under serve, request-run uses the service's settings."))
        .toList();
  }

  /** Returns the environment, such as deploy-staging, whose Google project the command uses. */
  private static Path deployment(Path project, Environment settings) {
    String google = settings.resolvePlaceholders("${google.cloud.project:}");
    return Folders.list(project, "deploy*").stream()
        .filter(
            dir ->
                google.equals(
                    read(dir.resolve("environment.properties")).get("GOOGLE_CLOUD_PROJECT")))
        .findFirst()
        .orElse(project.resolve("deploy"));
  }

  private static List<String> values(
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

  private static Map<String, String> read(Path file) {
    Map<String, String> variables = new TreeMap<>();
    Pattern.compile("(?m)^\\h*([\\w.-]+)=(.*)")
        .matcher(Files.exists(file) ? TopicFile.read(file) : "")
        .results()
        .forEach(line -> variables.put(line.group(1), line.group(2)));
    return variables;
  }
}
