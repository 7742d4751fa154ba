package io.twinbox.check;

import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.core.env.Environment;

/** Finds settings that conflict with those of another folder in the project. */
public final class ProjectCheck {

  private ProjectCheck() {}

  public static List<Finding> check(List<Path> folders) {
    return check(folders, List.of());
  }

  /** Checks folders that run as one service. Their settings include its prefixed variables. */
  public static List<Finding> check(List<Path> folders, List<? extends Environment> served) {
    List<Finding> findings = new ArrayList<>();
    Map<List<String>, Path> subscribers = new HashMap<>();
    RouteCopyCheck copies = new RouteCopyCheck();
    for (Path dir : folders) {
      findings.addAll(copies.check(dir, served));

      String topic = setting(dir, "topic.name");
      String outer = setting(Folders.above(dir), "topic.name");
      if (!topic.isEmpty() && !outer.isEmpty() && !topic.equals(outer)) {
        findings.add(
            finding(
                dir,
                "topic.name",
                "topic.name is %s, but this folder is inside the folder of the topic %s"
                    .formatted(topic, outer),
                "Correct the name, or move the folder."));
      }
      String subscription = setting(dir, "subscription.name");
      if (!subscription.isEmpty() && Folders.hasHandler(dir)) {
        Path first =
            subscribers.putIfAbsent(
                List.of(setting(dir, "google.cloud.project"), subscription), dir);
        if (first != null) {
          findings.add(
              finding(
                  dir,
                  "subscription.name",
                  "%s has the subscription %s, too, so each consumer would get only some of the events"
                      .formatted(first, subscription),
                  "Give each consumer its own subscription.name and twinbox.consumer."));
        }
      }
    }
    findings.addAll(SharedKeys.find(folders));
    return findings;
  }

  /**
   * Finds consumers that share a name, which works only if they use separate databases.
   *
   * @param inOneDatabase whether that is certain, or depends on the folders' own settings
   */
  public static List<Finding> sharedNames(List<Path> folders, boolean inOneDatabase) {
    List<Finding> findings = new ArrayList<>();
    Map<List<String>, Path> consumers = new HashMap<>();
    for (Path dir : folders) {
      String name = Folders.hasHandler(dir) ? setting(dir, "twinbox.consumer") : "";
      if (name.isEmpty()) {
        continue;
      }
      String database =
          inOneDatabase
              ? ""
              : TopicSettings.inFile(TopicSettings.read(dir, Map.of()), "spring.datasource.url")
                  .orElse("");
      Path first = consumers.putIfAbsent(List.of(database, name), dir);
      if (first != null) {
        findings.add(
            finding(
                dir,
                "twinbox.consumer",
                "%s is the consumer %s, too. In one database, only one of them would apply events"
                    .formatted(first, name),
                "Give each new consumer its own twinbox.consumer."
                    + (inOneDatabase
                        ? ""
                        : " If they use separate databases, set spring.datasource.url in each topic.properties.")));
      }
    }
    return findings;
  }

  /** Finds a rare query whose topic has totals, which may also include another query's rows. */
  public static Optional<Finding> rareQuery(Path dir, List<Path> folders) {
    String text = setting(dir, Schedule.SETTING);
    Schedule schedule = new Schedule(text);
    String topic = setting(dir, "topic.name");
    List<Path> ofTopic =
        Folders.hasQuery(dir) && schedule.isRare()
            ? folders.stream().filter(it -> setting(it, "topic.name").equals(topic)).toList()
            : List.of();
    if (ofTopic.stream().allMatch(it -> Folders.totals(it).isEmpty())
        || ofTopic.stream()
            .filter(it -> !it.equals(dir) && Folders.hasQuery(it))
            .noneMatch(
                it -> schedule.isOnDemand() || !setting(it, Schedule.SETTING).equals(text))) {
      return Optional.empty();
    }
    return Optional.of(
        finding(
            dir,
            Schedule.SETTING,
            "It is not checked whether the topic's totals include the rows of both this rare query and another one. If so, they cannot balance between its runs, which raises an alarm",
            "Then run it every day, or give it a topic of its own. If it has run already, that is a rename (docs/reconcile.md#a-frequent-and-a-rare-query)."));
  }

  /** Returns a folder's setting, or an empty string if it depends on an unset variable. */
  static String setting(Path dir, String name) {
    if (!Files.exists(dir.resolve(PropertiesFileCheck.FILE))) {
      return "";
    }
    try {
      return TopicSettings.read(dir, Map.of()).getProperty(name, "");
    } catch (RuntimeException e) {
      // Ignore an unreadable setting here. If it is a mistake, FolderCheck reports it.
      return "";
    }
  }

  private static Finding finding(Path dir, String setting, String problem, String remedy) {
    return PropertiesFileCheck.finding(dir, setting, problem, remedy);
  }
}
