package io.twinbox.command.cli;

import com.google.common.base.Joiner;
import io.twinbox.config.SettingsCheck;
import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Looks up a project's topics and consumers by their configured name or their folder's name. */
public final class NamedFolders {
  /** A folder with its configured topic, consumer and source. A name that is not set is empty. */
  record Named(Path dir, String topic, String consumer, String source) {
    static Named of(Environment settings) {
      return new Named(
          TopicSettings.folder(settings),
          settings.resolvePlaceholders("${topic.name:}"),
          settings.resolvePlaceholders("${twinbox.consumer:}"),
          settings.resolvePlaceholders("${twinbox.source:}"));
    }

    boolean isTopic() {
      return !topic.isEmpty()
          && (consumer.isEmpty()
              || Folders.hasQuery(dir)
              || Folders.name(Folders.above(dir)).equals("topics"));
    }
  }

  private final List<Named> folders = new ArrayList<>();
  private final Project project;
  private boolean hasOverriddenNames;

  /** Finds the topic and consumer folders of the project that contains {@code start}, if any. */
  public NamedFolders(Path start) {
    Path here = Folders.absolute(Path.of("."));
    project =
        Project.in(Folders.project(start).map(top -> top.resolve("topics")).stream().toList());
    for (Path dir : project.folders()) {
      Path shown = dir.getParent().startsWith(here) ? here.relativize(dir) : dir;
      try {
        add(shown);
      } catch (RuntimeException e) {
        // Ignore a broken folder, so that commands on other folders still work. requireValid
        // reports the error if this folder is selected.
        folders.add(new Named(shown, "", "", ""));
      }
    }
  }

  private void add(Path dir) {
    Environment settings = project.settings(dir);
    Named actual = Named.of(settings);
    // Take the topic's and consumer's names from the folder's files. An environment variable such
    // as TWINBOX_CONSUMER would override them, and give every folder the same name.
    Named own =
        new Named(
            dir,
            TopicSettings.inFiles(settings, "topic.name").orElse(actual.topic),
            TopicSettings.inFiles(settings, "twinbox.consumer").orElse(""),
            actual.source);
    hasOverriddenNames |= !own.equals(actual);
    folders.add(own);
  }

  boolean hasOverriddenNames() {
    return hasOverriddenNames;
  }

  /** Throws if a folder's settings are invalid. The user would otherwise just see "not found". */
  void requireValid(String folderName) {
    folders.stream()
        .filter(it -> (it.topic + it.consumer).isEmpty() && Folders.name(it.dir).equals(folderName))
        .forEach(it -> SettingsCheck.requireValidNames(project.settings(it.dir)));
  }

  /** Returns the folders that match the selection. A configured name wins over a folder's name. */
  List<Named> find(Selection wanted) {
    if (wanted.source() != null) {
      return queries(fullName(wanted.topic())).stream()
          .filter(it -> it.source.equals(wanted.source()))
          .toList();
    } else if (wanted.consumer() == null) {
      List<Named> found =
          best(folders.stream().filter(Named::isTopic).toList(), Named::topic, wanted.topic());
      // A consumer's folder stands for its topic only if the topic has no folder of its own.
      List<Named> own =
          found.stream().filter(it -> it.consumer.isEmpty() || Folders.hasQuery(it.dir)).toList();
      return own.size() == 1 && found.stream().allMatch(it -> it.topic.equals(own.get(0).topic))
          ? own
          : found;
    }
    String topic = fullName(wanted.topic());
    return best(
        folders.stream()
            .filter(it -> !it.consumer.isEmpty() && (topic == null || topic.equals(it.topic)))
            .toList(),
        Named::consumer,
        wanted.consumer());
  }

  List<Named> queries(String topic) {
    return folders.stream()
        .filter(it -> it.topic.equals(topic) && Folders.hasQuery(it.dir))
        .toList();
  }

  private static List<Named> best(List<Named> all, Function<Named, String> name, String wanted) {
    List<Named> byName = all.stream().filter(it -> name.apply(it).equals(wanted)).toList();
    List<Named> byFolder =
        (byName.isEmpty() ? all : byName)
            .stream().filter(it -> Folders.name(it.dir).equals(wanted)).toList();
    return byFolder.isEmpty() ? byName : byFolder;
  }

  String fullName(String topic) {
    List<Named> found = find(new Selection(topic, null));
    return found.size() == 1 ? found.get(0).topic : topic;
  }

  Stream<String> names(Function<Named, String> name) {
    return folders.stream().map(name);
  }

  /** Returns the --topic or --consumer that is equivalent to TWINBOX_TOPIC_DIR=dir, if any. */
  Optional<Selection> optionFor(Path dir) {
    for (Named it : folders) {
      String source = queries(it.topic).size() > 1 ? it.source : null;
      Selection option =
          it.consumer.isEmpty()
              ? new Selection(it.topic, null, source)
              : new Selection(null, it.consumer);
      if (!hasOverriddenNames && Folders.isSame(it.dir, dir) && find(option).equals(List.of(it))) {
        return Optional.of(option);
      }
    }
    return Optional.empty();
  }

  public Optional<Selection> ownerOf(String operation, Path top) {
    List<Path> owners =
        folders.stream()
            .map(Named::dir)
            .filter(dir -> Folders.absolute(dir).startsWith(Folders.absolute(top)))
            .filter(dir -> Files.exists(dir.resolve(operation + ".operation.sql")))
            .toList();
    List<Selection> options = owners.stream().flatMap(dir -> optionFor(dir).stream()).toList();
    if (owners.size() > 1 && !options.isEmpty()) {
      throw new IllegalArgumentException(
          "Several folders have the operation %s. Put one of these before its name: %s"
              .formatted(operation, Joiner.on(", ").join(options)));
    }
    return options.stream().findFirst();
  }
}
