package io.quorate.model;

import io.quorate.api.Api;
import java.time.Duration;

/**
 * Defines when an idle connection is probed and closed.
 *
 * @param interval idle time before a probe, 1 s to 10 min
 * @param timeout time without a response to the probe after which the connection is closed, 500 ms
 *     to 10 min
 */
@Api
public record KeepAlive(Duration interval, Duration timeout) {
  /** Servers close a connection that sends probes more often than once a second. */
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

  private static final Duration TIMEOUT_MIN = Duration.ofMillis(500);
  private static final Duration MAX = Duration.ofMinutes(10);

  public KeepAlive {
    require(INTERVAL_MIN, interval, "interval must be 1 s to 10 min");
    require(TIMEOUT_MIN, timeout, "timeout must be 500 ms to 10 min");
  }

  /**
   * Returns the defaults: a probe after 2 s, and a close 4 s later. So an unresponsive peer is
   * replaced within 10 s, and a process may pause for 3 s.
   */
  public static KeepAlive defaults() {
    return new KeepAlive(Duration.ofSeconds(2), Duration.ofSeconds(4));
  }

  /**
   * Returns the timeout that a server applies to connections from clients. It is twice as long: a
   * client may pause for longer than a server, and it loses its watches with the connection.
   */
  public Duration clientTimeout() {
    return timeout.multipliedBy(2);
  }

  /**
   * Creates a value from times that may be out of bounds: they are raised or lowered to the nearest
   * bound.
   */
  public static KeepAlive within(Duration interval, Duration timeout) {
    return new KeepAlive(nearest(INTERVAL_MIN, interval), nearest(TIMEOUT_MIN, timeout));
  }

  private static Duration nearest(Duration min, Duration wanted) {
    Duration raised = wanted.compareTo(min) < 0 ? min : wanted;
    return raised.compareTo(MAX) > 0 ? MAX : raised;
  }

  private static void require(Duration min, Duration given, String rule) {
    if (!nearest(min, given).equals(given)) {
      throw new IllegalArgumentException(
          "the keepalive " + rule + ", not " + given.toMillis() + " ms");
    }
  }
}
