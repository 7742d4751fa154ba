package io.twinbox.database;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.net.SocketFactory;
import jdk.net.ExtendedSocketOptions;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Connections on which a statement may take as long as it needs, but which notice within a minute
 * that the database's host has vanished. TCP alone would take 15 minutes or more, and the driver's
 * {@code socketTimeout} would also end long statements.
 *
 * <p>If a response takes longer, a second connection probes the server. A proxy may not pass the
 * probe on, so silence only counts at an address that has answered one.
 */
public final class PatientSocketFactory extends SocketFactory {

  /** GSSENCRequest. PostgreSQL and PgBouncer answer it with one byte, and log nothing. */
  private static final byte[] QUESTION = {0, 0, 0, 8, 0x04, (byte) 0xD2, 0x16, 0x30};

  /**
   * If another host has taken over the address, it responds to a keep-alive by closing the
   * connection.
   */
  private static final Map<SocketOption<Integer>, Integer> KEEP_ALIVE =
      Map.of(
          ExtendedSocketOptions.TCP_KEEPIDLE, 15,
          ExtendedSocketOptions.TCP_KEEPINTERVAL, 5,
          ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

  /** For each address, the first probe that got a response, or else the latest one. */
  private static final Map<SocketAddress, CompletableFuture<Boolean>> ANSWERED =
      new ConcurrentHashMap<>();

  private static final Executor PROBES = probeThreads();

  private final int patience;

  /**
   * @param seconds before the server is probed; the driver passes its {@code socketFactoryArg},
   *     which is null except in tests
   */
  public PatientSocketFactory(String seconds) {
    patience = 1_000 * (seconds == null ? 15 : Integer.parseInt(seconds));
  }

  private static Executor probeThreads() {
    SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("database-probe-");
    threads.setDaemon(true);
    return threads;
  }

  @Override
  public Socket createSocket() throws IOException {
    Socket socket = new PatientSocket();
    socket.setSoTimeout(0);
    for (Map.Entry<SocketOption<Integer>, Integer> option : KEEP_ALIVE.entrySet()) {
      // Windows has them from Java 21 on.
      if (socket.supportedOptions().contains(option.getKey())) {
        socket.setOption(option.getKey(), option.getValue());
      }
    }
    return socket;
  }

  private final class PatientSocket extends Socket {

    /** Whether the driver or the pool has set a limit, as when it tests a connection. */
    private boolean limited;

    @Override
    public void connect(SocketAddress address, int timeout) throws IOException {
      super.connect(address, timeout);
      ANSWERED.compute(
          getRemoteSocketAddress(),
          (same, probe) ->
              probe != null && probe.getNow(true)
                  ? probe
                  : CompletableFuture.supplyAsync(this::isServerThere, PROBES));
    }

    @Override
    public synchronized void setSoTimeout(int timeout) throws SocketException {
      limited = timeout > 0;
      super.setSoTimeout(limited ? timeout : patience);
    }

    @Override
    public synchronized int getSoTimeout() throws SocketException {
      return limited ? super.getSoTimeout() : 0;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          while (true) {
            try {
              return in.read(bytes, offset, length);
            } catch (SocketTimeoutException e) {
              if (limited) {
                throw e;
              }
              if (ANSWERED.get(getRemoteSocketAddress()).getNow(false) && !isServerThere()) {
                // After a timeout, the driver would keep reading.
                throw new SocketException("The server no longer answers");
              }
            }
          }
        }
      };
    }

    private boolean isServerThere() {
      try (Socket second = new Socket()) {
        second.connect(getRemoteSocketAddress(), patience);
        second.setSoTimeout(patience);
        second.getOutputStream().write(QUESTION);
        return second.getInputStream().read() >= 0;
      } catch (IOException e) {
        return false;
      }
    }
  }

  // The driver does not use these.

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
    throw new UnsupportedOperationException();
  }
}
