package io.twinbox.bench;

import io.twinbox.local.InvoicesSample;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;

/**
 * Measures the disk space of events, including indexes. It bulk-inserts the rows that dispatch and
 * consume would write. The argument is the number of events.
 */
public final class DiskBenchmark extends TwinboxTest {

  private DiskBenchmark() throws IOException {
    freshServices();
  }

  public static void main(String[] arguments) throws Exception {
    int events = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000_000;
    DiskBenchmark benchmark = new DiskBenchmark();
    benchmark.run(events);
    benchmark.stopEverything();
    System.exit(0);
  }

  private void run(int events) {
    // Use random ids, like those of events from BigQuery, because they make an index larger.
    jdbc.update(
        """
        INSERT INTO pubsub_outbox_done (id, topic_name, source, payload_hash, message_id)
        SELECT id, 'invoices', 'billing-invoices', uuid_send(id), 10000000000000000 + i
        FROM (SELECT i, CAST(md5(CAST(i AS text)) AS uuid) AS id FROM generate_series(1, ?) AS i) AS event
        """,
        events);
    jdbc.execute(
        "INSERT INTO transactional_inbox (consumer, idempotency_key) SELECT 'ledger', id FROM pubsub_outbox_done");
    String payload = InvoicesSample.rows(1).get(0);
    // Fill the outbox with only a tenth of the events. Its rows all have the same size, so that is
    // enough to measure the space per event.
    jdbc.update(
        """
        INSERT INTO pubsub_outbox (id, topic_name, source, event_key, payload, attributes)
        SELECT id, topic_name, source, 'INV-' || left(CAST(id AS text), 9) || '/issued', convert_to(?, 'UTF8'),
               '{"event_type": "issued", "schema_version": "1"}'
        FROM pubsub_outbox_done
        LIMIT ?
        """,
        payload,
        events / 10);
    System.out.printf("MB per million events of %d characters%n", payload.length());
    for (String table :
        new String[] {"pubsub_outbox_done", "transactional_inbox", "pubsub_outbox"}) {
      System.out.printf(
          "%-20s %,5d, of which indexes %,d%n",
          table,
          bytesPerRow("pg_total_relation_size", table),
          bytesPerRow("pg_indexes_size", table));
    }
  }

  private long bytesPerRow(String function, String table) {
    return jdbc.queryForObject("SELECT " + function + "(CAST(? AS regclass))", Long.class, table)
        / count(table);
  }
}
