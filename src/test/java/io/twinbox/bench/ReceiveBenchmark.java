package io.twinbox.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.twinbox.local.FreePort;
import io.twinbox.testing.Patience;
import io.twinbox.testing.TwinboxProcess;
import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Compares the rate of receive with that of {@link RecipeReceiver}, in alternating rounds. */
public final class ReceiveBenchmark extends TwinboxTest {

  private final int requests;
  private final int senders;
  private final String lines;

  private ReceiveBenchmark(int requests, int senders, int bytes) {
    this.requests = requests / senders * senders;
    this.senders = senders;
    lines =
        IntStream.range(0, bytes / 70)
            .mapToObj(line -> "{\"id\": \"%s\", \"amount\": %d}".formatted(UUID.randomUUID(), line))
            .collect(Collectors.joining(", ", "[", "]"));
  }

  /** The arguments are the requests in a round, the concurrent senders, and a body's bytes. */
  public static void main(String[] arguments) throws Exception {
    System.setProperty("http.maxConnections", arguments[1]);
    ReceiveBenchmark benchmark =
        new ReceiveBenchmark(
            Integer.parseInt(arguments[0]),
            Integer.parseInt(arguments[1]),
            Integer.parseInt(arguments[2]));
    benchmark.freshServices();
    try {
      benchmark.compare();
    } finally {
      benchmark.stopEverything();
    }
    System.exit(0);
  }

  private void compare() throws Exception {
    int port = FreePort.next();
    topicFile(
        "topic.properties",
        """
        twinbox.receive.signature=hmac-sha256
        twinbox.receive.header=X-Signature
        twinbox.receive.source=stripe
        twinbox.receive.key=payload.id
        twinbox.receive.attributes=type=payload.type
        """);
    try (TwinboxProcess twinbox =
            launch(Pod.twinbox("receive"))
                .with("TWINBOX_RECEIVE_PORT", "" + port)
                .with("TWINBOX_RECEIVE_SECRET", RecipeReceiver.SECRET)
                .start();
        TwinboxProcess recipe =
            launch(Pod.java("recipe", "target/test-classes", RecipeReceiver.class)).start()) {
      twinbox.ready();
      Patience.whileAProcessStarts().ignoreExceptions().untilAsserted(() -> send(recipe.port()));
      for (int round = 0; round <= 7; round++) {
        double ownTime = Pod.processorSeconds(twinbox.pid());
        double otherTime = Pod.processorSeconds(recipe.pid());
        double own = rate(port);
        double other = rate(recipe.port());
        System.out.printf(
            "%-8s receive %,6.0f/s, recipe %,6.0f/s, ratio %.2f. Processor seconds: %.1f and %.1f%n",
            round == 0 ? "Warm-up" : "Round " + round,
            own,
            other,
            own / other,
            Pod.processorSeconds(twinbox.pid()) - ownTime,
            Pod.processorSeconds(recipe.pid()) - otherTime);
      }
    }
  }

  private TwinboxProcess.Launch launch(TwinboxProcess.Launch process) {
    return configure(process, "receive").with("SERVER_ADDRESS", "127.0.0.1");
  }

  private double rate(int port) throws Exception {
    jdbc.execute("TRUNCATE pubsub_outbox, pubsub_outbox_queue; CHECKPOINT");
    Callable<Void> sender =
        () -> {
          for (int i = 0; i < requests / senders; i++) {
            send(port);
          }
          return null;
        };
    long start = System.nanoTime();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Void> done : threads.invokeAll(Collections.nCopies(senders, sender))) {
        done.get();
      }
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    assertThat(count("pubsub_outbox")).isEqualTo(requests);
    return requests / seconds;
  }

  private void send(int port) throws IOException {
    byte[] body =
        ("{\"id\": \"" + UUID.randomUUID() + "\", \"lines\": " + lines + ", \"type\": \"paid\"}")
            .getBytes(UTF_8);
    HttpURLConnection http =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port + "/webhooks/orders").toURL().openConnection();
    http.setDoOutput(true);
    http.setRequestProperty("Content-Type", "application/json");
    http.setRequestProperty(
        "X-Signature",
        Hashing.hmacSha256(RecipeReceiver.SECRET.getBytes(UTF_8)).hashBytes(body).toString());
    http.getOutputStream().write(body);
    http.getInputStream().close();
  }
}
