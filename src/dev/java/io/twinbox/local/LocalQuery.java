package io.twinbox.local;

import io.twinbox.config.TopicSettings;
import io.twinbox.errors.StartupException;
import io.twinbox.files.Folders;
import io.twinbox.local.bigquery.LocalBigQuery;
import io.twinbox.produce.LocalLimitException;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.TopicQuery;
import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.Environment;

/** Dry-runs a topic's query, so that a local run can skip queries that need the real BigQuery. */
final class LocalQuery {

  private LocalQuery() {}

  /**
   * Returns false, and prints why, if the BigQuery stand-in lacks a feature or the tables for the
   * query. Returns true for a query with a mistake, because produce will report the mistake.
   */
  static boolean canRun(
      Path folder, Map<String, String> arguments, LocalBigQuery bigQuery, PrintWriter out) {
    Environment settings = settings(folder, arguments, bigQuery);
    try {
      TopicQuery query = TopicQuery.read(folder.resolve("query.sql"), settings);
      query
          .dryRun(new QueryRunner(settings, ""), query.rows(Instant.now(), Instant.now()))
          .run(warning -> {});
    } catch (IllegalArgumentException | IllegalStateException | StartupException e) {
      boolean hasNoTables =
          String.valueOf(e.getMessage()).contains("Not found: Table")
              && Folders.list(folder, "*.schema.json").isEmpty();
      if (e instanceof LocalLimitException || hasNoTables) {
        out.printf(
            "note: %s. This query does not run here, but you can `emit` its events.%n",
            folder + File.separator + e.getMessage());
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  static Environment settings(Path folder, Map<String, String> arguments, LocalBigQuery bigQuery) {
    Map<String, Object> local = new HashMap<>(arguments);
    local.put("google.cloud.project", Backends.PROJECT);
    local.put("bigquery.emulator.host", bigQuery.url());
    return TopicSettings.read(folder, local);
  }
}
