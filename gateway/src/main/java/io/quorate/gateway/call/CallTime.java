package io.quorate.gateway.call;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Returns the remaining time of the current call. Must be called on the thread on which the call arrived. Stateless.
 */
public final class CallTime {
  /** Used when the deadline passes while the request is read. The SDK then responds immediately. */
  private static final Duration NEXT_TO_NOTHING = Duration.ofMillis(1);

  private CallTime() {}

  /** Returns an empty value if the caller set no deadline. The SDK's own timeout then applies. */
  public static Optional<Duration> left() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return Optional.empty();
    }
    Duration left = Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    return Optional.of(left.compareTo(NEXT_TO_NOTHING) < 0 ? NEXT_TO_NOTHING : left);
  }
}
