package io.twinbox.command.recover;

import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.TopicQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.core.env.Environment;

/** Reads the rows of a topic's BigQuery query without emitting them as events. */
public final class SourceRows {

  private static final String READ_LESS = "Read less at once, with --from and --step.";

  /** A value for the query parameter {@code @until} that means "no upper limit". */
  private static final Instant END = Instant.parse("9000-01-01T00:00:00Z");

  private final QueryRunner runner;
  private final TopicQuery query;
  private final long maxBytesBilled;
  private final Consumer<String> report;

  /** Prepares the query. {@code maxBytesBilled} limits each BigQuery job, not their total. */
  public SourceRows(
      Environment environment, Path file, long maxBytesBilled, Consumer<String> report) {
    this.runner = new QueryRunner(environment, READ_LESS);
    this.query = TopicQuery.read(file, environment);
    this.maxBytesBilled = maxBytesBilled;
    this.report = report;
  }

  /** Reads the rows in time ranges of length {@code step}, or all at once if that is null. */
  public void read(Instant from, Duration step, Consumer<Map<String, Object>> pages)
      throws InterruptedException {
    Instant since = from;
    while (since.isBefore(END)) {
      boolean isLast = step == null || since.plus(step).isAfter(Instant.now());
      Instant until = isLast ? END : since.plus(step);
      QueryJob job =
          query.dryRun(runner, query.rows(since, until).setMaximumBytesBilled(maxBytesBilled));
      Long bytes = job.plan().getTotalBytesProcessed();
      if (bytes != null) {
        report.accept(
            "BigQuery will process %,d bytes for the rows from %s on.".formatted(bytes, since));
      }
      job.run(report);
      job.pages(new Progress(report)).forEachRemaining(pages);
      since = until;
    }
  }
}
