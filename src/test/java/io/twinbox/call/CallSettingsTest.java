package io.twinbox.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.check.Rules;
import io.twinbox.route.ConsumerFolder;
import io.twinbox.route.TopicCamel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.camel.CamelContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.mock.env.MockEnvironment;

class CallSettingsTest {
  @TempDir private Path dir;

  @Test
  void settingsThatTheCallReadsAreFoundInEverySyntaxAndOtherSettingsAreIgnored() throws Exception {
    Files.writeString(
        dir.resolve("handle.camel.yaml"),
        "- from: {uri: 'direct:handle', steps: [log: '{{other}}']}");
    Files.writeString(
        dir.resolve("more.camel.yaml"),
        "- from: {uri: 'direct:more', steps: [to: 'http://{{further}}']}");
    Files.writeString(dir.resolve("body.txt"), "{{template}} \\{{other\\}}");
    Files.writeString(dir.resolve("find.sql"), "SELECT :#${properties:statement}");
    Files.writeString(
        dir.resolve("call.camel.yaml"),
        """
        # {{other}}
        - from:
            uri: direct:call
            steps:
              - setHeader: {name: A, description: "{{other}}", constant: "{{default:x}} {{?optional}} {{env:ENV:x}} {{indirect}}"}
              - setHeader: {name: B, simple: "${properties:simple:x} ${env.VARIABLE} ${sys.system} ${env.HOSTNAME}"}
              - setHeader: {name: C, simple: "${properties:key.${header.region}}"}
              - to: sql:file:{{twinbox.topic-dir}}/find.sql
              - setBody: {simple: "resource:file:{{twinbox.topic-dir}}/body.txt"}
              - to: direct:more
        """);
    MockEnvironment settings =
        new MockEnvironment()
            .withProperty("twinbox.topic-dir", dir.toString())
            .withProperty("indirect", "${other}");
    Stream.of(
            "other further template statement default optional ENV simple VARIABLE system HOSTNAME key.eu"
                .split(" "))
        .forEach(name -> settings.setProperty(name, "value"));
    DataSource database = new PGSimpleDataSource();

    try (CamelContext camel = TopicCamel.create(settings, database)) {
      ConsumerFolder folder = new ConsumerFolder(camel, dir);
      Rules.guard(folder, database, null);

      assertThat(CallSettings.of(folder, settings))
          .containsOnlyKeys(
              "FURTHER TEMPLATE STATEMENT DEFAULT OPTIONAL ENV INDIRECT SIMPLE VARIABLE SYSTEM KEY_EU"
                  .split(" "))
          .containsEntry("INDIRECT", "value");
    }
  }

  @Test
  void theHashOfTheSettingsStaysCompatibleWithStoredHashes() {
    assertThat(SettingsVersion.of(Map.of("PROVIDER_KEY", "secret"), "salt"))
        .isEqualTo("8202c78390ec19015aa99388d356f94e");
  }
}
