package io.twinbox.bench;

import io.twinbox.bench.PlainJdbc.Style;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Compares how fast dispatch publishes a backlog with dispatchers that are written by hand. Each is
 * a process with the same JVM options. They take turns, and are suspended in between. Arguments:
 * events, rounds, bytes of a payload. A fourth one compares Twinbox with and without so many
 * scheduled events instead.
 */
public final class DispatchBenchmark extends TwinboxTest {

  /**
   * @param style of {@link PlainJdbc}, or null for Twinbox
   */
  private record Contender(
      String name, TwinboxProcess process, Style style, boolean ordered, List<Result> results) {}

  /** Events per second, and processor seconds per 100,000 events. */
  private record Result(double rate, double dispatcher, double postgres, double pubSub) {}

  private final Recorder recorder = new Recorder();
  private final List<Contender> contenders = new ArrayList<>();
  private final int bytes;

  private DispatchBenchmark(int bytes) throws IOException {
    this.bytes = bytes;
    freshServices();
    jdbc.execute(PlainJdbc.TABLE);
    // PostgreSQL compresses it about as well as other JSON.
    jdbc.update(
        """
        CREATE TABLE sample AS
        SELECT convert_to(left(string_agg(format('{"sku": "%s", "description": "Part %s", "quantity": %s, "unit_price": %s}',
                                                 left(md5(CAST(i AS text)), 12), i, i % 40, i * 7919 % 900000 / 100), ', '), ?), 'UTF8') AS payload
        FROM generate_series(1, 1 + ? / 50) AS i
        """,
        bytes, bytes);
  }

  public static void main(String[] arguments) throws Exception {
    int events = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 100_000;
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 3;
    int bytes = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 1_024;
    DispatchBenchmark benchmark = new DispatchBenchmark(bytes);
    try {
      if (arguments.length > 3) {
        benchmark.compareWithScheduled(events, rounds, Integer.parseInt(arguments[3]));
      } else {
        benchmark.compare(events, rounds);
      }
    } finally {
      benchmark.contenders.forEach(contender -> contender.process().close());
      benchmark.recorder.close();
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  private void compare(int events, int rounds) {
    fillOutboxes(events);
    TwinboxProcess.Launch dispatch =
        configure(Pod.twinbox("dispatch"), "dispatch")
            .with("PUBSUB_EMULATOR_HOST", recorder.endpoint());
    Contender twinbox = add("Twinbox", dispatch, null);
    Contender leases = byHand("By hand, with leases", Style.LEASES, 500);
    Contender locks = byHand("By hand, with locks", Style.LOCKS, 2_000);
    contenders.add(
        new Contender("Twinbox, 5,000 keys", twinbox.process(), null, true, new ArrayList<>()));
    for (int round = 0; round <= rounds; round++) {
      System.out.print(round == 0 ? "Warm-up:" : "Round " + round + ":");
      for (Contender contender : contenders) {
        Result result = measure(contender, events);
        if (round > 0) {
          contender.results().add(result);
        }
        System.out.printf(" %,9.0f/s", result.rate());
      }
      System.out.println();
    }
    System.out.printf(
        "%,d events of %,d bytes, medians of %d rounds, machine's load %.1f%n",
        events, bytes, rounds, Pod.machineLoad());
    System.out.printf(
        "%-24s %9s %10s %9s %9s   CPU seconds per 100,000 events%n",
        "", "events/s", "to leases", "to locks", "peak MiB");
    for (Contender contender : contenders) {
      System.out.printf(
          "%-24s %,9.0f %10.2f %9.2f %9d   %.1f, PostgreSQL %.1f, Pub/Sub %.1f%n",
          contender.name(),
          median(contender, Result::rate),
          ratio(contender, leases),
          ratio(contender, locks),
          Pod.peakMemory(contender.process().pid()),
          median(contender, Result::dispatcher),
          median(contender, Result::postgres),
          median(contender, Result::pubSub));
    }
  }

  private void compareWithScheduled(int events, int rounds, int scheduled) {
    fillOutboxes(events);
    jdbc.execute("CREATE TABLE aside (LIKE pubsub_outbox_scheduled INCLUDING ALL)");
    jdbc.queryForList(
        "SELECT count(outbox_schedule('orders', '{}', event_key => n::text, due_at => now() + interval '1 day')) FROM generate_series(1, ?) AS n",
        scheduled);
    jdbc.execute("VACUUM ANALYZE pubsub_outbox_scheduled");
    Contender twinbox =
        add(
            "Twinbox",
            configure(Pod.twinbox("dispatch"), "dispatch")
                .with("PUBSUB_EMULATOR_HOST", recorder.endpoint()),
            null);
    measure(twinbox, events);
    double[] ratios = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      double first = measure(twinbox, events).rate();
      jdbc.execute(
          "ALTER TABLE aside RENAME TO other; ALTER TABLE pubsub_outbox_scheduled RENAME TO aside; ALTER TABLE other RENAME TO pubsub_outbox_scheduled");
      double second = measure(twinbox, events).rate();
      ratios[round] = round % 2 == 0 ? first / second : second / first;
      System.out.printf("%,.0f/s and %,.0f/s, ratio %.2f%n", first, second, ratios[round]);
    }
    System.out.printf(
        "Median rate with %,d scheduled events, to that without: %.2f%n",
        scheduled, median(ratios));
  }

  private Contender byHand(String name, Style style, int claimSize) {
    // Larger claims would not fit into the heap.
    int fitting = Math.max(1, Math.min(claimSize, 25_000_000 / bytes));
    String[] arguments = {databaseUrl, recorder.endpoint(), style.name(), String.valueOf(fitting)};
    return add(name, Pod.java("by-hand", "target/test-classes", PlainJdbc.class, arguments), style);
  }

  /** Starts a dispatcher, and suspends it when it has published an event and come to rest. */
  private Contender add(String name, TwinboxProcess.Launch launch, Style style) {
    queue(style, false, 1);
    Contender contender = new Contender(name, launch.start(), style, false, new ArrayList<>());
    contenders.add(contender);
    awaitPublished(contender, 1);
    double[] seconds = {0};
    eventually()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          double before = seconds[0];
          seconds[0] = Pod.processorSeconds(contender.process().pid());
          return seconds[0] - before < 0.1;
        });
    suspend(contender);
    return contender;
  }

  private Result measure(Contender contender, int events) {
    queue(contender.style(), contender.ordered(), events);
    double[] before = processorSeconds(contender);
    long start = System.nanoTime();
    contender.process().signal("CONT");
    awaitPublished(contender, events);
    double seconds = (System.nanoTime() - start) / 1e9;
    double[] used = processorSeconds(contender);
    Arrays.setAll(used, i -> (used[i] - before[i]) * 100_000 / events);
    suspend(contender);
    if (recorder.events() != events || recorder.messages() != events) {
      throw new IllegalStateException(
          "%s published %d of %d events, with %d messages"
              .formatted(contender.name(), recorder.events(), events, recorder.messages()));
    }
    return new Result(events / seconds, used[0], used[1], used[2]);
  }

  private void fillOutboxes(int events) {
    jdbc.update(
        """
        INSERT INTO pubsub_outbox (topic_name, payload, attributes, ordering_key)
        SELECT 'orders', payload, '{"type": "issued"}', CASE WHEN i > ? THEN 'key ' || i % 5000 END
        FROM sample, generate_series(1, ?) AS i
        """,
        events, 2 * events);
    jdbc.update(
        """
        INSERT INTO plain_outbox (payload, attributes, published_at)
        SELECT payload, '{"type": "issued"}', now()
        FROM sample, generate_series(1, ?)
        """,
        events);
  }

  /** Makes events due again, which is quicker than writing their payloads for each turn. */
  private void queue(Style style, boolean ordered, int events) {
    jdbc.execute("TRUNCATE pubsub_outbox_queue, pubsub_outbox_done");
    if (style == null) {
      jdbc.update(
          """
          INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
          SELECT seq, topic_name, ordering_key FROM pubsub_outbox WHERE (ordering_key IS NOT NULL) = ? ORDER BY seq LIMIT ?
          """,
          ordered,
          events);
    } else {
      jdbc.update(
          """
          UPDATE plain_outbox SET published_at = NULL, due_at = now()
          WHERE id IN (SELECT id FROM plain_outbox LIMIT ?)
          """,
          events);
    }
    jdbc.execute("VACUUM ANALYZE pubsub_outbox, pubsub_outbox_queue, plain_outbox");
    jdbc.execute("CHECKPOINT");
    recorder.reset();
  }

  private void awaitPublished(Contender contender, int events) {
    String waiting =
        contender.style() == null
            ? "pubsub_outbox_queue"
            : "plain_outbox WHERE published_at IS NULL";
    eventually()
        .pollInterval(Duration.ofMillis(10))
        .failFast(
            "It has exited. See target/processes",
            () -> ProcessHandle.of(contender.process().pid()).isEmpty())
        .until(() ->
            recorder.messages() >= events
                && count("(SELECT FROM " + waiting + " LIMIT 1) AS waiting") == 0);
  }

  /** Between two transactions: a suspended one would keep its locks. */
  private void suspend(Contender contender) {
    eventually()
        .until(() -> {
          contender.process().signal("CONT");
          contender.process().signal("STOP");
          return count("pg_stat_activity WHERE state <> 'idle' AND backend_type = 'client backend'")
              == 1;
        });
  }

  private double[] processorSeconds(Contender contender) {
    return new double[] {
      Pod.processorSeconds(contender.process().pid()),
      jdbc.queryForList("SELECT pid FROM pg_stat_activity", Long.class).stream()
          .mapToDouble(Pod::processorSeconds)
          .sum(),
      Pod.processorSeconds(ProcessHandle.current().pid())
    };
  }

  /** Compares within each round, because the machine's speed varies. */
  private static double ratio(Contender contender, Contender other) {
    return median(
        IntStream.range(0, other.results().size())
            .mapToDouble(i -> contender.results().get(i).rate() / other.results().get(i).rate())
            .toArray());
  }

  private static double median(Contender contender, ToDoubleFunction<Result> figure) {
    return median(contender.results().stream().mapToDouble(figure).toArray());
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
  }
}
