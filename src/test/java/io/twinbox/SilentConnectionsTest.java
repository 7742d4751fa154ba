package io.twinbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.Gateway;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits for the real timeouts of the HTTP clients. {@code RealNetworkIT} covers Pub/Sub. */
@Tag("long")
class SilentConnectionsTest extends TwinboxTest {

  @Test
  void aQueryRunsAfterTheConnectionToBigQueryGoesSilent() throws IOException {
    topicFile(
        "query.sql",
        "SELECT 'a' AS event_key, 'a' AS payload, @since AS watermark FROM UNNEST([1]) WHERE @since < @until");
    try (TestBigQuery bigQuery = TestBigQuery.start(PROJECT);
        Gateway gateway = new Gateway(bigQuery.url())) {
      gateway.silenceNextConnection();

      start(
          "produce",
          "twinbox.produce.interval=schedule",
          "twinbox.produce.from=2026-01-01T00:00:00Z",
          "bigquery.emulator.host=" + gateway.address());

      Patience.whileAProcessStarts().until(() -> count("pubsub_outbox") == 1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://GATEWAY/pay",
        "PROVIDER/pay?oauth2TokenEndpoint=http://GATEWAY/token&oauth2ClientId=a&oauth2ClientSecret=b&oauth2CacheTokens=true"
      })
  void aCallIsMadeAfterTheConnectionToItsServiceOrTokenEndpointGoesSilent(String uri)
      throws IOException {
    createTopicAndSubscription();
    try (LocalProvider provider = new LocalProvider(0);
        Gateway gateway = new Gateway(provider.url())) {
      // The token expires at once, so each call asks for another.
      provider.answerWith(
          request -> new LocalProvider.Answer(200, "{\"access_token\": \"a\", \"expires_in\": 1}"));
      topicFile(
          "call.camel.yaml",
          "- from: {uri: 'direct:call', steps: [to: '%s']}"
              .formatted(
                  uri.replace("GATEWAY", gateway.address()).replace("PROVIDER", provider.url())));
      start("consume", "twinbox.consume.repeat-call=23h");
      publish("{}", Map.of("outbox_id", "1"));
      eventually().until(() -> effects().size() == 1);

      gateway.silenceOpenConnections();
      publish("{}", Map.of("outbox_id", "2"));

      Patience.whileAProcessStarts().until(() -> effects().size() == 2);
      assertThat(provider.requests()).filteredOn(call -> call.path().equals("/pay")).hasSize(2);
    }
  }

  @Test
  void aCallEndsIfItsTlsHandshakeGetsNoResponse() throws IOException {
    createTopicAndSubscription();
    try (Gateway gateway = new Gateway(pubSub.endpoint())) {
      gateway.silenceNextConnection();
      topicFile(
          "call.camel.yaml",
          "- from: {uri: 'direct:call', steps: [to: 'https://%s/pay']}"
              .formatted(gateway.address()));
      start("consume", "twinbox.consume.repeat-call=23h");

      publish("{}", Map.of("outbox_id", "1"));

      eventually().until(() -> count("transactional_inbox_dead_letter") == 1);
    }
  }
}
