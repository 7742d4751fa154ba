package io.twinbox.local;

import io.twinbox.files.Changes;
import io.twinbox.files.Changes.Change;
import io.twinbox.files.Folders;
import io.twinbox.files.Includes;
import io.twinbox.local.rows.SourceTables;
import io.twinbox.project.Folder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Detects the file edits that a local run must act on, as Twinbox cannot reload them. */
final class Edits {

  /** Editing one of these files restarts the local run with an empty database. */
  private static final String DATA_FILES = "topic\\.properties|query\\.sql";

  /** The rows or the schema of a BigQuery table. Excel's lock files begin with a tilde. */
  private static final String SAMPLE_ROWS = "[^~].*\\..+" + SourceTables.ROWS;

  private static final String READ_AT_START = ".+\\.((operation|metric)\\.sql|jar)";

  private static final String COPIED_ROUTES = "(produce|publish|consume)\\.camel\\.yaml";

  /**
   * @param files the edited files that require a restart
   * @param changesData whether that restart must begin with empty tables
   * @param changesRows whether the local BigQuery's tables must be loaded again
   */
  record Edit(List<Path> files, boolean changesData, boolean changesRows) {

    /** Returns the folders to restart. A copied route affects only the folder that it is in. */
    List<Folder> affected(List<Folder> folders) {
      return folders.stream()
          .filter(folder ->
              files.stream()
                  .anyMatch(file ->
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
   * Returns the edits that the local run must act on, or null if there are none. If the last start
   * failed, any edit causes a restart, because it may have fixed the mistake.
   */
  Edit next(boolean isRunning) {
    List<Path> files = new ArrayList<>();
    List<Change> polled = changes.poll();
    if (!polled.isEmpty()) {
      trackTableFiles();
    }
    boolean changesRows = polled.stream().map(Change::file).anyMatch(Edits::isSampleRows);
    for (Change change : polled) {
      Path file = change.file();
      String name = Folders.name(file);
      if (name.matches(DATA_FILES)
          || tables.contains(file)
          || name.equals("handle.camel.yaml") && !change.isEdit()) {
        return new Edit(List.of(file), true, changesRows);
      }
      // A new or removed table can decide whether a query runs at all.
      boolean changesTables = name.endsWith(SourceTables.SCHEMA) && !change.isEdit();
      if (!isRunning
          || changesTables
          || name.matches(READ_AT_START)
          || name.matches(COPIED_ROUTES)) {
        files.add(file);
      }
    }
    return files.isEmpty() && !changesRows ? null : new Edit(files, false, changesRows);
  }

  private static boolean isSampleRows(Path file) {
    return Folders.name(file).matches(SAMPLE_ROWS) && Folders.hasQuery(Folders.above(file));
  }
}
