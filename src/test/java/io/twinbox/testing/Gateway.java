package io.twinbox.testing;

import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/** A proxy to a local server that can forget its connections, as a NAT gateway does. */
public final class Gateway implements AutoCloseable {

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new ThreadFactoryBuilder().setDaemon(true).build());
  private final Set<Socket> working = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean silencesNext = new AtomicBoolean();

  /** The server's address is {@code host:port}, or an HTTP URL without a path. */
  public Gateway(String server) throws IOException {
    int port = HostAndPort.fromString(server.replace("http://", "")).getPort();
    run(() -> {
      while (true) {
        Socket client = listener.accept();
        Socket target = new Socket(InetAddress.getLoopbackAddress(), port);
        if (!silencesNext.getAndSet(false)) {
          working.add(client);
        }
        run(() -> copy(client, target, client));
        run(() -> copy(target, client, client));
      }
    });
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Drops all data of the open connections from now on. New connections work. */
  public void silenceOpenConnections() {
    working.clear();
  }

  public void silenceNextConnection() {
    silencesNext.set(true);
  }

  private Void copy(Socket from, Socket to, Socket client) throws IOException {
    byte[] buffer = new byte[65_536];
    try {
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        if (working.contains(client)) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
      return null;
    } finally {
      // The client of a silent connection never learns that the server has closed it.
      if (from.equals(client) || working.contains(client)) {
        from.close();
        to.close();
      }
    }
  }

  /** Runs a task and ignores its failure, which is expected when its socket closes. */
  private void run(Callable<Void> task) {
    var _ = threads.submit(task);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
