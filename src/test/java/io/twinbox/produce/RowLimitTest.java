package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.command.check.QueryWarnings;
import io.twinbox.files.SqlText;
import io.twinbox.produce.query.RowLimit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a LIMIT in a topic's query cannot silently lose rows. */
@Tag("slow")
class RowLimitTest extends ProduceFixture {

  private void limit(String around) {
    query(around.formatted(QUERY.formatted(table)));
  }

  private static void assertCut() {
    assertThatThrownBy(ProduceFixture::run).hasStackTraceContaining("has cut off the result");
    assertThat((String) lastRun().get("error")).matches("query.sql:\\d: LIMIT 10 has cut .*");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s LIMIT 10; -- for now",
        "(%s ORDER BY updated_at DESC LIMIT 10)",
        "WITH few AS (%s LIMIT 10) SELECT * FROM few",
        "WITH few AS (%s LIMIT 10) SELECT * FROM few LIMIT 1000",
        "SELECT few.* FROM (SELECT 1 AS n LIMIT 5) AS one, (%s LIMIT 10) AS few"
      })
  void aRunTruncatedByALimitClauseFailsWithoutAdvancingTheWatermark(String around) {
    set("twinbox.produce.lookback", "0s");
    rows(15);
    limit(around);
    assertCut();
    assertThat(queued()).hasSize(10);
    assertThat(watermark()).startsWith("1970");

    limit("%s");
    run();
    assertThat(queued()).hasSize(15);
  }

  private static List<String> finishWithThreeRows(String from) {
    RowLimit limit =
        new RowLimit(
            new SqlText(
                "SELECT CAST(o.id AS STRING) AS event_key, o.ts AS watermark "
                    + from.replace("NEW", "ts >= @since AND ts < @until"),
                SqlText.Dialect.BIGQUERY));
    limit.keep(Collections.nCopies(3, new Object[] {"2026-03-01T10:00:00Z"}), 0);
    List<String> warnings = new ArrayList<>();
    limit.finish(Instant.EPOCH, warnings::add);
    return warnings;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM d.orders o WHERE NEW AND list IN (SELECT list FROM d.lists ORDER BY rank LIMIT 3)",
        "FROM d.orders o WHERE NEW AND list IN (SELECT list FROM d.orders WHERE NEW LIMIT 3)",
        "FROM d.orders o WHERE NEW AND list IN (SELECT list FROM (SELECT * FROM d.lists LIMIT 3))",
        "FROM d.orders o WHERE NEW AND id NOT IN (SELECT id FROM d.tests WHERE NEW LIMIT 3)",
        "FROM d.orders o JOIN (SELECT * FROM d.lists LIMIT 3) l USING (list) WHERE NEW",
        "FROM (SELECT list FROM d.lists LIMIT 3) JOIN d.orders o USING (list) WHERE NEW"
      })
  void aLimitClauseInASubqueryUsedAsAFilterWarnsThatRowsMayBeMissed(String from) {
    assertThat(finishWithThreeRows(from)).singleElement().asString().contains("may hide rows");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM (SELECT * FROM d.orders LIMIT 3) o WHERE NEW",
        "FROM d.lists JOIN (SELECT * FROM d.orders LIMIT 3) o USING (list) WHERE NEW",
        "FROM d.lists JOIN (SELECT id, list, ts FROM d.orders LIMIT 3) o USING (list) WHERE NEW",
        "FROM d.orders o JOIN (SELECT id FROM d.changes WHERE NEW LIMIT 3) USING (id)",
        "FROM d.orders o WHERE id IN (SELECT order_id FROM d.changes WHERE NEW LIMIT 3)"
      })
  void aRunFailsIfALimitClauseInASubqueryCutsOffRowsThatWouldBecomeEvents(String from) {
    assertThatThrownBy(() -> finishWithThreeRows(from)).hasMessageContaining("has cut off");
  }

  @Test
  void aLimitInAnUnrelatedSubqueryIsNotMistakenForATruncatedResult() {
    rows(3);
    limit(
        "%s AND 'a' IN (SELECT list FROM UNNEST(['a', 'b', 'c', 'd']) AS list ORDER BY list LIMIT 3)");
    run();
    assertThat(queued()).hasSize(3);
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:02");
  }

  @Test
  void aResultWithExactlyAsManyRowsAsTheLimitIsAccepted() {
    rows(10);
    limit("%s LIMIT 10");
    run();
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:09");
  }

  @Test
  void theErrorForATopNQueryWithALimitClauseSuggestsAWorkingQualifyClause() {
    rows(15);
    limit("%s ORDER BY updated_at DESC LIMIT 10");
    assertCut();
    assertThat((String) lastRun().get("error"))
        .contains("QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= 10");

    limit("%s QUALIFY ROW_NUMBER() OVER (ORDER BY updated_at DESC) <= 10");
    run();
    assertThat(queued()).hasSize(10).doesNotContain("4");
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:14");
    assertThat(QueryWarnings.in(QUERY_FILE, twinbox.getEnvironment())).isEmpty();
  }

  @Test
  void rowsCutOffByALimitAreReadInTheNextRunIfTheQueryIsSortedByTime() {
    set("twinbox.produce.lookback", "2s");
    rows(15);
    limit("%s ORDER BY updated_at, event_key LIMIT 10");
    run();
    assertThat(queued()).hasSize(10);
    run();
    assertThat(queued()).hasSize(15);
  }

  @Test
  void producingEventsFailsIfALimitClauseCutsOffAllNewRows() {
    rows(15);
    limit("%s ORDER BY watermark LIMIT 10");
    run();
    assertCut();
  }

  @Test
  void aBackfillFailsIfTheQuerysLimitCutsOffRows() {
    set("twinbox.produce.until", "2026-04-01T00:00:00Z");
    rows(15);
    limit("%s ORDER BY watermark LIMIT 10");
    assertCut();
  }
}
