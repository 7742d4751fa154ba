package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A LIMIT in a topic's query does not lose rows. */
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
        "WITH few AS (%s LIMIT 10) SELECT * FROM few"
      })
  void aRunThatIsCutOffFailsAndKeepsTheWatermarkUntilTheLimitIsRemoved(String around) {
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

  @Test
  void aResultThatFitsExactlyIsNotCutOff() {
    rows(10);
    limit("%s LIMIT 10");
    run();
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:09");
  }

  @Test
  void theErrorNamesTheFormOfADeliberateTopNWhichSendsTheSameRowsOnce() {
    rows(15);
    limit("%s ORDER BY updated_at DESC LIMIT 10");
    assertCut();
    assertThat((String) lastRun().get("error"))
        .contains("QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= 10");

    limit("%s QUALIFY ROW_NUMBER() OVER (ORDER BY updated_at DESC) <= 10");
    run();
    assertThat(queued()).hasSize(10).doesNotContain("4");
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:14");
    assertThat(TopicQuery.warnings(QUERY_FILE, twinbox.getEnvironment())).isEmpty();
  }

  @Test
  void aQueryThatIsOrderedByItsWatermarkContinuesInTheNextRun() {
    set("twinbox.produce.lookback", "2s");
    rows(15);
    limit("%s ORDER BY updated_at, event_key LIMIT 10");
    run();
    assertThat(queued()).hasSize(10);
    run();
    assertThat(queued()).hasSize(15);
  }

  @Test
  void anOrderedQueryFailsOnceItsLookbackFillsTheLimit() {
    rows(15);
    limit("%s ORDER BY watermark LIMIT 10");
    run();
    assertCut();
  }

  @Test
  void aStepOfABackfillThatIsCutOffFailsInAnyOrder() {
    set("twinbox.produce.until", "2026-04-01T00:00:00Z");
    rows(15);
    limit("%s ORDER BY watermark LIMIT 10");
    assertCut();
  }
}
