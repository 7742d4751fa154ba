package io.twinbox.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.testing.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the line of docs/serve.md that loads the service's settings into a shell. */
class SettingsFileTest {

  /** Docker's --env-file takes everything after the first equals sign literally. */
  private static final List<String> SETTINGS =
      List.of(
          "TEST_URL=jdbc:postgresql://db/shop?currentSchema=events,public&sslmode=require",
          "TEST_EXPANSIONS=pa$word $(echo a) `echo b` ~ * !!",
          "TEST_HASH=a #b",
          "TEST_BASE64=YQ=",
          "TEST_SPACES= two  words ",
          "TEST_QUOTES=\"it's\"; echo 'c'",
          "TEST_BACKSLASHES=a\\nb\\\\c\\",
          "TEST_EMPTY=");

  @TempDir private Path root;

  @ParameterizedTest
  @ValueSource(strings = {"bash", "dash", "zsh"})
  void aShellGetsTheSameValuesAsDocker(String shell) throws IOException {
    assumeTrue(!run("sh", "command -v " + shell).isEmpty(), shell + " is not installed");
    Files.writeString(
        root.resolve("metering.env"),
        String.join("\n", SETTINGS)
            + "\n\n \t\n\r\n# It's a comment\n  #TEST_COMMENT=1\n \tTEST_INDENTED=1\nTEST_CRLF=2\r\nTEST_LAST=3");

    List<String> variables =
        run(
            shell,
            Manual.blockWith("serve", "< ../metering.env") + "env | grep ^TEST_ | tr '\\r' '?'");

    assertThat(variables)
        .containsAll(SETTINGS)
        .contains("TEST_INDENTED=1", "TEST_CRLF=2", "TEST_LAST=3")
        .hasSize(SETTINGS.size() + 3);
  }

  /** Returns the lines of the script's output, including its errors. */
  private List<String> run(String shell, String script) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(shell, "-c", script)
            .directory(Files.createDirectories(root.resolve("shop")).toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    return new String(builder.start().getInputStream().readAllBytes(), UTF_8).lines().toList();
  }
}
