package io.twinbox.command.reconcile;

import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import io.twinbox.produce.SingleSelectCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Two statements in a consumer's folder that must return the same totals. */
public record TotalsFiles(Path folder, String name) {

  /** Returns a folder's pairs, including those that lack a file. */
  public static List<TotalsFiles> in(Path folder) {
    return Folders.totals(folder).stream().map(name -> new TotalsFiles(folder, name)).toList();
  }

  Path bigQuery() {
    return folder.resolve(name + ".totals.bigquery.sql");
  }

  Path postgres() {
    return folder.resolve(name + ".totals.postgres.sql");
  }

  /** Finds the mistakes that can be found without running the statements. */
  public List<Finding> check() {
    String existing = (Files.exists(bigQuery()) ? bigQuery() : postgres()).toString();
    if (!Folders.hasHandler(folder)) {
      return List.of(
          new Finding(
              existing,
              1,
              "totals are compared for a consumer, and this folder has no handle.camel.yaml",
              "Move both files of the pair to the consumer's folder."));
    }
    if (Files.exists(bigQuery()) && Files.exists(postgres())) {
      return SingleSelectCheck.in(bigQuery(), TopicFile.read(bigQuery())).stream().toList();
    }
    return Stream.of(bigQuery(), postgres())
        .filter(file -> !Files.exists(file))
        .map(
            file ->
                new Finding(
                    existing,
                    1,
                    "there is nothing to compare these totals with",
                    "Add %s.".formatted(Folders.name(file))))
        .toList();
  }
}
