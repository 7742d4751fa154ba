package io.twinbox.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class HandlerReloadTest extends TwinboxTest {

  @Test
  void editsTakeEffectAtOnceAndInvalidOnesAreIgnored(CapturedOutput output) throws Exception {
    createTopicAndSubscription();
    ApplicationContext twinbox =
        start("consume", "twinbox.reload=true", "logging.level.io.twinbox.reload=INFO");

    // Emacs has another file open.
    Path dir = Path.of(twinbox.getEnvironment().getRequiredProperty("twinbox.topic-dir"));
    Files.createSymbolicLink(dir.resolve(".#handle.camel.yaml"), Path.of("me@host.1"));
    topicFile("post.sql", "INSERT INTO effect VALUES ('edited')");
    eventually().until(() -> output.toString().contains("Reloaded the handler"));
    publish("1", Map.of("outbox_id", "1"));
    eventually().untilAsserted(() -> assertThat(effects()).containsExactly("edited"));

    topicFile("post.sql", "-- Broken.\nINSERT INTO efect VALUES ('broken')");
    eventually()
        .until(() -> output.toString().contains("post.sql:2: relation \"efect\" does not exist."));
    publish("2", Map.of("outbox_id", "2"));
    eventually().untilAsserted(() -> assertThat(effects()).containsExactly("edited", "edited"));

    // As if it had been edited again after its check.
    topicFile("handle.camel.yaml", "- from:\n    uri: direct:handel\n    steps:\n      - log: x");
    assertThatThrownBy(() ->
            twinbox.getBean(RouteLoader.class).loadConsumer(twinbox.getBean(CamelContext.class)))
        .hasMessageContaining("no route starts at direct:handle");
    publish("3", Map.of("outbox_id", "3"));
    eventually().untilAsserted(() -> assertThat(effects()).hasSize(3));
  }
}
