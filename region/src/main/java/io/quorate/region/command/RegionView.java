package io.quorate.region.command;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.NoLeases;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.LockView;

/**
 * The replicated state that commands are applied to. Includes the effects of earlier commands in
 * the same batch.
 */
public interface RegionView extends VersionSource {
  RegionDescriptor descriptor();

  /**
   * Returns the GC safe point: history below it may be missing; 0 if all history is kept. Changes
   * only through the log, so it is the same on every replica.
   */
  long gcSafePoint();

  /**
   * Returns whether the region is frozen for a merge into its left neighbour. It executes no
   * commands then.
   */
  default boolean isFrozen() {
    return false;
  }

  /**
   * Returns the greatest revision that a command of this region has applied; 0 if there was none.
   */
  long lastRevision();

  /**
   * Returns the size up to which a command may list what it takes from stored data: the tombstones
   * of ranges and leases, by {@link Mutation#weight}, and the values that its puts keep. It returns
   * the rest as {@link ApplyResult#deletions}, or {@linkplain Mutation#omitsValue omits} it. Has no
   * influence on the outcome or on what is stored.
   */
  default long writeBudget() {
    return Long.MAX_VALUE;
  }

  /**
   * Returns the {@link Result#heapBytes} up to which a command builds its result. A larger one is
   * {@link Result.Deferred}. Has no influence on whether the command is refused, or on what is
   * stored.
   */
  default long resultBudget() {
    return Long.MAX_VALUE;
  }

  /**
   * Returns the {@link Result#heapBytes} above which a command is refused. Only a measurement has
   * such a limit, never apply.
   */
  default long resultLimit() {
    return Long.MAX_VALUE;
  }

  /** Returns the rule version of the entry that is being applied; outside of apply, the newest. */
  default int ruleVersion() {
    return LogCommands.LATE_MESSAGE_RULES;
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
