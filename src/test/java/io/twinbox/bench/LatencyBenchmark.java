package io.twinbox.bench;

import io.twinbox.local.InvoicesSample;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Measures the time from the commit that emits an event to the commit that applies it, at 100
 * events per second. The first round is a warm-up. The arguments are the events per round, the
 * number of rounds, and optionally the twinbox.jar of another version to compare with.
 */
public final class LatencyBenchmark extends TwinboxTest {

  private static final long NANOS_BETWEEN_EVENTS = 10_000_000;

  private LatencyBenchmark() throws IOException {
    freshServices();
    createTopicAndSubscription(true);
    jdbc.execute(Files.readString(Path.of("topics/invoices/business-tables.sql")));
    // Detect each handler's commit with NOTIFY, which PostgreSQL delivers only after the commit.
    jdbc.execute(
        """
        CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN PERFORM pg_notify('effect', NEW.event_id); RETURN NULL; END $$;
        CREATE TRIGGER announce AFTER INSERT ON ledger_entry FOR EACH ROW EXECUTE FUNCTION announce()
        """);
  }

  public static void main(String[] arguments) throws Exception {
    int events = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000;
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 4;
    for (String jar : arguments.length > 2 ? List.of("", arguments[2]) : List.of("")) {
      System.out.println(jar.isEmpty() ? "This version" : jar);
      LatencyBenchmark benchmark = new LatencyBenchmark();
      benchmark.run(events, rounds, jar);
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  private void run(int events, int rounds, String jar) throws SQLException {
    try (TwinboxProcess dispatch = pod("dispatch", jar);
        TwinboxProcess consume = pod("consume", jar);
        Connection service = dataSource(databaseUrl).getConnection();
        Connection listener = dataSource(databaseUrl).getConnection();
        Statement listen = listener.createStatement()) {
      dispatch.ready();
      consume.ready();
      listen.execute("LISTEN effect");
      for (int round = 1; round <= rounds; round++) {
        var committed = CompletableFuture.supplyAsync(() -> emit(service, events));
        long[] nanos = awaitEffects(listener.unwrap(PGConnection.class), events);
        Arrays.setAll(nanos, i -> nanos[i] - committed.join()[i]);
        System.out.printf(
            "Round %d: %s without an ordering key, %s with one, machine's load %.1f%n",
            round, percentiles(nanos, 0), percentiles(nanos, 1), Pod.machineLoad());
      }
      System.out.printf("Idle: %.1f transactions per second%n", idleTransactionsPerSecond(service));
    }
  }

  /**
   * Returns how many transactions per second Twinbox commits when it has no work. It measures for
   * 15 seconds, because PostgreSQL updates its statistics with a delay.
   */
  private static double idleTransactionsPerSecond(Connection connection) {
    JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    String count = "SELECT xact_commit FROM pg_stat_database WHERE datname = current_database()";
    sql.execute("SELECT pg_sleep(3)");
    long before = sql.queryForObject(count, Long.class);
    sql.execute("SELECT pg_sleep(15)");
    return (sql.queryForObject(count, Long.class) - before) / 15.0;
  }

  private TwinboxProcess pod(String routes, String jar) {
    return configure(jar.isEmpty() ? Pod.twinbox(routes) : Pod.ofJar(routes, jar), routes)
        .with("TWINBOX_TOPIC_DIR", "topics/invoices")
        .start();
  }

  private static long[] emit(Connection connection, int events) {
    JdbcTemplate service = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    List<String> rows = InvoicesSample.rows(events);
    long[] committed = new long[events];
    long start = System.nanoTime();
    for (int i = 0; i < events; i++) {
      LockSupport.parkNanos(start + i * NANOS_BETWEEN_EVENTS - System.nanoTime());
      service.queryForList(
          "SELECT outbox_put('orders', ?, ordering_key => ?)",
          rows.get(i).replaceFirst("\"event_id\": \"[^\"]*", "\"event_id\": \"" + i),
          i % 2 == 0 ? null : "C-" + i / 2 % 500);
      committed[i] = System.nanoTime();
    }
    return committed;
  }

  private static long[] awaitEffects(PGConnection listener, int events) throws SQLException {
    long[] applied = new long[events];
    for (int seen = 0; seen < events; ) {
      PGNotification[] effects = listener.getNotifications(30_000);
      if (effects.length == 0) {
        throw new IllegalStateException("No effect for 30 seconds. See target/processes");
      }
      for (PGNotification effect : effects) {
        applied[Integer.parseInt(effect.getParameter())] = System.nanoTime();
        seen++;
      }
    }
    return applied;
  }

  private static String percentiles(long[] nanos, int first) {
    long[] millis =
        IntStream.iterate(first, i -> i < nanos.length, i -> i + 2)
            .mapToLong(i -> TimeUnit.NANOSECONDS.toMillis(nanos[i]))
            .sorted()
            .toArray();
    return "median %d ms and 99th percentile %d ms"
        .formatted(millis[millis.length / 2], millis[millis.length * 99 / 100]);
  }
}
