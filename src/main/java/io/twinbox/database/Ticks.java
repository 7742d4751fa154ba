package io.twinbox.database;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.collect.Comparators;
import io.twinbox.config.Schedule;
import io.twinbox.errors.Causes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Runs a job in only one process at each scheduled time or request, by taking a lease in a table.
 * Unlike an advisory lock, a lease occupies no pool connection, and survives a restart of
 * PostgreSQL.
 */
public final class Ticks {

  /** How a run has ended, in the words that the operation outcome shows. */
  public record Outcome(String state, String summary) {
    public static Outcome succeeded(String summary) {
      return new Outcome("succeeded", summary);
    }

    public static Outcome notFinal(String summary) {
      return new Outcome("not final", summary);
    }

    public static Outcome failed(String summary) {
      return new Outcome("failed", summary);
    }
  }

  private static final Logger log = LoggerFactory.getLogger(Ticks.class);

  /** The longest day, at the end of daylight saving time. */
  private static final Duration DAY = Duration.ofHours(25);

  /** The due time that this process has last logged for each job. */
  private static final Map<Map<String, String>, Instant> LOGGED = new ConcurrentHashMap<>();

  private record Row(Instant now, Instant dueAt, Instant previousDueAt, Instant ranAt) {}

  private final JdbcClient jdbc;
  private final Schedule schedule;
  private final String folder;
  private final Map<String, String> key;

  public Ticks(DataSource database, String job, String name, String source, Schedule schedule) {
    this.jdbc = JdbcClient.create(database);
    this.schedule = schedule;
    this.folder = source.isEmpty() ? name : name + "/" + source;
    this.key = Map.of("job", job, "name", name, "source", source, "schedule", schedule.toString());
  }

  /** Saves the job's due time. Returns the database's current time if the job is due, else null. */
  public Instant report() {
    return report(false);
  }

  private Instant report(boolean runsHere) {
    Row row = statement("report").query(Row.class).single();
    if (schedule.isOnDemand()) {
      return null;
    }
    boolean hasRun = row.ranAt != null && row.dueAt != null && !row.ranAt.isBefore(row.dueAt);
    Instant due = hasRun ? schedule.next(row.ranAt) : row.dueAt;
    if (due == null) {
      // With a user-defined schedule, a new job waits for its first scheduled time, so that a
      // monthly job does not run on the day of its deployment.
      due = schedule.isDefault() ? row.now : schedule.next(row.now);
      Instant skipped = skippedRun(row, due);
      if (skipped != null) {
        statement("skip")
            .param("skipped", skipped.toString())
            .param("next", due.toString())
            .update();
        return null;
      }
    }
    if (!due.equals(row.dueAt)) {
      statement("set-due")
          .param("due", Objects.toString(row.dueAt, null))
          .param("next", due.toString())
          .update();
    }
    if (runsHere && due.isAfter(row.now) && !due.equals(LOGGED.put(key, due))) {
      log.info("The next {} of {} runs at {}", key.get("job"), folder, due);
    }
    return due.isAfter(row.now) ? null : row.now;
  }

  /**
   * Returns the past time to which a change of the schedule has moved a run that covers more than a
   * day, or null. A run that is nearer to the next scheduled time was only postponed.
   */
  private Instant skippedRun(Row row, Instant next) {
    Instant planned = row.previousDueAt;
    Instant last = Objects.requireNonNullElse(row.ranAt, Instant.EPOCH);
    if (planned == null || !planned.isAfter(last.plus(DAY)) || !next.isAfter(planned.plus(DAY))) {
      return null;
    }
    // A query that has never run cannot have missed a run from long before its planned one.
    Instant earliest = row.ranAt == null ? planned.minus(DAY) : last;
    Instant moved =
        schedule.next(Comparators.max(earliest, planned.minus(Duration.between(planned, next))));
    return moved.isAfter(row.now) ? null : moved;
  }

  /** Records that this process will keep reporting, so that silence raises an alarm. */
  public void watch() {
    statement("watch").update();
  }

  /**
   * Runs the job if it is due. If the job throws, that counts as a failed attempt. If it returns
   * false, it stays due, and no attempt is counted.
   */
  public void runIfDue(Callable<Boolean> job) throws Exception {
    Instant now = report(true);
    String next = now == null ? null : schedule.next(now).toString();
    if (next == null || statement("claim").param("next", next).update() == 0) {
      return;
    }
    boolean done = whileRenewing(UUID.randomUUID(), job);
    statement("release").param("done", done).param("next", next).update();
  }

  /** Runs the job once for all waiting requests. A failure is reported to them, and not retried. */
  public void runIfRequested(Callable<Outcome> job) {
    UUID run = UUID.randomUUID();
    List<String> previousLease =
        statement("take-requests").param("run", run).query(String.class).list();
    if (previousLease.isEmpty()) {
      return;
    }
    log.info("Running {} of {} on request", key.get("job"), folder);
    Outcome outcome;
    try {
      outcome = whileRenewing(run, job);
    } catch (Exception e) {
      outcome = Outcome.failed(Causes.describe(e));
      log.warn("The requested {} of {} failed: {}", key.get("job"), folder, outcome.summary);
    }
    statement("finish-requests")
        .param("run", run)
        .param("outcome", outcome.state)
        .param("summary", outcome.summary)
        .param("previous_lease", previousLease.get(0))
        .update();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The task ends with its executor.
  private <T> T whileRenewing(UUID run, Callable<T> job) throws Exception {
    ScheduledExecutorService lease =
        Executors.newSingleThreadScheduledExecutor(new CustomizableThreadFactory("lease-"));
    try {
      lease.scheduleWithFixedDelay(() -> renew(run), 10, 10, SECONDS);
      return job.call();
    } finally {
      // Wait for a renewal that is under way, because it would undo the release.
      lease.shutdown();
      lease.awaitTermination(1, TimeUnit.MINUTES);
    }
  }

  private void renew(UUID run) {
    try {
      statement("renew").param("run", run).update();
    } catch (DataAccessException e) {
      log.debug("Could not renew the lease of {}", key, e);
    }
  }

  private JdbcClient.StatementSpec statement(String name) {
    return jdbc.sql(SqlResources.read("sql/ticks/" + name + ".sql"))
        .params(key)
        .param("folder", folder);
  }
}
