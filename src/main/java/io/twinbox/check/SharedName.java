package io.twinbox.check;

import io.twinbox.config.TopicSettings;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Two consumers have the same subscription, or the same name in one database.
 *
 * <pre>{@code
 * refused mail/topic.properties: twinbox.consumer=ledger
 * accepted mail/topic.properties: twinbox.consumer=mail
 * }</pre>
 */
final class SharedName implements Rule {

  @Override
  public void project(Project project, Report report) {
    Map<List<String>, Path> subscribers = new HashMap<>();
    Map<List<String>, Path> consumers = new HashMap<>();
    for (Path dir : project.folders().stream().filter(Folders::hasHandler).toList()) {
      String subscription = project.setting(dir, "subscription.name");
      Path first =
          subscribers.putIfAbsent(
              List.of(project.setting(dir, "google.cloud.project"), subscription), dir);
      if (first != null && !subscription.isEmpty()) {
        report
            .atSetting(dir, "subscription.name")
            .add(
                "%s has the subscription %s, too, so each consumer would get only some of the events"
                    .formatted(first, subscription),
                "Give each consumer its own subscription.name and twinbox.consumer.");
      }
      String name = project.setting(dir, "twinbox.consumer");
      String database =
          project.hasOneDatabase() || name.isEmpty()
              ? ""
              : TopicSettings.inFile(project.settings(dir), "spring.datasource.url").orElse("");
      first = consumers.putIfAbsent(List.of(database, name), dir);
      if (first != null && !name.isEmpty()) {
        report
            .atSetting(dir, "twinbox.consumer")
            .add(
                "%s is the consumer %s, too. In one database, only one of them would apply events"
                    .formatted(first, name),
                "Give each new consumer its own twinbox.consumer."
                    + (project.hasOneDatabase()
                        ? ""
                        : " If they use separate databases, set spring.datasource.url in each topic.properties."));
      }
    }
  }
}
