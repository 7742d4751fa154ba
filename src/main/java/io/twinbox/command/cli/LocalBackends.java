package io.twinbox.command.cli;

import io.twinbox.command.test.TestDatabase;
import io.twinbox.errors.Finding;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.core.env.Environment;

/** What twinbox-dev.jar adds to the command line. Each backend starts when it is first needed. */
public interface LocalBackends {

  /**
   * Returns a new database with a folder's tables.
   *
   * @param server the URL of the team's development server, or null for the jar's PostgreSQL
   */
  TestDatabase database(
      Path folder, String server, Consumer<Object> warnings, Consumer<Object> notes);

  /** Returns the settings for the local BigQuery, or none if this machine cannot run it. */
  Map<String, Object> bigQuery();

  /**
   * Returns the settings for the BigQuery of the local run, or none if this is another database.
   */
  Map<String, Object> bigQueryOfRun(DataSource database);

  /**
   * Loads the sample rows for a folder's query, and throws if they are invalid.
   *
   * @param notes is told what is left out of them
   * @param work gets the settings of a BigQuery that has them
   */
  void withRows(Path folder, Consumer<String> notes, Consumer<Map<String, Object>> work);

  /** Compares a folder with the overlays and the Terraform configuration of its project. */
  List<Finding> checkDeployment(Path folder, Consumer<Finding> warnings);

  /** Finds what staging and production share, in the projects of these folders. */
  default void checkEnvironments(
      List<Path> folders, Consumer<Object> warnings, Consumer<Object> notes) {}

  List<Object> commands(Environment settings);

  /**
   * Returns the JDBC URL of the local run of a folder's project.
   *
   * @throws IllegalArgumentException says why there is none
   */
  String databaseOfRun(Path folder);

  /** Returns the login of a local run's database. The user's own overrides it. */
  Map<String, Object> defaults();
}
