package io.twinbox.check;

import com.google.common.collect.Lists;
import io.twinbox.config.OwnVariables;
import io.twinbox.config.QueryText;
import io.twinbox.config.SettingNames;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.project.Kustomization;
import io.twinbox.serve.CommandSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.springframework.core.env.Environment;

/** Keeps a command on another computer from reading other rows than the deployed folder would. */
public final class DeployedVariables {

  public static final String SETTINGS = "settings.properties";
  private static final String ENVIRONMENT = "environment.properties";
  private static final String PROJECT = "GOOGLE_CLOUD_PROJECT";

  private DeployedVariables() {}

  /** Reads the variables that an environment, such as deploy-staging, gives its processes. */
  public static Map<String, String> of(Path environment) {
    if (!Files.exists(environment.resolve(Kustomization.FILE))) {
      return read(environment, ENVIRONMENT, SETTINGS);
    }
    Kustomization overlay = new Kustomization(environment);
    Map<String, String> variables = parse(overlay.environment("literals").stream());
    variables.putAll(read(environment, overlay.environment("envs").toArray(String[]::new)));
    return variables;
  }

  private static Map<String, String> read(Path dir, String... files) {
    return parse(
        Stream.of(files)
            .map(dir::resolve)
            .filter(Files::isRegularFile)
            .flatMap(file -> TopicFile.read(file).lines()));
  }

  private static Map<String, String> parse(Stream<String> lines) {
    Map<String, String> variables = new TreeMap<>();
    lines
        .map(line -> line.strip().split("=", 2))
        .filter(pair -> pair.length == 2 && !pair[0].startsWith("#"))
        .forEach(pair -> variables.put(SettingNames.variable(pair[0]), pair[1]));
    return variables;
  }

  /** Returns whether the project takes a folder's setting from a variable. */
  static boolean supply(Environment settings, String setting) {
    Path dir = TopicSettings.folder(settings);
    String own = OwnVariables.name(settings, setting);
    // A process refuses the shared variable for this setting.
    String shared = setting.equals(OwnVariables.PROVIDER) ? own : SettingNames.variable(setting);
    Pattern use = Pattern.compile("(?m)^[^#\\n]*\\b(\\Q%s\\E|\\Q%s\\E)\\b".formatted(own, shared));
    Stream<Path> deployment =
        Folders.project(dir).stream()
            .flatMap(project -> Folders.list(project, "deploy*").stream())
            .flatMap(
                environment -> Folders.list(environment, "*.{properties,tf,yaml,yml}").stream());
    return TopicSettings.inFile(settings, setting).orElse("").contains("${")
        || settings.containsProperty(own)
        || Stream.concat(Folders.list(dir, Kustomization.FILE).stream(), deployment)
            .anyMatch(file -> use.matcher(TopicFile.beginning(file)).find());
  }

  /**
   * Finds the variables that the deployment sets and this process lacks, if they would change the
   * SQL files (a glob) or the settings {@code alsoRead}. Without them, a command would use another
   * query or other settings than the deployment does.
   */
  public static List<Finding> missing(Environment settings, String files, String... alsoRead) {
    List<Finding> missing = new ArrayList<>();
    Path dir = TopicSettings.folder(settings);
    Path project = Folders.project(dir).orElse(null);
    List<Path> queries = Folders.list(dir, files);
    if (project == null || queries.isEmpty()) {
      return missing;
    }
    // The command stands in for the environment whose Google project it uses.
    String google = settings.resolvePlaceholders("${google.cloud.project:}");
    Path environment =
        Folders.list(project, "deploy*").stream()
            .filter(other -> google.equals(withUnlistedFiles(other).get(PROJECT)))
            .findFirst()
            .orElse(project.resolve("deploy"));

    List<String> names = Lists.newArrayList(Lists.asList("topic.name", "twinbox.source", alsoRead));
    queries.forEach(query -> names.addAll(QueryText.settingsIn(query)));
    List<String> here = CommandSettings.values(names, settings, Map.of());
    for (Map.Entry<String, String> variable : withUnlistedFiles(environment).entrySet()) {
      String name = variable.getKey();
      // A tool such as envsubst replaces a variable's reference to itself with a value.
      String value = variable.getValue().replace("${" + name, "{" + name);
      if (!here.equals(CommandSettings.values(names, settings, Map.of(name, value)))) {
        missing.add(unset(name, environment));
      }
    }
    return missing;
  }

  /** Adds the two files that Cloud Run reads. Skips malformed files, which check reports. */
  private static Map<String, String> withUnlistedFiles(Path environment) {
    Map<String, String> variables = new TreeMap<>(orNone(() -> of(environment)));
    variables.putAll(orNone(() -> read(environment, ENVIRONMENT)));
    variables.putAll(orNone(() -> read(environment, SETTINGS)));
    return variables;
  }

  private static Map<String, String> orNone(Supplier<Map<String, String>> variables) {
    try {
      return variables.get();
    } catch (YamlEngineException | StartupException e) {
      return Map.of();
    }
  }

  private static Finding unset(String name, Path source) {
    return new Finding(
        "%s is set in %s, but not here, so this run could read other rows than the deployed query"
            .formatted(name, source),
        "Export that variable. If the project runs under serve, request-run uses the service's settings.");
  }
}
