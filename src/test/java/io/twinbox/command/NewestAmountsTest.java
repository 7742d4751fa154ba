package io.twinbox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daily query has not emitted yesterday's row, which is newer than all that it has read. */
@Tag("slow")
class NewestAmountsTest extends TotalsTestBase {

  @TempDir Path query;

  @BeforeEach
  void readAllButTheNewestRow() {
    row("read", "EUR", "10", "10", daysAgo(5));
    published("read", daysAgo(5), true);
    row("left out", "EUR", "5000", null, daysAgo(1));
    jdbc.update(
        """
        WITH tick AS (
          INSERT INTO twinbox_tick (job, name, source, schedule, due_at)
          VALUES ('produce', 'orders', 'usage', '0 2 * * *', now() + interval '20 hours')),
        mark AS (
          INSERT INTO produce_watermark (topic_name, source, watermark)
          VALUES ('orders', 'usage', CAST(? AS timestamptz))
          RETURNING watermark)
        INSERT INTO produce_run (topic_name, source, backfill, started_at, finished_at, watermark, since, until, newest, max_bytes_billed)
        SELECT 'orders', 'usage', '', ran, ran, watermark, watermark - interval '1 hour', ran, watermark, 0
        FROM mark, (SELECT now() - interval '4 hours') AS run (ran)
        """,
        daysAgo(5));
  }

  @Test
  void aFinalResultIncludesThatRowEvenWithoutTheQuerysFolder() {
    assertThat(result()).isEqualTo("balanced");
    assertThat(result("--final")).isEqualTo("different");
  }

  @Test
  void aRowThatTheQueryLeavesOutIsADifference() throws IOException {
    assertThat(result(queryFolder(QUERY + " AND amount < 1000"))).isEqualTo("different");
  }

  @Test
  void aRowThatTheQueryHasYetToReadIsNoDifference() throws IOException {
    assertThat(result(queryFolder(QUERY), "--final")).isEqualTo("balanced");
    assertThat(result(queryFolder(QUERY), "--until=" + now.minusSeconds(6 * 3600)))
        .isNotEqualTo("different");
  }

  @Test
  void aResultIsNotFinalIfTheNightlyRunHasFoundUnreadRows() throws IOException {
    run("reconcile", queryFolder(QUERY), "--scheduled");

    assertThat(reconcile()).isZero();
    assertThat(reconcile("--final")).isEqualTo(4);
    assertThat(out.toString()).contains("query has unread rows");
  }

  private String queryFolder(String sql) throws IOException {
    Files.writeString(query.resolve("query.sql"), sql);
    Files.writeString(
        query.resolve("topic.properties"),
        "topic.name=orders\ntwinbox.source=usage\ntwinbox.produce.from=" + daysAgo(6));
    return query.toString();
  }
}
