package io.twinbox.produce;

import com.google.cloud.RetryOption;
import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.BigQueryError;
import com.google.cloud.bigquery.BigQueryException;
import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.FieldList;
import com.google.cloud.bigquery.Job;
import com.google.cloud.bigquery.JobId;
import com.google.cloud.bigquery.JobInfo;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics;
import com.google.cloud.bigquery.JobStatus;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.TableId;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** A BigQuery query that has passed a free dry run, and can now be executed once. */
public final class QueryJob {

  static final String ROW_LEVEL_SECURITY =
      "BigQuery hides the byte count of this query, as it does for tables with row-level security."
          + " Rows are missing without an error unless a row access policy grants all of them to"
          + " this service account. See docs/query.md.";

  /**
   * How long to wait beyond a job's timeout, which BigQuery only attempts to enforce. It exceeds
   * the client's 3 seconds between polls, so that the wait never ends early.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final BigQuery bigQuery;
  private final String file;
  private final QueryJobConfiguration query;
  private final LongSupplier timeoutMillis;
  private final Function<BigQueryException, RuntimeException> explanation;
  private final QueryStatistics plan;
  private final JobId id;
  private boolean accepted;
  private Job done;

  QueryJob(
      BigQuery bigQuery,
      String file,
      QueryJobConfiguration query,
      LongSupplier timeoutMillis,
      Function<BigQueryException, RuntimeException> explanation) {
    this.bigQuery = bigQuery;
    this.file = file;
    this.query = query;
    this.timeoutMillis = timeoutMillis;
    this.explanation = explanation;
    Job dryRun = bigQuery.create(JobInfo.of(query.toBuilder().setDryRun(true).build()));
    plan = dryRun.getStatistics();
    // Choose the job id here, so that a retried request cannot start a second job. Set the location
    // too, because BigQuery would otherwise look for the job only in US and EU.
    id =
        JobId.newBuilder()
            .setJob("twinbox-" + UUID.randomUUID())
            .setLocation(dryRun.getJobId().getLocation())
            .build();
  }

  public QueryStatistics plan() {
    return plan;
  }

  public void announceCost(Consumer<String> report, String limitedBy) {
    Long bytes = plan.getTotalBytesProcessed();
    report.accept(
        bytes == null
            ? "BigQuery does not report how many bytes it will process for %s.".formatted(file)
            : "BigQuery will process %,d bytes for %s.".formatted(bytes, file));
    if (bytes != null && bytes > query.getMaximumBytesBilled()) {
      throw new IllegalArgumentException(
          "%s allows %,d bytes. Choose a shorter time range or raise the limit."
              .formatted(limitedBy, query.getMaximumBytesBilled()));
    }
  }

  /** Runs the query to completion. Returns the bytes billed, or null if BigQuery hides them. */
  public Long run(Consumer<String> warning) throws InterruptedException {
    try {
      long timeout = timeoutMillis.getAsLong();
      Job job = bigQuery.create(JobInfo.of(id, query.toBuilder().setJobTimeoutMs(timeout).build()));
      accepted = true;
      done = job.waitFor(RetryOption.totalTimeoutDuration(GRACE.plusMillis(timeout)));
      if (done == null) {
        throw new BigQueryException(404, "the BigQuery job " + id.getJob() + " was not found");
      } else if (!JobStatus.State.DONE.equals(done.getStatus().getState())) {
        job.cancel();
        throw new BigQueryException(408, "Job timed out, so Twinbox has cancelled " + id.getJob());
      }
    } catch (BigQueryException e) {
      throw explanation.apply(e);
    }
    Long billed = done.<QueryStatistics>getStatistics().getTotalBytesBilled();
    if (billed == null) {
      warning.accept(ROW_LEVEL_SECURITY);
    }
    return billed;
  }

  public Pages pages(Progress progress) {
    return new Pages(
        readAhead(), plan.getSchema().getFields().stream().map(Field::getName).toList(), progress);
  }

  /** Passes each result row to a callback. Values are strings or null; `payload` is a byte[]. */
  public void forEachRow(Progress progress, Consumer<Object[]> row) {
    readAhead()
        .forEachRemaining(page -> {
          page.rows().forEach(row);
          progress.add(page.rows().size(), page.totalRows());
        });
  }

  private ReadAhead readAhead() {
    TableId result = ((QueryJobConfiguration) done.getConfiguration()).getDestinationTable();
    FieldList columns = plan.getSchema().getFields();
    ResultTable source = new ResultTable(bigQuery.getOptions(), result, columns, explanation);
    // This executor needs no shutdown, because each thread ends after fetching one page.
    SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("bigquery-page-");
    threads.setDaemon(true);
    threads.setConcurrencyLimit(ReadAhead.REQUESTS);
    return new ReadAhead(source, threads);
  }

  /**
   * Returns whether a failed query is known to have cost nothing. BigQuery does not bill rejected
   * or failed jobs, but may bill a cancelled job, or a job whose status Twinbox cannot read.
   */
  public boolean failedForFree() {
    try {
      Job job = bigQuery.getJob(id);
      if (job == null) {
        return !accepted;
      }
      BigQueryError error = job.getStatus().getError();
      return error != null && !"stopped".equals(error.getReason());
    } catch (BigQueryException e) {
      return false;
    }
  }
}
