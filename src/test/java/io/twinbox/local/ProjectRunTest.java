package io.twinbox.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ProjectRunTest {

  /** A server that asks for any free port, as the stand-ins do, gets this port or a higher one. */
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  @Test
  void postgresGetsAPortThatNoStandInCanTakeAndKeepsItAfterARestart(@TempDir Path topic)
      throws IOException {
    Files.writeString(topic.resolve("topic.properties"), "topic.name=orders\n");
    Map<String, String> settings =
        Map.of(
            "spring.main.web-application-type", "none",
            "spring.jmx.enabled", "false",
            "camel.main.jmx-enabled", "false");
    StringWriter out = new StringWriter();
    try (ProjectRun run =
        new ProjectRun(
            List.of(topic), settings, 0, (backends, console) -> true, new PrintWriter(out))) {
      assertThat(run.start(true)).as("%s", out).isTrue();
      int port = run.backends().postgres.port();
      assertThat(port).isLessThan(FIRST_EPHEMERAL_PORT);

      assertThat(run.start(true)).as("%s", out).isTrue();
      assertThat(run.backends().postgres.port()).isEqualTo(port);
    }
  }
}
