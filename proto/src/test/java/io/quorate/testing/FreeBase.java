package io.quorate.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds base ports for servers of tests. The next thirty ports are free at that moment. They are below those that the system assigns, so no
 * other socket receives one before its server binds it.
 */
public final class FreeBase {
  /** The build runs up to four test JVMs at a time. Each searches a range of its own. */
  private static final int FORKS = 4;

  private static final int PORTS_OF_FORK = 3_000;

  private FreeBase() {}

  /** The property {@code quorate.test.ports} restricts the search to the thousand ports from its value. */
  public static int port() {
    return port(30);
  }

  /** Same, with this many free ports. */
  public static int port(int count) {
    Integer restricted = Integer.getInteger("quorate.test.ports");
    int from = 20_000 + Integer.getInteger("quorate.test.fork", 0) % FORKS * PORTS_OF_FORK;
    while (true) {
      int base = restricted == null
          ? ThreadLocalRandom.current().nextInt(from, from + PORTS_OF_FORK - count)
          : restricted + ThreadLocalRandom.current().nextInt(1_000 - count);
      if (IntStream.range(base, base + count).allMatch(FreeBase::isFree)) {
        return base;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort() == port;
    } catch (IOException taken) {
      return false;
    }
  }
}
