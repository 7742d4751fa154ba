package io.twinbox.check;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.operate.SqlFile;
import io.twinbox.project.Project;
import io.twinbox.route.CamelErrors;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.EditableRoute;
import io.twinbox.route.RouteCopy;
import io.twinbox.route.Statement;
import io.twinbox.route.TopicCamel;
import io.twinbox.route.UnsetSettings;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.jdbc.core.namedparam.NamedParameterUtils;

/** Checks a topic's folder as a process would load it, and starts nothing. */
public final class TopicCheck {

  public static final DataSource NO_DATABASE = new PGSimpleDataSource();

  static final String SQL_FILES = "*.{operation,metric}.sql";

  /** Receives what the check learns about a folder besides its mistakes. */
  public interface Listener {

    default void warn(Finding warning) {}

    default void uses(List<Path> files) {}

    default void lacks(UnsetSettings settings) {}

    /** Receives the routes, if these have no mistakes. */
    default void accepts(ConsumerFolder routes) {}
  }

  private TopicCheck() {}

  /**
   * Checks the topic's routes, and the statements of its operations and metrics.
   *
   * @param database parses the statements; null if there is none to ask
   */
  public static List<Finding> check(
      Project project, Path topicDir, DataSource database, Listener listener) throws SQLException {
    List<Finding> findings = new ArrayList<>();
    if (Folders.hasHandler(topicDir)) {
      ConfigurableEnvironment settings = project.settings(topicDir);
      CamelContext camel = TopicCamel.create(settings, database == null ? NO_DATABASE : database);
      Predicate<ConsumerFolder> fill =
          folder -> {
            UnsetSettings unset = UnsetSettings.of(folder, settings);
            unset.fillForCheck(settings);
            listener.lacks(unset);
            return unset.others().isEmpty();
          };
      findings.addAll(checkRoutes(camel, topicDir, database, fill, listener));
    }
    for (EditableRoute route : EditableRoute.copiedInto(topicDir)) {
      if (route != EditableRoute.APPLY) {
        findings.addAll(checkCopy(route, project, topicDir, listener));
      }
    }

    findings.addAll(parseSqlFiles(topicDir, database));
    return findings;
  }

  private static List<Finding> checkCopy(
      EditableRoute route, Project project, Path topicDir, Listener listener) {
    listener.uses(List.of(Folders.absolute(route.fileIn(topicDir))));
    try (CamelContext camel = TopicCamel.create(project.settings(topicDir), NO_DATABASE)) {

      RouteCopy copy = new RouteCopy(camel, route, topicDir);
      Rules.guard(copy, NO_DATABASE).forEach(listener::warn);
      camel.start();
      copy.tryOut();
      return List.of();
    } catch (Exception e) {
      return CamelErrors.findings(route.fileIn(topicDir).toString(), e);
    }
  }

  static List<Finding> mistakesIn(Path path) {
    SqlFile file = SqlFile.read(path);
    return file.mistake() != null
        ? List.of(file.mistake())
        : Statement.inFile(file.sql(), '?', path.toString()).checkCharacters();
  }

  private static List<Finding> parseSqlFiles(Path topicDir, DataSource database)
      throws SQLException {
    List<Finding> findings = new ArrayList<>();
    try (Connection connection = database == null ? null : database.getConnection()) {
      for (Path path : Folders.list(topicDir, SQL_FILES)) {
        if (connection != null && mistakesIn(path).isEmpty()) {
          String jdbc =
              NamedParameterUtils.substituteNamedParameters(SqlFile.read(path).sql(), null);
          Statement.inFile(jdbc, '?', path.toString()).describe(connection, findings);
        }
      }
    }
    return findings;
  }

  /**
   * @param camel is closed afterwards
   * @param prepare sets what the routes lack, and returns whether their SQL is as in production
   */
  public static List<Finding> checkRoutes(
      CamelContext camel,
      Path topicDir,
      DataSource database,
      Predicate<ConsumerFolder> prepare,
      Listener listener)
      throws SQLException {
    try (camel;
        Connection connection = database == null ? null : database.getConnection()) {
      camel.setAutoStartup(false);
      ConsumerFolder folder = new ConsumerFolder(camel, topicDir);
      listener.uses(folder.files());
      Connection parser = prepare.test(folder) ? connection : null;
      Rules.guard(folder, database == null ? NO_DATABASE : database, parser)
          .forEach(listener::warn);
      listener.accepts(folder);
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
