package io.twinbox.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.files.TopicFile;
import io.twinbox.local.provider.LocalProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.UrlResource;

/**
 * Tests that docs/email-and-webhooks.md#send-e-mail agrees with the billing example and the email
 * stand-in.
 */
class SendEmailTest {

  private static final String PAGE = TopicFile.read(Path.of("docs/email-and-webhooks.md"));
  private static final Path EXAMPLE = Path.of("examples/billing/topics/invoices");

  @Test
  void theManualQuotesTheBillingExamplesEmailFilesExactly() {
    assertThat(PAGE)
        .contains(TopicFile.read(EXAMPLE.resolve("mail/call.camel.yaml")))
        .contains(TopicFile.read(EXAMPLE.resolve("mail/invoice.html")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /emails       | 1 | "id": "mail-1"        | {"to": "a@example.com", "subject": "<Hi>", "html": "<p>A &amp; B"}
          /email        | 2 | "MessageID": "mail-1" | {"To": "a@example.com", "Subject": "<Hi>", "HtmlBody": "<p>A &amp; B"}
          /v3/mail/send | 2 | x-message-id=[mail-1] | {"personalizations": [{"to": [{"email": "a@example.com"}]}], "subject": "<Hi>", "content": [{"type": "text/html", "value": "<p>A &amp; B"}]}
          """)
  void theFakeMailServiceTreatsDuplicateRequestsLikeTheRealService(
      String path, int mails, String id, String mail) throws IOException, InterruptedException {
    try (LocalProvider provider = new LocalProvider(0)) {
      HttpClient client = HttpClient.newHttpClient();
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(provider.url() + path))
              .header("Idempotency-Key", "1")
              .POST(BodyPublishers.ofString(mail))
              .build();
      HttpResponse<String> first = client.send(request, BodyHandlers.ofString());
      client.send(request, BodyHandlers.ofString());

      assertThat(first.headers().map() + first.body()).contains(id);
      assertThat(provider.summary())
          .contains(
              "At the provider: mails %d. Read them at %s/mails".formatted(mails, provider.url()));
      assertThat(new UrlResource(provider.url() + "/mails").getContentAsString(UTF_8))
          .contains("<h2>&lt;Hi&gt;</h2>", "a@example.com", "srcdoc=\"&lt;p&gt;A &amp;amp; B\"");
    }
  }
}
