package io.twinbox.produce;

import com.google.cloud.bigquery.QueryJobConfiguration;
import io.twinbox.check.Rules;
import io.twinbox.errors.StartupException;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;

/**
 * Runs a topic's BigQuery query over a time range, for the commands produce and preview. A free dry
 * run first checks the query's syntax, columns and cost.
 */
public final class RangeQuery {

  private static final long MIN_BYTES_BILLED = 10 * 1024 * 1024;

  private static final String UNKNOWN_COST =
      ". BigQuery does not report what this query costs (row-level security), so each run counts as"
          + " twinbox.produce.max-bytes-billed: lower it to what a run may cost";

  static final String READ_LESS =
      "Set twinbox.produce.from to a recent time, and read earlier rows with `backfill --step=1d`.";

  private final QueryRunner runner;
  private final Path file;
  private final Environment settings;

  public RangeQuery(Path file, Environment settings) {
    this(new QueryRunner(settings, READ_LESS), file, settings);
  }

  RangeQuery(QueryRunner runner, Path file, Environment settings) {
    this.runner = runner;
    this.file = file;
    this.settings = settings;
  }

  /**
   * Runs the query, and returns the pages of its result.
   *
   * @param range the time range to read (since, until), and the cost limit (max_bytes_billed)
   * @param cost is called with 0, then with the estimate, and then with the bytes actually billed.
   *     Each value replaces the previous one, and is null if BigQuery hides the number
   */
  public Pages run(
      Map<?, ?> range, Consumer<Long> cost, Consumer<String> progress, Consumer<String> warnings)
      throws InterruptedException {
    cost.accept(0L);
    long maxBytesBilled = (Long) range.get("max_bytes_billed");
    // The file may have changed since the start, and preview has no start.
    StartupException.throwIfAny(Rules.ofQuery(file, settings));
    TopicQuery query = TopicQuery.read(file, settings);
    QueryJobConfiguration.Builder rows =
        query
            .rows(time(range.get("since")), time(range.get("until")))
            .setMaximumBytesBilled(maxBytesBilled);
    QueryJob job = query.dryRun(runner, rows);
    Long bytes = job.plan().getTotalBytesProcessed();
    assertAffordable(bytes, maxBytesBilled);

    // Record the estimated cost first, because BigQuery bills the job even if its result is lost.
    cost.accept(bytes == null ? null : Math.max(bytes, MIN_BYTES_BILLED));
    try {
      cost.accept(job.run(warning -> warnings.accept(file.getFileName() + ": " + warning)));
    } catch (IllegalStateException e) {
      if (job.failedForFree()) {
        cost.accept(0L);
      }
      throw e;
    }

    return job.pages(new Progress(progress));
  }

  private static Instant time(Object timestamp) {
    return ((Timestamp) timestamp).toInstant();
  }

  /** Enforces the cost limit. {@code bytes} is null if BigQuery gives no estimate. */
  private void assertAffordable(Long bytes, long maxBytesBilled) {
    if ((bytes == null ? MIN_BYTES_BILLED : bytes) > maxBytesBilled) {
      throw new IllegalStateException(
          String.format(
              Locale.ROOT,
              "%s would process %s bytes, but only %,d may still be billed (twinbox.produce.max-bytes-billed, twinbox.produce.max-bytes-billed-per-day)%s",
              file.getFileName(),
              bytes == null ? "an unknown number of" : String.format(Locale.ROOT, "%,d", bytes),
              maxBytesBilled,
              bytes == null ? UNKNOWN_COST : ""));
    }
  }
}
