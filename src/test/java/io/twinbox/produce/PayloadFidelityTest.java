package io.twinbox.produce;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@code docs/query.md#payload-encoding} describes the encodings. */
class PayloadFidelityTest extends ProduceFixture {

  private static final Map<String, String> ENCODINGS = new LinkedHashMap<>();

  static {
    expect("9223372036854775807", "\"9223372036854775807\"");
    expect("-9223372036854775808", "\"-9223372036854775808\"");
    expect("9007199254740992", "9007199254740992");
    expect("9007199254740993", "\"9007199254740993\"");
    expect(
        "NUMERIC '99999999999999999999999999999.999999999'",
        "\"99999999999999999999999999999.999999999\"");
    expect("NUMERIC '-0.000000001'", "\"-0.000000001\"");
    expect("NUMERIC '42'", "42");
    expect(
        "BIGNUMERIC '578960446186580977117854925043439539266.34992332820282019728792003956564819967'",
        "\"578960446186580977117854925043439539266.34992332820282019728792003956564819967\"");
    expect(
        "BIGNUMERIC '0.00000000000000000000000000000000000001'",
        "\"0.00000000000000000000000000000000000001\"");
    expect("CAST('NaN' AS FLOAT64)", "\"NaN\"");
    expect("CAST('inf' AS FLOAT64)", "\"Infinity\"");
    expect("CAST('-inf' AS FLOAT64)", "\"-Infinity\"");
    expect("0.1", "0.1");
    expect("0.1 + 0.2", "0.30000000000000004");
    expect("1.7976931348623157e308", "1.7976931348623157e+308");
    expect("5e-324", "4.94065645841247e-324");
    expect("-0.0", "0");
    expect("TRUE", "true");
    expect("b'\\x00\\xff\\x80 Twinbox'", "\"AP+AIFR3aW5ib3g=\"");
    expect("b''", "\"\"");
    expect("DATE '0001-01-01'", "\"0001-01-01\"");
    expect("DATE '9999-12-31'", "\"9999-12-31\"");
    expect("DATETIME '2026-03-29 02:30:00.000001'", "\"2026-03-29T02:30:00.000001\"");
    expect("TIME '23:59:59.999999'", "\"23:59:59.999999\"");
    expect("TIME '00:00:00'", "\"00:00:00\"");
    expect("TIMESTAMP '2026-03-29 02:30:00.123456+00'", "\"2026-03-29T02:30:00.123456Z\"");
    expect("TIMESTAMP '0001-01-01 00:00:00+00'", "\"0001-01-01T00:00:00Z\"");
    expect("TIMESTAMP '9999-12-31 23:59:59.999999+00'", "\"9999-12-31T23:59:59.999999Z\"");
    expect("TIMESTAMP '2026-01-01 00:00:00+05:45'", "\"2025-12-31T18:15:00Z\"");
    expect("INTERVAL '1-2 3 4:5:6.789012' YEAR TO SECOND", "\"P1Y2M3DT4H5M6.789012S\"");
    expect("INTERVAL -3 DAY", "\"P-3D\"");
    expect(
        "RANGE(DATE '2024-01-01', DATE '2024-02-01')",
        "{\"start\":\"2024-01-01\",\"end\":\"2024-02-01\"}");
    expect(
        "RANGE(TIMESTAMP '2024-01-01 00:00:00.000001+00', NULL)",
        "{\"start\":\"2024-01-01T00:00:00.000001Z\",\"end\":null}");
    expect(
        "JSON '{\"b\": 1, \"a\": [null, true, \"x\"], \"n\": 12345678901234567}'",
        "{\"a\":[null,true,\"x\"],\"b\":1,\"n\":12345678901234567}");
    expect("CAST(NULL AS STRING)", "null");
    expect("CAST(NULL AS INT64)", "null");
    expect("CAST(NULL AS TIMESTAMP)", "null");
    expect(
        "STRUCT(1 AS a, STRUCT([1, 2] AS c, 'x' AS d) AS b)",
        "{\"a\":1,\"b\":{\"c\":[1,2],\"d\":\"x\"}}");
    expect(
        "[STRUCT(NUMERIC '1.5' AS n, [b'a'] AS l), STRUCT(NULL, [])]",
        "[{\"n\":\"1.5\",\"l\":[\"YQ==\"]},{\"n\":null,\"l\":[]}]");
    expect("CAST(NULL AS ARRAY<INT64>)", "null");
    expect("CAST(NULL AS STRUCT<a INT64>)", "null");
    expect(
        "'\u00e4 \u20ac \u4e2d \ud834\udd1e \"quoted\" back\\\\slash \\n \\t'",
        "\"\u00e4 \u20ac \u4e2d \ud834\udd1e \\\"quoted\\\" back\\\\slash \\n \\t\"");
    expect("'nul \\u0000 inside'", "\"nul \\u0000 inside\"");
    expect("''", "\"\"");
  }

  private static void expect(String expression, String encoding) {
    ENCODINGS.put(expression, "{\"v\":" + encoding + "}");
  }

  @Test
  void bytesArriveUnchanged() {
    query(
        """
        SELECT event_key, payload, @since AS watermark
        FROM UNNEST([STRUCT('all' AS event_key, CODE_POINTS_TO_BYTES(GENERATE_ARRAY(0, 255)) AS payload), ('empty', b''), ('null', NULL)])
        WHERE @since < @until
        """);
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }

    run();

    assertThat(jdbc.queryForList("SELECT payload FROM pubsub_outbox", byte[].class))
        .containsExactlyInAnyOrder(all, new byte[0]);
    assertThat(jdbc.queryForList("SELECT reason FROM produce_reject", String.class))
        .containsExactly("the payload is NULL");
  }

  @Test
  void everyTypeArrivesExactlyInAnyTimeZone() {
    query(
        ENCODINGS.keySet().stream()
            .map(expression ->
                """
                SELECT r\"""%s\""" AS event_key, TO_JSON_STRING(STRUCT(%s AS v)) AS payload,
                  TIMESTAMP '2026-03-29 02:30:00.123456+00' AS watermark
                FROM (SELECT 1) WHERE @since < @until
                """
                    .formatted(expression, expression))
            .collect(Collectors.joining("UNION ALL\n")));
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Chatham"));
    // New connections take the time zone of the process.
    twinbox.getBean(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();
    try {
      run();
    } finally {
      TimeZone.setDefault(before);
    }

    Map<String, String> arrived = new LinkedHashMap<>();
    for (String expression : ENCODINGS.keySet()) {
      byte[] payload =
          jdbc.queryForObject(
              "SELECT payload FROM pubsub_outbox WHERE id = outbox_event_id('orders', 'orders-source', ?)",
              byte[].class,
              expression);
      arrived.put(expression, new String(payload, StandardCharsets.UTF_8));
    }
    assertThat(arrived).containsExactlyEntriesOf(ENCODINGS);
    assertThat(watermark()).isEqualTo("2026-03-29 02:30:00.123456");
  }
}
