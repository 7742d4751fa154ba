package io.twinbox.bench;

import io.twinbox.TwinboxApplication;
import io.twinbox.local.FreePort;
import io.twinbox.local.LocalPostgres;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.flywaydb.core.Flyway;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Compares how fast dispatch publishes with dispatchers that are written by hand. They take turns,
 * each in a new process with the same JVM options. The time counts from when it has started and
 * finds the events. Arguments: events, rounds, bytes of a payload.
 */
public final class DispatchBenchmark implements AutoCloseable {

  /** What k8s/base/workloads.yaml sets, and what the JVM chooses in a pod. */
  private static final List<String> JVM =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx384m");

  /**
   * A dispatcher, and how many of the events it gets, so that none takes minutes.
   *
   * @param claimSize of {@link PlainJdbc}, or 0 for Twinbox
   * @param keys of its events, or 0
   */
  private record Contender(String name, int claimSize, double share, int keys) {

    boolean isTwinbox() {
      return claimSize == 0;
    }

    String outbox() {
      return isTwinbox() ? "pubsub_outbox" : "plain_outbox";
    }

    String waiting() {
      return isTwinbox() ? "pubsub_outbox_queue" : "plain_outbox WHERE published_at IS NULL";
    }
  }

  private record Result(double rate, double processor, double postgres, long memory) {}

  private static final Contender HAND_TUNED = new Contender("hand-tuned JDBC", 500, 1, 0);
  private static final Contender ONE_BY_ONE = new Contender("one by one", 100, 0.02, 0);
  private static final List<Contender> CONTENDERS =
      List.of(
          new Contender("Twinbox", 0, 1, 0),
          new Contender("  with 5,000 keys", 0, 1, 5_000),
          HAND_TUNED,
          new Contender("  with claims of 2,000", 2_000, 1, 0),
          ONE_BY_ONE);

  private final int events;
  private final int bytes;
  private final LocalPostgres postgres = LocalPostgres.start();
  private final JdbcTemplate jdbc = new JdbcTemplate(postgres.dataSource());
  private final Recorder pubSub = new Recorder();

  private DispatchBenchmark(int events, int bytes) throws IOException {
    this.events = events;
    this.bytes = bytes;
    Flyway.configure()
        .dataSource(postgres.dataSource())
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .load()
        .migrate();
    jdbc.execute(PlainJdbc.TABLE);
  }

  public static void main(String[] arguments) throws Exception {
    int events = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 100_000;
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
    int bytes = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 1_024;
    try (DispatchBenchmark benchmark = new DispatchBenchmark(events, bytes)) {
      benchmark.compare(rounds);
    }
    System.exit(0);
  }

  private void compare(int rounds) throws Exception {
    // Does not count: whoever is first would pay for the cold PostgreSQL and Pub/Sub.
    measure(HAND_TUNED);
    Map<Contender, List<Result>> results = new LinkedHashMap<>();
    for (int round = 0; round < rounds; round++) {
      System.out.printf("Round %d of %d%n", round + 1, rounds);
      for (Contender contender : CONTENDERS) {
        results.computeIfAbsent(contender, c -> new ArrayList<>()).add(measure(contender));
      }
    }
    System.out.printf(
        "%n%,d events of %,d bytes, %s, machine's load %.1f%n",
        events, bytes, rounds == 1 ? "one round" : "median of " + rounds + " rounds", load());
    System.out.printf(
        "%-22s %9s %7s %9s   CPU seconds per 100,000%n", "", "events/s", "ratio", "peak MiB");
    double reference = median(results.get(HAND_TUNED)).rate();
    results.forEach(
        (contender, measured) -> {
          Result result = median(measured);
          System.out.printf(
              "%-22s %,9.0f %7.2f %9d   %.1f and PostgreSQL %.1f%n",
              contender.name(),
              result.rate(),
              result.rate() / reference,
              result.memory(),
              result.processor(),
              result.postgres());
        });
  }

  private static Result median(List<Result> results) {
    return results.stream()
        .sorted(Comparator.comparing(Result::rate))
        .toList()
        .get(results.size() / 2);
  }

  private static double load() {
    return java.lang.management.ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }

  private Result measure(Contender contender) throws Exception {
    int number = (int) Math.ceil(events * contender.share());
    jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue, pubsub_outbox_done, plain_outbox");
    fillOutbox(contender, 1);
    Process process = start(contender);
    try {
      await(process, () -> pubSub.messages() > 0 && isIdle(process));
      await(process, () -> suspendBetweenClaims(process));
      fillOutbox(contender, number);
      double processor = seconds(process.toHandle());
      double server = postgresSeconds();
      long start = System.nanoTime();
      signal(process, "CONT");
      await(process, () -> pubSub.messages() >= number && isPublished(contender));
      double seconds = (System.nanoTime() - start) / 1e9;
      Result result =
          new Result(
              number / seconds,
              (seconds(process.toHandle()) - processor) * 100_000 / number,
              (postgresSeconds() - server) * 100_000 / number,
              peakMemory(process));
      if (pubSub.events() != number || pubSub.messages() != number) {
        throw new IllegalStateException(
            "%s published %d of %d events, with %d messages"
                .formatted(contender.name(), pubSub.events(), number, pubSub.messages()));
      }
      return result;
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private void fillOutbox(Contender contender, int number) {
    jdbc.update(
        """
        INSERT INTO %s (payload, attributes%s)
        SELECT convert_to(left(repeat(md5(CAST(i AS text)), 1 + ? / 32), ?), 'UTF8'), '{"type": "issued"}'%s
        FROM generate_series(1, ?) AS i
        """
            .formatted(
                contender.outbox(),
                contender.isTwinbox() ? ", topic_name, ordering_key" : "",
                contender.isTwinbox()
                    ? ", 'orders', 'key ' || i %% nullif(%d, 0)".formatted(contender.keys())
                    : ""),
        bytes,
        bytes,
        number);
    jdbc.execute("VACUUM ANALYZE");
    jdbc.execute("CHECKPOINT");
    pubSub.reset();
  }

  private Process start(Contender contender) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    command.addAll(JVM);
    command.add("-cp");
    command.add(
        String.join(
            File.pathSeparator,
            contender.isTwinbox() ? "target/classes" : "target/test-classes",
            Files.readString(Path.of("target/runtime-classpath.txt")).strip()));
    command.add((contender.isTwinbox() ? TwinboxApplication.class : PlainJdbc.class).getName());
    Path output = Path.of("target/benchmark.log");
    ProcessBuilder process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    if (!contender.isTwinbox()) {
      boolean tuned = contender != ONE_BY_ONE;
      // Larger claims would not fit into the heap.
      int claimSize = Math.min(contender.claimSize(), 25_000_000 / bytes);
      command.addAll(
          List.of(
              postgres.url(), pubSub.endpoint(), String.valueOf(tuned), String.valueOf(claimSize)));
    }
    process
        .environment()
        .putAll(
            Map.of(
                "TWINBOX_ROUTES",
                "dispatch",
                "GOOGLE_CLOUD_PROJECT",
                "local",
                "TOPIC_NAME",
                "orders",
                "PUBSUB_EMULATOR_HOST",
                pubSub.endpoint(),
                "SERVER_PORT",
                String.valueOf(FreePort.next()),
                "SPRING_DATASOURCE_URL",
                postgres.url(),
                "SPRING_DATASOURCE_USERNAME",
                LocalPostgres.USER,
                "SPRING_DATASOURCE_PASSWORD",
                LocalPostgres.PASSWORD));
    return process.start();
  }

  private static void await(Process process, Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(10))
        .failFast("It has exited. See target/benchmark.log", () -> !process.isAlive())
        .until(condition);
  }

  /** Whether it has finished its start, which goes on after the first event is published. */
  private static boolean isIdle(Process process) throws InterruptedException {
    double before = seconds(process.toHandle());
    TimeUnit.SECONDS.sleep(1);
    return seconds(process.toHandle()) - before < 0.1;
  }

  /** Twinbox would take a suspended claim for a slow one, and pause for two seconds. */
  private boolean suspendBetweenClaims(Process process) throws Exception {
    signal(process, "STOP");
    boolean claiming =
        jdbc.queryForObject(
            "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE state = 'idle in transaction')",
            Boolean.class);
    if (claiming) {
      signal(process, "CONT");
    }
    return !claiming;
  }

  private static void signal(Process process, String name) throws Exception {
    new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid())).start().waitFor();
  }

  private boolean isPublished(Contender contender) {
    return jdbc.queryForObject(
        "SELECT NOT EXISTS (SELECT FROM %s)".formatted(contender.waiting()), Boolean.class);
  }

  /** In MiB, or 0 on systems other than Linux. */
  private static long peakMemory(Process process) throws IOException {
    Path status = Path.of("/proc/" + process.pid() + "/status");
    return Files.exists(status)
        ? Long.parseLong(Files.readString(status).replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1"))
            / 1024
        : 0;
  }

  private double postgresSeconds() {
    return jdbc.queryForList("SELECT pid FROM pg_stat_activity", Long.class).stream()
        .flatMap(pid -> ProcessHandle.of(pid).stream())
        .mapToDouble(DispatchBenchmark::seconds)
        .sum();
  }

  private static double seconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  @Override
  public void close() {
    pubSub.close();
    postgres.close();
  }
}
