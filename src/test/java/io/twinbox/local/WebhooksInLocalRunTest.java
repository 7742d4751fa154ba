package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.standardwebhooks.Webhook;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WebhooksInLocalRunTest {

  private static final String OWN_SECRET = "whsec_bWluZSwgYW5kIG1pbmUgYWxvbmU=";

  private final StringWriter out = new StringWriter();
  @TempDir private Path project;

  @Test
  void eachTopicGetsALocalSecretUnlessAnArgumentReplacesItAndThePortSurvivesARestart()
      throws Exception {
    addTopic("mail");
    addTopic("parcels");
    Map<String, String> arguments =
        Map.of(
            "spring.main.web-application-type", "none",
            "spring.jmx.enabled", "false",
            "camel.main.jmx-enabled", "false",
            "twinbox.receive.port", "0",
            "parcels.twinbox.receive.secret", OWN_SECRET);
    try (ProjectRun run =
        new ProjectRun(List.of(project), arguments, 0, (_, _) -> true, new PrintWriter(out))) {
      assertThat(run.start(true)).as("%s", out).isTrue();
      String url =
          out.toString().replaceFirst("(?s).*Webhooks +(http://127.0.0.1:\\d+/webhooks/).*", "$1");
      String local = "whsec_bG9jYWwgbWFpbA==";
      assertThat(out.toString())
          .contains(url + "mail, secret " + local, url + "parcels, with your secret")
          .doesNotContain(OWN_SECRET);

      assertThat(run.start(true)).as("%s", out).isTrue();

      assertThat(post(url + "mail", local)).isEqualTo(200);
      assertThat(post(url + "parcels", OWN_SECRET)).isEqualTo(200);
      assertThat(post(url + "parcels", local)).isEqualTo(401);
    }
  }

  private void addTopic(String name) throws IOException {
    Files.writeString(
        Files.createDirectory(project.resolve(name)).resolve("topic.properties"),
        """
        topic.name=%s
        twinbox.receive.signature=standard-webhooks
        twinbox.receive.source=sender
        twinbox.receive.key=webhook-id
        twinbox.receive.secret=${A_SECRET_THAT_IS_NOT_SET}
        twinbox.receive.old-secret=${ANOTHER_SECRET_THAT_IS_NOT_SET}
        """
            .formatted(name));
  }

  private static int post(String url, String secret) throws Exception {
    long now = Instant.now().getEpochSecond();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .header("webhook-id", "msg_1")
            .header("webhook-timestamp", String.valueOf(now))
            .header("webhook-signature", new Webhook(secret).sign("msg_1", now, "{}"))
            .POST(BodyPublishers.ofString("{}"))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, BodyHandlers.discarding()).statusCode();
    }
  }
}
