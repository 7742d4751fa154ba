package io.twinbox.check;

import com.google.common.collect.Iterables;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.project.Kustomization;
import io.twinbox.project.Kustomization.Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Compares the files that {@code kustomization.yaml} deploys with those that the folder needs. */
final class DeployedFiles {

  private static final Set<String> NEEDED =
      Set.of("topic.properties", "query.sql", "handle.camel.yaml", "call.camel.yaml");

  private DeployedFiles() {}

  static List<Finding> check(Path topicDir, List<Path> used) {
    Kustomization lists = new Kustomization(topicDir);
    List<Finding> findings = new ArrayList<>();
    for (String file : missing(lists, topicDir, used)) {
      findings.add(
          lists.finding(
              Iterables.getLast(lists.files()),
              file + " is missing here, so it is not deployed",
              "Add it, or run check --fix."));
    }
    for (Entry file : gone(lists, topicDir)) {
      findings.add(
          lists.finding(file, file.path() + " does not exist", "Remove it, or run check --fix."));
    }
    return findings;
  }

  /**
   * Corrects the list of files in kustomization.yaml. It adds the missing files before it removes
   * the deleted ones, because a new entry can only be inserted after an existing one.
   */
  static void fix(Path topicDir, List<Path> used, Consumer<String> changes) {
    for (String file : missing(new Kustomization(topicDir), topicDir, used)) {
      Kustomization lists = new Kustomization(topicDir);
      changes.accept(lists.addAfter(Iterables.getLast(lists.files()), file));
    }
    Kustomization.removeAll(topicDir, lists -> gone(lists, topicDir), changes);
  }

  /**
   * Returns the needed files that kustomization.yaml does not list. Returns none if it lists no
   * files at all, because they are then deployed in another way.
   */
  private static List<String> missing(Kustomization lists, Path topicDir, List<Path> used) {
    List<Path> deployed =
        lists.files().stream().map(file -> topicDir.resolve(file.path()).normalize()).toList();
    return needed(topicDir, used).stream()
        .filter(
            file -> !deployed.isEmpty() && !deployed.contains(topicDir.resolve(file).normalize()))
        .toList();
  }

  private static List<Entry> gone(Kustomization lists, Path topicDir) {
    return lists.files().stream()
        .filter(file -> !Files.exists(topicDir.resolve(file.path())))
        .toList();
  }

  private static List<String> needed(Path topicDir, List<Path> used) {
    return Folders.list(topicDir, "*").stream()
        .filter(Files::isRegularFile)
        .map(Folders::name)
        .filter(name ->
            NEEDED.contains(name)
                || name.matches(
                    ".+\\.(operation|metric|totals\\.(bigquery|expected|postgres))\\.sql")
                || used.contains(Folders.absolute(topicDir.resolve(name))))
        .toList();
  }
}
