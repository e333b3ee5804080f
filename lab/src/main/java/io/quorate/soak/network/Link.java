package io.quorate.soak.network;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * One direction between two processes, as a user of TCP sees it: bytes are never lost or reordered,
 * only late. Pure.
 *
 * @param loss share of the packets that must be sent again, from 0 to 0.5
 * @param cut whether nothing arrives for now
 */
public record Link(Duration delay, double loss, boolean cut) {
  public static final Link GOOD = new Link(Duration.ZERO, 0, false);
  public static final Link CUT = new Link(Duration.ZERO, 0, true);

  private static final int PACKET_BYTES = 1448;

  /** Linux adds this to the round-trip time for its first retransmission timeout. */
  private static final Duration TIMEOUT_MIN = Duration.ofMillis(200);

  public Link {
    if (delay.isNegative() || !(loss >= 0 && loss <= 0.5)) {
      throw new IllegalArgumentException(
          "a link needs a delay of 0 or more and a loss from 0 to 0.5: " + delay + ", " + loss);
    }
  }

  /** Returns one direction of a link with this round-trip time. */
  public static Link of(Duration roundTrip, double loss) {
    return new Link(roundTrip.dividedBy(2), loss, false);
  }

  /**
   * Draws the time until all the bytes have arrived. Each further loss of a packet doubles its
   * timeout.
   */
  long transitNanos(int bytes, RandomGenerator random) {
    long timeout = delay.multipliedBy(2).plus(TIMEOUT_MIN).toNanos();
    long longestWait = 0;
    for (int sent = 0; loss > 0 && sent < bytes; sent += PACKET_BYTES) {
      long wait = 0;
      while (random.nextDouble() < loss) {
        wait = 2 * wait + timeout;
      }
      longestWait = Math.max(longestWait, wait);
    }
    return delay.toNanos() + longestWait;
  }
}
