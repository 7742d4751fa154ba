package io.twinbox.local.bigquery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.zip.GZIPInputStream;

/**
 * A BigQuery for tests and the local run. It answers the calls that Google's client makes for
 * queries, and runs the queries with ZetaSQL. Tables are kept in memory.
 */
public class LocalBigQuery implements AutoCloseable {
  /** ZetaSQL warns that it finds no DNS resolver, which it does not need. */
  private static final Logger NAME_RESOLVERS =
      Logger.getLogger("com.google.zetasql.io.grpc.NameResolverRegistry");

  static {
    NAME_RESOLVERS.setLevel(Level.SEVERE);
    // Otherwise, a response can wait 40 ms for a delayed TCP acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  public static final JsonMapper JSON =
      JsonMapper.builder()
          // Keeps decimals exact.
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .nodeFactory(JsonNodeFactory.withExactBigDecimals(true))
          .build();

  /** Why no queries run on this machine, or null if they do. */
  public static final String MISSING = missingEngine();

  volatile Map<String, Table> tables = new ConcurrentHashMap<>();
  private final FaultPoints faults;
  private final RestApi api;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("local-bigquery").build());
  private final HttpServer server;

  LocalBigQuery(String project, FaultPoints faults) throws IOException {
    this.faults = faults;
    api = new RestApi(project, () -> tables, faults, threads);
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
    // Loads the native library in the background.
    CompletableFuture.runAsync(GoogleSql::get, threads);
  }

  /** Loads the native library, if this machine has one. */
  public static void loadEngine() {
    if (MISSING == null) {
      GoogleSql.get();
    }
  }

  /** ZetaSQL's library exists for macOS and for Linux with glibc, on x86-64. */
  private static String missingEngine() {
    String system = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
    if (!system.matches("(Linux|Mac OS X) on (amd64|x86_64)")) {
      return "BigQuery's SQL engine does not exist for " + system;
    }
    return system.startsWith("Linux") && !Files.exists(Path.of("/lib64/ld-linux-x86-64.so.2"))
        ? "BigQuery's SQL engine does not exist for Linux without glibc"
        : null;
  }

  /** Starts one on a free port. Fails with {@link #MISSING} if no queries run on this machine. */
  public static LocalBigQuery start(String project) {
    if (MISSING != null) {
      throw new UnsupportedOperationException(MISSING);
    }
    try {
      return new LocalBigQuery(project, new FaultPoints());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The value for {@code BIGQUERY_EMULATOR_HOST}. */
  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /**
   * @param schema as in BigQuery's schema files: {@code [{"name":, "type":, "mode":, "fields":}]}
   */
  public void createTable(String dataset, String table, String schema) {
    createTableThatRequiresAPartitionFilter(dataset, table, schema, null);
  }

  public void createTableThatRequiresAPartitionFilter(
      String dataset, String table, String schema, String partitionColumn) {
    if (tables.putIfAbsent(
            dataset + "." + table, new Table(dataset, table, parse(schema), partitionColumn))
        != null) {
      throw new IllegalArgumentException("Table " + table + " already exists");
    }
  }

  /** Takes over the other's tables. A query sees either all the old tables or all the new ones. */
  public void replaceTables(LocalBigQuery other) {
    tables = other.tables;
  }

  /** Appends rows in JSON. */
  public void append(String dataset, String table, List<String> rows) {
    List<JsonNode> parsed = new ArrayList<>();
    rows.forEach(row -> parsed.add(parse(row)));
    tables.get(dataset + "." + table).append(parsed);
  }

  /** Returns a value that is equal for equal rows, however they are written. */
  public Object identify(String dataset, String table, String row) {
    return tables.get(dataset + "." + table).parseRow(parse(row));
  }

  /** Returns the name and size of each table. */
  public List<String> tables() {
    return tables.values().stream()
        .map(t ->
            String.format(Locale.ROOT, "%s.%s (%,d rows)", t.dataset, t.name, t.rows().size())
                .replace("(1 rows", "(1 row"))
        .sorted()
        .toList();
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    int status = 200;
    byte[] body;
    boolean cut = false;
    try (exchange) {
      try {
        String path = exchange.getRequestURI().toString();
        JsonNode request = readBody(exchange);
        FaultPoints.Call call = RestApi.callOf(exchange.getRequestMethod(), path);
        cut = faults.take(call);
        body = JSON.writeValueAsBytes(faults.edited(api.answer(call, path, request)));
      } catch (ApiError e) {
        status = e.status;
        body = JSON.writeValueAsBytes(e.toResponse());
      } catch (RuntimeException e) {
        status = 501;
        body =
            JSON.writeValueAsBytes(new ApiError(501, "notImplemented", e.toString()).toResponse());
      }
      exchange.getResponseHeaders().set("Content-Type", "application/json; charset=UTF-8");
      exchange.sendResponseHeaders(status, body.length);
      OutputStream out = exchange.getResponseBody();
      out.write(body, 0, cut ? body.length / 2 : body.length);
      out.flush();
    }
  }

  private static JsonNode readBody(HttpExchange exchange) throws IOException {
    InputStream in = exchange.getRequestBody();
    if ("gzip".equals(exchange.getRequestHeaders().getFirst("Content-Encoding"))) {
      in = new GZIPInputStream(in);
    }
    return JSON.readTree(in.readAllBytes());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
