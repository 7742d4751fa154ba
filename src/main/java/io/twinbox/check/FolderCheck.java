package io.twinbox.check;

import io.twinbox.config.QueryText;
import io.twinbox.config.RequiredSettings;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.project.Folder;
import io.twinbox.project.Project;
import io.twinbox.project.RouteSets;
import io.twinbox.route.CamelErrors;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.RunMode;
import io.twinbox.route.Statement;
import io.twinbox.route.UnsetSettings;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.springframework.core.env.Environment;

/** Checks one folder's settings, routes, SQL, query and list of deployed files. */
public final class FolderCheck implements TopicCheck.Listener {

  private final Project project;
  private final Path dir;
  private final Environment settings;
  private final Consumer<Finding> warnings;
  private final List<Finding> mistakes = new ArrayList<>();
  private final List<Path> used = new ArrayList<>();
  private final List<Statement> statements = new ArrayList<>();

  /** The settings that have no value here, each with a comment for its line. */
  private final Map<String, String> unset = new LinkedHashMap<>();

  private boolean hasUnknownSql;
  private Optional<RunMode> runMode = Optional.empty();

  public FolderCheck(Project project, Path dir, Consumer<Finding> warnings) {
    this.project = project;
    this.dir = dir;
    this.warnings = warnings;
    settings = project.settings(dir);
  }

  /**
   * Returns the mistakes in a topic's or consumer's folder.
   *
   * @param database the database that parses the SQL statements, or null if none is available
   */
  public List<Finding> mistakes(DataSource database) throws SQLException {
    ofFiles();
    mistakes.addAll(TopicCheck.check(project, dir, database, this));
    unset.keySet().removeIf(name -> DeployedVariables.supply(settings, name));
    RequiredSettings.report(settings, unset).ifPresent(mistakes::add);
    if (mistakes.isEmpty() && Folders.hasQuery(dir)) {
      UndocumentedFunctions.in(dir.resolve("query.sql")).forEach(warnings);
    }
    try {
      mistakes.addAll(DeployedFiles.check(dir, used));
    } catch (StartupException | YamlEngineException e) {
      // If an earlier check has reported the same error, distinct() removes the duplicate.
      mistakes.addAll(CamelErrors.findings("kustomization.yaml", e));
    }
    return mistakes.stream().distinct().toList();
  }

  /** Returns the mistakes in the files other than routes. Settings that are not set are none. */
  public List<Finding> ofFiles() {
    Folder folder = project.folder(dir);
    List<String> routeSets = RouteSets.of(folder, List.of(folder));
    routeSets.add(RouteSets.RECONCILE);
    unset.putAll(RequiredSettings.unset(settings, routeSets));
    Map<String, Object> dummies = new HashMap<>();
    // Report an empty line only as missing, and not also as a wrong value.
    Map.of("twinbox.produce.from", "1970-01-01T00:00:00Z", "twinbox.consume.repeat-call", "23h")
        .forEach((name, value) -> {
          if (unset.containsKey(name)) {
            dummies.put(name, value);
          }
        });
    for (Path query : Folders.list(dir, "{query.sql,[!.]*.totals.bigquery.sql}")) {
      for (String name : unsetIn(query)) {
        unset.putIfAbsent(name, usedIn(query));
        dummies.put(name, "unset");
      }
    }
    mistakes.addAll(Rules.ofFolder(TopicSettings.with(settings, dummies), routeSets));
    return mistakes;
  }

  private List<String> unsetIn(Path query) {
    try {
      return QueryText.unsetIn(query, settings);
    } catch (StartupException unreadable) {
      mistakes.addAll(unreadable.findings());
      return List.of();
    }
  }

  /** Returns the statements of the routes that {@link #mistakes} has found to be valid. */
  public List<Statement> statements() {
    return hasUnknownSql ? List.of() : statements;
  }

  /**
   * Returns whether the routes use a setting that could change their SQL, and has no value here.
   */
  public boolean hasUnknownSql() {
    return hasUnknownSql;
  }

  @Override
  public void warn(Finding warning) {
    warnings.accept(warning);
  }

  @Override
  public void uses(List<Path> files) {
    used.addAll(files);
  }

  @Override
  public void lacks(UnsetSettings ofRoutes) {
    hasUnknownSql = !ofRoutes.others().isEmpty();
    Stream.concat(ofRoutes.addresses().stream(), ofRoutes.others().stream())
        .forEach(use -> unset.putIfAbsent(use.name(), usedIn(use.file())));
  }

  private static String usedIn(Path file) {
    return "# %s uses this setting.\n".formatted(Folders.name(file));
  }

  @Override
  public void accepts(ConsumerFolder routes) {
    routes.sharedProvider(settings).ifPresent(mistakes::add);
    statements.addAll(routes.statements());
    runMode = routes.sql().map(sql -> routes.runMode(sql, settings));
  }

  /** Returns how the handler runs, if {@link #mistakes} has read its SQL. */
  public Optional<RunMode> runMode() {
    return runMode;
  }

  /** Brings the list of files in the folder's kustomization.yaml up to date. */
  public static void fix(Path topicDir, Consumer<String> changes) throws SQLException {
    FolderCheck check = new FolderCheck(Project.in(List.of(topicDir)), topicDir, warning -> {});
    TopicCheck.check(check.project, topicDir, null, check);
    try {
      DeployedFiles.fix(topicDir, check.used, changes);
    } catch (YamlEngineException e) {
      // Leave invalid YAML unfixed. The method mistakes() reports the syntax error.
    }
  }
}
