package io.twinbox.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds ports for servers that cannot choose their own. They are random, and below those that Linux
 * assigns to connections (32768 and up), so that nothing else is likely to take one before the
 * server listens.
 */
public final class FreePort {

  private static final int LOWEST = 15_000;
  private static final int ABOVE_HIGHEST = 32_000;

  private FreePort() {}

  /** Returns a port of the loopback address that nothing listens on. */
  public static int next() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(LOWEST, ABOVE_HIGHEST);
      try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return free.getLocalPort();
      } catch (IOException taken) {
        // Try another one.
      }
    }
  }
}
