package io.twinbox.bench;

import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Measures how fast 1, 2 and 4 processes drain a backlog, and how soon a new process gets its
 * share. Added network latency keeps a machine with two cores from being the bottleneck. The
 * argument is {@code consume}, which needs {@code target/twinbox.jar}, or {@code dispatch}.
 */
public abstract class ScalingBenchmark extends TwinboxTest {

  private static final int PATIENCE_SECONDS = 20;

  final List<TwinboxProcess> pods = new ArrayList<>();
  final Distance database;
  private final Map<Integer, Double> rateOfOne = new HashMap<>();

  ScalingBenchmark(Duration roundTrip) throws IOException {
    freshServices();
    database = new Distance(URI.create(databaseUrl.substring("jdbc:".length())).getPort());
    database.roundTrip(roundTrip);
  }

  /** The benchmark runs once for each of these counts of distinct ordering keys. */
  abstract List<Integer> keys();

  abstract TwinboxProcess.Launch newPod() throws IOException;

  /** Adds enough events to keep the pods busy for the given seconds, and returns their number. */
  abstract int addBacklog(int keys, int seconds);

  abstract long handledBy(int pod);

  abstract void dropBacklog();

  public static void main(String[] arguments) throws Exception {
    ScalingBenchmark benchmark = arguments[0].equals("consume") ? new Consume() : new Dispatch();
    try {
      benchmark.run();
    } finally {
      benchmark.pods.forEach(TwinboxProcess::close);
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  private void run() throws IOException, InterruptedException {
    start();
    warmUp();
    keys().forEach(this::drain);
    for (int keys : keys()) {
      join(keys);
      if (pods.size() != 3) {
        warmUp();
        keys().forEach(this::drain);
      }
    }
  }

  private void start() throws IOException {
    String url = databaseUrl.replaceFirst(":\\d+/", ":" + database.port() + "/");
    pods.add(
        newPod()
            .with("SPRING_DATASOURCE_URL", url + "?ApplicationName=pod" + pods.size())
            // The pods do not migrate the schema, because in Kubernetes a Job does.
            .with("TWINBOX_MIGRATIONS", "wait")
            .start());
  }

  private void warmUp() {
    int newest = pods.size() - 1;
    long before = handledBy(newest);
    addBacklog(0, 10);
    eventually().until(() -> handledBy(newest) > before);
    dropBacklog();
  }

  private long handled() {
    long sum = 0;
    for (int pod = 0; pod < pods.size(); pod++) {
      sum += handledBy(pod);
    }
    return sum;
  }

  /** Waits until the pods are idle, because JIT compilation keeps new processes busy. */
  private void awaitCalm() {
    double[] seconds = {0};
    eventually()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          double before = seconds[0];
          seconds[0] = pods.stream().mapToDouble(pod -> Pod.processorSeconds(pod.pid())).sum();
          return seconds[0] - before < 0.2;
        });
  }

  private void drain(int keys) {
    awaitCalm();
    long before = handled();
    int events = addBacklog(keys, 10);
    long start = System.nanoTime();
    eventually().pollInterval(Duration.ofMillis(200)).until(() -> handled() >= before + events);
    double rate = events * 1e9 / (System.nanoTime() - start);
    rateOfOne.putIfAbsent(keys, rate);
    System.out.printf(
        "%d pods, %,d keys: %,.0f/s, %.2f times one pod, load %.1f%n",
        pods.size(), keys, rate, rate / rateOfOne.get(keys), Pod.machineLoad());
    dropBacklog();
  }

  /** Adds a pod, and measures how long it takes to reach 80 % of an equal share of the load. */
  private void join(int keys) throws IOException, InterruptedException {
    awaitCalm();
    // Add enough events that some are still waiting when the measurement ends. Allow for the new
    // pod's startup time, and for the 30 seconds of work that each pod fetches in advance.
    addBacklog(keys, PATIENCE_SECONDS + 70);
    int pod = pods.size();
    start();
    long start = System.nanoTime();
    pods.get(pod).ready();
    long ready = System.nanoTime();
    double share = 0;
    while (share < 0.8 && System.nanoTime() - ready < PATIENCE_SECONDS * 1e9) {
      long all = handled();
      long its = handledBy(pod);
      TimeUnit.SECONDS.sleep(2);
      share = (double) pods.size() * (handledBy(pod) - its) / Math.max(1, handled() - all);
      System.out.printf("  %.0f %% after %.0f s%n", 100 * share, (System.nanoTime() - start) / 1e9);
    }
    System.out.printf(
        "Pod %d, %,d keys: ready after %.0f s, %.0f %% of an equal part after %.0f s%n",
        pods.size(), keys, (ready - start) / 1e9, 100 * share, (System.nanoTime() - start) / 1e9);
    dropBacklog();
  }

  private static final class Consume extends ScalingBenchmark {

    /** The simulated network latency. It is high so that the CPU does not become the bottleneck. */
    private static final Duration ROUND_TRIP = Duration.ofMillis(40);

    private static final int PER_SECOND = 60;

    private final Distance toPubSub;
    private final Random random = new Random(1);

    Consume() throws IOException {
      super(ROUND_TRIP);
      createTopicAndSubscription(true);
      Image.build();
      FileSystemUtils.copyRecursively(Path.of("topics/invoices"), topicDir);
      jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
      jdbc.execute(
          "ALTER TABLE ledger_entry ADD pod text DEFAULT current_setting('application_name')");
      jdbc.execute("CREATE INDEX ON ledger_entry (pod)");
      toPubSub = new Distance(URI.create("//" + pubSub.endpoint()).getPort());
      toPubSub.roundTrip(ROUND_TRIP);
    }

    @Override
    List<Integer> keys() {
      return List.of(0, 100_000, 200);
    }

    @Override
    TwinboxProcess.Launch newPod() {
      return configure(Pod.ofImage("consume"), "consume")
          // Turn off the optimizing JIT, which in four pods would occupy both cores for minutes.
          .with("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
          .with("PUBSUB_EMULATOR_HOST", "127.0.0.1:" + toPubSub.port());
    }

    @Override
    int addBacklog(int keys, int seconds) {
      int events = PER_SECOND * seconds * Math.max(1, pods.size());
      pubSub.addBacklog(
          TOPIC_PATH,
          Stream.generate(() -> "C-" + random.nextInt(keys == 0 ? 5_000 : keys))
              .map(customer -> ConsumeBenchmark.invoice(customer, keys > 0))
              .limit(events)
              .toList());
      return events;
    }

    @Override
    long handledBy(int pod) {
      return count("ledger_entry WHERE pod = 'pod" + pod + "'");
    }

    @Override
    void dropBacklog() {
      database.roundTrip(Duration.ZERO);
      eventually().until(() -> backlog() == 0);
      database.roundTrip(ROUND_TRIP);
    }
  }

  private static final class Dispatch extends ScalingBenchmark {

    /** The simulated latency of Pub/Sub. It is high so that the CPU is not the bottleneck. */
    private static final Duration PUBLISH = Duration.ofMillis(800);

    private static final int EVENTS = 200_000;

    private final List<Recorder> recorders = new ArrayList<>();

    Dispatch() throws IOException {
      super(Duration.ofMillis(20));
      for (int keys : keys()) {
        jdbc.update(
            """
            INSERT INTO pubsub_outbox (topic_name, source, payload, ordering_key)
            SELECT 'orders', CAST(keys AS text), convert_to(repeat(md5(CAST(i AS text)), 12), 'UTF8'), 'key ' || i % nullif(keys, 0)
            FROM generate_series(1, ?) AS i, CAST(? AS int) AS keys
            """,
            EVENTS, keys);
      }
      jdbc.execute("TRUNCATE pubsub_outbox_queue");
      jdbc.execute("VACUUM ANALYZE pubsub_outbox");
    }

    @Override
    List<Integer> keys() {
      return List.of(0, 5_000, 200);
    }

    @Override
    TwinboxProcess.Launch newPod() throws IOException {
      Recorder recorder = new Recorder(PUBLISH);
      recorders.add(recorder);
      return configure(Pod.twinbox("dispatch"), "dispatch")
          .with("PUBSUB_EMULATOR_HOST", recorder.endpoint());
    }

    @Override
    int addBacklog(int keys, int seconds) {
      return jdbc.update(
          """
          INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
          SELECT seq, topic_name, ordering_key FROM pubsub_outbox WHERE source = ? ORDER BY seq LIMIT ?
          """,
          String.valueOf(keys),
          (keys == 0 ? 4_000 : 2_000) * seconds * Math.max(1, pods.size()));
    }

    @Override
    long handledBy(int pod) {
      return recorders.get(pod).messages();
    }

    @Override
    void dropBacklog() {
      jdbc.execute("TRUNCATE pubsub_outbox_queue, pubsub_outbox_done");
    }
  }
}
