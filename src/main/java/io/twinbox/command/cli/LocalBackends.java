package io.twinbox.command.cli;

import io.twinbox.command.test.TestDatabase;
import io.twinbox.errors.Finding;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;

/** Access to the development tools in twinbox-dev.jar. Local servers start on first use. */
public interface LocalBackends {

  /**
   * Returns a new database with a folder's tables.
   *
   * @param server the URL of the team's development server, or null for the jar's PostgreSQL
   */
  TestDatabase database(
      Path folder, String server, Consumer<Object> warnings, Consumer<Object> notes);

  /** Begins to start the jar's PostgreSQL in the background, for a folder's {@link #database}. */
  default void expectDatabase(Path folder) {}

  /** Begins to load the local BigQuery's engine in the background. */
  default void expectQueries() {}

  /** Returns the settings for the local BigQuery, or none if this machine cannot run it. */
  Map<String, Object> bigQuery();

  /** Returns the BigQuery settings of the {@code twinbox run} that uses this database, if any. */
  Map<String, Object> bigQueryOfRun(DataSource database);

  /**
   * Loads the sample rows for a folder's query, and throws if they are invalid.
   *
   * @param notes receives notes about sample data that could not be loaded
   * @param work receives the settings of a local BigQuery that contains the rows
   */
  void withRows(Path folder, Consumer<String> notes, Consumer<Map<String, Object>> work);

  /** Checks that the project's Kustomize and Terraform files deploy the folder correctly. */
  List<Finding> checkDeployment(Project project, Path folder, Consumer<Finding> warnings);

  /** Reports resources that are shared between environments, such as staging and production. */
  default List<Finding> checkEnvironments(
      List<Path> folders, Consumer<Object> warnings, Consumer<Object> notes) {
    return List.of();
  }

  List<Object> commands(Environment settings);

  /** Returns the JDBC URL of the project's {@code twinbox run}, or throws if none is running. */
  String databaseOfRun(Path folder);

  /** Returns the default credentials for a local run's database. User settings override them. */
  Map<String, Object> defaults();
}
