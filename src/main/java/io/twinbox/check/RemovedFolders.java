package io.twinbox.check;

import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.project.Kustomization;
import io.twinbox.project.Kustomization.Entry;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Finds topics and consumers that a project's deployment still lists, although they are gone. */
public final class RemovedFolders {

  private RemovedFolders() {}

  /** Warns of deleted folders in kustomization.yaml. With {@code --fix}, removes their entries. */
  public static void check(List<Path> roots, Consumer<String> changes, Consumer<Object> warnings) {
    Path here = Folders.absolute(Path.of(""));
    List<Path> deployDirs =
        Folders.in(roots).stream()
            .flatMap(dir -> Folders.project(dir).stream())
            .distinct()
            .flatMap(project -> Folders.list(project, "deploy*").stream())
            .map(dir -> dir.startsWith(here) ? here.relativize(dir) : dir)
            .toList();
    for (Path dir : deployDirs) {
      try {
        if (changes != null) {
          Kustomization.removeAll(dir, lists -> gone(lists, dir, roots), changes);
        }
        Kustomization lists = new Kustomization(dir);
        for (Entry folder : gone(lists, dir, roots)) {
          warnings.accept(
              lists.finding(
                  folder, folder.path() + " does not exist", "Remove it, or run check --fix."));
        }
      } catch (StartupException | YamlEngineException e) {
        warnings.accept(e.getMessage());
      }
    }
  }

  /**
   * Returns the deployment's entries for folders that no longer have a kustomization file. A folder
   * that was removed in Git may itself still exist, because Git leaves ignored files behind.
   */
  private static List<Entry> gone(Kustomization lists, Path dir, List<Path> roots) {
    return lists.resources().stream()
        .filter(entry -> entry.path().matches("\\.\\./topics/.*(?<!\\.yaml|\\.yml|\\.json)"))
        .filter(entry ->
            roots.stream()
                .map(Folders::absolute)
                .anyMatch(Folders.absolute(dir.resolve(entry.path()))::startsWith))
        .filter(entry -> Folders.list(dir.resolve(entry.path()), "[kK]ustomization*").isEmpty())
        .toList();
  }
}
