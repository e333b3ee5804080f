package io.quorate.region.command;

import io.quorate.model.RegionDescriptor;
import java.util.List;

/**
 * Outcome of a command or read. The same on every replica. Only {@link Done}, {@link Split} and
 * {@link Merge} may have changed anything.
 */
public sealed interface Outcome {
  /**
   * The command was executed.
   *
   * @param revision revision of a write, or snapshot revision of a read
   * @param result result for the caller
   */
  record Done(long revision, Result result) implements Outcome {}

  /** The state does not allow the command. */
  record Refused(Refusal refusal) implements Outcome {}

  /**
   * The revision is too low. The command must be proposed again with a new one.
   *
   * @param above the new revision must be greater than this
   */
  record RevisionTooLow(long above) implements Outcome {}

  /**
   * The idempotency key has expired or belongs to another command, so an earlier attempt or its
   * result can no longer be found. The command was not executed now.
   *
   * @param newest a revision that new idempotency keys may use
   */
  record Forgotten(long newest) implements Outcome {}

  /**
   * The region epoch differs from that of the command.
   *
   * @param current current descriptor
   */
  record EpochMismatch(RegionDescriptor current) implements Outcome {}

  /**
   * A merge step was applied.
   *
   * @param region descriptor after the step; with a larger range after a commit
   * @param state merge state after the step; for a commit, without the records of the right region
   */
  record Merge(RegionDescriptor region, MergeState state) implements Outcome {}

  /**
   * The region was split.
   *
   * @param regions all parts in key order; the last one keeps the region's id
   */
  record Split(List<RegionDescriptor> regions) implements Outcome {
    public Split {
      regions = List.copyOf(regions);
    }

    /** Returns the new regions. */
    public List<RegionDescriptor> children() {
      return regions.subList(0, regions.size() - 1);
    }

    /** Returns the remaining part of the region that was split. */
    public RegionDescriptor parent() {
      return regions.get(regions.size() - 1);
    }
  }
}
