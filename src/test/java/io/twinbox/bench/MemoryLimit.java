package io.twinbox.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures how throughput drops when an index is four times as large as PostgreSQL's memory. Needs
 * Linux, and an empty cgroup with which to limit that memory.
 */
final class MemoryLimit {

  /** A query for a given number of sorted UUIDs, spread evenly over the whole UUID range. */
  static final String EVEN_KEYS =
      """
      SELECT lpad(to_hex(i * 4294967295 / n), 8, '0') || '-0000-8000-8000-000000000000' AS key
      FROM CAST(? AS bigint) AS n, generate_series(1, n) AS i\
      """;

  private static final int ROUNDS = 3;

  private final Path limit;
  private final JdbcTemplate jdbc;
  private final String index;

  /** Moves PostgreSQL into the cgroup. Call this before inserting the benchmark's rows. */
  MemoryLimit(Path cgroup, JdbcTemplate jdbc, String index) throws IOException {
    Path version2 = cgroup.resolve("memory.max");
    this.limit = Files.exists(version2) ? version2 : cgroup.resolve("memory.limit_in_bytes");
    this.jdbc = jdbc;
    this.index = index;
    long child =
        jdbc.queryForObject(
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'", Long.class);
    ProcessHandle server = ProcessHandle.of(child).flatMap(ProcessHandle::parent).orElseThrow();
    for (ProcessHandle process : Stream.concat(Stream.of(server), server.children()).toList()) {
      Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(process.pid()));
    }
    // The benchmark needs a large index, however few rows it has. Filling each page to only 10 %
    // makes the index grow quickly.
    jdbc.execute("ALTER INDEX " + index + " SET (fillfactor = 10)");
    jdbc.execute("CREATE EXTENSION pg_prewarm");
  }

  void compare(int events, Callable<Double> run) throws Exception {
    jdbc.execute("VACUUM ANALYZE");
    long size = jdbc.queryForObject("SELECT pg_relation_size(?)", Long.class, index);
    System.out.printf("The index has %,d MB%n", size / 1_000_000);
    for (int round = 1; round <= ROUNDS; round++) {
      limitTo(4 * size);
      jdbc.queryForObject("SELECT pg_prewarm(?, 'read')", Long.class, index);
      double inMemory = run.call();
      limitTo(size / 4);
      long reads = diskStatistic(0);
      long millis = diskStatistic(3);
      double beyond = run.call();
      reads = diskStatistic(0) - reads;
      millis = diskStatistic(3) - millis;
      System.out.printf(
          "Round %d: in memory %,.0f/s, beyond it %,.0f/s (%.2f), %.2f reads of %.2f ms for each event, load %.1f%n",
          round,
          inMemory,
          beyond,
          beyond / inMemory,
          1.0 * reads / events,
          1.0 * millis / reads,
          Pod.machineLoad());
    }
  }

  private void limitTo(long bytes) throws IOException {
    // Run a checkpoint first, because the kernel cannot evict dirty pages from its cache.
    jdbc.execute("CHECKPOINT");
    Files.writeString(limit, Long.toString(bytes));
  }

  /** Sums a statistic over all disks: column 0 is the number of reads, and 3 their milliseconds. */
  private static long diskStatistic(int column) throws IOException {
    long sum = 0;
    try (Stream<Path> disks = Files.list(Path.of("/sys/block"))) {
      for (Path disk : disks.toList()) {
        sum += Long.parseLong(Files.readString(disk.resolve("stat")).strip().split(" +")[column]);
      }
    }
    return sum;
  }
}
