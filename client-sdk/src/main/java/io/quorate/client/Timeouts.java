package io.quorate.client;

import io.quorate.api.Internal;
import java.time.Duration;

/**
 * Limits timeouts, so that deadlines in nanoseconds do not overflow. Pure.
 *
 * @hidden
 */
@Internal
public final class Timeouts {
  private static final Duration LONGEST = Duration.ofDays(3650);

  private Timeouts() {}

  /** Returns the timeout, but at most ten years, as for {@code ChronoUnit.FOREVER}. */
  public static Duration limited(Duration timeout) {
    return timeout.compareTo(LONGEST) > 0 ? LONGEST : timeout;
  }
}
