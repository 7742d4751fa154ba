package io.twinbox.check;

import io.twinbox.config.PropertiesFileCheck;
import io.twinbox.config.Schedule;
import io.twinbox.config.TopicSettings;
import io.twinbox.errors.Finding;
import io.twinbox.files.Folders;
import io.twinbox.project.Kustomization;
import io.twinbox.project.Kustomization.Entry;
import io.twinbox.project.Project;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;

/**
 * Keeps the schedule of the CronJob {@code produce} equal to the topic's schedule setting. It uses
 * a Kustomize transformer, because a transformer overrides the user's own patches.
 */
public final class DeployedSchedule {

  private static final String TRANSFORMER =
      "{metadata: {name: %s}, patch: '{spec: {%s}, kind: Any, metadata: {name: any}}', target: {kind: CronJob, name: produce}, apiVersion: builtin, kind: PatchTransformer}";

  private DeployedSchedule() {}

  /** Checks the CronJob's schedule. Also tries to fix it, unless {@code changes} is null. */
  public static List<Finding> check(Project project, Path dir, Consumer<String> changes) {
    Path file = dir.resolve(Kustomization.FILE);
    if (!Files.exists(file)) {
      return List.of();
    }
    Environment settings = project.settings(dir);
    if (TopicSettings.isSet(settings, Schedule.SETTING)
        && TopicSettings.lacks(settings, Schedule.SETTING)) {
      return List.of(
          PropertiesFileCheck.finding(
              dir,
              Schedule.SETTING,
              "A CronJob cannot take its schedule from a variable",
              "Write the value itself."));
    }
    Schedule schedule = Schedule.of(settings);
    String cron = "schedule: \"%s\", timeZone: %s".formatted(schedule.cron(), schedule.zone());
    String spec = schedule.isOnDemand() ? "suspend: true" : cron;
    String entry = TRANSFORMER.formatted(Schedule.SETTING, spec);
    boolean isWanted = !schedule.isDefault() && Folders.hasQuery(dir);
    Kustomization lists = new Kustomization(dir);
    List<String> actual = ours(lists).stream().map(Entry::path).toList();
    if (actual.equals(isWanted ? List.of(entry) : List.of())) {
      return List.of();
    }
    List<Entry> all = lists.transformers();
    if (changes == null || all.isEmpty()) {
      String byHand = "Add this: transformers: ['%s']".formatted(entry.replace("'", "''"));
      String remedy = all.isEmpty() ? byHand : "Run check --fix.";
      String problem = "The CronJob produce differs from " + Schedule.SETTING;
      return List.of(new Finding(file.toString(), 0, problem, remedy));
    }
    if (isWanted) {
      lists.addAfter(all.getLast(), entry);
    }
    int kept = isWanted ? 1 : 0;
    Kustomization.removeAll(dir, now -> ours(now).subList(0, ours(now).size() - kept), text -> {});
    changes.accept("%s: %s the schedule of produce".formatted(file, isWanted ? "set" : "removed"));
    return List.of();
  }

  private static List<Entry> ours(Kustomization lists) {
    return lists.transformers().stream().filter(e -> e.path().contains(Schedule.SETTING)).toList();
  }
}
