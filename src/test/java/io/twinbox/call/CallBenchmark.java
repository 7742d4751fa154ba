package io.twinbox.call;

import io.twinbox.local.provider.LocalProvider;
import io.twinbox.testing.TwinboxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Measures how many messages per second consume applies with a provider that takes 50 ms for each.
 * Arguments: messages per round, rounds.
 */
public final class CallBenchmark extends TwinboxTest {

  private CallBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    int messages = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5_000;
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 8;
    new CallBenchmark().run(messages, rounds);
    System.exit(0);
  }

  private void run(int messages, int rounds) throws Exception {
    freshServices();
    FileSystemUtils.copyRecursively(
        Path.of("src/test/resources/released/0571087-charges"), topicDir);
    createTopicAndSubscription();
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    jdbc.execute("ALTER TABLE charge ADD at timestamptz DEFAULT clock_timestamp()");
    LocalProvider provider = new LocalProvider(0);
    provider.answerAfter(Duration.ofMillis(50));
    start(
        "consume",
        providerVariable() + "=" + provider.url(),
        "provider.key=secret",
        "camel.main.jmx-enabled=true");
    for (int round = 1; round <= rounds; round++) {
      jdbc.execute("TRUNCATE charge");
      Duration cpu = cpu();
      Duration server = serverCpu();
      for (int i = 0; i < messages; i += 500) {
        publish(
            Stream.generate(() ->
                    message(
                        "{\"invoice_id\": \"INV\", \"total\": \"119.00\"}",
                        Map.of("outbox_id", UUID.randomUUID().toString()),
                        ""))
                .limit(500)
                .toList());
      }
      eventually()
          .pollInterval(200, TimeUnit.MILLISECONDS)
          .until(() -> count("charge") >= messages);
      System.out.printf(
          "Round %d: %.2f ms java, %.2f ms postgres, %,.0f messages per second%n",
          round,
          cpu().minus(cpu).toMillis() / (double) messages,
          serverCpu().minus(server).toMillis() / (double) messages,
          jdbc.queryForObject(
              "SELECT count(*) / extract(epoch FROM max(at) - min(at)) FROM (SELECT at FROM charge"
                  + " ORDER BY at OFFSET ?) AS e",
              Double.class,
              messages / 10));
    }
    stopEverything();
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private Duration serverCpu() {
    String port = databaseUrl.replaceAll(".*:(\\d+)/.*", "$1");
    return ProcessHandle.allProcesses()
        .filter(p -> p.info().commandLine().orElse("").contains("-p " + port + " "))
        .flatMap(p -> Stream.concat(Stream.of(p), p.children()))
        .map(p -> p.info().totalCpuDuration().orElse(Duration.ZERO))
        .reduce(Duration.ZERO, Duration::plus);
  }
}
