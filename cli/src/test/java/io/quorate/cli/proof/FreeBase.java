package io.quorate.cli.proof;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds base ports for clusters. The next thirty ports are free at that moment. */
public final class FreeBase {
  private FreeBase() {}

  /** The property {@code quorate.test.ports} restricts the search to the thousand ports from its value. */
  public static int port() {
    return port(30);
  }

  /** Same, with this many free ports. */
  static int port(int count) {
    Integer restricted = Integer.getInteger("quorate.test.ports");
    // Tests in two other JVMs search at the same time, in the other thirds.
    int from = 20_000 + Integer.getInteger("surefire.forkNumber", 1) % 3 * 4_000;
    while (true) {
      int base = restricted == null
          ? ThreadLocalRandom.current().nextInt(from, from + 3_970)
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
