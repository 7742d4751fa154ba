package io.twinbox.command.check;

import io.twinbox.config.Edition;
import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.files.TopicFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Finds settings that conflict with those of another folder in the project. */
public final class ProjectCheck {

  private static final Pattern SETTING = Pattern.compile("\\{\\{([\\w.-]+)}}");
  private static final Pattern SUFFIX =
      Pattern.compile("(?i)headers?\\.Idempotency-Key}([\\w/:.-]+\\$?|\\$)");
  private static final Pattern SERVICE =
      Pattern.compile("\\b(?:to|uri): *['\"]?(https?://[\\w.:-]+)");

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
    return findings;
  }

  /** Finds consumers that share a name, which works only if they use separate databases. */
  public static List<Finding> sharedNames(List<Path> folders) {
    List<Finding> findings = new ArrayList<>();
    Map<String, Path> consumers = new HashMap<>();
    for (Path dir : folders) {
      String name = Folders.hasHandler(dir) ? setting(dir, "twinbox.consumer") : "";
      Path first = name.isEmpty() ? null : consumers.putIfAbsent(name, dir);
      if (first != null) {
        findings.add(
            finding(
                dir,
                "twinbox.consumer",
                "%s is the consumer %s, too. In one database, only one of them would apply events"
                    .formatted(first, name),
                "Give each new consumer its own twinbox.consumer."));
      }
    }
    return findings;
  }

  /** Finds a schedule with which rows can stay unbilled, or amounts unproven, for a long time. */
  public static List<Finding> schedules(Path dir, List<Path> folders) {
    if (!Folders.hasQuery(dir)) {
      return List.of();
    }
    String text = setting(dir, Schedule.SETTING);
    Schedule schedule = new Schedule(text);
    List<Finding> findings = new ArrayList<>();
    if (schedule.isMonthlyWithin(Duration.ofHours(4))) {
      findings.add(
          finding(
              dir,
              Schedule.SETTING,
              "This query runs in the first hours of a month. Rows that are not ready by then wait for the next run, possibly without an alarm",
              "Run it on the second day, or every day (docs/query-recipes.md#closed-periods)."));
    }
    String topic = setting(dir, "topic.name");
    List<Path> ofTopic =
        schedule.isRare()
            ? folders.stream().filter(it -> setting(it, "topic.name").equals(topic)).toList()
            : List.of();
    if (ofTopic.stream().anyMatch(it -> !Folders.totals(it).isEmpty())
        && ofTopic.stream()
            .filter(it -> !it.equals(dir) && Folders.hasQuery(it))
            .anyMatch(it -> schedule.isOnDemand() || !setting(it, Schedule.SETTING).equals(text))) {
      findings.add(
          finding(
              dir,
              Schedule.SETTING,
              "This query does not run every day, and its topic has another query. Totals that include the rows of both cannot balance between its runs, which raises an alarm",
              "Run it every day, or give it a topic of its own. If it has run already, that is a rename (docs/reconcile.md#a-frequent-and-a-rare-query)."));
    }
    findings.replaceAll(Finding::asNoteInEveryEdition);
    if (schedule.hasOverlongStep()) {
      findings.add(
          finding(
                  dir,
                  Schedule.SETTING,
                  "A step is longer than its field, so the query runs more often than it seems. For example, */90 minutes means every hour",
                  "Use a step of a larger field, as in `0 */2 * * *`.")
              .asNoteBefore(Edition.V0_10));
    }
    if (schedule.skipsShortMonths()) {
      findings.add(
          finding(
                  dir,
                  Schedule.SETTING,
                  "Some months do not have this day, so the query does not run in them",
                  "Choose a day up to 28. To bill a whole month, run it early in the next one.")
              .asNoteBefore(Edition.V0_10));
    }
    return findings;
  }

  public static Stream<Finding> sharedKeys(Path dir, List<Path> folders) {
    List<String> own = keys(dir).toList();
    String problem = " sends the same idempotency key, so the service may skip one of the requests";
    String remedy =
        "Give the newer consumer its own suffix: `${header.Idempotency-Key}/NAME`. If it is in production, follow docs/call-an-external-service.md#change-a-call-that-is-live.";
    return folders.stream()
        .filter(
            other -> !own.isEmpty() && !other.equals(dir) && keys(other).anyMatch(own::contains))
        .map(other -> new Finding(dir + "/call.camel.yaml", 1, other + problem, remedy))
        .map(finding -> finding.asNoteBefore(Edition.V0_9));
  }

  /**
   * Returns one string (topic, service URL and key suffix) for each kind of idempotency key that a
   * consumer sends, to detect two consumers that send the same keys. Skips computed suffixes.
   */
  private static Stream<String> keys(Path dir) {
    String topic = Folders.hasCall(dir) ? setting(dir, "topic.name") : "";
    if (topic.isEmpty() || setting(dir, "twinbox.consume.repeat-call").matches("0\\D*")) {
      return Stream.empty();
    }
    String text = TopicFile.beginning(dir.resolve("call.camel.yaml")).replaceAll("\\s#.*", "");
    String call =
        SETTING
            .matcher(text)
            .replaceAll(name -> Matcher.quoteReplacement(setting(dir, name.group(1))));
    List<String> suffixes = SUFFIX.matcher(call).results().map(key -> key.group(1)).toList();
    return (suffixes.isEmpty() ? Stream.of("") : suffixes.stream())
        .filter(suffix -> !suffix.endsWith("$"))
        .flatMap(suffix -> SERVICE.matcher(call).results().map(to -> topic + to.group(1) + suffix));
  }

  /** Returns a folder's setting, or an empty string if it depends on an unset variable. */
  private static String setting(Path dir, String name) {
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
    Path file = dir.resolve(PropertiesFileCheck.FILE);
    return new Finding(file.toString(), PropertiesFileCheck.line(file, setting), problem, remedy);
  }
}
