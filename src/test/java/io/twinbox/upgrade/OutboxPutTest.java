package io.twinbox.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("slow")
class OutboxPutTest {

  private static JdbcTemplate jdbc;

  @BeforeAll
  static void createDatabase() {
    jdbc = new JdbcTemplate(TwinboxTest.dataSource(TwinboxTest.createDatabase()));
  }

  @BeforeEach
  void emptyOutbox() {
    jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'orders', '{}'                                                          | {}                  | {}
          'orders', 'x', '{"type": "a"}'                                          | x                   | {"type": "a"}
          'orders', 'x', '{"type": "a"}', 'key', 'event', 'source'                | x                   | {"type": "a"}
          'orders', 'x', NULL                                                     | x                   | {}
          topic => 'orders', payload => 'x', ordering_key => 'a'                  | x                   | {}
          topic => 'orders', payload => 'x', attributes => '{"type": "a"}'        | x                   | {"type": "a"}
          'orders', CAST('x' AS bytea), '{"type": "a"}'                           | x                   | {"type": "a"}
          'orders', CAST('x' AS varchar), CAST('{"type": "a"}' AS varchar)        | x                   | {"type": "a"}
          'orders', CAST('x' AS bytea), CAST('{"type": "a"}' AS text)             | x                   | {"type": "a"}
          'orders', CAST('{"z":1,  "a":2}' AS json)                               | {"z":1,  "a":2}     | {}
          'orders', CAST('{"zz":1,  "a":2}' AS jsonb)                             | {"a": 2, "zz": 1}   | {}
          'orders', jsonb_build_object('id', 1), ordering_key => 'a'              | {"id": 1}           | {}
          'orders', jsonb_build_object('id', 1), '{"type": "a"}'                  | {"id": 1}           | {"type": "a"}
          'orders', json_build_object('id', 1), json_build_object('type', 'a')    | {"id" : 1}          | {"type": "a"}
          'orders', 'x', json_build_object('type', 'a')                           | x                   | {"type": "a"}
          'orders', 'x', jsonb_build_object('type', 'a', 'note', NULL)            | x                   | {"type": "a"}
          'orders', 'x', '{"note": null}'                                         | x                   | {}
          'orders', 'x', 'null'                                                   | x                   | {}
          """)
  void acceptsAnyFormOfPayloadAndAttributes(String arguments, String payload, String attributes) {
    jdbc.execute("SELECT outbox_put(%s)".formatted(arguments));

    assertThat(event()).isEqualTo(Map.of("payload", payload, "attributes", attributes));
    assertThat(jdbc.queryForObject("SELECT count(*) FROM pubsub_outbox_queue", int.class)).isOne();
  }

  @Test
  void outboxPutAcceptsStringsAndNullsAsJdbcParameters() throws SQLException {
    put("orders", "x", "{\"type\": \"a\"}");
    assertThat(event()).containsEntry("attributes", "{\"type\": \"a\"}");
    put("orders", "x".getBytes(StandardCharsets.UTF_8), "{\"type\": \"b\"}");
    assertThat(event()).containsEntry("attributes", "{\"type\": \"b\"}");
    for (int type : List.of(Types.VARCHAR, Types.NULL, Types.OTHER)) {
      try (Connection connection = jdbc.getDataSource().getConnection();
          PreparedStatement put =
              connection.prepareStatement("SELECT outbox_put(?, ?, ?, ?, ?, ?)")) {
        put.setString(1, "orders");
        put.setString(2, "null as type " + type);
        put.setNull(3, type);
        put.setNull(4, type);
        put.setNull(5, type);
        put.setString(6, "service");
        put.execute();
      }
      assertThat(event()).isEqualTo(Map.of("payload", "null as type " + type, "attributes", "{}"));
    }
  }

  private static void put(Object... parameters) throws SQLException {
    try (Connection connection = jdbc.getDataSource().getConnection();
        PreparedStatement put = connection.prepareStatement("SELECT outbox_put(?, ?, ?)")) {
      for (int i = 0; i < parameters.length; i++) {
        put.setObject(i + 1, parameters[i]);
      }
      // Execute six times, because the driver switches to a server-side statement after five.
      for (int i = 0; i < 6; i++) {
        put.execute();
      }
    }
  }

  @Test
  void nullAttributesAreDroppedEvenOnADirectInsertIntoTheOutbox() {
    jdbc.execute(
        "INSERT INTO pubsub_outbox (topic_name, payload, attributes) VALUES ('orders', 'x', '{\"type\": \"a\", \"note\": null}')");

    assertThat(event()).containsEntry("attributes", "{\"type\": \"a\"}");
  }

  private static Map<String, Object> event() {
    return jdbc.queryForMap(
        "SELECT convert_from(payload, 'UTF8') AS payload, CAST(attributes AS text) AS attributes FROM pubsub_outbox ORDER BY seq DESC LIMIT 1");
  }
}
