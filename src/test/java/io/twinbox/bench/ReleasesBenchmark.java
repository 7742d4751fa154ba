package io.twinbox.bench;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

/**
 * Compares builds of Twinbox, which take turns. Each has its own jar, database and sample topic.
 * Arguments: produce, dispatch, consume or crash; the number of rounds; and the folders of the
 * built clones. The last one is compared with each of the others. The system properties `messages`
 * and `customers` change the load of consume, and `latency` delays the database by as many
 * milliseconds.
 */
public final class ReleasesBenchmark extends TwinboxTest {

  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final int EVENTS = 100_000;
  private static final int MESSAGES = Integer.getInteger("messages", 20_000);
  private static final int CUSTOMERS = Integer.getInteger("customers", 5_000);

  private static final int LATENCY = Integer.getInteger("latency", 0);

  private final Path clone;
  private final Recorder recorder = new Recorder();
  private final List<TwinboxProcess> processes = new ArrayList<>();

  private ReleasesBenchmark(Path clone) throws IOException {
    this.clone = clone;
    freshServices();
    databaseUrl = createEmptyDatabase();
    jdbc = new JdbcTemplate(dataSource(databaseUrl));
    if (LATENCY > 0) {
      int port = URI.create(databaseUrl.substring("jdbc:".length())).getPort();
      Distance database = new Distance(port);
      database.roundTrip(Duration.ofMillis(LATENCY));
      databaseUrl = databaseUrl.replace(":" + port, ":" + database.port());
    }
    createTopicAndSubscription(true);
    FileSystemUtils.copyRecursively(clone.resolve("topics/invoices"), topicDir);
    // It creates the tables of its version.
    launch("dispatch").start().ready().close();
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
  }

  public static void main(String[] arguments) throws IOException {
    List<ReleasesBenchmark> builds = new ArrayList<>();
    try {
      for (int i = 2; i < arguments.length; i++) {
        builds.add(new ReleasesBenchmark(Path.of(arguments[i])));
      }
      compare(builds, arguments[0], Integer.parseInt(arguments[1]));
    } finally {
      builds.forEach(ReleasesBenchmark::killProcesses);
    }
    System.exit(0);
  }

  private static void compare(List<ReleasesBenchmark> builds, String work, int rounds)
      throws IOException {
    double[][] rates = new double[rounds][builds.size()];
    int warmUp = work.equals("consume") ? 4 : work.equals("dispatch") ? 1 : 0;
    for (int round = -warmUp; round < rounds; round++) {
      double[] row = rates[Math.max(0, round)];
      for (int turn = 0; turn < row.length; turn++) {
        int build = Math.floorMod(round + turn, row.length);
        row[build] = Math.rint(builds.get(build).measure(work));
      }
      System.out.println((round < 0 ? "Warm-up: " : "Per second: ") + Arrays.toString(row));
    }
    for (int i = 0; i < builds.size() - 1; i++) {
      int other = i;
      double[] ratios =
          Arrays.stream(rates)
              .mapToDouble(row -> row[row.length - 1] / row[other])
              .sorted()
              .toArray();
      System.out.printf(
          "%s, relative to %s: %.2f (%.2f to %.2f)%n",
          work, builds.get(i).clone, ratios[rounds / 2], ratios[0], ratios[rounds - 1]);
    }
  }

  private double measure(String work) throws IOException {
    jdbc.execute("TRUNCATE pubsub_outbox_done, ledger_entry, customer_balance");
    jdbc.execute("CHECKPOINT");
    return switch (work) {
      case "produce" -> produce();
      case "dispatch" -> dispatch();
      case "consume" -> consume();
      case "crash" -> crash();
      default -> throw new IllegalArgumentException("Name produce, dispatch, consume or crash");
    };
  }

  private double produce() throws IOException {
    jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue, produce_watermark, produce_run");
    try (ManyInvoices bigQuery = new ManyInvoices(EVENTS, EVENTS, Duration.ZERO);
        TwinboxProcess job =
            launch("produce").with("BIGQUERY_EMULATOR_HOST", bigQuery.url()).start()) {
      if (job.exitCode(PATIENCE) != 0 || count("pubsub_outbox_queue") != EVENTS) {
        throw new IllegalStateException("Not all rows were queued:\n" + job.output());
      }
      Instant end =
          jdbc.queryForObject("SELECT finished_at FROM produce_run", Timestamp.class).toInstant();
      return EVENTS * 1e3 / Duration.between(bigQuery.firstRequest(), end).toMillis();
    }
  }

  private double dispatch() {
    if (processes.isEmpty()) {
      emit(EVENTS, 0);
      jdbc.execute("VACUUM ANALYZE");
      jdbc.execute("TRUNCATE pubsub_outbox_queue");
      processes.add(
          launch("dispatch").with("PUBSUB_EMULATOR_HOST", recorder.endpoint()).start().ready());
    }
    recorder.reset();
    jdbc.execute("TRUNCATE pubsub_outbox_queue");
    jdbc.execute(
        "INSERT INTO pubsub_outbox_queue (seq, topic_name) SELECT seq, topic_name FROM pubsub_outbox; ANALYZE pubsub_outbox_queue");
    return EVENTS
        / secondsUntil(() -> recorder.events() == EVENTS && count("pubsub_outbox_queue") == 0);
  }

  private double consume() {
    if (processes.isEmpty()) {
      processes.add(launch("consume").start().ready());
    }
    pubSub.addBacklog(
        TOPIC_PATH,
        IntStream.range(0, MESSAGES)
            .mapToObj(i -> ConsumeBenchmark.invoice("C-" + i % CUSTOMERS, false))
            .toList());
    return MESSAGES / secondsUntil(this::isDrained);
  }

  /** Kills six processes and PostgreSQL during a backlog, and starts them again. */
  private double crash() {
    emit(MESSAGES, 200);
    startSixProcesses();
    secondsUntil(() -> count("ledger_entry") >= 500);
    killProcesses();
    // If one of its processes is killed, PostgreSQL ends the others and recovers from its log.
    long writer =
        jdbc.queryForObject(
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'", Long.class);
    ProcessHandle.of(writer).orElseThrow().destroyForcibly();
    startSixProcesses();
    double start =
        secondsUntil(() -> processes.stream().allMatch(process -> process.ready().isAlive()));
    double seconds = start + secondsUntil(this::isDrained);
    System.out.printf(
        "%s: ready after %.0f s, drained after %.0f s, with %.0f s of processor time%n",
        clone,
        start,
        seconds,
        processes.stream().mapToDouble(process -> Pod.processorSeconds(process.pid())).sum());
    killProcesses();
    return MESSAGES / seconds;
  }

  private void startSixProcesses() {
    for (int i = 0; i < 6; i++) {
      processes.add(launch(i < 3 ? "dispatch" : "consume").start());
    }
  }

  private void killProcesses() {
    processes.forEach(TwinboxProcess::kill9);
    processes.clear();
  }

  private TwinboxProcess.Launch launch(String routes) {
    return configure(Pod.ofJar(routes, clone.resolve("target/twinbox.jar").toString()), routes)
        .with(
            "SERVER_ADDRESS",
            "127.0.0.1",
            "BIGQUERY_EMULATOR_HOST",
            "http://" + recorder.endpoint());
  }

  private void emit(int events, int orderingKeys) {
    jdbc.update(
        """
        INSERT INTO pubsub_outbox (topic_name, payload, attributes, ordering_key)
        SELECT 'orders', convert_to(CAST(invoice AS text), 'UTF8'), '{"event_type": "issued", "schema_version": "1"}', 'C-' || i % nullif(?, 0)
        FROM generate_series(1, ?) AS i,
             json_build_object('event_id', 'E-' || i, 'invoice_id', 'INV-' || i, 'customer_id', 'C-' || i % 200, 'event_type', 'issued',
                               'total', '119.50', 'currency', 'EUR', 'updated_at', '2026-01-01T12:00:00Z') AS invoice
        """,
        orderingKeys, events);
  }

  private boolean isDrained() {
    return backlog() == 0 && count("ledger_entry") == MESSAGES;
  }

  private static double secondsUntil(Callable<Boolean> condition) {
    long start = System.nanoTime();
    eventually().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
    return (System.nanoTime() - start) / 1e9;
  }
}
