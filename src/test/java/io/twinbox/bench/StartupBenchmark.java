package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.local.FreePort;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Measures the processor time until a process is ready. Needs {@code target/twinbox.jar}. */
public final class StartupBenchmark extends TwinboxTest {

  private static final String JAR = "target/twinbox.jar";
  private static final String FOLDER = "target/startup";
  private static final String EXTRACTED = FOLDER + "/twinbox.jar";
  private static final String ARCHIVE = FOLDER + "/twinbox.jsa";
  private static final String WITH_ARCHIVE = "-XX:SharedArchiveFile=" + ARCHIVE;
  private static final int ROUNDS = 3;

  private static final String[][] VARIANTS = {
    {"-jar", JAR},
    {WITH_ARCHIVE, "-jar", EXTRACTED},
    {WITH_ARCHIVE, "-XX:TieredStopAtLevel=1", "-jar", EXTRACTED}
  };

  private StartupBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    new StartupBenchmark().run();
    System.exit(0);
  }

  private void run() throws Exception {
    freshServices();
    createTopicAndSubscription();
    System.out.println("Writing the class archive");
    writeArchive();
    System.out.printf("%nProcessor seconds (ratio), median of %d starts%n", ROUNDS);
    System.out.printf("%-9s%15s%15s%15s%n", "", "java -jar", "with archive", "no optimizing");
    for (String routes : List.of("dispatch", "maintain", "consume")) {
      compare(routes);
    }
    stopEverything();
  }

  /** As the Dockerfile does, and so without a database. */
  private void writeArchive() {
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
        configure(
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
      eventually().until(() -> training.output().contains("Started Twinbox"));
      training.sigterm();
      training.exitCode(Duration.ofMinutes(3));
    }
    assertThat(Path.of(ARCHIVE)).exists();
  }

  private void compare(String routes) {
    double[][] seconds = new double[VARIANTS.length][ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      for (int variant = 0; variant < VARIANTS.length; variant++) {
        seconds[variant][round] = measure(routes, VARIANTS[variant]);
      }
    }
    System.out.printf("%-9s", routes);
    for (double[] starts : seconds) {
      Arrays.sort(starts);
      double median = starts[ROUNDS / 2];
      System.out.printf("%8.1f (%.2f)", median, median / seconds[0][ROUNDS / 2]);
    }
    System.out.println();
  }

  private double measure(String routes, String[] options) {
    try (TwinboxProcess process = configure(TwinboxProcess.java(routes, options), routes).start()) {
      ProcessHandle ready = ProcessHandle.of(process.ready().pid()).orElseThrow();
      return ready.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }
  }
}
