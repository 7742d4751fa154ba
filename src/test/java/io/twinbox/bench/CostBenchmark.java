package io.twinbox.bench;

import static io.twinbox.testing.Patience.eventually;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.twinbox.database.SqlResources;
import io.twinbox.operate.SqlFile;
import io.twinbox.operate.SqlOperations;
import io.twinbox.operate.SqlOperations.Result;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.flywaydb.core.Flyway;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * Measures the cases in {@code bench/cost-cases.txt} at a usual size and at ten times that, on
 * Linux. Pages are those of tables, indexes and temporary files. Processor time is that of
 * PostgreSQL and the client, without the stand-ins.
 *
 * <p>The arguments are an archive's {@code bin/twinbox}, and a regular expression that selects
 * cases. Views, repairs and metrics come from the class path. So to measure an older build, also
 * put its {@code libexec/twinbox-dev.jar} at the front of the class path.
 */
public final class CostBenchmark {
  private static final int USUAL = 2_000;

  private static final String PAGES =
      """
      SELECT blks_hit + blks_read + temp_bytes / 8192
             - (SELECT sum(heap_blks_hit + heap_blks_read + coalesce(idx_blks_hit + idx_blks_read, 0)
                           + coalesce(toast_blks_hit + toast_blks_read + tidx_blks_hit + tidx_blks_read, 0))
                FROM pg_statio_sys_tables JOIN pg_class ON oid = relid WHERE NOT relisshared AND relkind = 'r')
      FROM pg_stat_database WHERE datname = current_database()
      """;

  private record Cost(long pages, long millis, String remark) {}

  private final String twinbox;
  private final int size;
  private final Path folder = Files.createTempDirectory("twinbox-cost");
  private final Path project = folder.resolve("shop");
  private final Map<String, String> variables =
      new HashMap<>(
          Map.of("PUBSUB_EMULATOR_HOST", "127.0.0.1:1", "BIGQUERY_EMULATOR_HOST", "127.0.0.1:1"));
  private final Map<String, String> lists = new HashMap<>();
  private final Map<String, Cost> costs = new LinkedHashMap<>();
  private JdbcTemplate server;
  private JdbcTemplate jdbc;
  private String postmaster;
  private String copiedAt;

  private CostBenchmark(String twinbox, int size) throws IOException {
    this.twinbox = Path.of(twinbox).toAbsolutePath().toString();
    this.size = size;
  }

  public static void main(String[] arguments) throws Exception {
    String twinbox = arguments.length > 0 ? arguments[0] : "target/twinbox/bin/twinbox";
    Pattern wanted = Pattern.compile(arguments.length > 1 ? arguments[1] : "");
    List<String> cases =
        Stream.concat(
                SqlFile.readAll("metric", settings(Map.of())).stream()
                    .map(file -> "metric | " + file.name()),
                SqlResources.read("bench/cost-cases.txt").lines())
            .filter(line -> line.matches("\\w.*") && wanted.matcher(line).find())
            .toList();
    Map<String, Cost> usual = new CostBenchmark(twinbox, USUAL).run(cases);
    Map<String, Cost> large = new CostBenchmark(twinbox, 10 * USUAL).run(cases);
    System.out.printf("%-80s%22s%8s%18s%8s%n", "", "pages", "growth", "processor ms", "growth");
    usual.forEach((name, few) -> {
      Cost many = large.get(name);
      System.out.printf(
          "%-80s%,10d%,12d%8.1f%,9d%,9d%8.1f  %s%n",
          StringUtils.abbreviateMiddle(name, "...", 79),
          few.pages,
          many.pages,
          (double) many.pages / Math.max(1, few.pages),
          few.millis,
          many.millis,
          (double) many.millis / Math.max(10, few.millis),
          many.remark);
    });
  }

  private Map<String, Cost> run(List<String> cases) throws Exception {
    createProject(project, size, 0, 0);
    addConsumers();
    Process standIns = startStandIns(project);
    try {
      fillDatabase();
      for (String line : cases) {
        String[] parts = line.split(" \\| ", 3);
        freshCopy(parts.length > 2 ? parts[2] : null);
        run(parts[0], parts[1]);
      }
      return costs;
    } finally {
      standIns.destroy();
      standIns.waitFor();
      FileSystemUtils.deleteRecursively(folder);
    }
  }

  private void run(String kind, String what) throws Exception {
    String text =
        Pattern.compile("\\{([a-z-]+)}")
            .matcher(what)
            .replaceAll(list -> Matcher.quoteReplacement(lists.get(list.group(1))));
    String name = kind + " " + what;
    switch (kind) {
      case "view", "repair" -> operate(name, text.split(" "));
      case "sql" -> measure(name, () -> "" + jdbc.queryForList(text).get(0).values());
      case "metric" -> {
        String sql = SqlResources.read("sql/metrics/%s.sql".formatted(what));
        var parameters = SqlOperations.settings(settings(Map.of()));
        var named = new NamedParameterJdbcTemplate(jdbc);
        measure(name, () -> named.queryForList(sql, parameters).size() + " rows");
      }
      case "command" -> measure(name, () -> command(project, text.split(" ")));
      default -> {
        Path other = folder.resolve(what.replace(' ', '-'));
        switch (what) {
          case "many rows" -> createProject(other, 5 * size, 0, 0);
          case "many columns" -> createProject(other, 200, size / 20, 5);
          default -> createProject(other, 100, 1, 10 * size);
        }
        measure(
            name,
            () -> {
              Process standIns = startStandIns(other);
              standIns.destroy();
              standIns.waitFor();
              return "";
            });
      }
    }
  }

  /** Runs an operation as the console does, which ties a commit to its dry run. */
  private void operate(String name, String[] words) throws Exception {
    Map<String, String> arguments =
        new HashMap<>(Map.of(SqlOperations.FOR_PEOPLE, "", "reason", "benchmark", "dry run", ""));
    Stream.of(words)
        .skip(1)
        .map(option -> option.substring(2).split("=", 2))
        .forEach(option -> arguments.put(option[0], option[1]));
    StandardEnvironment settings = settings(arguments);
    SqlFile file = SqlFile.named(words[0], SqlFile.readAll("operation", settings));
    SqlOperations operations = new SqlOperations(jdbc.getDataSource(), settings);
    for (boolean commit : file.isRepair() ? List.of(false, true) : List.of(false)) {
      measure(
          commit ? name + " (commit)" : name,
          () -> {
            Result result = operations.run(file, arguments, "benchmark", commit);
            if (result.repair() == null) {
              return result.rows().size() + " rows";
            }
            arguments.put("dry run", new ObjectMapper().writeValueAsString(result.repair()));
            return result.repair().ids().size() + " changed";
          });
    }
  }

  private static StandardEnvironment settings(Map<String, String> options) {
    String topic = options.getOrDefault("topic", "orders");
    Map<String, Object> values = new HashMap<>();
    values.put("topic.name", topic);
    values.put("twinbox.source", topic.equals("orders") ? "orders" : "");
    values.put("twinbox.consumer", options.getOrDefault("consumer", "orders-ledger"));
    values.put("twinbox.operate.show-payloads", true);
    StandardEnvironment settings = new StandardEnvironment();
    settings.getPropertySources().addFirst(new MapPropertySource("benchmark", values));
    ConfigDataEnvironmentPostProcessor.applyTo(settings);
    return settings;
  }

  private void measure(String name, Callable<String> work) throws Exception {
    long pages = pages();
    long millis = processorMillis();
    String remark;
    try {
      remark = work.call();
    } catch (RuntimeException e) {
      remark = "FAILED: " + SqlOperations.message(e);
    }
    millis = processorMillis() - millis;
    costs.put(name, new Cost(pages() - pages, millis, StringUtils.abbreviate(remark, 120)));
    System.err.printf("%,d: %s: %s%n", size, name, costs.get(name));
  }

  private long pages() {
    return jdbc.queryForObject(PAGES, Long.class);
  }

  /** A session reports its pages, and its parent learns its time, only when it has ended. */
  private long processorMillis() throws IOException {
    eventually()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(() ->
            ProcessHandle.of(Long.parseLong(postmaster))
                .orElseThrow()
                .children()
                .noneMatch(CostBenchmark::isSession));
    long millis = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
    for (String parent : List.of("self", postmaster)) {
      String[] stat = Files.readString(Path.of("/proc", parent, "stat")).split(" ");
      millis += 10 * (Long.parseLong(stat[15]) + Long.parseLong(stat[16]));
    }
    return millis;
  }

  private static boolean isSession(ProcessHandle process) {
    try {
      String title = Files.readString(Path.of("/proc/" + process.pid(), "cmdline"));
      return title.isEmpty() || title.contains(" twinbox ");
    } catch (IOException e) {
      return false;
    }
  }

  private void fillDatabase() throws IOException {
    Matcher variable =
        Pattern.compile("(?m)^  (\\w+)='?(.*?)'? \\\\$").matcher(output(project, "run"));
    while (variable.find()) {
      variables.put(variable.group(1), variable.group(2));
    }
    String url = variables.get("SPRING_DATASOURCE_URL").replaceFirst("postgres$", "");
    variables.put("SPRING_DATASOURCE_URL", url + "twinbox");
    variables.put("PGPASSWORD", "postgres");
    server = connect(url + "postgres");
    jdbc = connect(url + "twinbox");
    server.execute("ALTER SYSTEM SET autovacuum = off");
    server.execute("ALTER SYSTEM SET statement_timeout = '60s'");
    server.execute("SELECT pg_reload_conf()");
    postmaster =
        server.queryForObject(
            "SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)", String.class);
    server.execute("CREATE DATABASE original");
    JdbcTemplate original = connect(url + "original");
    Flyway.configure()
        .dataSource(original.getDataSource())
        .locations("classpath:sql/schema")
        .table("twinbox_schema_history")
        .load()
        .migrate();
    original.execute(Files.readString(project.resolve("topics/orders/business-tables.sql")));
    original.execute(SqlResources.read("bench/cost-data.sql").replace("{n}", "" + size));
    original.execute("VACUUM ANALYZE");
    original
        .queryForList("TABLE cost_list")
        .forEach(list -> lists.put((String) list.get("name"), (String) list.get("value")));
    lists.put("psql", url.replace("jdbc:postgresql://", "postgresql://postgres@") + "twinbox");
    Files.writeString(project.resolve("export.csv"), lists.get("export"));
  }

  private static JdbcTemplate connect(String url) {
    return new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
  }

  /** Copies the database again if anything has been written since the last copy. */
  private void freshCopy(String preparation) {
    String next = "SELECT CAST(pg_current_snapshot() AS text)";
    if (!server.queryForObject(next, String.class).equals(copiedAt)) {
      server.execute("DROP DATABASE IF EXISTS twinbox");
      server.execute("CREATE DATABASE twinbox TEMPLATE original STRATEGY file_copy");
      copiedAt = server.queryForObject(next, String.class);
    }
    if (preparation != null) {
      jdbc.execute(preparation);
    }
  }

  /** Gives the sample table of a new project these rows, and further columns of this length. */
  private void createProject(Path root, int rows, int columns, int length) throws Exception {
    command(folder, "init", root.toString(), "--query", "--no-deploy");
    Path topic = root.resolve("topics/orders");
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    String cells = ("," + "x".repeat(length)).repeat(columns);
    Files.writeString(
        topic.resolve("shop.orders.csv"),
        "id,type,amount,happened_on,updated_at"
            + each(columns, i -> ",c" + i)
            + each(
                rows,
                i ->
                    "\nB-%d,created,19.90,%s,%s 00:00:00%s"
                        .formatted(i, today, today.minusDays(2), cells)));
    String more = each(columns, i -> ", {\"name\": \"c%d\", \"type\": \"STRING\"}".formatted(i));
    replace(topic.resolve("shop.orders.schema.json"), "\\s*]\\s*$", more + "]");
    replace(topic.resolve("query.sql"), today.toString(), "2020-01-01");
    replace(topic.resolve("topic.properties"), "max-events=1000", "max-events=1000000");
    replace(
        topic.resolve("topic.properties"),
        "#twinbox.produce.from=",
        "twinbox.produce.from=2020-01-01T00:00:00Z");
  }

  private void addConsumers() throws IOException {
    Path topic = project.resolve("topics/orders");
    Files.move(topic.resolve("ledger/business-tables.sql"), topic.resolve("business-tables.sql"));
    for (int i = 1; i < size / 1000; i++) {
      FileSystemUtils.copyRecursively(topic.resolve("ledger"), topic.resolve("copy" + i));
      replace(topic.resolve("copy" + i + "/topic.properties"), "orders-ledger", "orders-copy" + i);
    }
  }

  private static String each(int count, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(joining());
  }

  private static void replace(Path file, String pattern, String text) throws IOException {
    Files.writeString(file, Files.readString(file).replaceAll(pattern, text));
  }

  private Process startStandIns(Path root) throws IOException {
    Process process = start(root, "run", "--only-stand-ins");
    eventually().until(() -> output(root, "run").contains("Ctrl-C") || !process.isAlive());
    if (!process.isAlive()) {
      throw new IllegalStateException(output(root, "run"));
    }
    return process;
  }

  private String command(Path root, String... words) throws IOException, InterruptedException {
    int code = start(root, words).waitFor();
    // 1 and 4 are verdicts, such as "there is something to repair".
    return code == 0 || code == 1 || code == 4
        ? "exit " + code
        : "FAILED: " + StringUtils.normalizeSpace(output(root, words[0]));
  }

  private Process start(Path root, String... words) throws IOException {
    List<String> line = new ArrayList<>(List.of(words));
    line.add(0, twinbox);
    ProcessBuilder builder = new ProcessBuilder(line).directory(root.toFile());
    builder.environment().putAll(variables);
    return builder.redirectErrorStream(true).redirectOutput(log(root, words[0]).toFile()).start();
  }

  private String output(Path root, String command) throws IOException {
    return Files.readString(log(root, command));
  }

  private Path log(Path root, String command) {
    return folder.resolve("%s-%s.log".formatted(root.getFileName(), command));
  }
}
