package io.twinbox.bench;

import io.twinbox.TwinboxApplication;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.util.FileSystemUtils;

/**
 * Compares the throughput of produce with that of a single INSERT … SELECT of the same events,
 * which is its upper bound. An argument selects another measurement. With {@code memory}, it
 * measures the memory used for large query results. With {@code preview}, it compares the commands
 * preview and produce.
 */
public final class ProduceBenchmark extends TwinboxTest {

  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final Duration FAR = Duration.ofMillis(400);
  private static final int ROWS = 200_000;

  /** A run's throughput in rows per second, and its peak memory in MiB. */
  private record Result(double rate, long memory) {}

  private ProduceBenchmark() throws IOException {
    freshServices();
    FileSystemUtils.copyRecursively(Path.of("topics/invoices"), topicDir);
  }

  public static void main(String[] arguments) throws Exception {
    ProduceBenchmark benchmark = new ProduceBenchmark();
    if (List.of(arguments).contains("memory")) {
      benchmark.memory("2,000,000 rows", 10 * ROWS, 10 * ROWS);
      benchmark.memory("500 rows of 1 MB", 500, 0);
      benchmark.memory("10,000 small rows, then 500 of 1 MB", 10_500, 10_000);
    } else if (List.of(arguments).contains("preview")) {
      benchmark.comparePreview(5 * ROWS);
    } else {
      benchmark.compare("Without ordering keys");
      String query = Files.readString(benchmark.topicDir.resolve("query.sql"));
      benchmark.topicFile(
          "query.sql",
          query.replace("SELECT", "SELECT invoice.invoice_id AS ordering_key,")
              + "ORDER BY invoice.updated_at, event_key");
      benchmark.compare("With ordering keys");
    }
    benchmark.stopEverything();
    System.exit(0);
  }

  private void compare(String name) throws IOException {
    for (int round = 0; round < 3; round++) {
      double near = produce(ROWS, ROWS, Duration.ZERO).rate();
      Result far = produce(ROWS, ROWS, FAR);
      double limit = limit();
      System.out.printf(
          "%s: one INSERT %,.0f/s, instant pages %,.0f/s (%.2f of the INSERT), 400 ms a page %,.0f/s (%.2f of instant pages) in at most %d MiB, load %.1f%n",
          name,
          limit,
          near,
          near / limit,
          far.rate(),
          far.rate() / near,
          far.memory(),
          Pod.machineLoad());
    }
  }

  private void memory(String name, int rows, int smallRows) throws IOException {
    Result result = produce(rows, smallRows, FAR);
    System.out.printf("%s: %,.0f/s, at most %d MiB%n", name, result.rate(), result.memory());
  }

  private void comparePreview(int rows) throws IOException {
    for (String options :
        List.of(
            "",
            " --sum=total --by=customer_id",
            " --sum=total --by=customer_id --csv=" + topicDir.resolve("new.csv"))) {
      long start = System.nanoTime();
      produce(rows, rows, Duration.ZERO);
      double run = (System.nanoTime() - start) / 1e9;
      emptyTables();
      start = System.nanoTime();
      try (ManyInvoices bigQuery = new ManyInvoices(rows, rows, Duration.ZERO);
          TwinboxProcess preview =
              configure(
                      Pod.java(
                          "preview",
                          "target/classes",
                          TwinboxApplication.class,
                          ("preview" + options).split(" ")),
                      "produce")
                  .with("BIGQUERY_EMULATOR_HOST", bigQuery.url())
                  .start()) {
        int exitCode = preview.exitCode(PATIENCE);
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf(
            "%s%npreview%s: exit code %d, %.0f s, the run %.0f s, ratio %.2f%n",
            preview.output(), options, exitCode, seconds, run, seconds / run);
      }
    }
  }

  /** Runs produce once, and measures it from its request for the first page of results. */
  private Result produce(int rows, int smallRows, Duration perPage) throws IOException {
    emptyTables();
    AtomicLong memory = new AtomicLong();
    try (ManyInvoices bigQuery = new ManyInvoices(rows, smallRows, perPage);
        TwinboxProcess job =
            configure(Pod.twinbox("produce"), "produce")
                .with("BIGQUERY_EMULATOR_HOST", bigQuery.url())
                .start()) {
      eventually()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> {
            memory.accumulateAndGet(Pod.peakMemory(job.pid()), Math::max);
            return ProcessHandle.of(job.pid()).isEmpty();
          });
      if (job.exitCode(PATIENCE) != 0 || count("pubsub_outbox_queue") != rows) {
        throw new IllegalStateException("Not all rows were queued:\n" + job.output());
      }
      Instant end =
          jdbc.queryForObject("SELECT finished_at FROM produce_run", Timestamp.class).toInstant();
      return new Result(rate(rows, bigQuery.firstRequest(), end), memory.get());
    }
  }

  /** Measures a plain INSERT of the same events, in rows per second, as a baseline. */
  private double limit() {
    String columns = "id, topic_name, source, event_key, payload, attributes, ordering_key";
    jdbc.execute("DROP TABLE IF EXISTS same");
    jdbc.execute("CREATE TABLE same AS SELECT " + columns + " FROM pubsub_outbox ORDER BY seq");
    jdbc.execute("VACUUM ANALYZE same");
    emptyTables();
    Instant start = Instant.now();
    int rows = jdbc.update("INSERT INTO pubsub_outbox (" + columns + ") SELECT * FROM same");
    return rate(rows, start, Instant.now());
  }

  private void emptyTables() {
    jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue, produce_watermark, produce_run");
    jdbc.execute("CHECKPOINT");
  }

  private static double rate(int rows, Instant start, Instant end) {
    return rows * 1e3 / Duration.between(start, end).toMillis();
  }
}
