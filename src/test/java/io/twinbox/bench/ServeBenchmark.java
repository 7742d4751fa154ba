package io.twinbox.bench;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.TwinboxApplication;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.bigquery.TestBigQuery;
import io.twinbox.serve.SampleProject;
import io.twinbox.serve.SampleServices;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Measures the command serve with three topics and four consumers, using the JVM options of a
 * container with 1 GiB. The argument is the number of messages per round.
 */
public final class ServeBenchmark {

  private static final int ROUNDS = 5;
  private static final int WARM_UP_ROUNDS = 3;
  private static final int IDLE_SECONDS = 60;
  private static final String SESSIONS =
      "pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()";

  private final SampleProject project = SampleProject.writeTo(Files.createTempDirectory("serve"));
  private final SampleServices together = new SampleServices(TwinboxTest.createDatabase());
  private final SampleServices separate = new SampleServices(TwinboxTest.createDatabase());
  private long mostConnections;

  private ServeBenchmark() throws IOException {}

  public static void main(String[] arguments) throws Exception {
    new ServeBenchmark().run(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 20_000);
    System.exit(0);
  }

  private TwinboxProcess serve() {
    return Pod.java(
            "serve", "target/classes", TwinboxApplication.class, "serve", project.root().toString())
        .with(together.variables)
        .start()
        .ready();
  }

  private void compare(int messages) {
    for (int round = 1 - WARM_UP_ROUNDS; round <= ROUNDS; round++) {
      double ofServe = drain(together, messages);
      double ofPod = drain(separate, messages);
      System.out.printf(
          "%s: serve %,.0f/s, pod %,.0f/s (%.2f)%n",
          round < 1 ? "Warm-up" : "Round " + round, ofServe, ofPod, ofServe / ofPod);
    }
  }

  private void run(int messages) throws Exception {
    TestBigQuery bigQuery = TestBigQuery.start("promises");
    InvoicesSample.addTo(bigQuery, 2_000);
    together.variables.put("BIGQUERY_EMULATOR_HOST", bigQuery.url());
    try (TwinboxProcess service = serve()) {
      awaitRows(together, "ledger_entry", 2_000);
      compareWithPod(messages);
      System.out.printf(
          "After one consumer's backlog: at most %d MiB%n", Pod.peakMemory(service.pid()));
      // Make the nightly reconcile due, so that it runs while the consumers are under load.
      together.jdbc.update("UPDATE twinbox_tick SET due_at = now() WHERE job = 'reconcile'");
      long results = together.count("reconcile_result");
      loadAllConsumers(messages);
      awaitRows(together, "reconcile_result", results + 1);
      System.out.printf(
          "After a backlog for all consumers, and reconcile: at most %d MiB%n",
          Pod.peakMemory(service.pid()));
      long applied = together.count("applied");
      together.jdbc.queryForList(
          "SELECT outbox_put('stock', repeat('x', 5000000)) FROM generate_series(1, 30)");
      awaitRows(together, "applied", applied + 30);
      System.out.printf("After messages of 5 MB: at most %d MiB%n", Pod.peakMemory(service.pid()));
      measureIdle(service);
      try (TwinboxProcess second = serve()) {
        loadAllConsumers(messages);
        System.out.printf(
            "Two instances: at most %d connections, and %d MiB for the second%n",
            mostConnections, Pod.peakMemory(second.pid()));
      }
    }
  }

  private void measureIdle(TwinboxProcess service) throws InterruptedException {
    // Wait until the connection pools have shrunk and JIT compilation has mostly finished.
    TimeUnit.SECONDS.sleep(2 * IDLE_SECONDS);
    String total =
        "SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = current_database()";
    double transactions = together.jdbc.queryForObject(total, Long.class);
    double processor = Pod.processorSeconds(service.pid());
    TimeUnit.SECONDS.sleep(IDLE_SECONDS);
    System.out.printf(
        "Idle: %d connections, %.1f transactions a second, %.3f of a processor, at most %d MiB%n",
        together.count(SESSIONS),
        (together.jdbc.queryForObject(total, Long.class) - transactions) / IDLE_SECONDS,
        (Pod.processorSeconds(service.pid()) - processor) / IDLE_SECONDS,
        Pod.peakMemory(service.pid()));
  }

  private void compareWithPod(int messages) {
    try (TwinboxProcess pod =
        Pod.twinbox("consume")
            .with(separate.variables)
            .with(
                "TWINBOX_ROUTES",
                "consume",
                "TWINBOX_TOPIC_DIR",
                project.path("invoices/ledger").toString())
            .start()) {
      pod.ready();
      compare(messages);
    }
  }

  /** Returns how many messages a second the ledger applies. */
  private double drain(SampleServices services, int messages) {
    List<PubsubMessage> backlog =
        InvoicesSample.rows(messages).stream()
            .map(row ->
                PubsubMessage.newBuilder()
                    .setData(ByteString.copyFromUtf8(row))
                    .putAttributes("outbox_id", UUID.randomUUID().toString())
                    .build())
            .toList();
    long entries = services.count("ledger_entry");
    long start = System.nanoTime();
    services.pubSub.addBacklog("projects/promises/topics/invoices", backlog);
    awaitRows(services, "ledger_entry", entries + messages);
    return messages * 1e9 / (System.nanoTime() - start);
  }

  private void loadAllConsumers(int messages) {
    int applied = (int) together.count("applied");
    together.order(applied + 1, applied + messages / 2);
    drain(together, messages);
    awaitRows(together, "applied", applied + 3L * (messages / 2));
  }

  private void awaitRows(SampleServices services, String table, long rows) {
    Patience.whileAProcessStarts()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          mostConnections = Math.max(mostConnections, together.count(SESSIONS));
          return services.count(table) >= rows;
        });
  }
}
