package io.twinbox.bench;

import com.google.pubsub.v1.PubsubMessage;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Measures how fast the sample's consumer catches up on stored messages, with default settings. */
public final class CatchUpBenchmark extends TwinboxTest {

  private static final int MESSAGES = 3_000;
  private static final int ROUNDS = 7;

  private CatchUpBenchmark() throws IOException {
    freshServices();
    createTopicAndSubscription(true);
    FileSystemUtils.copyRecursively(Path.of("topics/invoices"), topicDir);
    jdbc.execute(Files.readString(topicDir.resolve("business-tables.sql")));
    jdbc.execute("ALTER TABLE ledger_entry ADD at timestamptz DEFAULT clock_timestamp()");
    start("consume", "spring.jmx.enabled=true");
  }

  public static void main(String[] arguments) throws Exception {
    CatchUpBenchmark consumer = new CatchUpBenchmark();
    for (int round = 0; round < 3; round++) {
      consumer.fresh(500, 15_000);
      consumer.stored(50);
      consumer.stored(1);
    }
    compare("One ordering key", () -> consumer.fresh(1, MESSAGES), () -> consumer.stored(1));
    compare("50 ordering keys", () -> consumer.fresh(50, MESSAGES), () -> consumer.stored(50));
    consumer.atHalfItsCapacity();
    compare("Other keys after a burst", consumer::besideNone, consumer::besideABurst);
    consumer.stopEverything();
    System.exit(0);
  }

  private static void compare(String name, DoubleSupplier usual, DoubleSupplier withStored) {
    List<double[]> rounds =
        Stream.generate(() -> new double[] {usual.getAsDouble(), withStored.getAsDouble()})
            .limit(ROUNDS)
            .sorted((one, other) -> Double.compare(one[1] / one[0], other[1] / other[0]))
            .toList();
    double[] median = rounds.get(ROUNDS / 2);
    System.out.printf(
        "%s: %,.0f/s without stored messages, %,.0f/s with them, ratio %.2f (%.2f to %.2f), load %.1f%n",
        name,
        median[0],
        median[1],
        median[1] / median[0],
        rounds.get(0)[1] / rounds.get(0)[0],
        rounds.get(ROUNDS - 1)[1] / rounds.get(ROUNDS - 1)[0],
        Pod.machineLoad());
  }

  private double fresh(int keys, int messages) {
    jdbc.execute("TRUNCATE ledger_entry, customer_balance");
    send(keys, messages);
    return rate(messages);
  }

  private double stored(int keys) {
    jdbc.execute("TRUNCATE ledger_entry, customer_balance");
    deadLetters(keys);
    send(keys, MESSAGES);
    awaitBacklog();
    jdbc.execute(
        "SELECT inbox_discard(array_agg(id), 'benchmark') FROM inbox_message WHERE state = 'dead'");
    return rate(MESSAGES);
  }

  /**
   * Measures throughput while the table of stored messages is empty. The table is analysed first,
   * so that PostgreSQL plans its queries for an empty table.
   */
  private double besideNone() {
    jdbc.execute("DELETE FROM transactional_inbox_dead_letter");
    jdbc.execute("VACUUM (FULL, ANALYZE) transactional_inbox_dead_letter");
    return fresh(500, MESSAGES);
  }

  private double besideABurst() {
    deadLetters(1);
    send(1, 5_000);
    awaitBacklog();
    jdbc.execute("TRUNCATE ledger_entry, customer_balance");
    pubSub.addBacklog(
        TOPIC_PATH, IntStream.range(0, MESSAGES).mapToObj(i -> invoice(1 + i % 500)).toList());
    return rate(MESSAGES);
  }

  /** Measures how fast an ordering key under load catches up after being blocked for 5 seconds. */
  private void atHalfItsCapacity() {
    double perSecond = fresh(1, MESSAGES) / 2;
    jdbc.execute("TRUNCATE ledger_entry, customer_balance");
    deadLetters(1);
    long start = System.nanoTime();
    int[] sent = {0};
    int[] polls = {0};
    long[] mostBehind = {0};
    eventually()
        .pollInterval(Duration.ofMillis(50))
        .until(
            () -> {
              double seconds = (System.nanoTime() - start) / 1e9;
              int more = (int) (seconds * perSecond) - sent[0];
              send(1, more);
              sent[0] += more;
              if (seconds > 5 && mostBehind[0] == 0) {
                mostBehind[0] = sent[0];
                jdbc.execute(
                    "SELECT inbox_discard(array_agg(id), 'benchmark') FROM inbox_message WHERE state = 'dead'");
              }
              // Count only on every tenth poll, because counting slows the consumer down.
              return ++polls[0] % 10 == 0
                  && count("transactional_inbox_dead_letter WHERE discarded_at IS NULL") == 0;
            });
    System.out.printf(
        "One ordering key with %,.0f events/s: %,d behind, caught up after %.1f s%n",
        perSecond, mostBehind[0], (System.nanoTime() - start) / 1e9 - 5);
    awaitBacklog();
  }

  private void deadLetters(int keys) {
    jdbc.update(
        """
        INSERT INTO transactional_inbox_dead_letter (consumer, message_id, payload, attributes, reason, attempts, ordering_key)
        SELECT 'ledger', gen_random_uuid(), '', '{}', '', 1, 'C-' || i FROM generate_series(0, ? - 1) AS i
        """,
        keys);
  }

  private void send(int keys, int messages) {
    if (messages > 0) {
      pubSub.addBacklog(
          TOPIC_PATH, IntStream.range(0, messages).mapToObj(i -> invoice(i % keys)).toList());
    }
  }

  private static PubsubMessage invoice(int customer) {
    return ConsumeBenchmark.invoice("C-" + customer, true);
  }

  private void awaitBacklog() {
    eventually().pollInterval(Duration.ofMillis(100)).until(() -> backlog() == 0);
  }

  private double rate(int messages) {
    awaitBacklog();
    eventually()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> count("ledger_entry") >= messages);
    return jdbc.queryForObject(
        "SELECT count(*) / extract(epoch FROM max(at) - min(at)) FROM ledger_entry", Double.class);
  }
}
