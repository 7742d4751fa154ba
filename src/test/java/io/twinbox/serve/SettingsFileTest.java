package io.twinbox.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.twinbox.testing.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the archive's launcher with the settings file of docs/serve.md. */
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

  /** Installs the launcher, and a Java that only prints its variables. */
  @BeforeEach
  void install() throws IOException {
    Files.createDirectories(root.resolve("bin"));
    Files.createFile(Files.createDirectory(root.resolve("libexec")).resolve("twinbox-dev.jar"));
    Files.copy(Path.of("src/dev/bin/twinbox"), root.resolve("bin/twinbox"));
    Files.writeString(
            root.resolve("bin/java"),
            """
            #!/bin/sh
            [ "$1" != -fullversion ] || exec echo 'java full version "25"'
            env | grep -E '^(TEST|TWINBOX)_' | tr '\\r' '?'
            """)
        .toFile()
        .setExecutable(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "dash"})
  void aCommandGetsTheSameValuesAsDocker(String shell) throws IOException {
    assumeTrue(!run("sh", "command -v " + shell).isEmpty(), shell + " is not installed");
    Files.writeString(
        root.resolve("metering.env"),
        "\uFEFF"
            + String.join("\n", SETTINGS)
            + "\n\n \t\n\r\n# It's a comment\n  #TEST_COMMENT=1\n \tTEST_INDENTED=1\nTEST_LAST=0\nTEST_CRLF=2\r\nTEST_LAST=3");

    assertThat(launch(shell + " ../bin/twinbox"))
        .containsAll(SETTINGS)
        .contains("TEST_INDENTED=1", "TEST_CRLF=2", "TEST_LAST=3")
        .hasSize(SETTINGS.size() + 3);
  }

  @Test
  void aVariableOfTheShellWinsWithAWarning() throws IOException {
    Files.writeString(root.resolve("metering.env"), "TEST_URL=live\nTEST_SAME=1");

    assertThat(launch("TEST_URL=copy TEST_SAME=1 sh ../bin/twinbox"))
        .containsExactlyInAnyOrder(
            "warning: TEST_URL is set in this shell, so its value in TWINBOX_ENV_FILE is ignored.",
            "TEST_URL=copy",
            "TEST_SAME=1");
  }

  @Test
  void aMissingFileAndAMalformedLineAreRefusedWithoutShowingTheLine() throws IOException {
    assertThat(launch("sh ../bin/twinbox")).singleElement().asString().contains("cannot be read");

    Files.writeString(root.resolve("metering.env"), "TEST_A=1\nexport TEST_B=secret");

    assertThat(launch("sh ../bin/twinbox"))
        .singleElement()
        .asString()
        .endsWith("metering.env:2: Write NAME=value, with only letters, digits and _ in the name.");
  }

  private List<String> launch(String command) throws IOException {
    String export = Manual.blockWith("serve", "TWINBOX_ENV_FILE").lines().findFirst().orElseThrow();
    return run("sh", export + "\nCI=true JAVA_HOME=.. " + command);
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
