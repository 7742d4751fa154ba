package io.twinbox.produce;

import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.BigQueryError;
import com.google.cloud.bigquery.BigQueryException;
import com.google.cloud.bigquery.FieldList;
import com.google.cloud.bigquery.Job;
import com.google.cloud.bigquery.JobId;
import com.google.cloud.bigquery.JobInfo;
import com.google.cloud.bigquery.JobStatistics.QueryStatistics;
import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.TableId;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** A query that BigQuery has accepted in a dry run, which is free, and that can be run once. */
public final class QueryJob {

  /** For a job whose byte count BigQuery hides. */
  static final String ROW_LEVEL_SECURITY =
      "BigQuery hides the byte count of this query, as it does for tables with row-level security."
          + " Rows are missing without an error unless a row access policy grants all of them to"
          + " this service account. See docs/query.md.";

  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final int MAX_LABEL_LENGTH = 63;

  private final BigQuery bigQuery;
  private final QueryJobConfiguration query;
  private final QueryStatistics plan;
  private final JobId id;
  private boolean accepted;

  /**
   * @param topic labels the job, so that its cost can be found in BigQuery's billing data
   */
  QueryJob(BigQuery bigQuery, String topic, QueryJobConfiguration.Builder query) {
    this.bigQuery = bigQuery;
    String label = topic.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "_");
    this.query =
        query.build().toBuilder()
            .setJobTimeoutMs(TIMEOUT.toMillis())
            .setLabels(
                Map.of(
                    "twinbox-topic",
                    label.substring(0, Math.min(label.length(), MAX_LABEL_LENGTH))))
            .build();
    Job dryRun = bigQuery.create(JobInfo.of(this.query.toBuilder().setDryRun(true).build()));
    plan = dryRun.getStatistics();
    // With an id of our own, a request that is sent twice starts one job. Without the location,
    // BigQuery would look for the job in US and EU only.
    id =
        JobId.newBuilder()
            .setJob("twinbox-" + UUID.randomUUID())
            .setLocation(dryRun.getJobId().getLocation())
            .build();
  }

  /** The columns and the estimated cost. */
  QueryStatistics plan() {
    return plan;
  }

  /** Returns the job when it has succeeded. */
  public Job run() throws InterruptedException {
    Job job = bigQuery.create(JobInfo.of(id, query));
    accepted = true;
    Job done = job.waitFor();
    if (done == null) {
      throw new BigQueryException(404, "the BigQuery job " + id.getJob() + " was not found");
    }
    return done;
  }

  /** Begins to read the result. */
  Pages pages(
      Job done, Function<BigQueryException, RuntimeException> explanation, Progress progress) {
    TableId result = ((QueryJobConfiguration) done.getConfiguration()).getDestinationTable();
    FieldList columns = plan.getSchema().getFields();
    ResultTable source = new ResultTable(bigQuery.getOptions(), result, columns, explanation);
    // Needs no shutdown, because each thread ends with its page.
    SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("bigquery-page-");
    threads.setDaemon(true);
    threads.setConcurrencyLimit(ReadAhead.PAGES);
    return new Pages(new ReadAhead(source, threads), columns, progress);
  }

  /**
   * Whether a run that has thrown is known to cost nothing. BigQuery does not bill a job that it
   * has rejected or that has failed, unless it was stopped. It does bill one that we lost track of.
   */
  boolean failedForFree() {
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
