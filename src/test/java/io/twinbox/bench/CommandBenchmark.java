package io.twinbox.bench;

import io.twinbox.command.cli.Shell;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the processor time of bin/twinbox with that of java -jar, in examples/shop. The argument
 * is a twinbox-dev.jar. Start {@code target/twinbox/bin/twinbox run examples/shop} first.
 */
public final class CommandBenchmark {
  private static final int ROUNDS = 7;

  private CommandBenchmark() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String jar =
        "\"$JAVA_HOME/bin/java\" -jar " + Shell.quote(Path.of(arguments[0]).toAbsolutePath());
    System.out.printf("%-8s%12s%12s%8s%n", "", "java -jar", "twinbox", "ratio");
    for (String command : List.of("--help", "status", "check", "test")) {
      double before = 0;
      double now = 0;
      for (int round = 0; round < ROUNDS; round++) {
        before += seconds(jar + " " + command) / ROUNDS;
        now += seconds("../../target/twinbox/bin/twinbox " + command) / ROUNDS;
      }
      System.out.printf("%-8s%10.1f s%10.1f s%8.2f%n", command, before, now, now / before);
    }
  }

  private static double seconds(String command) throws IOException, InterruptedException {
    ProcessBuilder shell =
        new ProcessBuilder(
            "bash", "-c", "TIMEFORMAT='%U %S'; time " + command + " >/dev/null 2>&1");
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = shell.directory(new File("examples/shop")).start();
    String times = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(command + " has failed. Is the shop running?");
    }
    return Stream.of(times.replace(',', '.').split(" ")).mapToDouble(Double::parseDouble).sum();
  }
}
