package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.util.List;

/**
 * A consumer is in a topic's folder and expects Twinbox's event ids, but no folder there has a
 * `topic.name`, so nothing publishes the events.
 *
 * <pre>{@code
 * refused topic.properties: topic.name=
 * accepted topic.properties: topic.name=orders
 * }</pre>
 */
final class UnpublishedTopic implements Rule {

  @Override
  public void project(Project project, Report report) {
    for (Path dir : project.folders()) {
      Path topic = Folders.above(dir);
      if (Folders.hasHandler(dir)
          && Folders.name(Folders.above(topic)).equals("topics")
          && !isSet(project, dir, "twinbox.consume.key")
          && !isSet(project, dir, "twinbox.consume.key-attribute")
          && Folders.in(List.of(topic)).stream()
              .noneMatch(it -> isSet(project, it, "topic.name"))) {
        report
            .atSetting(dir, "topic.name")
            .add(
                "No folder in %s has a topic.name, so nothing would publish that topic's events"
                    .formatted(topic),
                "Write topic.name=%s here. If another project publishes them, move this folder directly into topics."
                    .formatted(Folders.name(topic)));
      }
    }
  }

  private static boolean isSet(Project project, Path dir, String setting) {
    try {
      return TopicSettings.isSet(project.settings(dir), setting);
    } catch (RuntimeException e) {
      // The rules for the folder's own files report settings that cannot be read.
      return true;
    }
  }
}
