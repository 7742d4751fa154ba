package io.twinbox.local;

import io.twinbox.files.Changes;
import io.twinbox.files.Changes.Change;
import io.twinbox.files.Folders;
import io.twinbox.files.Includes;
import io.twinbox.local.rows.SourceTables;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Notices the edits of a project that a running Twinbox does not reload by itself. */
final class Edits {

  /** What has been stored or published may not fit these files any more. */
  private static final String DATA_FILES =
      "topic\\.properties|query\\.sql|.+\\..+" + SourceTables.ROWS;

  private static final String READ_AT_START = ".+\\.((operation|metric)\\.sql|jar)";

  /**
   * @param changesData whether the run has to begin with empty tables
   */
  record Edit(Path file, boolean changesData) {}

  private final Changes changes;
  private final List<Path> roots;
  private final Set<Path> tables = new HashSet<>();

  Edits(List<Path> roots) {
    changes = new Changes(roots);
    this.roots = roots;
    trackTableFiles();
  }

  /** Keeps those that are gone, too. */
  private void trackTableFiles() {
    Folders.in(roots).forEach(dir -> tables.addAll(Includes.ofTables(dir)));
  }

  /**
   * Returns an edit that needs a new start, or null.
   *
   * @param isRunning if not, any edit may be the fix
   */
  Edit next(boolean isRunning) {
    Edit edit = null;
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
        return new Edit(file, true);
      }
      if (!isRunning || name.matches(READ_AT_START)) {
        edit = new Edit(file, !isRunning);
      }
    }
    return edit;
  }
}
