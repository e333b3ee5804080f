package io.quorate.region.replica;

import io.quorate.model.RegionId;
import io.quorate.region.command.MergeState;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStore;
import java.util.Optional;

/**
 * The rule for ending the replica of a region that was merged: while its left neighbour on this
 * store may still apply the commit, only that neighbour ends it, or what replaces both.
 * Thread-safe.
 *
 * <p>A replica that is not awaited never becomes needed. Its region has ended, so no store confirms
 * a merge of it any more.
 */
final class FrozenReplicas {
  private FrozenReplicas() {}

  /** Returns the region whose replica on this store may still need the frozen one. */
  static Optional<RegionId> awaitedBy(SharedStore store, RegionStore right) {
    return right
        .mergeState()
        .frozen()
        .filter(frozen -> mayCommit(store, frozen))
        .map(MergeState.Frozen::left);
  }

  private static boolean mayCommit(SharedStore store, MergeState.Frozen merge) {
    // A replica without data may yet install a snapshot from before the commit.
    boolean applies = store
        .replica(merge.left())
        .map(record -> switch (record.state()) {
          case EMPTY, INSTALLING, HELD -> true;
          case REMOVED, CORRUPT, MERGED -> false;
        })
        .orElseGet(() -> store.has(merge.left()));
    return applies
        && store
            .opened(merge.left())
            .map(left -> left.appliedIndex() < merge.generation()
                || left.mergeState().isPending(merge.generation()))
            .orElse(true);
  }
}
