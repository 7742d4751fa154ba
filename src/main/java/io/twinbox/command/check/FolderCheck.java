package io.twinbox.command.check;

import io.twinbox.config.Edition;
import io.twinbox.config.SettingsCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.errors.StartupException;
import io.twinbox.handler.CamelErrors;
import io.twinbox.handler.ConsumerFolder;
import io.twinbox.handler.Statement;
import io.twinbox.handler.TopicCheck;
import io.twinbox.handler.camel.Steps;
import io.twinbox.produce.TopicQuery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.apache.camel.model.RouteDefinition;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.springframework.core.env.ConfigurableEnvironment;

/** Checks one folder's settings, routes, SQL, query and list of deployed files. */
public final class FolderCheck {

  private FolderCheck() {}

  /**
   * Returns the mistakes in a topic's or consumer's folder.
   *
   * @param database the database that parses the SQL statements, or null if none is available
   * @param warnings receives the findings that are probably, but not certainly, mistakes
   */
  public static List<Finding> check(Path topicDir, DataSource database, Consumer<Finding> warnings)
      throws SQLException {
    return check(topicDir, database, warnings, statement -> {});
  }

  /** Checks a topic or consumer folder. {@code statements} receives the SQL of valid routes. */
  public static List<Finding> check(
      Path topicDir,
      DataSource database,
      Consumer<Finding> warnings,
      Consumer<Statement> statements)
      throws SQLException {
    ConfigurableEnvironment settings = TopicSettings.read(topicDir, Map.of());
    List<Finding> findings = new ArrayList<>(SettingsCheck.check(settings));
    findings.addAll(BindingCheck.check(settings));
    Edition.missingStart(settings).ifPresent(warnings);
    Edition.missingRepeatCall(settings).ifPresent(warnings);
    Edition.changes(settings).forEach(warnings);
    List<Path> used = new ArrayList<>();
    Consumer<ConsumerFolder> guarded =
        folder -> {
          warningsOfCall(folder).forEach(warnings);
          folder.sharedProvider(settings).ifPresent(warnings);
          folder.statements().forEach(statements);
          folder.statements().forEach(statement -> statement.eventsWithoutKey().forEach(warnings));
        };
    findings.addAll(TopicCheck.check(topicDir, database, warnings, used::addAll, guarded));
    findings.addAll(checkQuery(topicDir.resolve("query.sql"), settings, warnings));
    try {
      findings.addAll(DeployedFiles.check(topicDir, used));
    } catch (StartupException | YamlEngineException e) {
      // If an earlier check has reported the same error, distinct() removes the duplicate.
      findings.addAll(CamelErrors.findings("kustomization.yaml", e));
    }
    return findings.stream().distinct().toList();
  }

  /** Returns warnings about call.camel.yaml. {@code folder.guard} must have been called first. */
  public static List<Finding> warningsOfCall(ConsumerFolder folder) {
    CamelContext camel = folder.camel();
    List<RouteDefinition> routes = folder.callDefinitions();
    if (routes.isEmpty()) {
      return List.of();
    }
    List<Finding> warnings = new ArrayList<>(SharedKeys.find(camel, routes));
    warnings.addAll(new CarriedOver(camel).find(Steps.of(routes)));
    warnings.addAll(new TemplateCheck(camel, Steps.of(routes)).find());
    warnings.addAll(new CredentialReads(camel, Steps.of(routes)).find());
    UnconditionalCall.find(folder.handlerDefinition(), routes).ifPresent(warnings::add);
    return warnings;
  }

  private static List<Finding> checkQuery(
      Path query, ConfigurableEnvironment settings, Consumer<Finding> warnings) {
    if (!Files.exists(query)) {
      return List.of();
    }
    List<Finding> mistakes = TopicQuery.check(query, settings);
    if (mistakes.isEmpty()) {
      QueryWarnings.in(query, settings).forEach(warnings);
      UndocumentedFunctions.in(query).forEach(warnings);
    }
    return mistakes;
  }

  /** Brings the list of files in the folder's kustomization.yaml up to date. */
  public static void fix(Path topicDir, Consumer<String> changes) throws SQLException {
    List<Path> used = new ArrayList<>();
    TopicCheck.check(topicDir, null, warning -> {}, used::addAll, folder -> {});
    try {
      DeployedFiles.fix(topicDir, used, changes);
    } catch (YamlEngineException e) {
      // Leave invalid YAML unfixed. The method check() reports the syntax error.
    }
  }
}
