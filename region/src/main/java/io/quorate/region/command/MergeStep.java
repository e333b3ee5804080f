package io.quorate.region.command;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;

/**
 * The steps of a merge. Each is an entry in one region's log. Only the left region's log decides:
 * it prepares, commits or aborts. The right region freezes in between, and thaws only after an
 * abort. Pure and deterministic.
 */
public sealed interface MergeStep extends RegionEntry {
  @Override
  default Kind kind() {
    return Kind.MERGE_STEP;
  }

  /**
   * Evaluates the step for a region.
   *
   * @param index index of the log entry
   * @return {@link Outcome.Merge}, or the reason for rejection: {@link Outcome.EpochMismatch} or
   *     {@link Outcome.Refused}
   */
  Outcome judge(long index, RegionDescriptor region, MergeState state);

  /**
   * Starts a merge in the left region's log. Its range and members cannot change until the
   * decision.
   */
  record Prepare(RegionEpoch expected, RegionDescriptor right) implements MergeStep {
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      if (!region.epoch().equals(expected)) {
        return new Outcome.EpochMismatch(region);
      }
      if (state.isUnderWay()) {
        return refused("region " + region.id() + " is already being merged");
      }
      if (region.range().isUnbounded()
          || !region.range().end().equals(right.range().start())
          || right.range().isEmpty()) {
        return refused(right + " does not begin where " + region + " ends");
      }
      if (!region.isAlignedWith(right)) {
        return refused(
            "the voters of " + right + " are not on the same stores as those of " + region);
      }
      return new Outcome.Merge(region, state.begun(new MergeState.Pending(index, expected, right)));
    }
  }

  /**
   * Freezes the right region, in its log. After this entry the region serves no requests and
   * changes nothing. Idempotent.
   */
  record Freeze(RegionEpoch expected, RegionId left, long generation) implements MergeStep {
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      if (!region.epoch().equals(expected)) {
        return new Outcome.EpochMismatch(region);
      }
      if (state.isFrozenFor(left, generation)) {
        return new Outcome.Merge(region, state);
      }
      return state.isUnderWay()
          ? refused("region " + region.id() + " is already being merged")
          : new Outcome.Merge(region, state.frozen(new MergeState.Frozen(left, generation)));
    }
  }

  /** Ends the freeze after the left region has aborted the merge. In the right region's log. */
  record Thaw(RegionId left, long generation) implements MergeStep {
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      return state.isFrozenFor(left, generation)
          ? new Outcome.Merge(region, state.thawed())
          : refused("region " + region.id() + " is not frozen for this merge");
    }
  }

  /**
   * Commits the merge in the left region's log, after every replica of the right region has its
   * freeze on disk.
   */
  record Commit(long generation) implements MergeStep {
    /** Aborts the merge instead if the members have changed since it was prepared. */
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      if (!state.isPending(generation)) {
        return refused("merge " + generation + " is not pending in region " + region.id());
      }
      MergeState.Pending pending = state.pending().orElseThrow();
      return region.epoch().equals(pending.epoch())
          ? new Outcome.Merge(whole(region, pending.right()), state)
          : new Outcome.Merge(region, state.aborted(generation));
    }

    private static RegionDescriptor whole(RegionDescriptor left, RegionDescriptor right) {
      long version = Math.max(left.epoch().version(), right.epoch().version()) + 1;
      return new RegionDescriptor(
          left.id(),
          KeyRange.of(left.range().start(), right.range().end()),
          new RegionEpoch(version, left.epoch().membership()),
          left.peers());
    }
  }

  /**
   * Commits a merge whose right region belongs to a dropped namespace. The left region gets its
   * range, and none of its records.
   */
  record CommitDiscarding(long generation) implements MergeStep {
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      return new Commit(generation).judge(index, region, state);
    }
  }

  /**
   * Commits a merge after which the region registers each lease again before it puts a key under
   * it. Only logs of release 0.7 and older hold a plain {@link Commit}.
   */
  record CommitRenewing(long generation) implements MergeStep {
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      return new Commit(generation).judge(index, region, state);
    }
  }

  /** Aborts the merge in the left region's log. */
  record Abort(long generation) implements MergeStep {
    @Override
    public Outcome judge(long index, RegionDescriptor region, MergeState state) {
      return state.isPending(generation)
          ? new Outcome.Merge(region, state.aborted(generation))
          : refused("merge " + generation + " is not pending in region " + region.id());
    }
  }

  /** Returns whether this is one of the kinds of commit. */
  default boolean commits() {
    return this instanceof Commit
        || this instanceof CommitDiscarding
        || this instanceof CommitRenewing;
  }

  private static Outcome refused(String reason) {
    return new Outcome.Refused(Refusal.invalid("quorate: " + reason));
  }
}
