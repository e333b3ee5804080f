package io.quorate.region.command;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.NoLeases;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.LockView;

/** The replicated state that commands are applied to. Includes the effects of earlier commands in the same batch. */
public interface RegionView extends VersionSource {
  RegionDescriptor descriptor();

  /**
   * Returns the GC safe point: history below it may be missing; 0 if all history is kept. Changes only through the log,
   * so it is the same on every replica.
   */
  default long gcSafePoint() {
    return floor();
  }

  /** @deprecated call {@link #gcSafePoint}; implementations still define this method */
  @Deprecated
  long floor();

  /** Returns whether the region is frozen for a merge into its left neighbour. It executes no commands then. */
  default boolean isFrozen() {
    return false;
  }

  /** Returns the greatest revision that a command of this region has applied; 0 if there was none. */
  default long lastRevision() {
    return lastStamp();
  }

  /** @deprecated call {@link #lastRevision}; implementations still define this method */
  @Deprecated
  long lastStamp();

  /**
   * Returns the total {@link Mutation#weight} up to which a command may list the tombstones of ranges. It returns further
   * ones as {@link ApplyResult#deletions}. Has no influence on the outcome or on what is stored.
   */
  default long deletionBudget() {
    return Long.MAX_VALUE;
  }

  /** Returns the access to earlier attempts of writes. */
  default DedupeView past() {
    return DedupeView.NONE;
  }

  /** Returns the lease records of the region. */
  default LeaseView leases() {
    return NoLeases.NONE;
  }

  /** Returns the locks and transaction records of the region. */
  default LockView locks() {
    return LockTable.NOTHING;
  }
}
