package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;

/** Writes the edits of {@code sql/functions} into a migration. */
final class NextMigration {

  private static final String GENERATED =
      "-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.\n";

  private NextMigration() {}

  /**
   * Writes the next migration, with {@code subject} in its file name. If the newest migration
   * already has that name, its generated SQL is replaced, and its handwritten SQL is kept. A
   * failure leaves all files unchanged.
   *
   * @param sql the folder that has {@code functions} and {@code schema}
   */
  static void write(Path sql, String subject) throws IOException, SQLException {
    assertThat(subject)
        .as("Name the subject in lower case, as in -Dmigration=longer_keys")
        .matches("(?!true$)[a-z0-9_]+");
    Path folder = sql.resolve("schema");
    List<Path> all = migrations(folder);
    Path newest = all.getLast();
    boolean exists = newest.toString().endsWith("__" + subject + ".sql");
    Path file =
        exists ? newest : folder.resolve("V%d__%s.sql".formatted(version(newest) + 1, subject));
    if (exists && isCommitted(file)) {
      throw new AssertionError(
          file + " is committed, so a database may have run it. Choose another subject");
    }
    String before = exists ? Files.readString(file) : "";
    String byHand = before.split(GENERATED, -1)[0];

    String changes;
    try {
      if (exists) {
        Files.writeString(file, byHand);
      }
      changes = FunctionFiles.changes(sql.resolve("functions"), migrate(folder));
    } finally {
      if (exists) {
        Files.writeString(file, before);
      }
    }
    if (changes.isEmpty()) {
      throw new AssertionError(
          before.contains(GENERATED)
              ? "No function or view needs %s any more. Delete its generated part, or the file if that is all, and undo the changes to schema.sql and R__roles.sql"
                  .formatted(file)
              : "No function or view in sql/functions differs from the migrations");
    }
    Files.writeString(
        file, (byHand.isBlank() ? "" : byHand.strip() + "\n\n") + GENERATED + changes);
    Path roles = folder.resolve("R__roles.sql");
    Files.writeString(
        roles,
        Files.readString(roles).replaceFirst("(?<=last changed in )V\\d+", "V" + version(file)));
  }

  private static boolean isCommitted(Path file) throws IOException {
    Process git =
        new ProcessBuilder("git", "cat-file", "-e", "HEAD:./" + file.getFileName())
            .directory(file.getParent().toFile())
            .start();
    return git.onExit().join().exitValue() == 0;
  }

  /** Returns a new database with the migrations of this folder, not those of the last build. */
  static DataSource migrate(Path folder) {
    DataSource database = TwinboxTest.dataSource(TwinboxTest.createEmptyDatabase());
    Flyway.configure()
        .dataSource(database)
        .locations("filesystem:" + folder)
        .table("twinbox_schema_history")
        .load()
        .migrate();
    return database;
  }

  static List<Path> migrations(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().matches("V\\d+__.*\\.sql"))
          .sorted(Comparator.comparingInt(NextMigration::version))
          .toList();
    }
  }

  static int version(Path migration) {
    String name = migration.getFileName().toString();
    return Integer.parseInt(name.substring(1, name.indexOf("__")));
  }
}
