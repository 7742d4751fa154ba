package io.twinbox.bench;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Compares produce, with the sample's query, with the limit: one INSERT … SELECT of the same events
 * into the same tables. The argument is the number of rounds, or {@code memory} for large results.
 */
public final class ProduceBenchmark extends TwinboxTest {

  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final Duration FAR = Duration.ofMillis(400);
  private static final int ROWS = 200_000;

  /** Rows per second, and MiB. */
  private record Result(double rate, long memory) {}

  private record Round(double rate, double limit) {
    double ratio() {
      return rate / limit;
    }
  }

  private ProduceBenchmark() throws IOException {
    freshServices();
  }

  public static void main(String[] arguments) throws Exception {
    ProduceBenchmark benchmark = new ProduceBenchmark();
    String argument = arguments.length > 0 ? arguments[0] : "3";
    if (argument.equals("memory")) {
      benchmark.memory("200,000 rows", ROWS, ROWS);
      benchmark.memory("2,000,000 rows", 10 * ROWS, 10 * ROWS);
      benchmark.memory("1,000 rows of 1 MB", 1_000, 0);
      benchmark.memory("10,000 small rows, then 1,000 of 1 MB", 11_000, 10_000);
    } else {
      benchmark.compare(Duration.ZERO, Integer.parseInt(argument));
      benchmark.compare(FAR, Integer.parseInt(argument));
    }
    benchmark.stopEverything();
    System.exit(0);
  }

  private void compare(Duration perPage, int rounds) throws IOException {
    List<Round> results = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      results.add(new Round(produce(ROWS, ROWS, perPage).rate(), limit()));
    }
    results.sort(Comparator.comparing(Round::ratio));
    Round median = results.get(rounds / 2);
    System.out.printf(
        "%d ms a page: limit %,.0f/s, produce %,.0f/s, ratio %.2f (%.2f to %.2f), payloads of %d bytes, load %.1f%n",
        perPage.toMillis(),
        median.limit(),
        median.rate(),
        median.ratio(),
        results.get(0).ratio(),
        results.get(rounds - 1).ratio(),
        jdbc.queryForObject("SELECT avg(octet_length(payload)) FROM pubsub_outbox", Long.class),
        Pod.machineLoad());
  }

  private void memory(String name, int rows, int smallRows) throws IOException {
    Result result = produce(rows, smallRows, FAR);
    System.out.printf("%s: %,.0f/s, at most %d MiB%n", name, result.rate(), result.memory());
  }

  /** Runs the job once. The time counts from the request for the first page. */
  private Result produce(int rows, int smallRows, Duration perPage) throws IOException {
    emptyTables();
    AtomicLong memory = new AtomicLong();
    try (ManyInvoices bigQuery = new ManyInvoices(rows, smallRows, perPage);
        TwinboxProcess job =
            configure(Pod.twinbox("produce"), "produce")
                .with("TWINBOX_TOPIC_DIR", "topics/invoices")
                .with("BIGQUERY_EMULATOR_HOST", bigQuery.url())
                .start()) {
      eventually()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(200))
          .until(
              () -> {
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

  /** Inserts the events of the last run again, with one statement. */
  private double limit() {
    String columns = "id, topic_name, source, payload, attributes, ordering_key";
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
