package io.twinbox.command.test;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.local.bigquery.TestBigQuery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

class GivenRowsTest {

  private static final TestBigQuery BIG_QUERY = TestBigQuery.start("shop");

  private static final Map<String, String> NO_ORDERS = Map.of("shop.orders", "[]");

  @TempDir private Path topic;

  @AfterAll
  static void stop() {
    BIG_QUERY.close();
  }

  @BeforeEach
  void ordersTable() throws Exception {
    Files.writeString(
        topic.resolve("shop.orders.schema.json"),
        """
        [{"name": "id", "type": "INTEGER"}, {"name": "total", "type": "NUMERIC"}, {"name": "note", "type": "STRING"},
         {"name": "paid", "type": "BOOLEAN", "mode": "REQUIRED"}, {"name": "Seen At", "type": "DATETIME"},
         {"name": "paid_at", "type": "TIMESTAMP"}, {"name": "extra", "type": "JSON"}, {"name": "raw", "type": "BYTES"},
         {"name": "lines", "type": "RECORD", "mode": "REPEATED", "fields": [
           {"name": "sku", "type": "STRING"}, {"name": "tags", "type": "STRING", "mode": "REPEATED"},
           {"name": "price", "type": "RECORD", "fields": [{"name": "amount", "type": "BIGNUMERIC"}]}]}]
        """);
  }

  private final MockEnvironment settings =
      new MockEnvironment()
          .withProperty("google.cloud.project", "shop")
          .withProperty("bigquery.emulator.host", BIG_QUERY.url());

  private List<String> payloads(String query, Map<String, String> tables) throws Exception {
    Files.writeString(topic.resolve("query.sql"), query);
    return new GivenRows(topic, settings)
        .events(GivenRows.Reading.ofAll(tables)).stream()
            .map(event -> new String((byte[]) event.get("payload"), ISO_8859_1))
            .toList();
  }

  @Test
  void testInputRowsGetTheirColumnTypesFromTheTableSchema() throws Exception {
    assertThat(
            payloads(
                """
                -- Newest first; not from shop.orders_old
                WITH orders AS (SELECT * FROM `my-project`.shop.orders WHERE `Seen At` >= DATETIME(@since) AND `Seen At` < DATETIME(@until))
                SELECT CAST(id AS STRING) AS event_key, TO_JSON_STRING(orders) AS payload, TIMESTAMP(`Seen At`) AS watermark
                FROM orders
                ORDER BY id DESC; -- done
                """,
                Map.of(
                    "shop.orders",
                    """
                    [{"id": 1, "total": 0.10, "note": "it's \\"new\\"\\n", "extra": {"a": [1]}, "raw": "AP8=",
                      "lines": [{"sku": "S", "tags": ["x", "y"], "price": {"amount": 1.50}}, {}]},
                     {"id": 2, "Seen At": "2026-02-03T04:05:06", "note": {"a": 1}}]
                    """)))
        .containsExactly(
            """
            {"id":2,"total":null,"note":"{\\"a\\":1}","paid":false,"Seen At":"2026-02-03T04:05:06","paid_at":null,"extra":null,"raw":null,"lines":[]}\
            """,
            """
            {"id":1,"total":"0.1","note":"it's \\"new\\"\\n","paid":false,"Seen At":"2026-01-01T00:00:00","paid_at":null,"extra":{"a":[1]},"raw":"AP8=","lines":[{"sku":"S","tags":["x","y"],"price":{"amount":"1.5"}},{"sku":null,"tags":[],"price":null}]}\
            """);
  }

  @Test
  void aTableNameInsideAStringLiteralIsNotReplaced() throws Exception {
    assertThat(
            payloads(
                "SELECT 'x' AS event_key, 'shop.orders' AS payload, @since AS watermark FROM"
                    + " shop.orders WHERE @until > paid_at",
                Map.of("shop.orders", "[{}]")))
        .containsExactly("shop.orders");
  }

  @Test
  void aQueryMayReturnABytesColumnAsThePayload() throws Exception {
    assertThat(
            payloads(
                "SELECT 'x' AS event_key, raw AS payload, @since AS watermark FROM shop.orders"
                    + " WHERE @until > paid_at",
                Map.of("shop.orders", "[{\"raw\": \"AP+A\"}]")))
        .containsExactly("\0\377\200");
  }

  @Test
  void anInvalidQueryAMissingSchemaAndAMissingProjectGetHelpfulErrors() {
    String query =
        """
        SELECT 'x' AS event_key, id AS payload, @since AS watermark
        FROM shop.%s
        WHERE @until > %s
        """;
    assertThatThrownBy(() -> payloads(query.formatted("orders", "sen"), NO_ORDERS))
        .hasMessage("query.sql:3:16: Unrecognized name: sen");
    assertThatThrownBy(() -> payloads(query.formatted("orders", "paid_at"), NO_ORDERS))
        .hasMessage("query.sql: column payload must be STRING or BYTES");
    assertThatThrownBy(
            () -> payloads(query.formatted("orders", "paid_at"), Map.of("shop.customers", "[]")))
        .hasMessageStartingWith(
            "the columns of shop.customers are not known. Write them to a file: bq show --schema"
                + " shop.customers > ");
    settings.setProperty("google.cloud.project", "");
    assertThatThrownBy(() -> payloads(query.formatted("orders", "paid_at"), NO_ORDERS))
        .hasMessageContaining("no project is set. Set GOOGLE_CLOUD_PROJECT");
  }

  @Test
  void aQueryThatWouldReadARealTableIsRejected() {
    // Use an empty table, to prove that the read is detected even if BigQuery bills no bytes.
    BIG_QUERY.createTable("shop", "real", "[{\"name\": \"id\", \"type\": \"STRING\"}]");

    assertThatThrownBy(() ->
            payloads(
                "SELECT id AS event_key, id AS payload, @since AS watermark FROM shop.real"
                    + " WHERE @until > @since",
                NO_ORDERS))
        .hasMessage("query.sql reads a table that `given` does not have: shop.real");
  }

  @Test
  void tablesThatMatchAWildcardNameCanShareOneSchemaFile() throws Exception {
    assertThat(
            payloads(
                "SELECT 'x' AS event_key, _TABLE_SUFFIX AS payload, @since AS watermark FROM"
                    + " `shop.orders*` WHERE @until > paid_at",
                Map.of("shop.orders_intraday_20260302", "[{}]")))
        .containsExactly("_intraday_20260302");
  }
}
