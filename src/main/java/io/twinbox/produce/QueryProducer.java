package io.twinbox.produce;

import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.QueryJobConfiguration;
import io.twinbox.produce.query.RowLimit;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Map;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.support.DefaultProducer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Runs a topic's query. The body has the time range to read ({@code since}, {@code until}) and the
 * cost limit ({@code max_bytes_billed}); it becomes the result's {@link Pages}. The variable {@code
 * bytesBilled} has the price, or nothing if BigQuery does not report it.
 *
 * <p>A dry run comes first. It is free and finds mistakes in the query, its columns and its price.
 */
class QueryProducer extends DefaultProducer {

  private static final Logger log = LoggerFactory.getLogger("io.twinbox.produce");

  /** What BigQuery bills for a small query. */
  private static final long MIN_BYTES_BILLED = 10 * 1024 * 1024;

  private static final String UNKNOWN_COST =
      ". BigQuery does not report what this query costs (row-level security), so each run counts as"
          + " twinbox.produce.max-bytes-billed: lower it to what a run may cost";

  private static final String READ_LESS =
      "Set twinbox.produce.from to a recent time, and read earlier rows with `backfill --step=1d`.";

  private final QueryRunner runner;
  private final Path file;
  private final Environment settings;

  QueryProducer(Endpoint endpoint, BigQuery bigQuery, Path file, Environment settings) {
    super(endpoint);
    this.runner = new QueryRunner(bigQuery, settings.getRequiredProperty("topic.name"), READ_LESS);
    this.file = file;
    this.settings = settings;
  }

  @Override
  public void process(Exchange exchange) throws Exception {
    // What a run that fails before its query is recorded with.
    exchange.setVariable("bytesBilled", 0L);
    Map<?, ?> run = exchange.getMessage().getBody(Map.class);
    long maxBytesBilled = (Long) run.get("max_bytes_billed");
    TopicQuery query = TopicQuery.read(file, settings);
    RowLimit limit = query.limit();
    QueryJobConfiguration.Builder rows =
        query
            .rows(time(run.get("since")), time(run.get("until")))
            .setQuery(limit.query())
            .setMaximumBytesBilled(maxBytesBilled);
    QueryJob job = query.dryRun(runner, rows);
    Long bytes = job.plan().getTotalBytesProcessed();
    assertAffordable(bytes, maxBytesBilled);
    // BigQuery bills the job even if we lose track of it.
    exchange.setVariable("bytesBilled", bytes == null ? null : Math.max(bytes, MIN_BYTES_BILLED));
    try {
      Long billed = job.run(warning -> log.warn("{}: {}", file.getFileName(), warning));
      exchange.setVariable("bytesBilled", billed);
    } catch (IllegalStateException e) {
      if (job.failedForFree()) {
        exchange.setVariable("bytesBilled", 0L);
      }
      throw e;
    }
    Instant watermark = run.get("watermark") == null ? null : time(run.get("watermark"));
    Pages pages = job.pages(new Progress(log::info));
    pages.limit(limit, () -> limit.finish(watermark, log::warn));
    exchange.getMessage().setBody(pages);
  }

  private static Instant time(Object timestamp) {
    return ((Timestamp) timestamp).toInstant();
  }

  /**
   * @param bytes null if BigQuery does not report them, as for tables with row-level security
   */
  private void assertAffordable(Long bytes, long maxBytesBilled) {
    if ((bytes == null ? MIN_BYTES_BILLED : bytes) > maxBytesBilled) {
      throw new IllegalStateException(
          "%s would process %s bytes, but only %,d may still be billed (twinbox.produce.max-bytes-billed, twinbox.produce.max-bytes-billed-per-day)%s"
              .formatted(
                  file.getFileName(),
                  bytes == null ? "an unknown number of" : "%,d".formatted(bytes),
                  maxBytesBilled,
                  bytes == null ? UNKNOWN_COST : ""));
    }
    log.debug("{} will process {} bytes", file, bytes);
  }
}
