package io.twinbox.local;

import io.twinbox.files.Changes;
import io.twinbox.files.Changes.Change;
import io.twinbox.files.Folders;
import io.twinbox.files.Includes;
import io.twinbox.local.rows.SourceTables;
import io.twinbox.serve.Folder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Detects the file edits that require a local run to restart, as Twinbox cannot reload them. */
final class Edits {

  /** Editing one of these files restarts the local run with an empty database. */
  private static final String DATA_FILES =
      "topic\\.properties|query\\.sql|.+\\..+" + SourceTables.ROWS;

  private static final String READ_AT_START = ".+\\.((operation|metric)\\.sql|jar)";

  private static final String COPIED_ROUTES = "(produce|publish|consume)\\.camel\\.yaml";

  /** Edited files. If {@code changesData} is true, the run must restart with empty tables. */
  record Edit(List<Path> files, boolean changesData) {

    /** Returns the folders to restart. A copied route affects only the folder that it is in. */
    List<Folder> affected(List<Folder> folders) {
      return folders.stream()
          .filter(
              folder ->
                  files.stream()
                      .anyMatch(
                          file ->
                              !Folders.name(file).matches(COPIED_ROUTES)
                                  || Folders.isSame(Folders.above(file), folder.dir())))
          .toList();
    }
  }

  private final Changes changes;
  private final List<Path> roots;
  private final Set<Path> tables = new HashSet<>();

  Edits(List<Path> roots) {
    changes = new Changes(roots);
    this.roots = roots;
    trackTableFiles();
  }

  /**
   * Adds the SQL files that create the consumers' tables to the tracked files. A file is never
   * removed from that set, so that deleting the file also restarts the local run.
   */
  private void trackTableFiles() {
    Folders.in(roots).forEach(dir -> tables.addAll(Includes.ofTables(dir)));
  }

  /**
   * Returns a file edit that requires the local run to restart, or null if there is none. If the
   * last start failed, any edit causes a restart, because it may have fixed the mistake.
   */
  Edit next(boolean isRunning) {
    List<Path> files = new ArrayList<>();
    List<Change> polled = changes.poll();
    if (!polled.isEmpty()) {
      trackTableFiles();
    }
    for (Change change : polled) {
      Path file = change.file();
      String name = Folders.name(file);
      if (name.matches(DATA_FILES)
          || tables.contains(file)
          || name.equals("handle.camel.yaml") && !change.isEdit()) {
        return new Edit(List.of(file), true);
      }
      if (!isRunning || name.matches(READ_AT_START) || name.matches(COPIED_ROUTES)) {
        files.add(file);
      }
    }
    return files.isEmpty() ? null : new Edit(files, false);
  }
}
