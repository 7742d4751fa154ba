package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Tests how the throttling of calls affects stored messages, also across a restart. */
@Tag("long")
class ProviderThrottlingTest extends TwinboxTest {

  private final LocalProvider provider = new LocalProvider(0);

  @BeforeEach
  void topic() throws IOException {
    FileSystemUtils.copyRecursively(
        Path.of("src/test/resources/released/0571087-charges"), topicDir);
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    createTopicAndSubscription(true);
  }

  @AfterEach
  void closeProvider() {
    provider.close();
  }

  private ConfigurableApplicationContext consume(String secret) {
    return start("consume", providerVariable() + "=" + provider.url(), "provider.key=" + secret);
  }

  private void invoices(String prefix, int count, String orderingKey) {
    String invoice = "{\"invoice_id\": \"INV\", \"total\": \"1.00\"}";
    pubSub.addBacklog(
        TOPIC_PATH,
        IntStream.range(0, count)
            .mapToObj(i -> message(invoice, Map.of("outbox_id", prefix + i), orderingKey))
            .toList());
  }

  private void awaitCharges(int charges) {
    eventually().until(() -> count("charge") >= charges);
    assertThat(provider.charges()).hasSize(charges);
  }

  @Test
  void theRetryAfterDelayIsStoredInTheDatabase() {
    provider.answerWith(request -> new Answer(429, "", Map.of("Retry-After", "60")));
    consume("secret");
    invoices("INV-", 1, "");

    eventually()
        .until(() -> count("inbox_message WHERE next_attempt_at >= last_failed_at + '60 s'") == 1);
    assertThat(provider.requests()).hasSize(1);
  }

  @Test
  void messagesThatFailBecauseOfARevokedApiKeySucceedOnceTheKeyIsReplaced() {
    provider.answerWith(request ->
        request.headers().get("authorization").endsWith("revoked") ? new Answer(403, "") : null);
    ConfigurableApplicationContext pod = consume("revoked");
    invoices("INV-", 500, "");
    eventually().until(() -> count("transactional_inbox_dead_letter WHERE failures > 1") >= 10);
    stop(pod);
    assertThat(provider.requests()).hasSizeLessThan(300);
    assertThat(count("inbox_message WHERE attempts > 0")).isLessThan(5);
    assertThat(count("inbox_message WHERE next_attempt_at > now() + '6 s'")).isZero();

    consume("secret");

    awaitCharges(500);
  }

  @Test
  void thousandsOfBlockedMessagesOfOneOrderingKeyDoNotDelayOtherKeys() {
    provider.answerWith(request -> request.key().equals("BAD-0") ? new Answer(500, "") : null);
    consume("secret");
    invoices("BAD-", 3_000, "stuck");
    invoices("INV-", 1, "other");

    awaitCharges(1);
    assertThat(count("inbox_message")).isLessThan(3_000);
    eventually().until(() -> count("inbox_message") == 3_000);
    provider.answerWith(request -> null);
    jdbc.execute("SELECT inbox_replay(ARRAY[min(id)], 'test') FROM inbox_message");
    awaitCharges(3_001);
  }
}
