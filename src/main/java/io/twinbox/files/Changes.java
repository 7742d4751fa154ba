package io.twinbox.files;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Detects changes to the files of topics and consumers by polling their modification times. */
public final class Changes {

  /** A file that was edited or, if {@code isEdit} is false, added or removed. */
  public record Change(Path file, boolean isEdit) {}

  private final List<Path> roots;
  private Map<Path, Long> reported;
  private Map<Path, Long> lastSeen;

  public Changes(List<Path> roots) {
    this.roots = roots;
    reported = modificationTimes();
    lastSeen = reported;
  }

  /** Returns changes once two polls see the same state, so that half-saved files are skipped. */
  public List<Change> poll() {
    Map<Path, Long> now = modificationTimes();
    boolean isComplete = now.equals(lastSeen);
    lastSeen = now;
    if (!isComplete) {
      return List.of();
    }
    Map<Path, Long> before = reported;
    reported = now;
    return Stream.concat(
            Sets.symmetricDifference(before.keySet(), now.keySet()).stream()
                .map(file -> new Change(file, false)),
            Maps.difference(before, now).entriesDiffering().keySet().stream()
                .map(file -> new Change(file, true)))
        .toList();
  }

  private Map<Path, Long> modificationTimes() {
    return Folders.in(roots).stream()
        .flatMap(dir ->
            Stream.of(
                    Folders.list(dir, "[!.]*"),
                    Folders.list(Folders.withQuery(dir), "[!.]*"),
                    Includes.ofTables(dir),
                    Folders.jars(dir))
                .flatMap(List::stream))
        .filter(Files::isRegularFile)
        .distinct()
        .collect(Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
  }
}
