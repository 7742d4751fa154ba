package io.twinbox.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.twinbox.testing.TwinboxTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;

@Timeout(180)
@Tag("slow")
class PatientSocketFactoryTest extends TwinboxTest {

  /** The probe interval and timeout. They are long, so that a slow machine passes the test. */
  private static final int SECONDS = 5;

  private static String patience(int seconds) {
    return "?socketFactory=%s&socketFactoryArg=%d"
        .formatted(PatientSocketFactory.class.getName(), seconds);
  }

  @Test
  void aLongStatementContinuesWhileTheServerIsReachable() {
    JdbcTemplate patient = new JdbcTemplate(dataSource(databaseUrl + patience(SECONDS)));
    assertThat(patient.queryForObject("SELECT 1 FROM pg_sleep(?)", int.class, SECONDS + 1))
        .isEqualTo(1);
  }

  @Test
  void anExplicitNetworkTimeoutStillApplies() throws Exception {
    try (Connection connection = dataSource(databaseUrl + patience(SECONDS)).getConnection()) {
      connection.setNetworkTimeout(Runnable::run, 100);
      assertThatThrownBy(() -> connection.createStatement().execute("SELECT pg_sleep(10)"))
          .hasRootCauseInstanceOf(SocketTimeoutException.class);
    }
  }

  /** Simulates a dead or frozen host: connections stay open, but the server never responds. */
  @Test
  void aServerThatVanishesDuringAStatementIsNoticed() throws Exception {
    AtomicBoolean vanished = new AtomicBoolean();
    CountDownLatch probed = new CountDownLatch(1);
    try (ServerSocket relay = new ServerSocket(0);
        Socket server = server();
        Socket probedServer = server()) {
      new Thread(
              () -> {
                relayBothWays(accept(relay), server, vanished);
                Socket probe = accept(relay);
                new Thread(() -> relay(probedServer, probe, vanished)).start();
                // Blocks until the client's liveness check of the server is complete.
                relay(probe, probedServer, vanished);
                probed.countDown();
              })
          .start();
      try (Connection connection = connectThrough(relay, SECONDS);
          Statement statement = connection.createStatement()) {
        probed.await();
        vanished.set(true);
        assertThatThrownBy(() -> statement.execute("SELECT 1"))
            .hasRootCauseMessage("The server no longer responds");
      }
    }
  }

  @Test
  void aLongStatementContinuesBehindAProxyThatIgnoresLivenessProbes() throws Exception {
    try (ServerSocket relay = new ServerSocket(0);
        Socket server = server()) {
      new Thread(() -> relayBothWays(accept(relay), server, new AtomicBoolean())).start();
      try (Connection connection = connectThrough(relay, 1);
          Statement statement = connection.createStatement()) {
        assertThat(statement.execute("SELECT pg_sleep(2.5)")).isTrue();
      }
    }
  }

  private int port() {
    return URI.create(databaseUrl.substring("jdbc:".length())).getPort();
  }

  private Socket server() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port());
  }

  private Connection connectThrough(ServerSocket relay, int seconds) throws SQLException {
    String url = databaseUrl.replace(":" + port(), ":" + relay.getLocalPort());
    return dataSource(url + patience(seconds)).getConnection();
  }

  private static void relayBothWays(Socket client, Socket server, AtomicBoolean vanished) {
    new Thread(() -> relay(client, server, vanished)).start();
    new Thread(() -> relay(server, client, vanished)).start();
  }

  private static Socket accept(ServerSocket listener) {
    try {
      return listener.accept();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void relay(Socket from, Socket to, AtomicBoolean vanished) {
    byte[] bytes = new byte[8192];
    try {
      int length = from.getInputStream().read(bytes);
      while (length > 0 && !vanished.get()) {
        to.getOutputStream().write(bytes, 0, length);
        length = from.getInputStream().read(bytes);
      }
    } catch (IOException e) {
      // The sockets are closed when the test ends, so this exception is expected.
    }
  }
}
