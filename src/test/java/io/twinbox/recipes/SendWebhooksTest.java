package io.twinbox.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import io.twinbox.errors.Finding;
import io.twinbox.local.provider.LocalProvider;
import io.twinbox.local.provider.LocalProvider.Answer;
import io.twinbox.local.provider.LocalProvider.Request;
import io.twinbox.testing.Checks;
import io.twinbox.testing.Manual;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/**
 * Tests the example in docs/email-and-webhooks.md#send-webhooks against local mock webhook
 * receivers.
 */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class SendWebhooksTest extends TwinboxTest {

  private static final String CALL = block("Write the call", "yaml");

  @AutoClose private final LocalProvider healthy = new LocalProvider(0);
  @AutoClose private final LocalProvider refusing = new LocalProvider(0);

  private static String block(String heading, String language) {
    return Manual.block("email-and-webhooks", heading, language);
  }

  @BeforeEach
  void writeTheConsumer() throws IOException {
    Files.delete(topicDir.resolve("post.sql"));
    jdbc.execute(block("Store the URLs and secrets", "sql"));
    topicFile("sign.sql", block("Write the call", "sql"));
    topicFile("topic.properties", block("Write the call", "properties"));
    topicFile("handle.camel.yaml", block("Record the delivery", "yaml"));
    healthy.answerWith(request -> new Answer(200, "ok"));
    refusing.answerWith(request -> new Answer(410, "gone"));
  }

  private void startWith(String call) throws IOException {
    // The mock receivers have no TLS certificates, so drop the constraint that requires https.
    jdbc.execute("ALTER TABLE partner DROP CONSTRAINT partner_url_check");
    topicFile("call.camel.yaml", call.replace("partner.invalid", host(refusing)));
    createTopicAndSubscription(true);
    start("dispatch,consume", "twinbox.consume.max-attempts=1", "provider.key=our-secret");
  }

  private static String host(LocalProvider partner) {
    return URI.create(partner.url()).getAuthority();
  }

  private void emitFor(String partner, String url) {
    jdbc.update("INSERT INTO partner VALUES (?, ?)", partner, url);
    jdbc.execute(block("Emit the event", "sql").replace("webhooks", TOPIC).replace("P-1", partner));
  }

  @Test
  void theWebhookExampleIsValidAndAcceptsOnlyPlainHttpsUrls() throws Exception {
    topicFile("call.camel.yaml", CALL);
    List<Finding> warnings = new ArrayList<>();
    assertThat(Checks.ofFiles(topicDir, jdbc.getDataSource(), warnings::add)).isEmpty();
    assertThat(warnings).isEmpty();

    emitFor("P-1", "https://a.example:8443/in?token=a%2Fb");
    for (String url :
        List.of("http://a.example", "https://me@a.example", "https://a.example/{{b}}")) {
      assertThatThrownBy(() -> emitFor("P-2", url)).hasMessageContaining("partner_url_check");
    }
  }

  @Test
  void webhooksAreSignedAndTheirErrorsDoNotRevealSecretsInTheUrl(CapturedOutput log)
      throws IOException {
    startWith(CALL);
    emitFor("P-1", healthy.url() + "/in?token=hush%2F1");
    emitFor("P-2", refusing.url() + "/hush?token=hush");
    emitFor("P-3", " " + refusing.url() + "/hush");
    emitFor("P-4", "hush/hush");
    eventually().until(() -> count("webhook_sent") == 1 && count("inbox_dead") == 3);

    Request request = healthy.requests().get(0);
    assertThat(request.method() + " " + request.path()).isEqualTo("POST /in?token=hush%2F1");
    assertThat(request.body()).contains("INV-77");
    assertThat(request.headers()).containsEntry("webhook-signature", signature(request));
    assertThat(jdbc.queryForList("SELECT last_error FROM inbox_message", String.class))
        .anyMatch(error -> error.contains("answered 410 (host %s)".formatted(host(refusing))))
        .anyMatch(error -> error.contains("The URL is not valid"))
        .noneMatch(error -> error.contains("hush"));
    assertThat(log).doesNotContain("hush", "whsec_");

    jdbc.update("UPDATE partner SET url = ? WHERE id = 'P-2'", healthy.url());
    jdbc.execute(
        "SELECT inbox_replay(ARRAY[id], 'new URL') FROM inbox_dead WHERE ordering_key = 'P-2'");
    eventually().until(() -> count("webhook_sent") == 2);
  }

  private String signature(Request request) {
    String secret =
        jdbc.queryForObject("SELECT secret FROM partner WHERE id = 'P-1'", String.class);
    byte[] key = Base64.getDecoder().decode(secret.substring("whsec_".length()));
    Map<String, String> headers = request.headers();
    String signed =
        String.join(
            ".", headers.get("webhook-id"), headers.get("webhook-timestamp"), request.body());
    return "v1,"
        + Base64.getEncoder()
            .encodeToString(Hashing.hmacSha256(key).hashString(signed, UTF_8).asBytes());
  }

  @Test
  void aWebhookToAnUntrustedUrlIsSentThroughTheProxy() throws IOException {
    String lastStep =
        block("URLs that you do not trust", "yaml")
            .replace("proxy.example.com", "127.0.0.1")
            .replace("4750", "" + URI.create(refusing.url()).getPort());
    startWith(CALL.replaceFirst("- to: https.*", lastStep));
    emitFor("P-1", healthy.url() + "/internal");

    eventually().until(() -> count("inbox_message") == 1);
    assertThat(refusing.requests())
        .extracting(Request::path)
        .containsOnly(healthy.url() + "/internal");
    assertThat(healthy.requests()).isEmpty();
  }
}
