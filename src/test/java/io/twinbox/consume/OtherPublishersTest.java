package io.twinbox.consume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.config.KeyProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that the settings in docs/other-publishers.md give each event a distinct key. */
class OtherPublishersTest {

  private static final String STORAGE =
      "bucketId=%s&objectId=%s&objectGeneration=%d&eventType=OBJECT_%s&payloadFormat=JSON_API_V1";
  private static final String CLOUD_EVENT =
      "{'specversion': '1.0', 'data': {'id': 'same'}, 'source': '%s', 'id': '%s'}";
  private static final String STRIPE =
      "{'object': 'event', 'data': {'object': {'id': 'ch_1'}}, 'id': '%s', 'type': 'charge.updated'}";
  private static final String FLAT_CHANGE = "{'id': %d, '__op': '%s', '__lsn': %d}";
  private static final String CHANGE =
      "{'before': null, 'after': {'id': %d}, 'source': {'txId': 560, 'lsn': %d}, 'op': 'c'}";

  /** Similar but distinct events, by publisher. None may be treated as a duplicate. */
  private static final Map<String, List<PubsubMessage>> EVENTS =
      Map.of(
          "Twinbox",
          List.of(message("outbox_id=1", "{}"), message("outbox_id=2", "{}")),
          "Cloud Storage notifications",
          List.of(
              message(STORAGE.formatted("uploads", "a.pdf", 1, "FINALIZE"), ""),
              message(STORAGE.formatted("uploads", "a.pdf", 1, "DELETE"), ""),
              message(STORAGE.formatted("uploads", "a.pdf", 2, "FINALIZE"), ""),
              message(STORAGE.formatted("uploads", "b.pdf", 1, "FINALIZE"), ""),
              message(STORAGE.formatted("uploads", "ü".repeat(512), 1, "FINALIZE"), ""),
              message(STORAGE.formatted("archive", "a.pdf", 1, "FINALIZE"), "")),
          "Cloud Storage with metadata updates",
          List.of(
              message(STORAGE.formatted("b", "a", 1, "METADATA_UPDATE"), "{'metageneration': '2'}"),
              message(STORAGE.formatted("b", "a", 1, "METADATA_UPDATE"), "{'metageneration': '3'}"),
              message(STORAGE.formatted("b", "a", 1, "DELETE"), "{'metageneration': '3'}")),
          "CloudEvents, binary",
          List.of(
              message("ce-source=https://shop.example&ce-id=1", "any data"),
              message("ce-source=https://shop.example&ce-id=2", "any data"),
              message("ce-source=urn:billing&ce-id=1", "any data")),
          "CloudEvents, structured",
          List.of(
              message("", CLOUD_EVENT.formatted("/shop", "1")),
              message("", CLOUD_EVENT.formatted("/shop", "2")),
              message("", CLOUD_EVENT.formatted("/billing", "1"))),
          "Stripe",
          List.of(message("", STRIPE.formatted("evt_1")), message("", STRIPE.formatted("evt_2"))),
          "Debezium for PostgreSQL",
          List.of(
              message("", FLAT_CHANGE.formatted(1, "r", 23493504)),
              message("", FLAT_CHANGE.formatted(2, "r", 23493504)),
              message("", FLAT_CHANGE.formatted(1, "u", 23493504)),
              message("", FLAT_CHANGE.formatted(1, "u", 23493600)),
              message("", FLAT_CHANGE.formatted(1, "d", 23493700))),
          "Debezium without deletes",
          List.of(
              message("", CHANGE.formatted(1, 9007199254740992L)),
              message("", CHANGE.formatted(2, 9007199254740992L)),
              message("", CHANGE.formatted(1, 9007199254740993L))),
          "Cloud Scheduler",
          List.of(message("", "tick"), message("", "tick").toBuilder().setMessageId("2").build()));

  private static PubsubMessage message(String attributes, String payload) {
    return PubsubMessage.newBuilder()
        .setMessageId("1")
        .putAllAttributes(
            Splitter.on('&').omitEmptyStrings().withKeyValueSeparator('=').split(attributes))
        .setData(ByteString.copyFromUtf8(payload.replace('\'', '"')))
        .build();
  }

  @Test
  void theDocumentedKeySettingForEachThirdPartyPublisherIdentifiesItsEventsUniquely()
      throws IOException {
    Map<String, String> settings =
        Pattern.compile("(?m)^\\| ([A-Z][^|]*) \\| `((?:attributes|payload|message)\\S+)` \\|$")
            .matcher(Files.readString(Path.of("docs/other-publishers.md")))
            .results()
            .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
    assertThat(settings).containsOnlyKeys(EVENTS.keySet());

    settings.forEach((publisher, setting) -> {
      MessageKey keys = new MessageKey(new KeyProperties(setting, "outbox_id"));
      List<PubsubMessage> events = EVENTS.get(publisher);
      assertThat(events).as(publisher).map(keys::of).doesNotContainNull().doesNotHaveDuplicates();
      for (PubsubMessage event : events) {
        String again = keys.of(event.toBuilder().setMessageId("3").build());
        assertThat(again.equals(keys.of(event)))
            .as(publisher)
            .isEqualTo(!setting.equals("message-id"));
      }
    });
  }
}
