package io.quorate.datamove.archive;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds, at most every ten seconds, a recent moment whose revision an archive has stored. Not
 * thread-safe. The clock is a parameter.
 */
final class Confirmation {
  private static final long EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  /** An archive that takes longer to reach a revision is behind. */
  private static final long LAG_NANOS = Duration.ofSeconds(40).toNanos();

  private Optional<Moment> pending = Optional.empty();
  private OptionalLong offeredNanos = OptionalLong.empty();

  /** Offers a moment, which counts unless an earlier one is pending or was too recent. */
  void offer(Moment moment, long nanos) {
    if (pending.isEmpty() && offeredNanos.stream().allMatch(last -> nanos - last >= EVERY_NANOS)) {
      pending = Optional.of(moment);
      offeredNanos = OptionalLong.of(nanos);
    }
  }

  /** Returns the pending moment once, when its revision is stored in time. */
  Optional<Moment> confirm(long stored, long nanos) {
    Optional<Moment> reached = pending.filter(moment -> moment.revision() <= stored);
    if (reached.isPresent()) {
      pending = Optional.empty();
    }
    return reached.filter(moment -> nanos - offeredNanos.orElseThrow() <= LAG_NANOS);
  }
}
