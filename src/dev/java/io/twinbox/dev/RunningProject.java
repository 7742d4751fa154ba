package io.twinbox.dev;

import io.twinbox.files.Folders;
import io.twinbox.local.LocalPostgres;
import io.twinbox.local.RunRecord;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import picocli.CommandLine.Option;

/** Connects to a local run's database. Ignores SPRING_DATASOURCE_URL, which may be production. */
final class RunningProject {

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The PostgreSQL port (default: the port of this project's local run)")
  private Integer givenPort;

  private static String url(int port) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
  }

  /** Returns the JDBC URL of the project's local run, or throws unless there is exactly one run. */
  static String url(Path folder) {
    return RunRecord.database(RunRecord.folder(), asTyped(folder));
  }

  /**
   * Returns the folder's path as the user's shell sees it, without resolving symbolic links.
   * Several projects may link to the same folder, and only this path shows which one is meant.
   */
  private static Path asTyped(Path folder) {
    Path typed = Path.of(System.getenv().getOrDefault("PWD", ".")).resolve(folder).normalize();
    return Folders.real(typed).equals(Folders.real(folder)) ? typed : folder;
  }

  /**
   * Returns the working directory if it is inside a project, and otherwise TWINBOX_TOPIC_DIR. The
   * working directory wins, because the variable may be left over from work on another project.
   */
  private static Path folder() {
    Path here = Path.of(".");
    return Folders.project(asTyped(here)).isPresent()
        ? here
        : Path.of(System.getenv().getOrDefault("TWINBOX_TOPIC_DIR", "."));
  }

  Connection connect() {
    String url = givenPort == null ? url(folder()) : url(givenPort);
    try {
      return DriverManager.getConnection(url, LocalPostgres.USER, LocalPostgres.PASSWORD);
    } catch (SQLException e) {
      throw new IllegalArgumentException(
          "No project runs at %s. Start the command run in another terminal, and leave out --port."
              .formatted(url.split("\\?")[0]));
    }
  }
}
