package io.twinbox.local.schema;

import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.flywaydb.core.api.MigrationVersion;

/** Orders a folder of SQL migrations that follow Flyway's naming convention. */
final class FlywayFolder {

  private FlywayFolder() {}

  /**
   * Returns the files that Flyway would run on an empty database.
   *
   * @param files the SQL files in the folder and below it
   * @param place the file and line of the include command, for error messages
   */
  static List<Path> inOrder(List<Path> files, String place) {
    NavigableMap<MigrationVersion, Path> versions = versions(files, "V", place);
    NavigableMap<MigrationVersion, Path> baselines = versions(files, "B", place);
    if (!baselines.isEmpty()) {
      versions.headMap(baselines.lastKey()).clear();
      versions.put(baselines.lastKey(), baselines.lastEntry().getValue());
    }
    List<Path> order = new ArrayList<>(named(files, "beforeMigrate(__.*)?"));
    order.addAll(versions.values());
    order.addAll(named(files, "R__.*"));
    order.addAll(named(files, "afterMigrate(__.*)?"));
    return order;
  }

  private static NavigableMap<MigrationVersion, Path> versions(
      List<Path> files, String prefix, String place) {
    NavigableMap<MigrationVersion, Path> versions = new TreeMap<>();
    for (Path file : named(files, prefix + "\\d+([._]\\d+)*(__.*)?")) {
      String version = Folders.name(file).substring(1).replaceFirst("(__.*)?\\.sql$", "");
      Path other = versions.put(MigrationVersion.fromVersion(version), file);
      if (other != null) {
        throw new IllegalArgumentException(
            "%s: %s and %s have the same version.".formatted(place, other, file));
      }
    }
    return versions;
  }

  private static List<Path> named(List<Path> files, String name) {
    return files.stream()
        .filter(file -> Folders.name(file).matches(name + "\\.sql"))
        .sorted(Comparator.comparing(file -> Folders.name(file).replaceAll("_|\\.sql$", " ")))
        .toList();
  }
}
