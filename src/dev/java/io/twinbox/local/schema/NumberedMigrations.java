package io.twinbox.local.schema;

import com.google.common.base.Strings;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.flywaydb.core.api.MigrationVersion;

/**
 * Orders migrations whose names begin with a number or a time, as those of most tools do. A
 * migration is a file, as with goose, or a folder that has one, as with Prisma.
 */
final class NumberedMigrations {

  private static final Pattern VERSION =
      Pattern.compile(
          "(?:(?<time>\\d{4}[-_]\\d\\d[-_]\\d\\d(?:[-_]?\\d{6})?|[1-9]\\d{7,})|(?<number>\\d+))"
              + "(?<minor>(?:[-_.]\\d++(?!\\p{L}))*)");

  /** Times are padded to this length, so that a date without a time of day means midnight. */
  private static final int TIME_DIGITS = 20;

  private static final String DOWN = "(?i:down|undo|rollback|revert)";

  private NumberedMigrations() {}

  /**
   * Returns the files that migrate an empty database.
   *
   * @param files the SQL files in the folder and below it
   */
  static List<Path> inOrder(Path folder, List<Path> files, String place) {
    Map<MigrationVersion, List<Path>> versions = new TreeMap<>();
    for (Path file : files) {
      Path name = folder.relativize(file);
      Matcher version = VERSION.matcher(name.getName(0).toString());
      if (Folders.name(file).matches("(.*\\.)?" + DOWN + "\\..*")) {
        continue;
      }
      if (version.lookingAt()) {
        versions.computeIfAbsent(parse(version), _ -> new ArrayList<>()).add(file);
      } else if (name.getNameCount() == 1) {
        // Some tools skip such a file, and others run it. None looks into a folder such as archive.
        throw unclear(place, file + " has no version");
      }
    }
    return versions.values().stream().map(parts -> upPart(parts, place)).toList();
  }

  /** Refuses numbered files above Flyway's, because either may be the migrations. */
  static void refuseBeside(Path ofFlyway, Path folder, String place) {
    List<Path> files = Folders.list(folder, "[0-9]*.sql");
    if (!files.isEmpty()) {
      throw unclear(
          place, "%s and %s belong to different tools".formatted(files.getFirst(), ofFlyway));
    }
  }

  private static MigrationVersion parse(Matcher version) {
    String time = version.group("time");
    String major =
        time == null
            ? version.group("number")
            : Strings.padEnd(time.replace("-", "").replace("_", ""), TIME_DIGITS, '0');
    return MigrationVersion.fromVersion(major + version.group("minor").replace('-', '.'));
  }

  /** A name such as 7_scale_down.sql is a down part only beside another file of its version. */
  private static Path upPart(List<Path> parts, String place) {
    List<Path> others =
        parts.stream().filter(it -> !Folders.name(it).matches(".*[-_]" + DOWN + "\\.sql")).toList();
    List<Path> up = others.isEmpty() ? parts : others;
    if (up.size() > 1) {
      throw unclear(place, "%s and %s have the same version".formatted(up.get(0), up.get(1)));
    }
    return up.getFirst();
  }

  private static IllegalArgumentException unclear(String place, String reason) {
    return new IllegalArgumentException(
        "%s: the order of the migrations is not clear from their names, because %s. Instead of the folder, include each file in its order, or a dump."
            .formatted(place, reason));
  }
}
