package io.twinbox.project;

import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.files.Snapshot;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;

/** The folders that a command or a process works on. Each folder's settings are read once. */
public final class Project {

  private final List<Path> folders;
  private final Map<Path, ConfigurableEnvironment> read = new HashMap<>();
  private final boolean hasOneDatabase;

  private Project(List<Path> roots, boolean hasOneDatabase) {
    this.folders = Folders.in(roots);
    this.hasOneDatabase = hasOneDatabase;
  }

  /** Finds the topics and consumers in and below these folders. */
  public static Project in(List<Path> roots) {
    return new Project(roots, false);
  }

  /** Takes folders that run in one process, with the settings that it has given them. */
  public static Project inOneProcess(List<Path> roots, Collection<ConfigurableEnvironment> served) {
    Project project = new Project(roots, true);
    served.forEach(settings -> project.read.put(TopicSettings.folder(settings), settings));
    return project;
  }

  public List<Path> folders() {
    return folders;
  }

  /** Returns whether that is certain, or depends on the folders' own settings. */
  public boolean hasOneDatabase() {
    return hasOneDatabase;
  }

  /** Returns a copy of any folder's settings, to which the caller may add. */
  public ConfigurableEnvironment settings(Path dir) {
    return TopicSettings.with(
        read.computeIfAbsent(dir, _ -> TopicSettings.read(dir, Map.of())), Map.of());
  }

  /** Returns a folder's setting, or an empty string if it depends on an unset variable. */
  public String setting(Path dir, String name) {
    try {
      return Snapshot.exists(dir.resolve(PropertiesFileCheck.FILE))
          ? settings(dir).getProperty(name, "")
          : "";
    } catch (RuntimeException e) {
      // If it is a mistake, the rules for the folder's own files report it.
      return "";
    }
  }

  /** Returns a folder's names. This computer may lack the variables which they refer to. */
  public Folder folder(Path dir) {
    return Folder.of(settings(dir));
  }

  /** Returns the folders of a folder's topic, including those that were not asked for. */
  public List<Folder> ofSameTopic(Path dir) {
    String topic = folder(dir).topic();
    return Folders.in(List.of(Folders.project(dir).orElse(dir))).stream()
        .map(other ->
            folder(
                Folders.isSame(other, dir)
                    ? dir
                    : folders.stream()
                        .filter(it -> Folders.isSame(it, other))
                        .findFirst()
                        .orElse(other)))
        .filter(other -> other.topic().equals(topic))
        .toList();
  }
}
