package io.quorate.auth;

import io.quorate.api.Internal;
import java.time.Duration;

/**
 * Bounds how long a process may use its copy of the users and roles. PD acknowledges a change only
 * after every older copy has expired, so no process applies the old rules afterwards. Both times
 * are measured by monotonic clocks, and clocks of different machines are never compared.
 *
 * @hidden
 */
@Internal
public final class AuthLease {
  /** Lifetime of a copy, counted from when the process sent the request for it. */
  public static final Duration VALID = Duration.ofMillis(250);

  /**
   * Delay of the acknowledgement. It exceeds {@link #VALID} by more than the clocks can drift apart
   * in that time.
   */
  public static final Duration ACK_AFTER = Duration.ofMillis(350);

  private AuthLease() {}
}
