package io.twinbox.handler;

import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.MisnamedFiles;
import io.twinbox.handler.camel.StrictMode;
import io.twinbox.operate.SqlFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.namedparam.NamedParameterUtils;

/** Checks a topic's folder as a process would load it, and starts nothing. */
public final class TopicCheck {

  public static final DataSource NO_DATABASE = new PGSimpleDataSource();

  private TopicCheck() {}

  /**
   * Checks the topic's handler, and its operations and metrics.
   *
   * @param database parses the statements; null if there is none to ask
   * @param warnings gets what is probably a mistake, but may be right
   * @param guarded gets the routes, if these have no mistakes
   */
  public static List<Finding> check(
      Path topicDir,
      DataSource database,
      Consumer<Finding> warnings,
      Consumer<List<Path>> used,
      Consumer<ConsumerFolder> guarded)
      throws SQLException {
    List<Finding> findings = new ArrayList<>();
    if (Folders.hasHandler(topicDir) || Folders.hasCall(topicDir)) {
      CamelContext camel =
          TopicCamel.create(
              TopicSettings.read(topicDir, Map.of()), database == null ? NO_DATABASE : database);
      StrictMode.turnOn(camel);
      findings.addAll(checkRoutes(camel, topicDir, database, warnings, used, guarded));
    } else {
      FurtherFiles.in(topicDir).stream().map(FurtherFiles::unused).forEach(warnings);
    }
    for (EditableRoute route : EditableRoute.copiedInto(topicDir)) {
      if (route != EditableRoute.APPLY) {
        findings.addAll(checkCopy(route, topicDir, warnings, used));
      }
    }
    findings.addAll(MisnamedFiles.in(topicDir));
    findings.addAll(checkSqlFiles(topicDir, database));
    return findings;
  }

  private static List<Finding> checkCopy(
      EditableRoute route, Path topicDir, Consumer<Finding> warnings, Consumer<List<Path>> used) {
    used.accept(List.of(Folders.absolute(route.fileIn(topicDir))));
    try (CamelContext camel =
        TopicCamel.create(TopicSettings.read(topicDir, Map.of()), NO_DATABASE)) {
      StrictMode.turnOn(camel);
      RouteCopy copy = new RouteCopy(camel, route, topicDir);
      copy.guard(NO_DATABASE, null).forEach(warnings);
      camel.start();
      copy.tryOut();
      return List.of();
    } catch (Exception e) {
      return CamelErrors.findings(route.fileIn(topicDir).toString(), e);
    }
  }

  /** Checks the operations and metrics, and has the database parse their statements. */
  private static List<Finding> checkSqlFiles(Path topicDir, DataSource database)
      throws SQLException {
    List<Finding> findings = new ArrayList<>();
    try (Connection connection = database == null ? null : database.getConnection()) {
      for (Path path : Folders.list(topicDir, "*.{operation,metric}.sql")) {
        SqlFile file = SqlFile.read(path);
        if (file.mistake() != null) {
          findings.add(file.mistake());
          continue;
        }
        List<Finding> mistakes =
            Statement.inFile(file.sql(), '?', path.toString()).checkCharacters();
        if (mistakes.isEmpty() && connection != null) {
          String jdbc = NamedParameterUtils.substituteNamedParameters(file.sql(), null);
          Statement.inFile(jdbc, '?', path.toString()).describe(connection, mistakes);
        }
        findings.addAll(mistakes);
      }
    }
    return findings;
  }

  /**
   * @param camel is closed afterwards
   * @param used gets the files that the routes use
   */
  static List<Finding> checkRoutes(
      CamelContext camel,
      Path topicDir,
      DataSource database,
      Consumer<Finding> warnings,
      Consumer<List<Path>> used,
      Consumer<ConsumerFolder> guarded)
      throws SQLException {
    try (camel;
        Connection connection = database == null ? null : database.getConnection()) {
      camel.setAutoStartup(false);
      ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
      used.accept(folder.files());
      folder.standInForSecrets();
      folder.guard(database == null ? NO_DATABASE : database, connection).forEach(warnings);
      guarded.accept(folder);
      folder.startWithCamel();
      if (folder.apply != null) {
        folder.apply.tryOut();
      }
      return List.of();
    } catch (SQLException e) {
      throw e;
    } catch (Exception e) {
      return CamelErrors.findings(topicDir.resolve("handle.camel.yaml").toString(), e);
    }
  }
}
