package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.dev.TwinboxDev;
import io.twinbox.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a local run's outgoing requests, in a network namespace that has only loopback. */
@Tag("slow")
class OutsideCallsTest {

  private static final String ISOLATED =
      "exec unshare -n sh -c 'ip link set lo up && exec \"$@\"' sh \"$@\"";

  @TempDir private Path project;

  @Test
  void aLocalRunRedirectsRequestsToAFakeServiceUnlessTheirHostIsAllowed(@TempDir Path temp)
      throws Exception {
    assumeTrue(
        isolated("true").start().waitFor() == 0, "This user cannot create a network namespace.");
    Files.writeString(
        project.resolve("business-tables.sql"),
        "CREATE TABLE stock (n int); SELECT outbox_put('orders', '{\"total\": 5}', event_key => 'a');");
    consumer(
        "new",
        """
        to: 'https://pay.invalid/a?oauth2ClientId=a&oauth2ClientSecret=b&oauth2TokenEndpoint=https://login.invalid/token',
         to: 'http://localhost:1/b?proxyHost=proxy.invalid&proxyPort=3128',
         setHeader: {name: CamelHttpUri, constant: 'http://192.0.2.1/c'}, to: '{{provider.url}}'\
        """);
    consumer("allowed", "to: 'https://allowed.invalid'");

    consumer(
        "misspelt",
        "unmarshal: {json: {}}, setBody: {simple: '${body[totl]}'}, to: '{{provider.url}}'");
    Path log = temp.resolve("run.log");

    Process run =
        isolated(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                TwinboxDev.class.getName(),
                "run",
                project.toString(),
                "--local-run.allowed-hosts=allowed.invalid")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Patience.eventually()
          .untilAsserted(() ->
              assertThat(log)
                  .content()
                  .contains(
                      "new got {\"id\": \"charge-1\"}",
                      "unknown host allowed.invalid",
                      "The UPDATE changed no row",
                      "its body is missing or null"));
    } finally {
      run.destroy();
      run.waitFor();
    }
  }

  private static ProcessBuilder isolated(String... command) {
    ProcessBuilder process = new ProcessBuilder("sh", "-c", ISOLATED, "sh");
    process.command().addAll(List.of(command));
    return process;
  }

  /**
   * Writes the files of a consumer that calls an external service. The setting
   * twinbox.consume.repeat-call is left out, because a local run does not require it.
   */
  private void consumer(String name, String call) throws IOException {
    Path dir = Files.createDirectory(project.resolve(name));
    Files.writeString(
        dir.resolve("topic.properties"),
        "topic.name=orders\nsubscription.name=%s\ntwinbox.consumer=%1$s".formatted(name));
    Files.writeString(
        dir.resolve("call.camel.yaml"),
        "- from: {uri: 'direct:call', steps: [%s]}".formatted(call));
    Files.writeString(
        dir.resolve("handle.camel.yaml"),
        "- from: {uri: 'direct:handle', steps: [log: '%s got ${variable.response}', to: 'sql:UPDATE stock SET n = 1']}"
            .formatted(name));
  }
}
