package io.twinbox.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.GZIPOutputStream;

/** A service that answers with a JSON list of the size that the request's path names. */
public final class LargeResponses implements AutoCloseable {

  private static final byte[] ITEMS =
      "{\"id\":\"item-1\",\"description\":\"A chair, with a cushion in blue\"},"
          .repeat(128)
          .getBytes(UTF_8);

  /** The idempotency key of each request. */
  public final List<String> keys = new CopyOnWriteArrayList<>();

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private volatile CountDownLatch together = new CountDownLatch(0);

  public LargeResponses() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  /** Returns a URL. The form is "plain", "chunked" or "gzip", and may be followed by options. */
  public String url(int status, long size, String form) {
    return "http://127.0.0.1:%d/%d/%d/%s"
        .formatted(server.getAddress().getPort(), status, size, form);
  }

  /** Holds back the next responses until this many requests have arrived. */
  public void answerTogether(int requests) {
    together = new CountDownLatch(requests);
  }

  private void answer(HttpExchange http) throws IOException {
    keys.add(String.valueOf(http.getRequestHeaders().getFirst("Idempotency-Key")));
    http.getRequestBody().readAllBytes();
    together.countDown();
    Uninterruptibles.awaitUninterruptibly(together);
    String[] path = http.getRequestURI().getPath().split("/");
    long size = Long.parseLong(path[2]);
    boolean isGzip = path[3].equals("gzip");
    if (isGzip) {
      http.getResponseHeaders().add("Content-Encoding", "gzip");
    }
    http.sendResponseHeaders(Integer.parseInt(path[1]), path[3].equals("plain") ? size : 0);
    try (OutputStream out =
        isGzip ? new GZIPOutputStream(http.getResponseBody()) : http.getResponseBody()) {
      out.write('[');
      long left = size - "[0]".length();
      for (; left >= ITEMS.length; left -= ITEMS.length) {
        out.write(ITEMS);
      }
      out.write((" ".repeat((int) left) + "0]").getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
