package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** The container image's files: the extracted {@code target/twinbox.jar} and its AOT cache. */
final class Image {

  private static final Path FOLDER = Path.of("target/startup").toAbsolutePath();
  static final String JAR = FOLDER + "/twinbox.jar";
  static final String CACHE = FOLDER + "/twinbox.aot";

  private Image() {}

  /** Extracts the jar and writes the cache, as the Dockerfile does. */
  static void build() throws IOException {
    String java = System.getProperty("java.home") + "/bin/java";
    run(
        java,
        "-Djarmode=tools",
        "-jar",
        "target/twinbox.jar",
        "extract",
        "--force",
        "--destination",
        FOLDER.toString());
    run("src/main/bin/write-aot-cache", java, JAR, CACHE);
  }

  private static void run(String... command) throws IOException {
    assertThat(new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue())
        .isZero();
  }
}
