package io.quorate.client.relay;

import java.time.Duration;
import java.util.Optional;

/**
 * How an address is reached, and how that follows from the results of probes. Pure.
 *
 * @param relay address of the process that forwards the calls; empty if they go to the address
 *     itself
 * @param failedRounds consecutive rounds in which no probe had a response
 * @param directRounds consecutive rounds in which the address itself responded, while a relay was
 *     in use
 */
record Path(Optional<String> relay, int failedRounds, int directRounds) {
  static final Path DIRECT = new Path(Optional.empty(), 0, 0);

  /**
   * Each change of the path resets the open streams, so a link that flaps must not be used at once.
   */
  private static final int ROUNDS_BEFORE_RETURN = 3;

  private static final int ROUNDS_BEFORE_UNREACHABLE = 2;
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final int PAUSES_MAX = 4;

  /**
   * Returns the path after a round of probes.
   *
   * @param workingRelay a relay through which the address has responded
   * @param direct whether the address itself has responded afterwards
   */
  Path after(Optional<String> workingRelay, boolean direct) {
    if (!direct) {
      return new Path(workingRelay, workingRelay.isPresent() ? 0 : failedRounds + 1, 0);
    }
    boolean stays =
        relay.isPresent() && relay.equals(workingRelay) && directRounds + 1 < ROUNDS_BEFORE_RETURN;
    return stays ? new Path(relay, 0, directRounds + 1) : DIRECT;
  }

  boolean isUnreachable() {
    return failedRounds >= ROUNDS_BEFORE_UNREACHABLE;
  }

  /** Returns the time until the next round. */
  Duration pause() {
    return PAUSE.multipliedBy(Math.max(1, Math.min(failedRounds, PAUSES_MAX)));
  }
}
