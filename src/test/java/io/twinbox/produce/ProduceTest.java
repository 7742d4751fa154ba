package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.cloud.bigquery.QueryJobConfiguration;
import io.twinbox.config.TopicSettings;
import io.twinbox.local.bigquery.FaultPoints.Call;
import io.twinbox.testing.Patience;
import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.Environment;

class ProduceTest extends ProduceFixture {

  @Test
  void rowsThatAreReadAgainAreNotQueuedAgain() {
    rows(25);
    run();
    run();
    assertThat(queued()).hasSize(25);
    assertThat(count("pubsub_outbox WHERE id = outbox_event_id(topic_name, source, event_key)"))
        .isEqualTo(25);

    // Published, and their payloads deleted by retention.
    jdbc.execute("TRUNCATE pubsub_outbox_queue");
    jdbc.execute(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, topic_name, source, payload_hash, 'm' FROM pubsub_outbox
        """);
    jdbc.execute("DELETE FROM pubsub_outbox");
    run();
    assertThat(count("pubsub_outbox")).isZero();
    assertThat(lastRun()).containsEntry("rows_read", 25L).containsEntry("rows_changed", 0L);
  }

  @Test
  void aRowThatAppearsLateWithinTheLookbackIsQueued() {
    set("twinbox.produce.from", "2026-03-01T09:00:00Z");
    row("too early", "0", "2026-03-01T08:59:59.999999Z");
    row("first", "1", "2026-03-01T10:00:00.000001Z");
    run();
    row("same microsecond", "2", "2026-03-01T10:00:00.000001Z");
    row("earlier", "3", "2026-03-01T09:00:00.000001Z");
    row("next microsecond", "4", "2026-03-01T10:00:00.000002Z");
    run();

    assertThat(queued()).containsExactlyInAnyOrder("1", "2", "3", "4");
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:00.000002");
  }

  @Test
  void anInvalidRowIsRejectedAndTheOthersAreQueued() {
    row("good", "1", "2026-03-01T10:00:00Z");
    json(
        """
        {"payload": "no key", "updated_at": "2026-03-01T10:00:01Z"}\
        """);
    row(" ", "blank key", "2026-03-01T10:00:02Z");
    row("nul \\u0000 key", "NUL in the key", "2026-03-01T10:00:03Z");
    attributes("long", "{\\\"a\\\": \\\"" + "x".repeat(1025) + "\\\"}");
    attributes("array", "[1]");
    attributes("escaped nul", "{\\\"a\\\": \\\"\\\\u0000\\\"}");
    attributes("half a surrogate pair", "{\\\"a\\\": \\\"\\\\ud83d\\\"}");
    attributes("broken", "{");
    json(
        """
        {"event_key": "no payload", "updated_at": "2026-03-01T10:00:05Z"}\
        """);
    attributes("pair", "{\\\"a\\\": \\\"\\\\ud83d\\\\ude00\\\"}");
    row("nul in the payload", "nul \\u0000", "2026-03-01T10:00:06Z");
    run();
    run();

    assertThat(queued()).containsExactlyInAnyOrder("1", "pair", "nul \0");
    assertThat(
            jdbc.queryForList(
                "SELECT concat(event_key, ': ', reason) FROM produce_reject", String.class))
        .hasSize(9)
        .contains(
            ": event_key is NULL or blank",
            " : event_key is NULL or blank",
            "nul \u2400 key: a column contains a NUL character",
            "long: attribute \"a\" has a value of 1025 bytes; Pub/Sub allows 1024")
        .anyMatch(r -> r.startsWith("no payload: the payload is NULL"))
        .anyMatch(r -> r.startsWith("array: attributes must be a JSON object"))
        .anyMatch(r -> r.startsWith("escaped nul: "))
        .anyMatch(r -> r.startsWith("half a surrogate pair: "))
        .anyMatch(r -> r.startsWith("broken: "));
    assertThat(lastRun()).containsEntry("rows_rejected", 9L).containsEntry("error", null);
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:06");
  }

  @Test
  void aRowWithTooLongAKeyIsRejectedUnlessItsEventExists() {
    String key = "x".repeat(10_000);
    jdbc.update(
        """
        WITH event AS (SELECT name, outbox_event_id('orders', 'orders-source', name || ?) AS id FROM unnest(ARRAY['stored', 'deleted']) AS name),
        stored AS (INSERT INTO pubsub_outbox (id, topic_name, payload) SELECT id, 'orders', 'old' FROM event WHERE name = 'stored')
        INSERT INTO pubsub_outbox_done SELECT id, 'orders', 'orders-source', substr(sha256('old'), 1, 16), now(), 'm' FROM event WHERE name = 'deleted'
        """,
        key);
    row(key, "longest", "2026-03-01T10:00:00Z");
    row("stored" + key, "old", "2026-03-01T10:00:01Z");
    row("deleted" + key, "old", "2026-03-01T10:00:02Z");
    row("new" + key, "too long", "2026-03-01T10:00:03Z");
    run();

    assertThat(queued()).containsExactlyInAnyOrder("old", "longest");
    assertThat(jdbc.queryForObject("SELECT reason FROM produce_reject", String.class))
        .startsWith("event_key has 10003 bytes; the limit is 10000");
    assertThat(lastRun()).containsEntry("rows_rejected", 1L).containsEntry("rows_changed", 0L);
  }

  @Test
  void rowsWithTheSameAttributesAreStillCheckedOneByOne() {
    rows(4);
    query(
        """
        SELECT event_key, updated_at AS watermark, '{}' AS attributes,
               IF(payload = '1', NULL, payload) AS payload,
               IF(payload = '2', REPEAT('x', 1025), 'short') AS ordering_key,
               IF(payload = '3', 'google', NULL) AS topic_name
        FROM shop.%s
        WHERE updated_at >= @since AND updated_at < @until
        ORDER BY updated_at
        """
            .formatted(table));
    run();
    assertThat(queued()).containsExactly("0");
    assertThat(lastRun()).containsEntry("rows_rejected", 3L);
  }

  private void attributes(String key, String attributes) {
    json(
        "{\"event_key\": \"%s\", \"payload\": \"%s\", \"attributes\": \"%s\", \"updated_at\": \"2026-03-01T10:00:04Z\"}"
            .formatted(key, key, attributes));
  }

  /**
   * As {@code TO_JSON_STRING(STRUCT(type, note))} writes them, or that of a STRUCT that is NULL.
   */
  @Test
  void anAttributeThatIsNullIsLeftOut() {
    attributes("note is NULL", "{\\\"type\\\": \\\"issued\\\", \\\"note\\\": null}");
    attributes("all are NULL", "null");
    run();
    assertThat(
            jdbc.queryForList(
                "SELECT concat(convert_from(payload, 'UTF8'), ': ', attributes) FROM pubsub_outbox",
                String.class))
        .containsExactlyInAnyOrder("note is NULL: {\"type\": \"issued\"}", "all are NULL: {}");
  }

  @Test
  void aRowDatedInTheFutureHidesNoOther() {
    row("first", "1", "2026-03-01T10:00:00Z");
    row("ahead", "2", "2099-01-01T00:00:00Z");
    run();
    row("next", "3", "2026-03-01T12:00:00Z");
    run();
    assertThat(queued()).containsExactlyInAnyOrder("1", "2", "3");
  }

  @Test
  void runsThatStartTogetherStayBelowTheDailyLimit() throws Exception {
    run();
    rows(3);
    set("twinbox.produce.max-bytes-billed", BILLED);
    set("twinbox.produce.max-bytes-billed-per-day", BILLED);
    List<CompletableFuture<Void>> runs = new ArrayList<>();
    try (Connection holder = jdbc.getDataSource().getConnection()) {
      holder.setAutoCommit(false);
      holder.createStatement().execute("SELECT FROM produce_watermark FOR UPDATE");
      runs.add(CompletableFuture.runAsync(ProduceFixture::run));
      runs.add(CompletableFuture.runAsync(ProduceFixture::run));
      eventually().until(() -> count("pg_stat_activity WHERE wait_event_type = 'Lock'") >= 2);
    }
    eventually().until(() -> runs.stream().allMatch(CompletableFuture::isDone));

    assertThat(runs).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);
    assertThat(queued()).hasSize(3);
  }

  @Test
  void anEmptySourceIsNoFailureAndMovesNothing() {
    run();
    assertThat(lastRun())
        .containsEntry("error", null)
        .containsEntry("rows_read", 0L)
        .containsEntry("bytes_billed", 0L);
    assertThat(watermark()).isEqualTo("1970-01-01 00:00:00");
  }

  @Test
  void aChangedPayloadUnderAKnownKeyIsListedAndNotSent() {
    row("key", "first", "2026-03-01T10:00:00Z");
    row("key", "second", "2026-03-01T10:00:00Z");
    run();
    assertThat(queued()).containsExactly("first");
    row("key", "third", "2026-03-01T10:00:01Z");
    run();
    assertThat(queued()).containsExactly("first");
    assertThat(jdbc.queryForMap("SELECT event_key, times_seen FROM produce_changed"))
        .containsEntry("event_key", "key")
        .containsEntry("times_seen", 2);
  }

  /** Back, to where it was, and to a position that the run has read already. */
  @ParameterizedTest
  @ValueSource(strings = {"2026-01-01 00:00:00", "2026-03-01 10:00:00", "2026-03-01 10:30:00"})
  void aRunInProgressDoesNotOverwriteTheWatermarkThatAnOperatorSets(String value) {
    row("key", "1", "2026-03-01T10:00:00Z");
    run();
    row("later", "2", "2026-03-01T11:00:00Z");
    whenQueued(
        "PERFORM produce_set_watermark('orders', 'orders-source', '%sZ', 'late rows')"
            .formatted(value),
        ProduceFixture::run);
    assertThat(queued()).containsExactlyInAnyOrder("1", "2");
    assertThat(watermark()).isEqualTo(value);
  }

  /** Does something in the transaction that queues a page. */
  private static void whenQueued(String action, Runnable test) {
    jdbc.execute(
        """
        CREATE FUNCTION when_queued() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
          %s;
          RETURN NULL;
        END $$
        """
            .formatted(action));
    jdbc.execute(
        "CREATE TRIGGER when_queued AFTER INSERT ON pubsub_outbox EXECUTE FUNCTION when_queued()");
    try {
      test.run();
    } finally {
      jdbc.execute("DROP FUNCTION when_queued CASCADE");
    }
  }

  @Test
  void aRunThatFailsAtAnyPointIsRepeatedWithoutLossOrDuplicates() {
    rows(10);
    bigQuery.faults().pageRows(4);
    jdbc.execute(
        """
        CREATE OR REPLACE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
          RAISE EXCEPTION 'it fails here';
        END $$
        """);
    for (String point :
        List.of(
            "INSERT ON produce_run",
            "INSERT ON pubsub_outbox FOR EACH ROW WHEN (convert_from(NEW.payload, 'UTF8') = '0')",
            "INSERT ON pubsub_outbox FOR EACH ROW WHEN (convert_from(NEW.payload, 'UTF8') = '9')",
            "UPDATE ON produce_watermark FOR EACH ROW WHEN (NEW.watermark <> OLD.watermark)",
            "UPDATE ON produce_run FOR EACH ROW WHEN (NEW.finished_at IS NOT NULL)")) {
      jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue, produce_run, produce_watermark");
      jdbc.execute("CREATE TRIGGER fail AFTER %s EXECUTE FUNCTION fail()".formatted(point));
      assertThatThrownBy(ProduceFixture::run)
          .as(point)
          .rootCause()
          .hasMessageContaining("it fails here");
      jdbc.execute("DROP TRIGGER fail ON " + point.split(" ")[2]);
      run();
      assertThat(queued())
          .as(point)
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, 10).mapToObj(String::valueOf).toList());
      assertThat(watermark()).as(point).isEqualTo("2026-03-01 10:00:09");
    }
  }

  @Test
  void rowsKeepTheirOrderWhileBigQueryShortensPagesAndLimitsTheRate() {
    query(
        """
        SELECT CAST(i AS STRING) AS event_key, CAST(i AS STRING) AS payload, 'one' AS ordering_key, @since AS watermark
        FROM UNNEST(GENERATE_ARRAY(0, 1499)) AS i
        WHERE @since < @until
        ORDER BY i
        """);
    bigQuery.faults().pageRows(300);
    bigQuery.faults().rowsPerSecond(800);
    run();
    assertThat(queued())
        .containsExactlyElementsOf(IntStream.range(0, 1_500).mapToObj(String::valueOf).toList());
  }

  /** The keys 0 and 1 are in different parts of the page. */
  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void aLargePageFailsWithEitherOfItsPartsAndSendsTheFirstRowOfEachKey(String failing) {
    query(
        """
        SELECT CAST(MOD(i, 150) AS STRING) AS event_key, CAST(i AS STRING) AS payload, @since AS watermark
        FROM UNNEST(GENERATE_ARRAY(0, 299)) AS i
        WHERE @since < @until
        ORDER BY i
        """);
    whenQueued(
        "IF EXISTS (SELECT FROM pubsub_outbox WHERE payload = '%s' AND CAST(xmin AS text) = CAST(pg_current_xact_id() AS text)) THEN RAISE 'disk full'; END IF"
            .formatted(failing),
        () ->
            assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("disk full"));
    assertThat(queued()).as("the other part").isNotEmpty().doesNotContain(failing);
    assertThat((String) lastRun().get("error")).startsWith("ERROR: disk full");
    run();
    assertThat(queued())
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 150).mapToObj(String::valueOf).toList());
    assertThat(lastRun()).containsEntry("rows_read", 300L).containsEntry("rows_changed", 150L);
  }

  @Test
  void theFirstRowOfAKeyIsSentWhicheverOfThemHasAnOrderingKey() {
    query(
        """
        SELECT CAST(MOD(i, 2) AS STRING) AS event_key, CAST(i AS STRING) AS payload,
               IF(i IN (0, 3), 'one', NULL) AS ordering_key, @since AS watermark
        FROM UNNEST([0, 1, 2, 3]) AS i
        WHERE @since < @until
        ORDER BY i
        """);
    run();
    assertThat(queued()).containsExactly("0", "1");
  }

  @Test
  void aPageThatCannotBeQueuedEndsTheRun() {
    rows(30);
    whenQueued(
        "RAISE EXCEPTION 'disk full'",
        () ->
            assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("disk full"));
    assertThat((String) lastRun().get("error")).startsWith("ERROR: disk full");
    assertThat(lastRun()).containsEntry("bytes_billed", BILLED);
    assertThat(watermark()).isEqualTo("1970-01-01 00:00:00");
  }

  @Test
  void twoRunsAtOnceLoseAndDoubleNothing() throws Exception {
    rows(20);
    bigQuery.faults().pageRows(7);
    CompletableFuture<Void> first;
    CompletableFuture<Void> second;
    try (Connection holder = jdbc.getDataSource().getConnection()) {
      holder.createStatement().execute("BEGIN; LOCK TABLE pubsub_outbox IN EXCLUSIVE MODE");
      first = CompletableFuture.runAsync(ProduceFixture::run);
      second = CompletableFuture.runAsync(ProduceFixture::run);
      // Both have read the same rows before either queues one.
      eventually().until(() -> count("pg_stat_activity WHERE wait_event_type = 'Lock'") >= 2);
    }
    first.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    second.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(queued()).hasSize(20).doesNotHaveDuplicates();
    assertThat(watermark()).isEqualTo("2026-03-01 10:00:19");
  }

  /** Each has inserted one row before it goes on, as far as the other lets it. */
  @Test
  void twoRunsThatReadTheSameRowsInDifferentOrderDoNotDeadlock() throws Exception {
    rows(2);
    jdbc.execute(
        """
        CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN
          IF set_config('test.rows', concat(current_setting('test.rows', true), 'x'), true) = 'xx' THEN
            PERFORM pg_advisory_xact_lock_shared(1);
          END IF;
          RETURN NEW;
        END $$;
        CREATE TRIGGER pause BEFORE INSERT ON pubsub_outbox FOR EACH ROW EXECUTE FUNCTION pause()
        """);
    List<CompletableFuture<Void>> runs = new ArrayList<>();
    try (Connection holder = jdbc.getDataSource().getConnection()) {
      holder.createStatement().execute("SELECT pg_advisory_lock(1)");
      for (String order : List.of("ASC", "DESC")) {
        query(QUERY.formatted(table) + "ORDER BY updated_at " + order);
        runs.add(CompletableFuture.runAsync(ProduceFixture::run));
        eventually()
            .until(() -> count("pg_stat_activity WHERE wait_event_type = 'Lock'") >= runs.size());
      }
    }
    for (CompletableFuture<Void> run : runs) {
      run.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    jdbc.execute("DROP FUNCTION pause CASCADE");
    assertThat(queued()).containsExactlyInAnyOrder("0", "1");
  }

  @Test
  void aJobThatOutlastsItsDeadlineIsCancelled() {
    Environment settings =
        TopicSettings.with(twinbox.getEnvironment(), Map.of(QueryRunner.DEADLINE, Instant.EPOCH));
    QueryJob job =
        new QueryRunner(settings, "Read less.")
            .dryRun("slow.sql", QueryJobConfiguration.newBuilder("SELECT 1"));
    // BigQuery only attempts to stop a job at its timeout, and this one keeps running.
    bigQuery
        .faults()
        .editResponses(response ->
            ((ObjectNode) response)
                .put("jobComplete", false)
                .putObject("status")
                .put("state", "RUNNING"));
    long before = bigQuery.faults().calls(Call.CANCEL_JOB);

    assertTimeoutPreemptively(
        Patience.LIMIT,
        () -> assertThatThrownBy(() -> job.run(warning -> {})).hasMessageContaining("timed out"));

    assertThat(bigQuery.faults().calls(Call.CANCEL_JOB)).isEqualTo(before + 1);
    assertThat(job.failedForFree()).isFalse();
  }

  @Test
  void noTransactionIsOpenWhileBigQueryWorks() throws Exception {
    rows(1);
    bigQuery.faults().queryDuration(Patience.LIMIT.multipliedBy(3));
    long before = bigQuery.faults().calls(Call.QUERY_RESULTS);
    CompletableFuture<Void> running = CompletableFuture.runAsync(ProduceFixture::run);
    eventually().until(() -> bigQuery.faults().calls(Call.QUERY_RESULTS) > before);
    // The heartbeat and autovacuum have short ones.
    String open =
        "pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid() AND xact_start IS NOT NULL";
    eventually().until(() -> count(open) == 0);
    bigQuery.faults().clear();
    running.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(queued()).hasSize(1);
  }
}
