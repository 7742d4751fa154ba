package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.bigquery.FaultPoints.Call;
import io.twinbox.testing.Patience;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.camel.ProducerTemplate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("slow")
class BackfillTest extends ProduceFixture {

  /** Seconds 5 to 15 of twenty, in steps of 4, 4 and 2 seconds. */
  @BeforeEach
  void tenSeconds() {
    rows(20);
    range("2026-03-01T10:00:05Z", "2026-03-01T10:00:15Z");
    set("twinbox.produce.step", "4s");
  }

  private static void range(String from, String until) {
    set("twinbox.produce.from", from);
    set("twinbox.produce.until", until);
  }

  private static void backfill() {
    twinbox.getBean(ProducerTemplate.class).sendBody("direct:produce-backfill", null);
  }

  private static List<String> payloads(int from, int until) {
    return IntStream.range(from, until).mapToObj(String::valueOf).toList();
  }

  @Test
  void aSettingCanNameTheDataset() {
    query(QUERY.formatted(table).replace("shop.", "{{source.dataset}}."));
    set("source.dataset", "shop");

    backfill();

    assertThat(queued()).containsExactlyInAnyOrderElementsOf(payloads(5, 15));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRangeIsReadStepByStepAndEachStepReportsItsProgress(CapturedOutput output) {
    LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    logging.setLogLevel("io.twinbox.produce", LogLevel.INFO);
    backfill();
    logging.setLogLevel("io.twinbox.produce", LogLevel.OFF);

    assertThat(queued()).containsExactlyInAnyOrderElementsOf(payloads(5, 15));
    assertThat(output)
        .contains("40 % done, 4 rows read and 10485760 bytes billed so far")
        .contains("80 % done, 8 rows read and 20971520 bytes billed so far")
        .contains("100 % done, 10 rows read and 31457280 bytes billed so far");
  }

  @Test
  void rowsFromBeforeARecentRestoreAreInDoubt() {
    jdbc.execute("INSERT INTO twinbox_restore VALUES (now(), now())");
    try {
      backfill();
    } finally {
      jdbc.execute("DELETE FROM twinbox_restore");
    }

    assertThat(count("pubsub_outbox WHERE attributes ->> 'outbox_doubt' LIKE '2026-03-01T%'"))
        .isEqualTo(10);
  }

  @Test
  void scheduledRunsGoOnAsIfThereWasNoBackfill() {
    range("2026-03-01T10:00:10Z", "");
    run();
    range("2026-03-01T10:00:00Z", "2026-03-01T10:00:10Z");
    backfill();
    assertThat(queued()).containsExactlyInAnyOrderElementsOf(payloads(0, 20));
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:19");
  }

  @Test
  void aBackfillThatFailsContinuesAfterItsLastFinishedStep() {
    bigQuery.faults().answer(Call.TABLE_DATA, 1);
    bigQuery.faults().fail(Call.TABLE_DATA, 1, 403, "accessDenied");
    assertThatThrownBy(BackfillTest::backfill).rootCause().hasMessageContaining("Access Denied");
    assertThat(queued()).containsExactlyInAnyOrderElementsOf(payloads(5, 9));

    backfill();
    assertThat(queued()).containsExactlyInAnyOrderElementsOf(payloads(5, 15));
    // The step that failed was billed twice, the finished one once.
    assertThat(count("produce_run WHERE bytes_billed > 0")).isEqualTo(4);
  }

  @Test
  void aCompleteBackfillThatIsStartedAgainFindsLateRows() {
    backfill();
    row("late", "late", "2026-03-01T10:00:07Z");
    backfill();
    assertThat(queued()).hasSize(11).contains("late");
  }

  @Test
  void twoProcessesOnTheSameRangeLoseAndDoubleNothing() throws Exception {
    CompletableFuture<Void> first;
    CompletableFuture<Void> second;
    try (Connection holder = jdbc.getDataSource().getConnection()) {
      holder.createStatement().execute("BEGIN; LOCK TABLE pubsub_outbox IN EXCLUSIVE MODE");
      first = CompletableFuture.runAsync(BackfillTest::backfill);
      second = CompletableFuture.runAsync(BackfillTest::backfill);
      eventually().until(() -> count("pg_stat_activity WHERE wait_event_type = 'Lock'") >= 2);
    }
    first.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    second.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(queued()).containsExactlyInAnyOrderElementsOf(payloads(5, 15));
  }
}
