package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.bigquery.TestBigQuery;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalQueryTest {

  private final StringWriter out = new StringWriter();

  @TempDir private Path topic;

  private boolean canRun(String key) throws IOException {
    Files.writeString(
        topic.resolve("query.sql"),
        "SELECT %s AS event_key, '' AS payload, LEAST(@since, @until) AS watermark".formatted(key));
    try (TestBigQuery bigQuery = TestBigQuery.start(Backends.PROJECT)) {
      return LocalQuery.canRun(topic, Map.of(), bigQuery, new PrintWriter(out, true));
    }
  }

  @Test
  void aLocalRunSkipsOnlyQueriesThatNeedTheRealBigQuery() throws IOException {
    assertThat(canRun("'a'")).isTrue();
    assertThat(canRun("UPER('a')")).isTrue();
    assertThat(out.toString()).isEmpty();

    assertThat(canRun("SESSION_USER()")).isFalse();
    assertThat(out.toString()).contains("lacks the function session_user", "does not run here");
  }
}
