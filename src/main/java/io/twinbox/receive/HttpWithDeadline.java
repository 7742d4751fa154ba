package io.twinbox.receive;

import jakarta.servlet.ServletConnection;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Stops reading from a connection that brings no webhook in time. Tomcat's own timeout begins anew
 * with each byte, so a stranger could keep all connections forever.
 */
final class HttpWithDeadline extends Http11NioProtocol {

  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Map<String, Long> waitingSince = new ConcurrentHashMap<>();

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // The task ends with Tomcat's executor.
  public void start() throws Exception {
    super.start();
    getUtilityExecutor().scheduleWithFixedDelay(this::endOverdue, 1, 1, TimeUnit.SECONDS);
  }

  void renew(ServletConnection connection) {
    waitingSince.remove(connection.getConnectionId());
  }

  private void endOverdue() {
    long now = System.nanoTime();
    Set<String> open = new HashSet<>();
    for (SocketWrapperBase<NioChannel> connection : getEndpoint().getConnections()) {
      String id = connection.getServletConnection("", "").getConnectionId();
      open.add(id);
      long since = waitingSince.computeIfAbsent(id, _ -> now);
      SocketChannel socket = connection.getSocket().getIOChannel();
      if (now - since > DEADLINE_NANOS && socket != null) {
        try {
          // A request that has been read still gets its response.
          socket.shutdownInput();
        } catch (IOException _) {
          // It has just been closed.
        }
      }
    }
    waitingSince.keySet().retainAll(open);
  }
}
