package io.quorate.embedded;

import io.quorate.api.Internal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds unused ports for addresses that must be known before their owner binds them.
 *
 * @hidden
 */
@Internal
public final class FreePorts {
  /**
   * Below the ports that systems assign by themselves: any new socket could receive one of those
   * before its owner binds it.
   */
  private static final int LOWEST = 12_000;

  private static final int PORTS = 8_000;

  /** Ports are taken in turn, so that this process does not return one again soon. */
  private static final AtomicInteger next =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

  private FreePorts() {}

  /** Returns different free ports. Another process could still bind one before it is used. */
  public static List<Integer> take(int count) {
    List<Integer> ports = IntStream.generate(
            () -> LOWEST + Math.floorMod(next.getAndIncrement(), PORTS))
        .limit(PORTS)
        .filter(FreePorts::isFree)
        .limit(count)
        .boxed()
        .toList();
    if (ports.size() < count) {
      throw new UncheckedIOException(new IOException(
          "fewer than " + count + " ports from " + LOWEST + " on are free on loopback"));
    }
    return ports;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
