package io.twinbox.files;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.twinbox.files.SqlText.Dialect;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a project's topic and consumer folders, and the files in them. */
public final class Folders {

  public static final String TABLES = "business-tables.sql";

  /** The file with sample data for the business tables. It is never loaded in production. */
  public static final String SAMPLE_ROWS = "sample-rows.sql";

  private static final String TOPICS = "topics";

  /** The project's root in a pod, which has one folder and the jars. */
  private static final Path IN_IMAGE = Path.of("/etc/twinbox");

  /** Matches files to ignore: Emacs lock files (.#name) and macOS metadata files (._name). */
  private static final Pattern SIDECAR_FILE = Pattern.compile("\\.[#_].*");

  private static final String OWN_FILES =
      "{topic.properties,query.sql,*.camel.y*ml,*.operation.sql,*.metric.sql}";

  /**
   * Folders that tools generate, which are skipped because they may contain a copy of the project.
   */
  private static final Set<String> GENERATED =
      Set.of("build", "lost+found", "node_modules", "target");

  private Folders() {}

  /** Finds all topic and consumer folders under the roots, parents first, without duplicates. */
  public static List<Path> in(List<Path> roots) {
    Set<Path> seen = new HashSet<>();
    List<Path> folders = new ArrayList<>();
    Queue<Path> starts = new ArrayDeque<>(roots);
    while (!starts.isEmpty()) {
      collect(starts.remove(), seen, folders, starts);
    }
    return folders;
  }

  /**
   * Collects topic and consumer folders recursively. Symlinks are queued in {@code links} and
   * followed last, so that a folder is listed under its real path where possible.
   */
  private static void collect(Path dir, Set<Path> seen, List<Path> folders, Queue<Path> links) {
    if (!seen.add(real(dir))) {
      return;
    }
    if (hasOwnFiles(dir)) {
      folders.add(dir);
    }
    for (Path child : list(dir, "[!.]*")) {
      if (!Files.isDirectory(child) || isGenerated(child)) {
        continue;
      }
      if (!Files.isSymbolicLink(child)) {
        collect(child, seen, folders, links);
      } else if (!real(dir).startsWith(real(child))
          // Follow only symlinks to topics or consumers. Others may lead to another project, or to
          // a whole disk.
          && (hasOwnFiles(child) || name(child).equals(TOPICS) || name(dir).equals(TOPICS))) {
        links.add(child);
      }
    }
  }

  /** Searches upwards within the Git repository for the folder that contains topics/. */
  public static Optional<Path> project(Path dir) {
    return nearestWithTopics(absolute(dir))
        .or(() -> nearestWithTopics(real(dir)))
        .filter(root ->
            absolute(dir).startsWith(root.resolve(TOPICS))
                || hasSameOwner(root.resolve(TOPICS), dir)
                || isSame(root, dir));
  }

  public static boolean mayBelongToProject(Path dir) {
    return project(dir).isPresent()
        || hasOwnFiles(dir)
        || list(dir, "[!.]*").stream().anyMatch(Folders::hasOwnFiles);
  }

  private static Optional<Path> nearestWithTopics(Path dir) {
    if (list(dir.resolve(TOPICS), "[!.]*").stream()
        .anyMatch(topic -> hasOwnFiles(topic) || !in(List.of(topic)).isEmpty())) {
      return Optional.of(dir);
    }
    return isRepositoryRoot(dir) ? Optional.empty() : nearestWithTopics(dir.getParent());
  }

  public static boolean hasHandler(Path dir) {
    return Snapshot.exists(dir.resolve("handle.camel.yaml"));
  }

  public static boolean hasCall(Path dir) {
    return Snapshot.exists(dir.resolve("call.camel.yaml"));
  }

  public static boolean hasQuery(Path dir) {
    return Snapshot.exists(dir.resolve("query.sql"));
  }

  public static List<String> totals(Path dir) {
    return list(dir, "[!.]*.totals.{bigquery,expected,postgres}.sql").stream()
        .map(file -> name(file).replaceFirst("\\.totals\\.\\w+\\.sql$", ""))
        .distinct()
        .toList();
  }

  /** Identifies the text of a pair of totals, apart from its comments and its layout. */
  public static String totalsHash(Path dir, String pair) {
    StringBuilder text = new StringBuilder();
    for (String side : List.of("bigquery", "expected", "postgres")) {
      Path file = dir.resolve("%s.totals.%s.sql".formatted(pair, side));
      Dialect dialect = side.equals("bigquery") ? Dialect.BIGQUERY : Dialect.POSTGRESQL;
      String sql = Snapshot.exists(file) ? TopicFile.beginning(file) : "";
      text.append(' ').append(side).append(' ').append(new SqlText(sql, dialect).uncommented());
    }
    String words = text.toString().strip().replaceAll("\\s+", " ");
    return Hashing.sha256().hashString(words, StandardCharsets.UTF_8).toString();
  }

  static boolean isGenerated(Path dir) {
    return GENERATED.contains(name(dir)) && !hasOwnFiles(dir);
  }

  private static boolean hasOwnFiles(Path dir) {
    return !list(dir, OWN_FILES).isEmpty();
  }

  public static String whyEmpty(List<Path> roots) {
    for (Path root : roots) {
      if (in(List.of(root)).isEmpty()) {
        String otherwise =
            Files.isDirectory(root)
                ? "There is no topic in %s. Pass a folder that has a topic.properties, handle.camel.yaml or query.sql, or one above it."
                : "The folder %s does not exist. Pass a topic's folder, such as topics/invoices.";
        return Permissions.denied(root).map(Object::toString).orElse(otherwise.formatted(root));
      }
    }
    return null;
  }

  public static Path withQuery(Path dir) {
    return !hasQuery(dir) && hasQuery(above(dir)) ? above(dir) : dir;
  }

  public static List<Path> tables(Path dir) {
    return Lists.reverse(upToRoot(dir, true)).stream()
        .flatMap(folder -> Stream.of(TABLES, SAMPLE_ROWS).map(folder::resolve))
        .filter(Files::exists)
        .toList();
  }

  /** Returns the jars in the nearest lib/ directory that has any, searching upwards. */
  public static List<Path> jars(Path dir) {
    return upToRoot(dir, false).stream()
        .map(folder -> list(folder.resolve("lib"), "[!.]*.jar"))
        .filter(jars -> !jars.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /**
   * Returns a folder and those above it, up to the project's root. That is the folder that has
   * topics/, or else the root of the owner's Git repository, or else the topic's folder.
   *
   * @param forTables whether the topic's parent counts too, if it has the owner's tables
   */
  private static List<Path> upToRoot(Path dir, boolean forTables) {
    List<Path> folders = new ArrayList<>();
    for (Path folder = dir; absolute(folder).getParent() != null; folder = above(folder)) {
      folders.add(folder);
      if (absolute(dir).startsWith(absolute(folder.resolve(TOPICS)))
          || (Files.exists(folder.resolve(".git")) && hasSameOwner(folder.resolve(".git"), dir))
          || absolute(folder).equals(IN_IMAGE)) {
        return folders;
      }
    }
    boolean isInTopic =
        list(above(dir), OWN_FILES).stream().anyMatch(file -> hasSameOwner(file, dir));
    List<Path> own = new ArrayList<>(isInTopic ? List.of(dir, above(dir)) : List.of(dir));
    Path parent = above(isInTopic ? above(dir) : dir);
    if (forTables && hasSameOwner(parent.resolve(TABLES), dir)) {
      own.add(parent);
    }
    return own;
  }

  private static boolean hasSameOwner(Path one, Path other) {
    try {
      return Files.getOwner(one).equals(Files.getOwner(other));
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isRepositoryRoot(Path dir) {
    return absolute(dir).getParent() == null || Files.exists(dir.resolve(".git"));
  }

  /** Lists the entries that match a glob, sorted by name. A missing folder has no entries. */
  public static List<Path> list(Path dir, String glob) {
    return Snapshot.list(dir).stream()
        .filter(dir.getFileSystem().getPathMatcher("glob:" + glob)::matches)
        .filter(name -> !SIDECAR_FILE.matcher(name.toString()).matches())
        .map(dir::resolve)
        .sorted()
        .toList();
  }

  public static Path above(Path dir) {
    Path parent = dir.resolve("..").normalize();
    return parent.toString().isEmpty() ? Path.of(".") : parent;
  }

  public static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  public static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return absolute(path);
    }
  }

  public static boolean isSame(Path one, Path other) {
    return real(one).equals(real(other));
  }

  public static Optional<Path> repository(Path dir) {
    return Stream.iterate(absolute(dir), Objects::nonNull, Path::getParent)
        .filter(folder -> Files.exists(folder.resolve(".git")))
        .findFirst();
  }

  public static String name(Path path) {
    return String.valueOf(absolute(path).getFileName());
  }
}
