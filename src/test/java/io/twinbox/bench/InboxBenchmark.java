package io.twinbox.bench;

import com.google.common.collect.Lists;
import io.twinbox.local.InvoicesSample;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Measures the sample's consumer when its inbox index is larger than a {@link MemoryLimit}. Message
 * keys are random, like the ids of events from BigQuery, so each insert touches a different index
 * page. The argument is the cgroup's folder.
 */
public final class InboxBenchmark extends TwinboxTest {

  private static final int MESSAGES = 30_000;

  private InboxBenchmark() throws IOException {
    freshServices();
    createTopicAndSubscription();
    jdbc.execute(Files.readString(Path.of("topics/invoices/business-tables.sql")));
    jdbc.execute("ALTER TABLE ledger_entry ADD posted_at timestamptz DEFAULT clock_timestamp()");
  }

  public static void main(String[] arguments) throws Exception {
    InboxBenchmark benchmark = new InboxBenchmark();
    benchmark.run(Path.of(arguments[0]));
    benchmark.stopEverything();
    System.exit(0);
  }

  private void run(Path cgroup) throws Exception {
    MemoryLimit limit = new MemoryLimit(cgroup, jdbc, "transactional_inbox_pkey");
    jdbc.update(
        "INSERT INTO transactional_inbox (consumer, idempotency_key) SELECT 'ledger', key FROM (%s) AS keys"
            .formatted(MemoryLimit.EVEN_KEYS),
        2_000_000);
    start(
        "consume",
        "camel.main.jmx-enabled=true",
        "twinbox.topic-dir=topics/invoices",
        "management.metrics.use-global-registry=false");
    List<String> payloads = InvoicesSample.rows(MESSAGES);
    for (int warmUp = 0; warmUp < 3; warmUp++) {
      rate(payloads);
    }
    limit.compare(MESSAGES, () -> rate(payloads));
  }

  /** Publishes the payloads, and returns the messages applied per second of database time. */
  private double rate(List<String> payloads) {
    jdbc.execute("TRUNCATE ledger_entry, customer_balance");
    for (List<String> part : Lists.partition(payloads, 500)) {
      publish(
          part.stream()
              .map(text -> message(text, Map.of("outbox_id", UUID.randomUUID().toString()), ""))
              .toList());
    }
    eventually().pollInterval(Duration.ofMillis(200)).until(() -> backlog() == 0);
    if (count("ledger_entry") != payloads.size()) {
      throw new IllegalStateException("Not every message took effect exactly once");
    }
    return jdbc.queryForObject(
        "SELECT count(*) / extract(EPOCH FROM max(posted_at) - min(posted_at)) FROM ledger_entry",
        Double.class);
  }
}
