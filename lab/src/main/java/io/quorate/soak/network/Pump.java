package io.quorate.soak.network;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Carries one direction of a connection over a link. The end of the stream travels like its bytes.
 * Runs on its own thread.
 */
final class Pump {
  /** How often a cut link is checked. */
  static final long CUT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Like a TCP window, this makes the sender wait. */
  private static final int IN_TRANSIT_BYTES_MAX = 4 << 20;

  private final Socket from;
  private final Socket to;
  private final Supplier<Link> link;
  private final byte[] buffer = new byte[64 << 10];
  private final Queue<Chunk> inTransit = new ArrayDeque<>();
  private int inTransitBytes;
  private boolean ended;

  /** @param bytes empty for the end of the stream */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Chunk(byte[] bytes, long dueNanos) {}

  Pump(Socket from, Socket to, Supplier<Link> link) {
    this.from = from;
    this.to = to;
    this.link = link;
  }

  /** Returns when the end of the stream has arrived, or the receiving socket was closed here. */
  void run() {
    while (!to.isClosed()) {
      Chunk next = inTransit.peek();
      if (next == null) {
        read(0);
        continue;
      }
      long wait = link.get().cut() ? CUT_POLL_NANOS : next.dueNanos() - System.nanoTime();
      if (wait > 0 && (ended || inTransitBytes > IN_TRANSIT_BYTES_MAX)) {
        LockSupport.parkNanos(wait);
      } else if (wait > 0) {
        read((int) TimeUnit.NANOSECONDS.toMillis(wait) + 1);
      } else if (next.bytes().length == 0) {
        return;
      } else {
        write(inTransit.remove().bytes());
      }
    }
  }

  /** @param timeoutMillis 0: none */
  private void read(int timeoutMillis) {
    int count;
    try {
      from.setSoTimeout(timeoutMillis);
      count = from.getInputStream().read(buffer);
    } catch (SocketTimeoutException nextChunkIsDue) {
      return;
    } catch (IOException reset) {
      count = -1;
    }
    ended = count < 0;
    byte[] bytes = Arrays.copyOf(buffer, Math.max(0, count));
    inTransitBytes += bytes.length;
    inTransit.add(new Chunk(
        bytes,
        System.nanoTime() + link.get().transitNanos(bytes.length, ThreadLocalRandom.current())));
  }

  private void write(byte[] bytes) {
    inTransitBytes -= bytes.length;
    try {
      to.getOutputStream().write(bytes);
    } catch (IOException receiverIsGone) {
      // The sender learns of it from the other direction, which may be cut.
    }
  }
}
