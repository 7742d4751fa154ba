package io.twinbox.check;

import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.Schedule;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.project.Project;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Says what no rule can judge about a query that rarely runs. */
public final class RareQuery {

  private RareQuery() {}

  /** Finds a rare query whose topic has totals, which may also include another query's rows. */
  public static Optional<Finding> note(Project project, Path dir) {
    String text = project.setting(dir, Schedule.SETTING);
    Schedule schedule = new Schedule(text);
    String topic = project.setting(dir, "topic.name");
    List<Path> ofTopic =
        Folders.hasQuery(dir) && schedule.isRare()
            ? project.folders().stream()
                .filter(it -> project.setting(it, "topic.name").equals(topic))
                .toList()
            : List.of();
    if (ofTopic.stream().allMatch(it -> Folders.totals(it).isEmpty())
        || ofTopic.stream()
            .filter(it -> !it.equals(dir) && Folders.hasQuery(it))
            .noneMatch(it ->
                schedule.isOnDemand() || !project.setting(it, Schedule.SETTING).equals(text))) {
      return Optional.empty();
    }
    return Optional.of(
        PropertiesFileCheck.finding(
            dir,
            Schedule.SETTING,
            "It is not checked whether the topic's totals include the rows of both this rare query and another one. If so, they cannot balance between its runs, which raises an alarm",
            "Then run it every day, or give it a topic of its own. If it has run already, that is a rename (docs/reconcile.md#a-frequent-and-a-rare-query)."));
  }
}
