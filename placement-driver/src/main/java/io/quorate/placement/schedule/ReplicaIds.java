package io.quorate.placement.schedule;

import io.quorate.model.RegionId;

/**
 * Assigns ids to new replicas, from blocks that are allocated by PD's log. The id of a new replica
 * must be greater than those of all former replicas of its region: stores keep tombstones by id and
 * reject older replicas. Not thread-safe: the ScheduleHost uses it under its lock.
 *
 * <p>Ids increase with each admitted operator, and the blocks increase from leader to leader. Only
 * the initial replicas of a region need attention. Their ids were allocated in one block with the
 * region's own id. So an id from another block that is greater than the region's id is greater than
 * all of them.
 */
public final class ReplicaIds {
  /** The next block is requested when fewer ids are left. */
  private static final int LOW = 256;

  private long next = 1;
  private long last;

  /**
   * Adds an allocated block: {@code (newLast - count, newLast]}. Only the block with the greatest
   * ids is used.
   */
  public void give(long newLast, int count) {
    if (newLast > last) {
      last = newLast;
      next = newLast - count + 1;
    }
  }

  /** Drops the rest of the block when the term ends. The ids are never reused. */
  public void forget() {
    next = 1;
    last = 0;
  }

  /** Returns whether a new block should be requested to have enough ids for the region. */
  public boolean isLow(RegionId region, int wanted) {
    return last - next + 1 < wanted + LOW || !suffices(region, wanted);
  }

  /** Returns whether this many ids can be assigned to new replicas of the region. */
  public boolean suffices(RegionId region, int wanted) {
    return wanted == 0 || (last - next + 1 >= wanted && next > region.value());
  }

  public long take() {
    if (next > last) {
      throw new IllegalStateException("no allocated replica id is left");
    }
    return next++;
  }
}
