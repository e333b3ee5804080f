package io.quorate.cli.proof;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds base ports for clusters. The next thirty ports are free at that moment. */
final class FreeBase {
  private FreeBase() {}

  /** The property {@code quorate.test.ports} restricts the search to the thousand ports from its value. */
  static int port() {
    Integer restricted = Integer.getInteger("quorate.test.ports");
    // Tests in another JVM search at the same time, in the other half.
    int from = Integer.getInteger("surefire.forkNumber", 1) % 2 == 0 ? 20_000 : 26_000;
    while (true) {
      int base = restricted == null
          ? ThreadLocalRandom.current().nextInt(from, from + 6_000)
          : restricted + ThreadLocalRandom.current().nextInt(970);
      if (IntStream.range(base, base + 30).allMatch(FreeBase::isFree)) {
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
