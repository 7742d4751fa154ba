package io.twinbox.receive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.check.InvalidSetting;
import io.twinbox.config.TopicSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventFieldsTest {

  private static String read(String key, String body) {
    return read(key, "type=optional(payload.type), of=optional(payload.data.id)", body);
  }

  private static String read(String key, String attributes, String body) {
    ReceiveProperties settings = new ReceiveProperties("s", "", "", key, attributes, 0, "");
    try {
      EventFields fields = new EventFields(settings);
      Map<String, String> values = fields.read(body.getBytes(UTF_8), "msg_1");
      return fields.eventKey(values) + " " + fields.attributes(values);
    } catch (Refusal refusal) {
      return refusal.getMessage();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          payload.id            | {"id": "a:b c", "type": "paid", "data": {"id": 7}} | a:b c {"type":"paid","of":"7"}
          payload.id            | {"id": 12345678901234567890, "type": null}         | 12345678901234567890 {}
          payload.id, payload.n | {"id": "a:b", "n": "c"}                            | a%3Ab:c {}
          payload.id, payload.n | {"id": "a", "n": "b:c"}                            | a:b%3Ac {}
          webhook-id            | {"n": 1}                                           | msg_1 {}
          webhook-id            | {"type": "paid",}                                  | unusable value
          payload.id            | {"id": "a", "type": {"name": "paid"}}              | unusable value
          payload.id            | {"id": "a", "type": "paid", "type": "paid"}        | unusable value
          payload.id            | id=1                                               | no key
          payload.id            | {"id": " "}                                        | no key
          payload.id            | {"id": {"a": 1}}                                   | no key
          payload.id            | {"id": "a", "id": "b"}                             | no key
          payload.id            | {"id": "a"} {"id": "b"}                            | no key
          payload.id            | [{"id": "a"}, {"id": "b"}]                         | no key
          payload.id, payload.n | {"id": "a"}                                        | no key
          payload.id            | {"id": "a\\u0000"}                                 | unusable value
          payload.id, payload.n | {"id": "a\\ud800", "n": 1}                         | unusable value
          """)
  void theKeyAndTheAttributesComeFromTheSignedFields(String key, String body, String result) {
    assertThat(read(key, body)).isEqualTo(result);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"typ\": \"paid\"", "\"type\": null"})
  void aRequestWithoutAnAttributeIsRefusedUnlessThatIsOptional(String field) {
    String body = "{\"id\": \"a\", %s}".formatted(field);

    assertThat(read("payload.id", "type=payload.type", body)).isEqualTo("no attribute");
    assertThat(read("payload.id", "type=optional(payload.type)", body)).isEqualTo("a {}");
  }

  @Test
  void aBodyFromWhichNoFieldIsReadNeedNotBeJson() {
    assertThat(read("webhook-id", "", "not JSON")).isEqualTo("msg_1 {}");
  }

  @Test
  void valuesMayBeAsLongAsTheOutboxAllows() {
    assertThat(read("payload.id", Sender.event("k".repeat(10_000), "é".repeat(512))))
        .startsWith("kkk");
    assertThat(read("payload.id", Sender.event("k".repeat(10_001), "t")))
        .isEqualTo("unusable value");
    assertThat(read("payload.id", Sender.event("k", "é".repeat(513)))).isEqualTo("unusable value");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          signature  | none                           | must be stripe
          signature  | hmac-sha256                    | needs a header
          header     | X-Signature                    | no other takes one
          key        | id                             | must list payload.FIELD
          key        | payload.items[0].id            | must list payload.FIELD
          key        | webhook-id                     | only the signature standard-webhooks
          attributes | payload.type                   | must list NAME=payload.FIELD
          attributes | type=optional(payload.type     | must list NAME=payload.FIELD
          attributes | outbox_doubt=payload.doubt     | No name may begin
          attributes | a=payload.type, a=payload.kind | the same name
          """)
  void checkFindsASettingThatCannotWork(String name, String value, String problem) {
    Map<String, Object> settings = new HashMap<>(Map.of("twinbox.receive.signature", "stripe"));
    settings.put("twinbox.receive.attributes", "a=payload.a.b, c=optional(payload.c)");
    settings.put("twinbox.receive." + name, value);

    assertThat(InvalidSetting.check(TopicSettings.read(Path.of("none"), settings)))
        .singleElement()
        .asString()
        .contains(problem);
  }
}
