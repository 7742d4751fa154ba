package io.twinbox.files;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files and folders that business-tables.sql includes with psql's \i and \ir. */
public final class Includes {

  private static final Pattern COMMAND =
      Pattern.compile("(?m)^\\h*\\\\(i|ir|include|include_relative) +(?:'(.+)'|([^\\s;]+))");

  private record Version(Path file, long modified, long size) {}

  /** Caches each SQL script's includes, as the file watcher asks for them ten times a second. */
  private static final LoadingCache<Version, List<Path>> INCLUDE_CACHE =
      CacheBuilder.newBuilder()
          .maximumSize(1000)
          .build(CacheLoader.from(version -> includedBy(version.file())));

  private Includes() {}

  /** Resolves an include. \i tries the working directory, then the script's folder and parents. */
  public static Path resolve(Path script, String command, String name) {
    Path own = script.resolveSibling(name).normalize();
    if (command.equals("ir") || command.equals("include_relative")) {
      return own;
    }
    return Stream.concat(
            Stream.of(Path.of(name), own),
            Stream.iterate(Folders.absolute(script), Path::getParent)
                .takeWhile(path -> path.getParent() != null)
                .map(path -> path.resolveSibling(name)))
        .filter(Files::exists)
        .findFirst()
        .orElse(own);
  }

  public static Stream<Path> files(Path path) {
    return Files.isDirectory(path)
        ? Folders.list(path, "[!.]*").stream()
            .filter(child -> Files.isDirectory(child) || Folders.name(child).endsWith(".sql"))
            .flatMap(Includes::files)
        : Stream.of(path).filter(Files::isRegularFile);
  }

  public static List<Path> ofTables(Path dir) {
    Set<Path> found = new LinkedHashSet<>();
    Folders.tables(dir).forEach(file -> add(file, found));
    return List.copyOf(found);
  }

  private static void add(Path script, Set<Path> found) {
    if (!found.add(script)) {
      return;
    }
    File file = script.toFile();
    for (Path path :
        INCLUDE_CACHE.getUnchecked(new Version(script, file.lastModified(), file.length()))) {
      if (Files.isDirectory(path)) {
        files(path).forEach(found::add);
      } else {
        add(path, found);
      }
    }
  }

  private static List<Path> includedBy(Path script) {
    try {
      return COMMAND
          .matcher(TopicFile.read(script))
          .results()
          .map(line -> resolve(script, line.group(1), line.group(line.start(2) < 0 ? 3 : 2)))
          .toList();
    } catch (RuntimeException e) {
      // Ignore an unreadable script here. The error is reported when the script is executed.
      return List.of();
    }
  }
}
