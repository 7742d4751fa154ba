package io.twinbox.produce;

import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.BigQueryException;
import com.google.cloud.bigquery.QueryJobConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.Environment;

/** Sends a project's queries to BigQuery, and explains its errors without quoting any data. */
public final class QueryRunner {

  /** The internal setting with the time by which each job must end. No variable has this name. */
  public static final String DEADLINE = "deadline of BigQuery jobs";

  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final int MAX_LABEL_LENGTH = 63;
  private static final Pattern POSITION = Pattern.compile(" at \\[(\\d+:\\d+)]");

  /** Matches errors like "Bad int64 value: 4711", whose value may be payload data to redact. */
  private static final Pattern UNREADABLE_VALUE =
      Pattern.compile(
          "((?:Bad|Invalid) (?:\\w+ value|(?:date|time|datetime|timestamp)(?=:| string))"
              + "|Failed to parse input string).*?(?= at \\[|$)",
          Pattern.DOTALL);

  private static final Pattern RANGE_TOO_LARGE =
      Pattern.compile("Response too large|Resources exceeded|(Job|Operation) timed out");

  private final BigQuery bigQuery;
  private final String label;
  private final String readLess;
  private Instant deadline;

  /**
   * Labels jobs with the topic, so that their cost can be found in BigQuery's billing data. {@code
   * readLess} is the advice to append to the error when a query exceeds BigQuery's limits.
   */
  QueryRunner(BigQuery bigQuery, String topic, String readLess) {
    this.bigQuery = bigQuery;
    String label = topic.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "_");
    this.label = label.substring(0, Math.min(label.length(), MAX_LABEL_LENGTH));
    this.readLess = readLess;
  }

  public QueryRunner(Environment settings, String readLess) {
    this(
        BigQueryConfiguration.client(
            project(settings), settings.getRequiredProperty("bigquery.emulator.host")),
        settings.getProperty("topic.name", ""),
        readLess);
    deadline = settings.getProperty(DEADLINE, Instant.class);
  }

  private static String project(Environment settings) {
    String project = settings.getProperty("google.cloud.project", "");
    if (project.isBlank()) {
      throw new IllegalArgumentException(
          "BigQuery cannot be queried, because GOOGLE_CLOUD_PROJECT is not set.");
    }
    return project;
  }

  /** Validates a query and estimates its cost, for free. The file name is used only in errors. */
  public QueryJob dryRun(String file, QueryJobConfiguration.Builder query) {
    return dryRun(file, query, error -> error);
  }

  /** Dry-runs a rewritten query. {@code relocate} maps error positions to the original file. */
  public QueryJob dryRun(
      String file, QueryJobConfiguration.Builder query, UnaryOperator<String> relocate) {
    QueryJobConfiguration labelled =
        query.build().toBuilder().setLabels(Map.of("twinbox-topic", label)).build();
    try {
      return new QueryJob(
          bigQuery, file, labelled, this::millisLeft, failure -> explain(file, failure, relocate));
    } catch (BigQueryException e) {
      throw explain(file, e, relocate);
    }
  }

  /** Returns how long a job that starts now may take. It is cancelled after that. */
  private long millisLeft() {
    Duration left = deadline == null ? TIMEOUT : Duration.between(Instant.now(), deadline);
    return Math.max(1, Math.min(left.toMillis() + 1, TIMEOUT.toMillis()));
  }

  /** Converts a BigQuery error to the form file:line:column: message, with data redacted. */
  private IllegalStateException explain(
      String file, BigQueryException failure, UnaryOperator<String> relocate) {
    String message =
        UNREADABLE_VALUE.matcher(String.valueOf(failure.getMessage())).replaceFirst("$1...");
    Matcher at = POSITION.matcher(message);
    String line =
        at.find()
            ? relocate.apply("%s:%s: %s".formatted(file, at.group(1), at.replaceFirst("")))
            : file + ": " + message;
    if (message.startsWith(LocalLimitException.START)) {
      return new LocalLimitException(line);
    }
    return new IllegalStateException(
        RANGE_TOO_LARGE.matcher(message).find()
            ? "%s. %s".formatted(line.replaceFirst("\\.$", ""), readLess)
            : line);
  }
}
