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
 * Compares consume with many keys in its inbox and with none, with the sample's handler. They take
 * turns. Keys are random, like the ids of events from BigQuery, so that each needs another page of
 * the index. Arguments: keys, messages per turn, rounds.
 */
public final class InboxBenchmark extends TwinboxTest {

  private InboxBenchmark(int keys) throws IOException {
    freshServices();
    createTopicAndSubscription();
    jdbc.execute(Files.readString(Path.of("topics/invoices/business-tables.sql")));
    jdbc.execute("ALTER TABLE ledger_entry ADD posted_at timestamptz DEFAULT clock_timestamp()");
    // Keys in order are quicker to write. Random ones would leave the index 70 % full.
    jdbc.execute("ALTER INDEX transactional_inbox_pkey SET (fillfactor = 70)");
    jdbc.update(
        """
        INSERT INTO transactional_inbox (consumer, idempotency_key)
        SELECT 'ledger', lpad(to_hex(i * CAST(4294967295 AS bigint) / ?), 8, '0') || '-0000-8000-8000-000000000000'
        FROM generate_series(1, ?) AS i
        """,
        keys,
        keys);
    jdbc.execute("VACUUM ANALYZE transactional_inbox");
    start(
        "consume",
        "twinbox.topic-dir=topics/invoices",
        "management.metrics.use-global-registry=false");
  }

  public static void main(String[] arguments) throws Exception {
    int keys = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10_000_000;
    int messages = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5_000;
    int rounds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 8;
    InboxBenchmark empty = new InboxBenchmark(0);
    InboxBenchmark full = new InboxBenchmark(keys);
    List<String> payloads = InvoicesSample.rows(messages);
    for (int round = 1; round <= rounds; round++) {
      empty.jdbc.execute("TRUNCATE transactional_inbox");
      double without = empty.rate(payloads);
      double with = full.rate(payloads);
      System.out.printf(
          "Round %d: empty %,.0f/s, with %,d keys %,.0f/s (%.2f), machine's load %.1f%n",
          round, without, keys, with, with / without, Pod.machineLoad());
    }
    empty.stopEverything();
    full.stopEverything();
    System.exit(0);
  }

  /** Messages per second by the database's clock. */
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
