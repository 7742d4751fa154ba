package io.twinbox.bench;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.util.Arrays;
import java.util.List;

/** Measures the processor time until a process is ready. Needs {@code target/twinbox.jar}. */
public final class StartupBenchmark extends TwinboxTest {

  private static final int ROUNDS = 3;

  private static final String[][] VARIANTS = {
    {"-jar", Image.JAR},
    {Image.WITH_ARCHIVE, "-jar", Image.EXTRACTED},
    {Image.WITH_ARCHIVE, "-XX:TieredStopAtLevel=1", "-jar", Image.EXTRACTED}
  };

  private StartupBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    new StartupBenchmark().run();
    System.exit(0);
  }

  private void run() throws Exception {
    freshServices();
    createTopicAndSubscription();
    Image.build(this::configure);
    System.out.printf("%nProcessor seconds (ratio), median of %d starts%n", ROUNDS);
    System.out.printf("%-9s%15s%15s%15s%n", "", "java -jar", "with archive", "no optimizing");
    for (String routes : List.of("dispatch", "maintain", "consume")) {
      compare(routes);
    }
    stopEverything();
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
