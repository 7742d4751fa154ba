package io.twinbox.command.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.rows.SourceTables;
import io.twinbox.produce.LocalLimitException;
import io.twinbox.produce.Progress;
import io.twinbox.produce.QueryJob;
import io.twinbox.produce.QueryRunner;
import io.twinbox.produce.SourceEvents;
import io.twinbox.produce.TopicQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

/** Checks that queries give the same results in YAML tests and in local runs as in BigQuery. */
@Tag("slow")
class ValidQueriesTest {

  private static final TestBigQuery BIG_QUERY = TestBigQuery.start("shop");

  private static final String COSTS =
      """
      [{"name": "id", "type": "STRING"}, {"name": "cost", "type": "INTEGER"}]
      """;

  private static final Map<String, String> SCHEMAS =
      Map.of(
          "billing.usage", COSTS,
          "marts.usage", COSTS,
          "old-shop.billing.usage", COSTS,
          "shop.orders_20260101", COSTS,
          "shop.stores",
              """
              [{"name": "id", "type": "STRING"}, {"name": "place", "type": "GEOGRAPHY"},
               {"name": "open", "type": "RANGE", "rangeElementType": {"type": "DATE"}},
               {"name": "wait", "type": "INTERVAL"}, {"name": "usage", "type": "INTEGER", "mode": "REPEATED"}]
              """);

  private static final Map<String, String> ROWS =
      Map.of(
          "billing.usage",
          """
          [{"id": "a", "cost": 10, "_PARTITIONDATE": "2026-03-01"}, {"id": "b", "cost": -4, "_PARTITIONTIME": "2026-03-02T05:00:00Z"}]
          """,
          "marts.usage",
          "[{\"id\": \"a\", \"cost\": 100}]",
          "old-shop.billing.usage",
          "[{\"id\": \"a\", \"cost\": 1000}]",
          "shop.orders_20260101",
          "[{\"id\": \"x\", \"cost\": 1}]",
          "shop.orders_20260102",
          "[{\"id\": \"y\", \"cost\": 2}]",
          "shop.stores",
          """
          [{"id": "s", "place": "POINT(1 2)", "open": "[2026-01-01, 2026-02-01)", "wait": "0-0 3 0:0:0", "usage": [7]}]
          """);

  @TempDir private static Path topic;

  private final MockEnvironment settings =
      new MockEnvironment()
          .withProperty("google.cloud.project", "shop")
          .withProperty("bigquery.emulator.host", BIG_QUERY.url());

  @BeforeAll
  static void createTables() throws IOException {
    for (Map.Entry<String, String> table : SCHEMAS.entrySet()) {
      Files.writeString(topic.resolve(table.getKey() + ".schema.json"), table.getValue());
    }
    for (Map.Entry<String, String> table : ROWS.entrySet()) {
      Files.writeString(topic.resolve(table.getKey() + ".json"), table.getValue());
    }
    SourceTables.load(List.of(topic), BIG_QUERY, note -> {});
  }

  @AfterAll
  static void stop() {
    BIG_QUERY.close();
  }

  private static Path write(String query) throws IOException {
    return Files.writeString(
        topic.resolve("query.sql"),
        """
        WITH RECURSIVE n AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM n WHERE i < 2), result AS (
        %s
        ) SELECT 'k' AS event_key, TO_JSON_STRING(result) AS payload, @since AS watermark
        FROM result WHERE @since < @until ORDER BY payload
        """
            .formatted(query.replace('~', '\n')));
  }

  private List<Object> given() {
    return new GivenRows(topic, settings)
        .events(GivenRows.Reading.ofAll(ROWS)).stream().map(event -> event.get("payload")).toList();
  }

  private List<Object> local() throws InterruptedException {
    TopicQuery query = TopicQuery.read(topic.resolve("query.sql"), settings);
    QueryJob job =
        query.dryRun(new QueryRunner(settings, ""), query.rows(Instant.EPOCH, Instant.now()));
    job.run(warning -> {});
    List<Object> payloads = new ArrayList<>();
    job.forEachRow(new Progress(line -> {}), row -> payloads.add(row[1]));
    return payloads;
  }

  private List<Callable<List<Object>>> bothWays() {
    return List.of(this::given, this::local);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '^',
      textBlock =
          """
          WITH usage AS (SELECT * FROM billing.usage WHERE cost > 0) SELECT SUM(cost) n, (SELECT SUM(cost) FROM usage) m FROM billing.usage => {n:6,m:10}
          SELECT b.cost + m.cost + o.cost n FROM billing.usage b JOIN marts.usage AS m USING (id), `old-shop.billing.usage` o => {n:1110}
          SELECT SUM(usage.cost) n FROM `billing` . /* ! */ usage => {n:6}
          SELECT SUM(usage.cost) n FROM (old-shop.billing.`usage` CROSS JOIN n) => {n:2000}
          SELECT `billing.usage`.cost + `marts.usage`.cost n FROM `billing.usage` JOIN `marts.usage` USING (id) => {n:110}
          SELECT billing.usage a, u, (SELECT SUM(x) FROM billing.usage x) s FROM shop.stores billing, billing.usage u => {a:[7],u:7,s:7}
          SELECT EXTRACT(DAY FROM billing.usage) d, 1 IS DISTINCT FROM marts.usage e FROM (SELECT STRUCT(DATE '2026-01-05' AS usage) billing, STRUCT(1 AS usage) marts) => {d:5,e:false}
          SELECT * FROM billing.usage WHERE _PARTITIONTIME >= '2026-03-02 05:00:00' => {id:b,cost:-4}
          SELECT * EXCEPT (cost), u._PARTITIONDATE d, u FROM billing.usage u WHERE _partitiontime = '2026-03-01' => {id:a,d:2026-03-01,u:{id:a,cost:10}}
          SELECT u.*, _PARTITIONDATE d FROM marts.usage m LEFT JOIN billing.usage u USING (id) => {id:a,cost:10,d:2026-03-01}
          SELECT *, _TABLE_SUFFIX s FROM `shop.orders_2026*` WHERE _TABLE_SUFFIX > '0101' => {id:y,cost:2,s:0102}
          SELECT SUM(cost) n, (SELECT cost FROM shop.orders_20260102) m FROM `my-shop.shop.orders_*` => {n:3,m:2}
          SELECT u.cost FROM marts.usage u FOR SYSTEM_TIME AS OF TIMESTAMP_SUB(@until, INTERVAL 1 HOUR) JOIN n ON i = 2 => {cost:100}
          SELECT id FROM billing.usage QUALIFY ROW_NUMBER() OVER (ORDER BY cost) = 1 => {id:b}
          FROM billing.usage |> WHERE _PARTITIONDATE > '2026-03-01' |> SELECT id, cost |> AGGREGATE SUM(cost) AS n => {n:-4}
          FROM billing.usage |> WHERE _PARTITIONDATE > '2026-03-01' |> EXTEND 1 AS n => {id:b,cost:-4,n:1}
          FROM billing.usage |> WHERE _PARTITIONDATE > '2026-03-01' |> SELECT * |> SELECT * => {id:b,cost:-4}
          SELECT * EXCEPT (open, wait), RANGE_END(open) e, EXTRACT(DAY FROM wait) d FROM shop.stores => {id:s,place:POINT(1 2),usage:[7],e:2026-02-01,d:3}
          SELECT CAST('1' AS INTEGER) i, 'a' NOT LIKE ANY ('a', 'b') l, 'a' LIKE ANY UNNEST(['a']) m => {i:1,l:true,m:true}
          """)
  void aQueryGivesTheSameResultLocallyAsInBigQuery(String query, String expected) throws Exception {
    write(query);
    for (Callable<List<Object>> payloads : bothWays()) {
      assertThat(payloads.call())
          .extracting(payload -> new String((byte[]) payload, UTF_8).replace("\"", ""))
          .containsExactly(expected);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '^',
      textBlock =
          """
          SELECT MAX_BY(id, cost) FROM billing.usage => :2:8: The local BigQuery lacks the function MAX_BY
          SELECT 1 FROM billing.usage WHERE contains_substr(id, 'a') => :2:35: The local BigQuery lacks the function contains_substr
          SELECT `my-shop.tools`.round_up(1) => lacks the function my-shop.tools.round_up
          SELECT * FROM tools.recent(1) => lacks the function tools.recent
          SELECT * FROM APPENDS(TABLE billing.usage, NULL, NULL) => lacks the function APPENDS
          SELECT * FROM GAP_FILL(TABLE billing.usage, ts_column=>'at') => lacks the function GAP_FILL
          SELECT ST_X(place) FROM shop.stores => lacks the function
          SELECT SESSION_USER() => lacks the function session_user
          SELECT @@project_id => lacks @@project_id
          SELECT * FROM billing.INFORMATION_SCHEMA.TABLES => lacks billing.INFORMATION_SCHEMA.TABLES
          SELECT (id).UPPER() FROM billing.usage => lacks chained function calls
          """)
  void anUnsupportedBigQueryFeatureIsReportedAsALocalLimitationInsteadOfAQueryError(
      String query, String lacking) throws Exception {
    write(query);
    for (Callable<List<Object>> payloads : bothWays()) {
      assertThatThrownBy(payloads::call)
          .isInstanceOf(LocalLimitException.class)
          .hasMessageContaining(lacking);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '^',
      textBlock =
          """
          SELECT COALESE(id, '') FROM billing.usage => query.sql:2:8: Function not found: COALESE
          SELECT NET.HOTS('') => query.sql:2:8: Function not found: NET.HOTS
          SELECT _PARTITIONTIME, * FROM billing.usage JOIN marts.usage m ON m.di = 1 => query.sql:2:69: Name di not found
          SELECT 1 FROM billing~  .usage WHERE cots > 0 => query.sql:3:16: Unrecognized name: cots
          SELECT 1 FROM billing.usage, marts.usage => query.sql:2:30: Duplicate table alias
          SELECT _TABLE_SUFFIX FROM billing.usage => query.sql:2:8: Unrecognized name: _TABLE_SUFFIX
          SELECT 1 FROM usage => query.sql:2:15: Table "usage" must be qualified with a dataset
          SELECT 1 FROM billing.usage WHERE WHERE => query.sql:2:35: Syntax error
          """)
  void aQueryErrorIsReportedWithItsLineAndColumn(String query, String error) throws Exception {
    write(query);
    for (Callable<List<Object>> payloads : bothWays()) {
      assertThatThrownBy(payloads::call)
          .isNotInstanceOf(LocalLimitException.class)
          .hasMessageStartingWith(error);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          DECLARE n INT64 DEFAULT 1; => begins with DECLARE
          create temp function f(x INT64) AS (x); => begins with create
          SELECT 1; => has a second statement
          """)
  void aMultiStatementScriptIsRejectedWithTheReason(String first, String problem) throws Exception {
    Files.writeString(
        topic.resolve("query.sql"), "-- Orders; all\n" + first + "\nSELECT @since, @until;\n");

    assertThatThrownBy(this::given).hasMessageContaining("single SELECT, but " + problem);
    assertThatThrownBy(this::local).hasMessageContainingAll("single SELECT", "a WITH clause");
  }

  @Test
  void reconcileReadsARecursiveQuery() throws Exception {
    List<String> keys = new ArrayList<>();

    SourceEvents events =
        new SourceEvents(settings, write("SELECT i FROM n"), Instant.EPOCH, Instant.now(), 1);
    events.job().run(warning -> {});
    events.read(new Progress(line -> {}), (key, time) -> keys.add(key));

    assertThat(keys).containsExactly("k", "k");
  }
}
