package io.twinbox.serve;

import com.google.common.base.Joiner;
import com.google.common.collect.Comparators;
import io.twinbox.operate.Overview;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.StateName;
import io.twinbox.project.Folder;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * A health indicator that tells an uptime check whether an operator must act. The endpoint needs no
 * login, so it responds from a cached sample and never queries the database for a request.
 */
final class Attention implements HealthIndicator {

  /**
   * An unhealthy part of the pipeline.
   *
   * @param subject the part, such as "outbox orders". How long a problem has lasted is tracked by
   *     subject, so a change of {@code state} does not restart the clock
   * @param since when the problem began, or null if that is unknown
   */
  record Problem(String subject, String state, boolean needsRepair, Instant since, String advice) {}

  private record Sample(Instant at, Map<String, String> reasons, Map<String, String> advice) {}

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.attention");
  private static final Duration MAX_DELAY = Duration.ofMinutes(30);

  /** How old the cached status may get before health is DOWN. Allows for a short failover. */
  private static final Duration MAX_SAMPLE_AGE = Duration.ofMinutes(5);

  private static final DateTimeFormatter POSTGRES_TIME =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .appendLiteral(' ')
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .appendPattern("X")
          .toFormatter(Locale.ROOT);

  private final InstantSource clock;
  private final Map<String, Instant> delayedSince = new HashMap<>();
  private volatile Sample last = new Sample(Instant.EPOCH, Map.of(), Map.of());

  Attention(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the problems of the folders, and of every other topic in their database. */
  static List<Problem> problemsOf(Map<Folder, ConfigurableApplicationContext> folders) {
    List<Problem> problems = new ArrayList<>();
    Set<List<Object>> seen = new HashSet<>();
    folders.forEach((folder, context) -> {
      Environment settings = context.getEnvironment();
      DataSource database = context.getBean(DataSource.class);
      SqlFile file = SqlFile.named("overview", SqlFile.readAll("operation", settings));
      List<Map<String, Object>> rows = new ArrayList<>();
      if (seen.isEmpty()) {
        List<String> topics = folders.keySet().stream().map(Folder::topic).toList();
        Overview.except(topics, file, database, settings).forEach(it -> rows.addAll(it.facts()));
      }
      // The built-in overview of a topic covers all its folders.
      if (seen.add(List.of(folder.topic(), file))
          || !file.isBuiltIn()
          || folder.topic().isEmpty()) {
        rows.addAll(Overview.read(file, database, settings));
      }
      StateName.of(file).forEach(name -> rows.forEach(name::applyTo));
      rows.stream().filter(Attention::isProblem).map(Attention::problem).forEach(problems::add);
      for (PubSubHealthIndicator pubSub : context.getBeanProvider(PubSubHealthIndicator.class)) {
        if (!pubSub.health().getStatus().equals(Status.UP)) {
          String advice =
              "Fix what the log says about Pub/Sub (docs/runbook.md#twinboxpubsubdown).";
          problems.add(new Problem("Pub/Sub " + folder.name(), "unavailable", false, null, advice));
        }
      }
    });
    return problems;
  }

  private static boolean isProblem(Map<String, Object> row) {
    return !"ok".equals(row.get("health"));
  }

  private static Problem problem(Map<String, Object> row) {
    String state = String.valueOf(row.get("state"));
    // A query counts as delayed an hour after its last run, or after its next run was due.
    Duration grace = Duration.ofHours(state.matches("(last|next) run") ? 1 : 0);
    return new Problem(
        row.get("step") + " " + row.get("name"),
        state,
        "needs repair".equals(row.get("health")),
        row.get("since") instanceof String since
            ? POSTGRES_TIME.parse(since, Instant::from).plus(grace)
            : null,
        Objects.toString(row.get("advice"), "Run the command overview."));
  }

  void update(List<Problem> problems) {
    Instant now = clock.instant();
    delayedSince.keySet().retainAll(problems.stream().map(Problem::subject).toList());
    Map<String, String> reasons = new TreeMap<>();
    Map<String, String> advice = new TreeMap<>();
    for (Problem problem : problems) {
      Instant since =
          delayedSince.merge(
              problem.subject, Objects.requireNonNullElse(problem.since, now), Comparators::min);
      boolean hasLasted = !since.plus(MAX_DELAY).isAfter(now);
      if (problem.needsRepair || (hasLasted && !reasons.containsKey(problem.subject))) {
        reasons.put(problem.subject, problem.state);
        advice.put(problem.subject, problem.advice);
      }
    }
    if (reasons.isEmpty() && !last.reasons.isEmpty()) {
      log.info("Twinbox no longer needs attention.");
    } else if (!reasons.equals(last.reasons)) {
      log.warn(
          "Twinbox needs attention ({}). Open the console, or run the command overview.",
          Joiner.on("; ").withKeyValueSeparator(": ").join(reasons));
      advice.forEach((subject, text) -> log.warn("{}: {}", subject, text));
    }
    last = new Sample(now, reasons, advice);
  }

  @Override
  public Health health() {
    Sample sample = last;
    if (sample.at.plus(MAX_SAMPLE_AGE).isBefore(clock.instant())) {
      return Health.down()
          .withDetail("overview", "Twinbox is starting, or cannot read its database")
          .build();
    }
    return sample.reasons.isEmpty()
        ? Health.up().build()
        : Health.down()
            .withDetails(sample.reasons)
            .withDetail("advice", Joiner.on("\n").withKeyValueSeparator(": ").join(sample.advice))
            .build();
  }
}
