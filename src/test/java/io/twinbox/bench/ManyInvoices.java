package io.twinbox.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.twinbox.local.InvoicesSample;
import io.twinbox.local.bigquery.TestBigQuery;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * A BigQuery stand-in that returns any number of invoice rows with little CPU. It gets one row from
 * the local BigQuery, and repeats the row with different invoice numbers.
 */
public final class ManyInvoices implements AutoCloseable {

  /** The size at which BigQuery ends a page of results. */
  private static final int PAGE_BYTES = 10_000_000;

  private final TestBigQuery bigQuery = TestBigQuery.start("promises");
  private final HttpClient client = HttpClient.newHttpClient();
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final int rows;
  private final int smallRows;
  private final Duration perPage;
  private volatile List<byte[]> small;
  private volatile List<byte[]> large;
  private volatile Instant firstRequest;

  /** Starts the server. The first {@code smallRows} rows have about 400 bytes, the rest 1 MB. */
  public ManyInvoices(int rows, int smallRows, Duration perPage) throws IOException {
    this.rows = rows;
    this.smallRows = smallRows;
    this.perPage = perPage;
    InvoicesSample.addTo(bigQuery, 1);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  Instant firstRequest() {
    return firstRequest;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean data = exchange.getRequestURI().getPath().endsWith("/data");
      byte[] body = data ? page(exchange) : forward(exchange).getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json; charset=UTF-8");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  private byte[] page(HttpExchange exchange) throws IOException, InterruptedException {
    if (firstRequest == null) {
      String row = new ObjectMapper().readTree(forward(exchange)).at("/rows/0").toString();
      small = parts(row);
      large = parts(row.replace("EUR", letters(1_000_000)));
      firstRequest = Instant.now();
    }
    long due = System.nanoTime() + perPage.toNanos();
    Map<String, String> query =
        UriComponentsBuilder.fromUri(exchange.getRequestURI())
            .build()
            .getQueryParams()
            .toSingleValueMap();
    int from = Integer.parseInt(query.get("startIndex"));
    int to = Math.min(rows, from + Integer.parseInt(query.get("maxResults")));
    ByteArrayOutputStream page = new ByteArrayOutputStream(2_000_000);
    page.writeBytes("{\"totalRows\":\"%d\",\"rows\":[".formatted(rows).getBytes(UTF_8));
    for (int i = from; i < to && page.size() < PAGE_BYTES; i++) {
      byte[] number = ("INV-" + i + "-").getBytes(UTF_8);
      byte[] before = i == from ? new byte[0] : new byte[] {','};
      for (byte[] part : i < smallRows ? small : large) {
        page.writeBytes(before);
        page.writeBytes(part);
        before = number;
      }
    }
    page.writeBytes("]}".getBytes(UTF_8));
    TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    return page.toByteArray();
  }

  private static List<byte[]> parts(String row) {
    return Stream.of(row.split("INV-")).map(part -> part.getBytes(UTF_8)).toList();
  }

  /** Returns random letters, so that the payload cannot be compressed. */
  private static String letters(int length) {
    return new Random(1)
        .ints(length, 'a', 'z' + 1)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private String forward(HttpExchange exchange) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(bigQuery.url() + exchange.getRequestURI()))
            .method(
                exchange.getRequestMethod(),
                HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    if (exchange.getRequestHeaders().containsKey("Content-Encoding")) {
      request.header("Content-Encoding", "gzip");
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    bigQuery.close();
  }
}
