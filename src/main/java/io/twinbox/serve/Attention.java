package io.twinbox.serve;

import com.google.common.base.Joiner;
import com.google.common.collect.Comparators;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.operate.StateName;
import io.twinbox.pubsub.PubSubHealthIndicator;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
  record Problem(String subject, String state, boolean needsRepair, Instant since) {}

  private record Sample(Instant at, Map<String, String> reasons) {}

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
  private volatile Sample last = new Sample(Instant.EPOCH, Map.of());

  Attention(InstantSource clock) {
    this.clock = clock;
  }

  static List<Problem> problemsOf(Folder folder, ConfigurableApplicationContext context) {
    Environment settings = context.getEnvironment();
    SqlFile overview = SqlFile.named("overview", SqlFile.readAll("operation", settings));
    List<Problem> problems = new ArrayList<>();
    for (Map<String, Object> row :
        new SqlOperations(context.getBean(DataSource.class), settings)
            .run(overview, Map.of(), "twinbox", false)
            .rows()) {
      StateName.of(overview).forEach(name -> name.applyTo(row));
      String state = String.valueOf(row.get("state"));
      // It is not a problem yet if `reconcile` had nothing to compare. If that lasts for two
      // nights, it is reported as "overdue".
      if (!"ok".equals(row.get("health")) && !state.equals("nothing compared")) {
        // Ignore the column "since" for the jobs `produce` and `reconcile`, unless they are paused.
        // It holds the time of their last run, and not when the problem began.
        boolean hasStart =
            state.equals("paused")
                || String.valueOf(row.get("step")).matches("outbox|Pub/Sub|inbox");
        problems.add(
            new Problem(
                row.get("step") + " " + row.get("name"),
                state,
                "needs repair".equals(row.get("health")),
                hasStart && row.get("since") instanceof String since
                    ? POSTGRES_TIME.parse(since, Instant::from)
                    : null));
      }
    }
    for (PubSubHealthIndicator pubSub : context.getBeanProvider(PubSubHealthIndicator.class)) {
      if (!pubSub.health().getStatus().equals(Status.UP)) {
        problems.add(new Problem("Pub/Sub " + folder.name(), "unavailable", false, null));
      }
    }
    return problems;
  }

  void update(List<Problem> problems) {
    Instant now = clock.instant();
    delayedSince.keySet().retainAll(problems.stream().map(Problem::subject).toList());
    Map<String, String> reasons = new TreeMap<>();
    for (Problem problem : problems) {
      Instant since =
          delayedSince.merge(
              problem.subject, Objects.requireNonNullElse(problem.since, now), Comparators::min);
      if (problem.needsRepair) {
        reasons.put(problem.subject, problem.state);
      } else if (!since.plus(MAX_DELAY).isAfter(now)) {
        reasons.putIfAbsent(problem.subject, problem.state);
      }
    }
    if (reasons.isEmpty() && !last.reasons.isEmpty()) {
      log.info("Twinbox no longer needs attention.");
    } else if (!reasons.equals(last.reasons)) {
      log.warn(
          "Twinbox needs attention ({}). Open the console, or run the command overview.",
          Joiner.on("; ").withKeyValueSeparator(": ").join(reasons));
    }
    last = new Sample(now, reasons);
  }

  @Override
  public Health health() {
    Sample sample = last;
    if (sample.at.plus(MAX_SAMPLE_AGE).isBefore(clock.instant())) {
      return Health.down()
          .withDetail("overview", "Twinbox is starting, or cannot read its database")
          .build();
    }
    return (sample.reasons.isEmpty() ? Health.up() : Health.down())
        .withDetails(sample.reasons)
        .build();
  }
}
