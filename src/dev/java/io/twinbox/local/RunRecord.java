package io.twinbox.local;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.files.Folders;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file that tells other commands how to reach a local run. Each run locks the first unlocked file
 * named 0, 1, 2 and so on. Readers ignore unlocked files, because their process has ended.
 */
public final class RunRecord implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Describes a local run. Symbolic links are resolved in all paths.
   *
   * @param roots the folders that were passed to the command {@code run}
   * @param projects the projects that the run's topics and consumers belong to
   * @param startedIn the run's working directory
   * @param database the JDBC URL, or null while the run has no database
   */
  record Run(List<String> roots, List<String> projects, String startedIn, String database) {

    static Run of(List<Path> roots, Path startedIn, String database) {
      return new Run(
          roots.stream().map(root -> Folders.real(root).toString()).toList(),
          Stream.concat(roots.stream(), Folders.in(roots).stream())
              .flatMap(dir -> Folders.project(dir).stream())
              .map(project -> Folders.real(project).toString())
              .distinct()
              .toList(),
          Folders.real(startedIn).toString(),
          database);
    }

    boolean contains(Path dir) {
      return roots.stream().anyMatch(Folders.real(dir)::startsWith);
    }

    boolean sharesProjectWith(Path dir) {
      return Folders.project(dir)
          .map(project -> projects.contains(Folders.real(project).toString()))
          .orElseGet(() -> contains(dir));
    }

    boolean wasStartedAbove(Path dir) {
      return Folders.real(dir).toString().equals(startedIn)
          && roots.stream().allMatch(root -> Path.of(root).startsWith(startedIn));
    }

    @Override
    public String toString() {
      return "%n  %s (%s)"
          .formatted(
              String.join(", ", roots), database == null ? "not ready" : database.split("\\?")[0]);
    }
  }

  private final RandomAccessFile file;
  private final boolean isFirst;

  private RunRecord(RandomAccessFile file, boolean isFirst) {
    this.file = file;
    this.isFirst = isFirst;
  }

  /**
   * Returns the temporary folder that holds the run records. It is outside the project, because a
   * project may be read-only, and a copy of a project must not inherit its records.
   */
  public static Path folder() {
    return Path.of(
        System.getProperty("java.io.tmpdir"), "twinbox-runs-" + System.getProperty("user.name"));
  }

  static RunRecord create(Path folder) {
    try {
      // Make the folder private, because a recorded database URL can contain a password.
      Files.setPosixFilePermissions(
          Files.createDirectories(folder), PosixFilePermissions.fromString("rwx------"));
      for (int number = 0; ; number++) {
        RandomAccessFile file = new RandomAccessFile(folder + "/" + number, "rw");
        if (lock(file.getChannel(), false)) {
          file.setLength(0);
          return new RunRecord(file, number == 0);
        }
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean lock(FileChannel file, boolean shared) throws IOException {
    try {
      return file.tryLock(0, Long.MAX_VALUE, shared) != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  /**
   * Returns whether this local run may try to listen on the default ports. If several local runs
   * are active, only one of them may, so that they do not race for the same ports.
   */
  boolean isFirst() {
    return isFirst;
  }

  void write(Run run) {
    try {
      file.setLength(0);
      file.write(JSON.writeValueAsBytes(run));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the JDBC URL of the local run of the folder's project. If the folder is in no project,
   * returns the URL of the only active run.
   *
   * @throws IllegalArgumentException if no run matches, or several do
   */
  public static String database(Path records, Path dir) {
    List<Run> all = running(records);
    List<Run> runs = all.stream().filter(run -> run.sharesProjectWith(dir)).toList();
    if (runs.isEmpty()) {
      runs = all.stream().filter(run -> run.wasStartedAbove(dir)).toList();
    } else if (runs.stream().anyMatch(run -> run.contains(dir))) {
      runs = runs.stream().filter(run -> run.contains(dir)).toList();
    }
    if (runs.isEmpty() && !all.isEmpty() && !Folders.mayBelongToProject(dir)) {
      if (all.size() > 1) {
        throw new IllegalArgumentException(
            "Several projects are running. Run this command in one of their folders:" + list(all));
      }
      runs = all;
    }
    Path project = Folders.project(dir).orElse(Folders.absolute(dir));
    if (runs.isEmpty()) {
      throw new IllegalArgumentException(
          "%s is not running as a local run. Start the command run there, in another terminal.%s"
              .formatted(project, all.isEmpty() ? "" : " Other projects are:" + list(all)));
    }
    if (runs.size() > 1) {
      throw new IllegalArgumentException(
          "%s has several runs. Stop all but one, or choose one with --port or SPRING_DATASOURCE_URL:%s"
              .formatted(project, list(runs)));
    }
    if (runs.get(0).database == null) {
      throw new IllegalArgumentException(
          "The run of %s is starting, or waits for a fix. See its terminal.".formatted(project));
    }
    return runs.get(0).database;
  }

  private static String list(List<Run> runs) {
    return String.join("", runs.stream().map(Run::toString).toList());
  }

  private static List<Run> running(Path records) {
    List<Run> runs = new ArrayList<>();
    for (Path path : Folders.list(records, "[0-9]*")) {
      try (FileChannel file = FileChannel.open(path)) {
        if (!lock(file, true)) {
          runs.add(JSON.readValue(Channels.newInputStream(file), Run.class));
        }
      } catch (JacksonException e) {
        // Skip an incomplete file, because the local run that is writing it is still starting.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return runs;
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
