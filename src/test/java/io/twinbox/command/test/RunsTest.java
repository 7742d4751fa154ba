package io.twinbox.command.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.command.test.TopicTests.Result;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Covers YAML tests that simulate several runs of a topic's query. These tests read rows as
 * production does, and detect event keys that would lose or duplicate events.
 */
@Tag("slow")
class RunsTest {

  private static final TestBigQuery BIG_QUERY = TestBigQuery.start("local");
  private static final DataSource DATABASE = TwinboxTest.dataSource(TwinboxTest.createDatabase());

  private static final String ROWS =
      """
      SELECT %s AS event_key, TO_JSON_STRING(STRUCT(id, amount)) AS payload, loaded_at AS watermark
      FROM billing.usage
      WHERE loaded_at >= @since AND loaded_at < @until
      """;

  private static final String HOURS_APART =
      """
      - name: hours apart
        runs:
          - {at: 2026-02-01T06:00:00Z, given: {billing.usage: [{id: a, amount: 10}]}}
          - {at: 2026-02-01T09:00:00Z, given: {billing.usage: [{id: a, amount: 32}]}}
          - {at: 2026-02-01T12:00:00Z, given: {billing.usage: [{id: a, amount: 58}]}}
        expect: {booked: %s}
      """;

  private static final String WITH_AND_WITHOUT_RUNS =
      """
      - name: with runs
        runs: [{at: 2026-02-01T06:00:00Z, given: &rows {billing.usage: [{id: a, amount: 1}]}}]
        expect: {booked: [{id: a}]}
      - name: without
        given: *rows
        expect: {booked: [{id: a}]}
      """;

  @TempDir private Path topic;
  private Path consumer;

  @AfterAll
  static void stop() {
    BIG_QUERY.close();
  }

  @BeforeEach
  void usageTopic() throws Exception {
    consumer = Files.createDirectory(topic.resolve("ledger"));
    Files.writeString(
        topic.resolve("topic.properties"),
        "topic.name=usage\ntwinbox.produce.from=2026-01-01T00:00:00Z\ntwinbox.produce.lookback=2h");
    Files.writeString(
        topic.resolve("billing.usage.schema.json"),
        """
        [{"name": "id", "type": "STRING"}, {"name": "amount", "type": "INT64"}, {"name": "loaded_at", "type": "TIMESTAMP"}]
        """);
    Files.writeString(
        consumer.resolve("business-tables.sql"), "CREATE TABLE booked (id text, amount int)");
    Files.writeString(consumer.resolve("book.sql"), "INSERT INTO booked VALUES (:#id, :#amount)");
    Files.writeString(
        consumer.resolve("handle.camel.yaml"),
        """
        - from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: sql:file:{{twinbox.topic-dir}}/book.sql
        """);
  }

  private List<Result> run(String query, String tests) throws Exception {
    Files.writeString(topic.resolve("query.sql"), query);
    Files.writeString(consumer.resolve("a.test.yaml"), tests);
    return TopicTests.run(
        consumer,
        DATABASE,
        Map.of("google.cloud.project", "local", "bigquery.emulator.host", BIG_QUERY.url()));
  }

  private String mistakes(String query, String test) throws Exception {
    return String.join("\n", run(query, test).get(0).mistakes()).replace(consumer + "/", "");
  }

  @Test
  void simulatedRunsUseTheSameWatermarkAndLookbackAsProduction() throws Exception {
    assertThat(
            mistakes(
                ROWS.formatted("id"),
                """
                - name: late rows
                  runs:
                    - at: 2026-02-01T06:00:00Z
                      given:
                        billing.usage:
                          - {id: before-from, loaded_at: 2025-12-31T23:59:59Z}
                          - {id: first, loaded_at: 2026-02-01T05:00:00Z}
                          - {id: tomorrow, loaded_at: 2026-02-02T05:00:00Z}
                          - {id: far-future, loaded_at: 8000-01-01T00:00:00Z}
                    - at: 2026-02-01 08:00+01
                      given:
                        billing.usage:
                          - {id: late, loaded_at: 2026-02-01T03:00:00Z}
                          - {id: too-late, loaded_at: 2026-02-01T02:59:59Z}
                  expect:
                    booked: [{id: first}, {id: tomorrow}, {id: far-future}, {id: late}, {id: too-late}]
                """))
        .isEqualTo(
            """
            a.test.yaml:16: booked {id: too-late} is missing
            a.test.yaml:3: this run read from 2026-01-01T00:00:00Z on. Rows returned: 3
            a.test.yaml:10: this run read from 2026-02-01T03:00:00Z on. Rows returned: 4\
            """);
  }

  @Test
  void aTopicTestFailsIfTwoQueryRunsReturnDifferentSumsForTheSameEventKey() throws Exception {
    String query =
        """
        SELECT id AS event_key, TO_JSON_STRING(STRUCT(id, SUM(amount) AS amount)) AS payload, MAX(loaded_at) AS watermark
        FROM billing.usage WHERE loaded_at >= @since AND loaded_at < @until GROUP BY id
        """;
    assertThat(mistakes(query, HOURS_APART.formatted("[{amount: 10}]")))
        .startsWith("a.test.yaml:4: different events have the event_key a, so only the first");
  }

  @Test
  void aQueryMayEmitARunningTotalIfEachUpdateHasANewEventKey() throws Exception {
    String query =
        """
        SELECT CONCAT(id, '/', COUNT(*)) AS event_key, TO_JSON_STRING(STRUCT(id, SUM(amount) AS amount)) AS payload,
               MAX(loaded_at) AS watermark
        FROM billing.usage GROUP BY id HAVING MAX(loaded_at) >= @since AND MAX(loaded_at) < @until
        """;
    assertThat(
            mistakes(query, HOURS_APART.formatted("[{amount: 10}, {amount: 42}, {amount: 100}]")))
        .isEmpty();
  }

  @Test
  void aRowThatIsUpdatedInPlaceNeedsAVersionInItsEventKey() throws Exception {
    String test =
        HOURS_APART
            .replace("given", "replace")
            .formatted("[{amount: 10}, {amount: 32}, {amount: 58}]");
    assertThat(mistakes(ROWS.formatted("id"), test)).contains("have the event_key a,", "a version");
    assertThat(mistakes(ROWS.formatted("CONCAT(id, loaded_at)"), test)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GENERATE_UUID()",
        "CAST(RAND() AS STRING)",
        "CONCAT(id, CURRENT_TIMESTAMP)",
        "CONCAT(id, current_date('Europe/Berlin'))",
        "CONCAT(id, DATE(@since))"
      })
  void aYamlTestFailsIfTheEventKeyOfARowChangesBetweenQueryRuns(String key) throws Exception {
    List<Result> results = run(ROWS.formatted(key), WITH_AND_WITHOUT_RUNS);

    assertThat(results)
        .hasSize(2)
        .allSatisfy(result ->
            assertThat(result.mistakes()).singleElement().asString().contains("gives a new event"));
  }

  @Test
  void aUsersQueryTestFailsIfThePayloadDependsOnTheCurrentDate() throws Exception {
    String query = ROWS.formatted("id").replace("amount)", "amount, CURRENT_DATE AS today)");
    assertThat(mistakes(query, WITH_AND_WITHOUT_RUNS))
        .contains("again a little later gives the event_key a another payload");
  }

  @Test
  void aYamlTestFailsIfDifferentEventsShareAnEventKey() throws Exception {
    Files.writeString(
        consumer.resolve("book.sql"),
        """
        INSERT INTO booked
        SELECT :#id, count(outbox_put('lines', CAST(n AS text), event_key => 'order')) FROM generate_series(1, 3) AS n
        """);
    String join = ROWS.formatted("id").replace(".usage", ".usage, UNNEST([1, 2]) AS n");
    List<Result> results = run(join.replace("amount)", "n)"), WITH_AND_WITHOUT_RUNS);

    for (List<String> faults : List.of(results.get(0).mistakes(), results.get(1).mistakes())) {
      assertThat(faults)
          .satisfiesExactly(
              fault -> assertThat(fault).contains("different events have the event_key a,"),
              fault ->
                  assertThat(fault).contains("emits different events with the event_key order,"));
    }
  }

  @Test
  void aQueryMayUseTheCurrentDateToEmitRowsOnceTheirMonthHasEnded() throws Exception {
    String query =
        ROWS.formatted("id") + "AND LAST_DAY(DATE(loaded_at)) < CURRENT_DATE('Europe/Berlin')";
    String test =
        """
        - name: closed months
          given: {billing.usage: [{id: a, loaded_at: 2026-01-10}, {id: b, loaded_at: 2026-02-10}]}
          runs: [{at: 2026-02-11}, {at: "2026-02-28T%s"}]
          expect: {booked: %s}
        """;
    assertThat(mistakes(query, test.formatted("22:59:59Z", "[{id: a}]"))).isEmpty();
    assertThat(mistakes(query, test.formatted("23:00:00Z", "[{id: a}, {id: b}]"))).isEmpty();
  }

  @Test
  void anInvalidSimulatedQueryRunInATestFileIsReportedWithItsLine() throws Exception {
    List<Result> results =
        run(
            ROWS.formatted("id"),
            """
            - {name: a, runs: []}
            - {name: b, runs: [{at: 2026-02-30}]}
            - {name: c, runs: [{given: {}}]}
            - {name: d, runs: [{at: 2026-02-02}, {at: 2026-02-01}]}
            - {name: e, runs: [{at: 2026-02-02, replace: {billing.usage: [{amont: 1}]}}]}
            - {name: f, runs: [{at: 2026-02-02, given: {billing.usage: [{amount: 1}]}}]}
            - {name: g, runs: [{at: 2026-02-02, given: {billing.usage: [{amount: many}]}}]}
            """);
    assertThat(results)
        .map(result -> result.mistakes().get(0))
        .zipSatisfy(
            List.of(
                ":1: `runs` is empty",
                ":2: a run needs its time",
                ":3: a run needs its time",
                ":4: this run is earlier",
                ":5: unknown key `amont`",
                ":6: produce rejects a row of this run: event_key is NULL",
                "query.sql: Bad int64 value"),
            (mistake, part) -> assertThat(mistake).contains(part));
  }

  @ParameterizedTest
  @CsvSource({"CAST(NULL AS STRING), event_key is NULL", "id || CHR(0), a NUL character"})
  void anInvalidEventKeyFailsAYamlTest(String key, String reason) throws Exception {
    String query = ROWS.formatted(key);

    assertThat(run(query, WITH_AND_WITHOUT_RUNS))
        .allSatisfy(result ->
            assertThat(result.mistakes().get(0)).contains("produce rejects a row", reason));
  }

  @Test
  void anExplicitNullTimestampInATestRowGetsNoDefaultValue() throws Exception {
    String tests =
        WITH_AND_WITHOUT_RUNS.replace("amount: 1}", "amount: 1}, {id: b, loaded_at: null}");

    assertThat(run(ROWS.formatted("id"), tests)).hasSize(2).allMatch(Result::passed);
  }

  @Test
  void aNestedFieldInTestDataThatIsNotInTheSchemaFailsTheTest() throws Exception {
    Files.writeString(
        topic.resolve("billing.usage.schema.json"),
        """
        {"fields": [{"name": "id", "type": "STRING"}, {"name": "amount", "type": "INT64"}, {"name": "loaded_at", "type": "TIMESTAMP"},
          {"name": "lines", "type": "RECORD", "mode": "REPEATED", "fields": [{"name": "sku", "type": "STRING"}]}]}
        """);
    String tests = WITH_AND_WITHOUT_RUNS.replace("amount: 1}", "lines: [{sku: S}, {skuu: S}]}");

    assertThat(run(ROWS.formatted("id"), tests))
        .hasSize(2)
        .allSatisfy(result ->
            assertThat(result.mistakes()).asString().contains("`lines` has no field `skuu`"));
  }
}
