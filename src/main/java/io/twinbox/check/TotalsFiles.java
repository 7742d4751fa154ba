package io.twinbox.check;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.Snapshot;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.query.SingleSelectCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Two SQL files that must return the same totals: one for the source and one for the ledger. */
public record TotalsFiles(Path folder, String name, boolean isInPostgres) {

  /** Returns a folder's pairs of totals files, including pairs in which one file is missing. */
  public static List<TotalsFiles> in(Path folder) {
    return Folders.totals(folder).stream()
        .map(name ->
            new TotalsFiles(
                folder, name, Snapshot.exists(folder.resolve(name + ".totals.expected.sql"))))
        .toList();
  }

  public Path expected() {
    return folder.resolve(name + (isInPostgres ? ".totals.expected.sql" : ".totals.bigquery.sql"));
  }

  public Path postgres() {
    return folder.resolve(name + ".totals.postgres.sql");
  }

  public List<Finding> check() {
    String existing = (Snapshot.exists(expected()) ? expected() : postgres()).toString();
    if (!Folders.hasHandler(folder)) {
      return List.of(
          new Finding(
              existing,
              1,
              "totals are compared for a consumer, and this folder has no handle.camel.yaml",
              "Move both files of the pair to the consumer's folder."));
    }
    if (isInPostgres && Snapshot.exists(new TotalsFiles(folder, name, false).expected())) {
      return List.of(new Finding(existing, 1, "two pairs have this name", "Rename one of them."));
    }
    if (Snapshot.exists(expected()) && Snapshot.exists(postgres())) {
      return isInPostgres()
          ? List.of()
          : SingleSelectCheck.in(expected(), TopicFile.read(expected())).stream().toList();
    }
    return Stream.of(expected(), postgres())
        .filter(file -> !Snapshot.exists(file))
        .map(file ->
            new Finding(
                existing,
                1,
                "there is nothing to compare these totals with",
                "Add %s.".formatted(Folders.name(file))))
        .toList();
  }
}
