package io.quorate.gateway.call;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Returns the remaining time of the current call. Must be called on the thread on which the call
 * arrived. Stateless.
 */
public final class CallTime {
  /** Used when the deadline passes while the request is read. The SDK then responds immediately. */
  private static final Duration NEXT_TO_NOTHING = Duration.ofMillis(1);

  private static final Duration PREVIOUS_VALUES_TIMEOUT = Duration.ofMinutes(1);

  /** So many values of the largest size pass the smallest store within the SDK's timeout. */
  private static final int FEW_GETS = 16;

  private static final Duration QUEUED_GET_TIMEOUT = Duration.ofMinutes(2);

  private CallTime() {}

  /**
   * Like {@link #left}, for a get. Without a deadline, one behind many others gets longer than the
   * SDK's timeout: large values pass a store with little memory one after the other.
   *
   * @param ahead number of gets in progress
   */
  public static Optional<Duration> ofGet(int ahead) {
    return ahead < FEW_GETS ? left() : left().or(() -> Optional.of(QUEUED_GET_TIMEOUT));
  }

  /**
   * Like {@link #left}, for a write. Without a deadline, one that returns previous values gets
   * longer than the SDK's timeout: large values wait for memory after the write, and a timeout
   * would lose them.
   */
  public static Optional<Duration> ofWrite(boolean returnsPrevious) {
    return returnsPrevious ? left().or(() -> Optional.of(PREVIOUS_VALUES_TIMEOUT)) : left();
  }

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
