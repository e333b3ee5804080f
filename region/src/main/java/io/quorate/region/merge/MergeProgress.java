package io.quorate.region.merge;

import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.region.command.MergeState;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Progress of one merge at the left region's leader. Determines the next step. It may be lost at
 * any time, and two leaders may track the same merge: only the first decision in the left log
 * counts. Pure.
 *
 * @param merge pending merge in the left region's log
 * @param ready stores that have applied the {@code Prepare} and have the right replica
 * @param confirmed stores with the {@code Prepare} and the {@code Freeze} on disk; this remains
 *     true until the merge is decided
 * @param sinceNanos time at which this leader started to track the merge
 */
record MergeProgress(
    MergeState.Pending merge, Set<StoreId> ready, Set<StoreId> confirmed, long sinceNanos) {
  /** Next step of the merge. */
  enum Move {
    /** Ask the stores that are not ready. The right region is frozen only when all stores are. */
    GATHER,
    /** Request the freeze from the stores that have not confirmed it. */
    FREEZE,
    COMMIT,
    ABORT
  }

  MergeProgress {
    ready = Set.copyOf(ready);
    confirmed = Set.copyOf(confirmed);
  }

  static MergeProgress begin(MergeState.Pending merge, long nowNanos) {
    return new MergeProgress(merge, Set.of(), Set.of(), nowNanos);
  }

  /** Returns all stores that must confirm. The replicas of both regions are on the same stores. */
  Set<StoreId> wanted() {
    return merge.right().peers().stream().map(Peer::store).collect(Collectors.toSet());
  }

  MergeProgress readyAt(StoreId store) {
    return new MergeProgress(merge, with(ready, store), confirmed, sinceNanos);
  }

  MergeProgress confirmedBy(StoreId store) {
    return new MergeProgress(merge, ready, with(confirmed, store), sinceNanos);
  }

  private Set<StoreId> with(Set<StoreId> some, StoreId store) {
    Set<StoreId> more = new HashSet<>(some);
    if (wanted().contains(store)) {
      more.add(store);
    }
    return more;
  }

  Move next(long nowNanos, long timeoutNanos) {
    if (confirmed.containsAll(wanted())) {
      return Move.COMMIT;
    }
    if (nowNanos - sinceNanos >= timeoutNanos) {
      return Move.ABORT;
    }
    // A store has already frozen its replica, so an earlier leader had found all stores ready.
    return ready.containsAll(wanted()) || !confirmed.isEmpty() ? Move.FREEZE : Move.GATHER;
  }

  /** Returns the stores that have not responded to this step. */
  Set<StoreId> missing(Move move) {
    Set<StoreId> missing = new HashSet<>(wanted());
    missing.removeAll(move == Move.FREEZE ? confirmed : ready);
    return missing;
  }
}
