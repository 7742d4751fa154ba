package io.twinbox.bench;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A proxy to a local port that delays what clients send, without limiting the bandwidth. */
final class Distance implements AutoCloseable {

  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new ThreadFactoryBuilder().setDaemon(true).build());
  private volatile Duration roundTrip = Duration.ZERO;

  Distance(int port) throws IOException {
    run(
        threads,
        () -> {
          while (true) {
            Socket client = server.accept();
            Socket target = new Socket(InetAddress.getLoopbackAddress(), port);
            run(threads, () -> copy(client, target, true));
            run(threads, () -> copy(target, client, false));
          }
        });
  }

  int port() {
    return server.getLocalPort();
  }

  void roundTrip(Duration roundTrip) {
    this.roundTrip = roundTrip;
  }

  private Void copy(Socket from, Socket to, boolean delayed) throws IOException {
    ExecutorService writer =
        Executors.newSingleThreadExecutor(new ThreadFactoryBuilder().setDaemon(true).build());
    try (to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[65_536];
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        byte[] bytes = Arrays.copyOf(buffer, length);
        long due = System.nanoTime() + (delayed ? roundTrip.toNanos() : 0);
        run(
            writer,
            () -> {
              TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
              to.getOutputStream().write(bytes);
              return null;
            });
      }
      return null;
    } finally {
      writer.shutdown();
    }
  }

  /** Runs a task and ignores its failure, which is expected when its socket closes. */
  private static void run(ExecutorService executor, Callable<Void> task) {
    var _ = executor.submit(task);
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }
}
