package io.quorate.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds base ports for servers of tests. The next thirty ports are free at that moment. They are
 * below those that the system assigns, so no other socket receives one before its server binds it.
 */
public final class FreeBase {
  private static final int LOWEST = 20_000;
  private static final int PORTS = 12_000;

  /**
   * Ports are taken in turn, since those of a concurrent test are free while its server is down.
   */
  private static int next = ThreadLocalRandom.current().nextInt(PORTS);

  private FreeBase() {}

  /** Returns the first of thirty free ports. */
  public static int port() {
    return port(30);
  }

  /** Same, with this many free ports. */
  public static synchronized int port(int count) {
    for (int tried = 0; tried < PORTS; tried += count) {
      int base = LOWEST + (next + count > PORTS ? 0 : next);
      next = base - LOWEST + count;
      if (IntStream.range(base, base + count).allMatch(FreeBase::isFree)) {
        return base;
      }
    }
    throw new IllegalStateException(
        "no " + count + " consecutive ports from " + LOWEST + " on are free");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort() == port;
    } catch (IOException taken) {
      return false;
    }
  }
}
