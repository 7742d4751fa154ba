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
 * Creates database sockets that allow long statements, but detect an unreachable host within a
 * minute. TCP alone would take 15 minutes or more, and the driver's {@code socketTimeout} would
 * also abort long statements.
 *
 * <p>While a response is overdue, a second connection probes the server. A proxy may drop probes,
 * so a failed probe counts only if the same address has responded to a probe before.
 */
public final class PatientSocketFactory extends SocketFactory {

  /** The probe: a GSSENCRequest, to which PostgreSQL and PgBouncer respond without logging. */
  private static final byte[] QUESTION = {0, 0, 0, 8, 0x04, (byte) 0xD2, 0x16, 0x30};

  /**
   * The TCP keep-alive settings. If another host takes over the database's IP address, it responds
   * to a keep-alive with a reset, which closes the stale connection.
   */
  private static final Map<SocketOption<Integer>, Integer> KEEP_ALIVE =
      Map.of(
          ExtendedSocketOptions.TCP_KEEPIDLE, 15,
          ExtendedSocketOptions.TCP_KEEPINTERVAL, 5,
          ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

  /** Whether each PostgreSQL server has ever responded to a liveness probe. */
  private static final Map<SocketAddress, CompletableFuture<Boolean>> ANSWERED =
      new ConcurrentHashMap<>();

  private static final Executor PROBES = probeThreads();

  private final int patience;

  /**
   * Creates a factory whose sockets probe the server after the given seconds of silence. The driver
   * passes its {@code socketFactoryArg}, which is null (15 seconds) except in tests.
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
      // Not every operating system has these options.
      if (socket.supportedOptions().contains(option.getKey())) {
        socket.setOption(option.getKey(), option.getValue());
      }
    }
    return socket;
  }

  private final class PatientSocket extends Socket {

    /** Whether the driver or the pool has set a read timeout, for example to test a connection. */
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
                // Do not rethrow the timeout, because the driver would just retry the read.
                throw new SocketException("The server no longer responds");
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

  // The PostgreSQL driver never calls the following overloads of createSocket.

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
