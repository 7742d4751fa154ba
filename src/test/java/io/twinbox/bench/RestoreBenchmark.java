package io.twinbox.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.TwinboxApplication;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Measures the commands {@code restore} and {@code call-settle} with the memory of a maintain pod.
 * It runs twice: for a consumer that calls no external service, and for one that does. The two
 * arguments say how many events each of them has lost in the database restore.
 */
public final class RestoreBenchmark extends TwinboxTest {

  private RestoreBenchmark() throws IOException {
    freshServices();
  }

  public static void main(String[] arguments) throws Exception {
    RestoreBenchmark benchmark = new RestoreBenchmark();
    benchmark.lose(Integer.parseInt(arguments.length > 0 ? arguments[0] : "1000000"), null);
    benchmark.command("restore");
    benchmark.stopEverything();

    benchmark.freshServices();
    benchmark.lose(Integer.parseInt(arguments.length > 1 ? arguments[1] : "10000"), "23 hours");
    benchmark.command("restore");
    Path export = benchmark.exportMost();
    benchmark.command(
        "call-settle",
        "--others=make",
        "--made=" + export,
        "--count=" + Files.readAllLines(export).size());
    benchmark.stopEverything();
    System.exit(0);
  }

  private void lose(int events, String repeatCall) {
    jdbc.execute(
        """
        INSERT INTO twinbox_database (tables, active_at) VALUES ('other', now() - interval '1 hour');
        INSERT INTO twinbox_name VALUES ('topic.name', 'ledger', 'orders'), ('twinbox.consume.key', 'ledger', 'attributes.outbox_id');
        INSERT INTO transactional_inbox VALUES ('ledger', 'first', now() - interval '1 day');
        ANALYZE
        """);
    jdbc.update(
        "INSERT INTO transactional_inbox_consumer (consumer, subscription, began_at, repeat_call) VALUES ('ledger', 's', NULL, CAST(? AS interval))",
        repeatCall);
    jdbc.update(
        """
        INSERT INTO pubsub_outbox (id, topic_name, payload, ordering_key)
        SELECT outbox_event_id('orders', 'service', CAST(n AS text)), 'orders', convert_to(rpad(CAST(n AS text), 500), 'UTF8'), n % 5000
        FROM generate_series(1, ?) AS n
        """,
        events);
    jdbc.execute("VACUUM ANALYZE pubsub_outbox, pubsub_outbox_queue");
    System.out.printf("%n%,d lost events%n", events);
  }

  private Path exportMost() throws IOException {
    return Files.write(
        topicDir.resolve("export.csv"),
        jdbc.queryForList(
            "SELECT id || ',paid' FROM pubsub_outbox WHERE seq % 10 > 0 UNION ALL SELECT 'first,paid'",
            String.class));
  }

  private void command(String... arguments) {
    String[] committed =
        Stream.concat(Stream.of(arguments), Stream.of("--reason=benchmark", "--yes"))
            .toArray(String[]::new);
    long start = System.nanoTime();
    long[] memory = {0};
    try (TwinboxProcess process =
        configure(Pod.java("maintain", "target/classes", TwinboxApplication.class, committed), "")
            .start()) {
      eventually()
          .atMost(Duration.ofMinutes(30))
          .pollInterval(Duration.ofMillis(200))
          .until(() -> {
            memory[0] = Math.max(memory[0], Pod.peakMemory(process.pid()));
            return !process.isAlive();
          });
      assertThat(process.exitCode(Duration.ofSeconds(1))).as(process.output()).isZero();
      System.out.printf(
          "%s%s: %.1f s, at most %d MiB, load %.1f%n",
          process.output(),
          arguments[0],
          (System.nanoTime() - start) / 1e9,
          memory[0],
          Pod.machineLoad());
    }
  }
}
