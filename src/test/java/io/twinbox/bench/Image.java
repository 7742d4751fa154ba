package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.twinbox.local.FreePort;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxProcess.Launch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiFunction;

/** The container image's files: the extracted {@code target/twinbox.jar} and its class archive. */
final class Image {

  private static final String JAR = "target/twinbox.jar";
  private static final String FOLDER = "target/startup";
  static final String EXTRACTED = FOLDER + "/twinbox.jar";
  private static final String ARCHIVE = FOLDER + "/twinbox.jsa";
  static final String WITH_ARCHIVE = "-XX:SharedArchiveFile=" + ARCHIVE;

  private Image() {}

  /** Extracts the jar and writes the class archive without a database, as the Dockerfile does. */
  static void build(BiFunction<Launch, String, Launch> configure) {
    System.out.println("Writing the class archive");
    try (TwinboxProcess extract =
        TwinboxProcess.java(
                "extract",
                "-Djarmode=tools",
                "-jar",
                JAR,
                "extract",
                "--force",
                "--destination",
                FOLDER)
            .start()) {
      assertThat(extract.exitCode(Duration.ofMinutes(1))).as(extract.output()).isZero();
    }
    try (TwinboxProcess training =
        configure
            .apply(
                TwinboxProcess.java(
                    "training", "-XX:ArchiveClassesAtExit=" + ARCHIVE, "-jar", EXTRACTED),
                "dispatch,maintain")
            .with(
                "SPRING_DATASOURCE_URL",
                "jdbc:postgresql://127.0.0.1:%d/none".formatted(FreePort.next()))
            .with("SPRING_DATASOURCE_HIKARI_INITIALIZATION_FAIL_TIMEOUT", "-1")
            .with("SPRING_DATASOURCE_HIKARI_CONNECTION_TIMEOUT", "250")
            .with("SPRING_FLYWAY_ENABLED", "false")
            .start()) {
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> training.output().contains("Started Twinbox"));
      training.sigterm();
      training.exitCode(Duration.ofMinutes(3));
    }
    assertThat(Path.of(ARCHIVE)).exists();
  }
}
