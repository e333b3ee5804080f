package io.quorate.raft.host.read;

import io.quorate.raft.ReplicaId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a ReadIndex round asks all voters. A group with many rounds would spend a tenth
 * of its CPU time on responses that come too late to count. So it asks all once in each window, and
 * otherwise only those that have confirmed the last round. Not thread-safe. Pure: the time is an
 * argument.
 */
final class FastestVoters {
  static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Number of rounds in a window from which the next window saves messages. */
  static final int BUSY_ROUNDS = 8;

  private Set<ReplicaId> fastest = Set.of();
  private long windowNanos;
  private int rounds;
  private boolean busy;

  /** Counts a round, and returns the only voters that it must ask; empty if it asks all. */
  Optional<Set<ReplicaId>> onRound(Quorum quorum, long nowNanos) {
    long age = nowNanos - windowNanos;
    if (rounds == 0 || age >= WINDOW_NANOS) {
      busy = rounds >= BUSY_ROUNDS && age < 2 * WINDOW_NANOS;
      windowNanos = nowNanos;
      rounds = 1;
      return Optional.empty();
    }
    rounds++;
    return busy && quorum.reachedBy(fastest) ? Optional.of(fastest) : Optional.empty();
  }

  /** @param majority includes the leader, and is not changed afterwards */
  void onConfirmed(Set<ReplicaId> majority) {
    fastest = majority;
  }
}
