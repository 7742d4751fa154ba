package io.twinbox.produce;

import com.google.cloud.bigquery.QueryJobConfiguration;
import com.google.cloud.bigquery.QueryParameterValue;
import io.twinbox.files.Folders;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.BiConsumer;
import org.springframework.core.env.Environment;

/**
 * The events that the topic's query returns for a time range: only their keys and watermarks, which
 * costs less than reading whole rows.
 */
public final class SourceEvents {

  private static final String READ_LESS = "Choose a shorter time range with --from and --until.";

  private final QueryJob job;

  public SourceEvents(
      Environment environment, Path file, Instant since, Instant until, long maxBytesBilled) {
    QueryRunner runner = new QueryRunner(environment, READ_LESS);
    TopicQuery source = TopicQuery.read(file, environment);
    QueryJobConfiguration.Builder rows =
        source.rows(since, until).setMaximumBytesBilled(maxBytesBilled);
    boolean severalTopics =
        source.dryRun(runner, rows).plan().getSchema().getFields().stream()
            .anyMatch(column -> column.getName().equals("topic_name"));
    String keys = source.select("event_key, watermark");
    if (severalTopics) {
      keys += " WHERE IFNULL(topic_name, @topic) = @topic";
      rows.addNamedParameter(
          "topic", QueryParameterValue.string(environment.getRequiredProperty("topic.name")));
    }
    job = runner.dryRun(Folders.name(file), rows.setQuery(keys));
  }

  public QueryJob job() {
    return job;
  }

  /**
   * Reads the result, after the job has run.
   *
   * @param event is given the key and the watermark of each event; either may be null
   */
  public void read(Progress progress, BiConsumer<String, Instant> event) {
    job.forEachRow(
        progress,
        row ->
            event.accept((String) row[0], row[1] == null ? null : Instant.parse((String) row[1])));
  }
}
