package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.twinbox.check.Rules;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.bigquery.FaultPoints.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

/** The BigQuery endpoint: what it refuses before it costs anything, and how it meets failures. */
@Tag("slow")
class QueryTest extends ProduceFixture {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT event_key, paylod AS payload, updated_at AS watermark | query.sql:1:19:"
            + " Unrecognized name: paylod",
        "SELECT 1 AS event_key, attributes AS atributes, updated_at AS watermark | query.sql:"
            + " column event_key must be STRING; unknown column atributes; column payload is"
            + " missing",
      })
  void aMistakeInTheQueryIsReportedBeforeItCostsAnything(String select, String message) {
    query(select + "\nFROM shop." + table + "\nWHERE updated_at >= @since AND updated_at < @until");
    long jobs = bigQuery.faults().calls(Call.INSERT_JOB);
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageStartingWith(message)
        .hasMessageNotContaining("\n");
    assertThat((String) lastRun().get("error")).startsWith(message);
    assertThat(lastRun()).containsEntry("bytes_billed", 0L);
    // The dry run.
    assertThat(bigQuery.faults().calls(Call.INSERT_JOB)).isEqualTo(jobs + 1);
  }

  /** Errors are logged and stored. */
  @Test
  void theValueThatAQueryCannotReadIsNotInItsError() {
    json("{\"event_key\": \"Mia Berg\", \"payload\": \"1\"}");
    for (String value :
        List.of(
            "CAST(event_key AS INT64)",
            "CAST(event_key AS FLOAT64)",
            "CAST(event_key AS NUMERIC)",
            "CAST(event_key AS BOOL)",
            "CAST(event_key AS DATE)",
            "CAST(event_key AS TIME)",
            "CAST(event_key AS DATETIME)",
            "CAST(event_key AS TIMESTAMP)",
            "CAST(event_key AS INTERVAL)",
            "PARSE_DATE('%F', event_key)",
            "PARSE_JSON(event_key)")) {
      query(filtered("updated_at IS NULL AND @since < @until AND %s IS NOT NULL".formatted(value)));
      assertThatThrownBy(ProduceFixture::run)
          .rootCause()
          .hasMessageStartingWith("query.sql: ")
          .hasMessageNotContaining("Berg");
    }
  }

  /** As a CronJob has it, which runs without a schedule. */
  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRunThatFailsEndsWithExitCode1AndOneLine(CapturedOutput output) {
    ProduceOnce once = twinbox.getBean(ProduceOnce.class);
    query("SELECT 1\nFROM @since, @until");
    LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    logging.setLogLevel("io.twinbox.produce", LogLevel.ERROR);
    once.run(null);
    logging.setLogLevel("io.twinbox.produce", LogLevel.OFF);
    assertThat(once.getExitCode()).isEqualTo(1);
    assertThat(output.getAll().lines().filter(line -> line.contains("query.sql")))
        .singleElement()
        .asString()
        .contains("The run failed: query.sql:2:6: ");

    query(QUERY.formatted(table));
    once.run(null);
    assertThat(once.getExitCode()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DATETIME(updated_at, 'Asia/Tokyo') >= DATETIME(@since, 'Asia/Tokyo') AND"
            + " DATETIME(updated_at, 'Asia/Tokyo') < DATETIME(@until, 'Asia/Tokyo')",
        "updated_at >= TIMESTAMP_SUB(@since, INTERVAL 30 DAY) AND updated_at <"
            + " TIMESTAMP_ADD(@until, INTERVAL 30 DAY)",
        "DATE(updated_at) BETWEEN DATE_SUB(DATE(@since), INTERVAL 1 YEAR) AND"
            + " DATE_ADD(DATE(@until), INTERVAL 1 YEAR)",
      })
  void aQueryMayCalculateWithTheTimeRange(String filter) {
    rows(3);
    query(filtered(filter));
    run();
    assertThat(queued()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "updated_at >= @since # AND updated_at < @until",
        "updated_at >= @since -- AND updated_at < @until",
        "updated_at >= @since AND '@until' != payload",
        "updated_at >= @since AND payload != \"\"\"it's \"@until\"\"\"\"",
        "updated_at >= @since AND payload != r'\\' AND updated_at < @until'",
        "updated_at >= @since AND updated_at < @until_now",
      })
  void aQueryThatWouldReadEverythingInEachRunIsRefused(String filter) {
    query(filtered(filter));
    long jobs = bigQuery.faults().calls(Call.INSERT_JOB);
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining(
            "query.sql:1: the query does not filter by @until, so each run would read and bill rows"
                + " outside its time range.");
    assertThat(bigQuery.faults().calls(Call.INSERT_JOB)).isEqualTo(jobs);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "payload != '--' AND updated_at >= @since AND updated_at < @until",
        "payload != '/*' AND payload != '#' AND updated_at >= @since AND updated_at < @until",
        "payload != \"it's\" AND updated_at >= @SINCE AND updated_at < @Until",
        "updated_at >= @since AND updated_at < @until; -- the end",
        "updated_at >= @since AND updated_at < @until ; # the end\n/* really; */\n",
      })
  void aFilterIsFoundWhateverStandsAroundIt(String filter) throws Exception {
    rows(3);
    query(filtered(filter));
    run();
    assertThat(queued()).hasSize(3);
    assertThat(reconciled(warning -> fail(warning))).hasSize(3);
  }

  private String filtered(String filter) {
    return "SELECT event_key, payload, attributes, updated_at AS watermark\nFROM shop.%s\nWHERE %s"
        .formatted(table, filter);
  }

  /** The keys that the command reconcile reads. */
  private static List<String> reconciled(Consumer<String> warnings) throws InterruptedException {
    List<String> keys = new ArrayList<>();
    SourceEvents events =
        new SourceEvents(
            twinbox.getEnvironment(),
            QUERY_FILE,
            Instant.EPOCH,
            Instant.parse("2027-01-01T00:00:00Z"),
            BILLED);
    events.job().run(warnings);
    events.read(new Progress(line -> {}), (key, watermark) -> keys.add(key));
    return keys;
  }

  @Test
  void aQueryOverThePriceLimitOfARunOrADayIsNotRun() {
    rows(3);
    set("twinbox.produce.max-bytes-billed", 1);
    long jobs = bigQuery.faults().calls(Call.INSERT_JOB);
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("only 1 may still be billed");
    assertThat(bigQuery.faults().calls(Call.INSERT_JOB)).isEqualTo(jobs + 1);

    set("twinbox.produce.max-bytes-billed", 5 * BILLED);
    set("twinbox.produce.max-bytes-billed-per-day", 2 * BILLED);
    run();
    // A run that died before its price was known counts as the most it may have cost.
    jdbc.update(
        "UPDATE produce_run SET bytes_billed = NULL, max_bytes_billed = ? WHERE bytes_billed > 0",
        2 * BILLED);
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("only 1 may still be billed");
  }

  @Test
  void columnsMayHaveAnyName() {
    bigQuery.createTable(
        "shop",
        "names",
        """
        [{"name": "Order Id", "type": "STRING"}, {"name": "select", "type": "STRING"},
         {"name": "größe", "type": "INT64"}, {"name": "Updated Timestamp", "type": "TIMESTAMP"}]
        """);
    bigQuery.append(
        "shop",
        "names",
        List.of(
            """
            {"Order Id": "O-1", "select": "x", "größe": 3, "Updated Timestamp": "2026-03-01T10:00:00Z"}\
            """));
    query(
        """
        SELECT `Order Id` AS event_key, TO_JSON_STRING(t) AS payload, `Updated Timestamp` AS watermark
        FROM shop.names AS t
        WHERE `Updated Timestamp` >= @since AND `Updated Timestamp` < @until
        """);
    run();
    assertThat(queued())
        .containsExactly(
            "{\"Order Id\":\"O-1\",\"select\":\"x\",\"größe\":3,\"Updated Timestamp\":\"2026-03-01T10:00:00Z\"}");
  }

  @Test
  void aRowThatIsAddedLaterOnTheSameDateIsQueued() {
    bigQuery.createTable(
        "shop",
        "dated_bookings",
        """
        [{"name": "id", "type": "STRING"}, {"name": "booked_on", "type": "DATE"}]
        """);
    query(
        """
        SELECT id AS event_key, id AS payload, TIMESTAMP(booked_on) AS watermark
        FROM shop.dated_bookings
        WHERE booked_on >= DATE(@since) AND booked_on < DATE(@until)
        """);
    set("twinbox.produce.lookback", "0s");
    run();
    for (String id : List.of("morning", "evening")) {
      bigQuery.append(
          "shop",
          "dated_bookings",
          List.of("{\"id\": \"%s\", \"booked_on\": \"2026-03-01\"}".formatted(id)));
      run();
    }
    assertThat(queued()).containsExactly("morning", "evening");
  }

  @Test
  void aRowWithoutAWatermarkIsQueuedAndMovesNothing() {
    json("{\"event_key\": \"no time\", \"payload\": \"1\"}");
    query(filtered("updated_at IS NULL OR updated_at >= @since AND updated_at < @until"));
    run();
    run();
    assertThat(queued()).containsExactly("1");
    assertThat(lastRun()).containsEntry("error", null);
    assertThat(watermark()).isEqualTo("1970-01-01 00:00:00");
  }

  @Test
  void aTableThatRequiresAPartitionFilterIsRead() throws IOException {
    bigQuery.createTableThatRequiresAPartitionFilter(
        "billing", "invoices_by_day", Files.readString(InvoicesSample.SCHEMA), "updated_at");
    bigQuery.append("billing", "invoices_by_day", InvoicesSample.rows(50));
    String query =
        Files.readString(Path.of("topics/invoices/query.sql"))
            .replace("billing.invoices ", "billing.invoices_by_day ");
    query(query);
    run();
    assertThat(queued()).hasSize(50);

    query(
        query.replace(
            "invoice.updated_at >=", "invoice.updated_at IS NULL OR invoice.updated_at >="));
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("without a filter over column(s) 'updated_at'");
  }

  /**
   * One call of each kind fails. The insert's answer is lost after BigQuery has started the job.
   */
  @Test
  void transientErrorsAreRetriedAndNoSecondJobIsStarted() {
    rows(3);
    long jobs = bigQuery.faults().calls(Call.INSERT_JOB);
    bigQuery.faults().fail(Call.INSERT_JOB, 1, 503, "backendError");
    bigQuery.faults().answer(Call.INSERT_JOB, 1);
    bigQuery.faults().cutConnection(Call.INSERT_JOB, 1);
    bigQuery.faults().fail(Call.QUERY_RESULTS, 1, 403, "rateLimitExceeded");
    bigQuery.faults().fail(Call.TABLE_DATA, 1, 403, "rateLimitExceeded");
    bigQuery.faults().cutConnection(Call.TABLE_DATA, 1);
    run();
    assertThat(queued()).hasSize(3);
    assertThat(lastRun()).containsEntry("bytes_billed", BILLED);
    // The dry run, the job, and one repetition of each; the second finds the job that is there.
    assertThat(bigQuery.faults().calls(Call.INSERT_JOB)).isEqualTo(jobs + 4);
  }

  @Test
  void aJobThatFailsOrIsLostFailsTheRunAndTheNextRunRepeatsIt() {
    rows(3);
    bigQuery.faults().failJobs(1, 400, "stopped");
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("query.sql: ")
        .hasMessageContaining("stopped");
    assertThat((Long) lastRun().get("bytes_billed")).isPositive();
    bigQuery.faults().fail(Call.GET_JOB, 1, 404, "notFound");
    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageStartingWith("query.sql: ");
    // BigQuery bills it all the same.
    assertThat((Long) lastRun().get("bytes_billed")).isPositive();
    run();
    assertThat(queued()).hasSize(3);
  }

  @Test
  void queriesThatFailOrAreRejectedDoNotUseUpTheDailyLimit() {
    rows(3);
    set("twinbox.produce.max-bytes-billed-per-day", BILLED);
    bigQuery.faults().failJobs(1, 400, "invalidQuery");
    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("invalidQuery");
    assertThat(lastRun()).containsEntry("bytes_billed", 0L);

    // The dry run succeeds.
    bigQuery.faults().answer(Call.INSERT_JOB, 1);
    bigQuery.faults().fail(Call.INSERT_JOB, 1, 403, "quotaExceeded");
    assertThatThrownBy(ProduceFixture::run).rootCause().hasMessageContaining("quotaExceeded");
    assertThat(lastRun()).containsEntry("bytes_billed", 0L);

    run();
    assertThat(queued()).hasSize(3);
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void runsAndReconcileWarnThatRowLevelSecurityMayHideRows(CapturedOutput output) throws Exception {
    rows(3);
    bigQuery.faults().rowLevelSecurity(false);
    LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    logging.setLogLevel("io.twinbox.produce", LogLevel.WARN);
    run();
    logging.setLogLevel("io.twinbox.produce", LogLevel.OFF);
    assertThat(queued()).isEmpty();
    assertThat(output).containsPattern("WARN.*query.sql: .*row-level security");

    List<String> warnings = new ArrayList<>();
    assertThat(reconciled(warnings::add)).isEmpty();
    assertThat(warnings).singleElement().asString().contains("row access policy");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          %s ORDER BY updated_at                                            | true
          %s order /* of events */ by (updated_at); -- the end              | true
          ((%s ORDER BY updated_at));                                       | true
          (%1$s) UNION ALL (%1$s) ORDER BY watermark                        | true
          %s AND payload != "(" ORDER BY updated_at                         | true
          %s QUALIFY ROW_NUMBER() OVER (ORDER BY updated_at) = 1 -- on purpose | false
          %s AND payload != ") ORDER BY" -- ORDER BY updated_at             | false
          SELECT * FROM (%s ORDER BY updated_at)                            | false
          WITH sorted AS (%s ORDER BY updated_at) SELECT * FROM sorted      | false
          (%1$s ORDER BY updated_at) UNION ALL (%1$s ORDER BY updated_at)   | false
          """)
  void onlyTheOutermostOrderByOrdersTheEventsOfAKey(String around, boolean accepted) {
    query(around.formatted(QUERY.formatted(table).replace("attributes", "id AS ordering_key")));
    assertThat(Rules.ofQuery(QUERY_FILE, new MockEnvironment())).hasSize(accepted ? 0 : 1);
  }

  @Test
  void aResultThatIsTooLargeLeadsToABackfillInSteps() {
    bigQuery.faults().failJobs(1, 403, "responseTooLarge");
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageStartingWith("query.sql: Response too large to return.")
        .hasMessageEndingWith(
            "Set twinbox.produce.from to a recent time, and read earlier rows with `backfill"
                + " --step=1d`.");
  }

  /** As that of a query on a table with row-level security. */
  @Test
  void anUnknownPriceCountsAsTheMostThatARunMayCost() {
    rows(3);
    bigQuery.faults().rowLevelSecurity(true);
    set("twinbox.produce.max-bytes-billed", BILLED);
    set("twinbox.produce.max-bytes-billed-per-day", BILLED);
    run();
    assertThat(queued()).hasSize(3);
    assertThat(lastRun()).containsEntry("bytes_billed", null).containsEntry("error", null);
    assertThatThrownBy(ProduceFixture::run)
        .rootCause()
        .hasMessageContaining("only 1 may still be billed")
        .hasMessageContaining("BigQuery does not report what this query costs");
  }
}
