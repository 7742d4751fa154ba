package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import com.sun.management.ThreadMXBean;
import io.twinbox.check.InvalidSetting;
import io.twinbox.config.KeyProperties;
import io.twinbox.testing.TwinboxTest;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.mock.env.MockEnvironment;

class MessageKeyTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static SingleConnectionDataSource database;

  @BeforeAll
  static void connect() throws SQLException {
    database =
        new SingleConnectionDataSource(
            TwinboxTest.dataSource(TwinboxTest.createDatabase()).getConnection(), true);
  }

  @AfterAll
  static void disconnect() {
    database.destroy();
  }

  private static MessageKey keys(String setting) {
    return new MessageKey(new KeyProperties(setting, "outbox_id"));
  }

  private static PubsubMessage message(String payload, Map<String, String> attributes) {
    return PubsubMessage.newBuilder()
        .setMessageId("4711")
        .setData(ByteString.copyFromUtf8(payload))
        .putAllAttributes(attributes)
        .build();
  }

  private static String key(String setting, String payload, Map<String, String> attributes) {
    PubsubMessage message = message(payload, attributes);
    String key = keys(setting).of(message);
    assertThat(
            new JdbcTemplate(database)
                .queryForObject(
                    "SELECT inbox_message_key(?, ?, CAST(? AS json), '4711')",
                    String.class,
                    setting,
                    message.getData().toByteArray(),
                    JSON.valueToTree(attributes).toString()))
        .isEqualTo(key);
    return key;
  }

  /** The expected keys must never change, because inbox tables keep message keys forever. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          attributes.a.b                     | not JSON                                 | 50% a:b, ü
          message-id                         | not JSON                                 | 4711
          payload.id                         | {"data": {"id": "no"}, "id": "a:\\u00fc"} | a:ü
          payload.a.b.c                      | {"b": [1], "a": {"b": {"c": 1.50}}}      | 1.50
          payload.id                         | {"id": 123456789012345678901}            | 123456789012345678901
          payload.n,payload.ok               | {"ok": false, "n": 7}                    | 7:false
          payload.n,payload.ok               | {"n": "7", "ok": "false"}                | 7:false
          message-id,attributes.a.b,payload.p | {"p": "/a-b_c.~"}                       | 4711:50%25%20a%3Ab%2C%20%C3%BC:/a-b_c.~
          attributes.A.B                     | {}                                       |
          message-id,attributes.missing      | {}                                       |
          message-id,payload.id              | {"id": " "}                              |
          payload.id                         | {"id": null}                             |
          payload.id                         | {"id": {"a": 1}}                         |
          payload.id                         | {"id": [1]}                              |
          payload.id                         | {"id": "a\\u0000"}                        |
          payload.id                         | {"id": "\\ud800"}                         |
          payload.a.id                       | {"a": null}                              |
          payload.a.0                        | {"a": [1]}                               |
          payload.id                         | [{"id": 1}]                              |
          payload.id                         | {"id": 1} {"id": 2}                      |
          payload.id                         | {"id": 1, "cut                           |
          payload.id                         | ''                                       |
          """)
  void theMessageKeyIsBuiltFromTheConfiguredFields(String setting, String payload, String key) {
    assertThat(key(setting, payload, Map.of("a.b", "50% a:b, ü"))).isEqualTo(key);
  }

  @Test
  void aPayloadWhoseKeyFieldOccursTwiceHasNoKey() {
    assertThat(keys("payload.id").of(message("{\"id\": 1, \"id\": 2}", Map.of()))).isNull();
  }

  /**
   * A single overlong attribute is still rejected, as in version 0.3.0. An operator may have given
   * such a message a key by hand, and a hash would be a second key for the same message.
   */
  @Test
  void aMessageKeyThatIsTooLongIsHashedIfItHasSeveralPartsAndOtherwiseRejected() {
    assertThat(key("attributes.a", "", Map.of("a", "ü".repeat(256)))).hasSize(256);
    assertThat(key("attributes.a", "", Map.of("a", "ü".repeat(256) + "x"))).isNull();
    assertThat(key("message-id,attributes.a", "", Map.of("a", "x".repeat(195)))).hasSize(200);
    assertThat(key("message-id,attributes.a", "", Map.of("a", "x".repeat(196))))
        .isEqualTo("ca8cae141312482900449552ff70c9c3d57a03a078e771b25963ce47239ab19c");
  }

  @Test
  void compositeMessageKeysWithDifferentPartsNeverCollide() {
    List<String> pieces = List.of("a", ":", "%", "3A", "%3A", ",", "/", "\"", "東", "😀".repeat(9));
    Random random = new Random(36);
    Map<String, List<String>> lists = new HashMap<>();
    for (int i = 0; i < 1000; i++) {
      List<String> values =
          Stream.generate(() ->
                  random
                      .ints(1 + random.nextInt(3), 0, pieces.size())
                      .mapToObj(pieces::get)
                      .collect(Collectors.joining()))
              .limit(2)
              .toList();
      String payload = JSON.valueToTree(Map.of("b", values.get(1))).toString();

      String key = key("attributes.a,payload.b", payload, Map.of("a", values.get(0)));

      assertThat(key).matches("[!-~&&[^,]]{3,200}");
      assertThat(lists.computeIfAbsent(key, k -> values)).isEqualTo(values);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"%s\"", "[%s0]"})
  void extractingTheKeyDoesNotCopyALargePayload(String data) {
    String payload = "{\"data\": %s, \"id\": 7}".formatted(data.formatted("1,".repeat(4_990_000)));
    PubsubMessage message = message(payload, Map.of());
    MessageKey keys = keys("payload.id");
    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = thread.getCurrentThreadAllocatedBytes();

    String key = keys.of(message);

    assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(2_000_000);
    assertThat(key).isEqualTo("7");
  }

  private static MockEnvironment settings(String key, String keyAttribute) {
    return new MockEnvironment()
        .withProperty("twinbox.consume.key", key)
        .withProperty("twinbox.consume.key-attribute", keyAttribute);
  }

  @Test
  void theTwoSettingsThatDefineTheMessageKeyMustNotContradictEachOther() {
    assertThat(KeyProperties.of(settings("attributes.outbox_id", "a, b")).parts())
        .containsExactly("attributes.a, b");
    assertThat(KeyProperties.of(settings("attributes.id", "id")).parts())
        .containsExactly("attributes.id");
    assertThat(KeyProperties.of(settings("payload.a , message-id", "outbox_id")).parts())
        .containsExactly("payload.a", "message-id");
    assertThat(InvalidSetting.check(settings("payload.id", "id")).toString())
        .contains("key and key-attribute name different keys; set only key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "id",
        "payload",
        "payload.",
        "payload.a..b",
        "attribute.id",
        "message_id",
        "payload.id,"
      })
  void aMalformedKeySettingIsRejected(String setting) {
    String message = "twinbox.consume.key must list attributes.NAME, payload.FIELD or message-id";
    assertThat(InvalidSetting.check(settings(setting, "outbox_id")).toString()).contains(message);
    assertThatThrownBy(() -> KeyProperties.of(settings(setting, "outbox_id")))
        .hasMessageStartingWith(message);
  }
}
