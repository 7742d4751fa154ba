package io.twinbox.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.testing.TwinboxTest;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LocaleTest extends TwinboxTest {

  /** This test relies on the build, which sets the JVM's default encoding to ASCII. */
  @Test
  void aTopicsFilesAreReadAsUtf8InEveryLocale() throws Exception {
    createTopicAndSubscription();
    topicFile("topic.properties", "shop.name=Müller");
    topicFile(
        "handle.camel.yaml",
        """
        - from:
            uri: direct:handle
            steps:
              - setHeader:
                  name: state
                  constant: gelöscht
              - to: sql:file:{{twinbox.topic-dir}}/post.sql
        """);
    topicFile(
        "post.sql",
        "INSERT INTO effect SELECT :#state || ' für ' || :#${properties:shop.name} WHERE 'ü' ="
            + " chr(252)");

    start("consume");
    publish("1", Map.of("outbox_id", "1"));
    eventually().until(() -> count("effect") == 1);
    assertThat(effects()).containsExactly("gelöscht für Müller");
  }
}
