package io.twinbox.database;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.twinbox.config.Schedule;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Runs a job in only one process at each scheduled time, by taking a lease in a table. Unlike an
 * advisory lock, a lease occupies no pool connection, and survives a restart of PostgreSQL.
 */
public final class Ticks {

  private record Row(Instant now, Instant dueAt, Instant ranAt) {}

  private final JdbcClient jdbc;
  private final Schedule schedule;
  private final Map<String, String> key;

  public Ticks(DataSource database, String job, String name, String source, Schedule schedule) {
    this.jdbc = JdbcClient.create(database);
    this.schedule = schedule;
    this.key = Map.of("job", job, "name", name, "source", source, "schedule", schedule.toString());
  }

  /** Saves the job's due time. Returns the database's current time if the job is due, else null. */
  public Instant report() {
    Row row = statement("report").query(Row.class).single();
    if (schedule.isOnDemand()) {
      return null;
    }
    Instant due = row.ranAt == null ? row.dueAt : schedule.next(row.ranAt);
    if (due == null) {
      // With a user-defined schedule, a new job waits for its first scheduled time, so that a
      // monthly job does not run on the day of its deployment.
      due = schedule.isDefault() ? row.now : schedule.next(row.now);
    }
    if (!due.equals(row.dueAt)) {
      statement("set-due")
          .param("due", Objects.toString(row.dueAt, null))
          .param("next", due.toString())
          .update();
    }
    return due.isAfter(row.now) ? null : row.now;
  }

  /**
   * Runs the job if it is due. If the job throws, that counts as a failed attempt. If it returns
   * false, it stays due, and no attempt is counted.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The task ends with its executor.
  public void runIfDue(Callable<Boolean> job) throws Exception {
    Instant now = report();
    String next = now == null ? null : schedule.next(now).toString();
    if (next == null || statement("claim").param("next", next).update() == 0) {
      return;
    }
    ScheduledExecutorService lease =
        Executors.newSingleThreadScheduledExecutor(new CustomizableThreadFactory("lease-"));
    try {
      lease.scheduleWithFixedDelay(this::renew, 10, 10, SECONDS);
      boolean done = job.call();
      statement("release").param("done", done).param("next", next).update();
    } finally {
      lease.shutdown();
    }
  }

  private void renew() {
    try {
      statement("renew").update();
    } catch (DataAccessException e) {
      LoggerFactory.getLogger(Ticks.class).debug("Could not renew the lease of {}", key, e);
    }
  }

  private JdbcClient.StatementSpec statement(String name) {
    return jdbc.sql(SqlResources.read("sql/ticks/" + name + ".sql")).params(key);
  }
}
