package io.quorate.region.command;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Merge state of a region. Part of its replicated state: stored with the descriptor and included in
 * snapshots. Pure.
 *
 * @param pending merge with this region on the left that is not decided yet
 * @param frozen merge with this region on the right; the region serves no requests until the left
 *     region has decided
 * @param decisions decisions on this region's own merges, oldest first
 * @param ended regions that were merged into this one, oldest first
 */
public record MergeState(
    Optional<Pending> pending,
    Optional<Frozen> frozen,
    List<Decision> decisions,
    List<Ended> ended) {
  public static final MergeState NONE =
      new MergeState(Optional.empty(), Optional.empty(), List.of(), List.of());

  /**
   * Maximum number of remembered decisions. A region that is frozen for an older merge stays frozen
   * until it learns more.
   */
  public static final int MAX_DECISIONS = 64;

  /**
   * Maximum number of remembered merged regions. A snapshot replaces leftover replicas of these
   * regions only.
   */
  public static final int MAX_ENDED = 256;

  /**
   * A merge that is not decided yet.
   *
   * @param generation index of the {@code Prepare} entry; identifies the merge and is never reused
   * @param epoch epoch of the left region at that entry
   * @param right the region to be merged into this one
   */
  public record Pending(long generation, RegionEpoch epoch, RegionDescriptor right) {}

  /** The merge for which a region is frozen. */
  public record Frozen(RegionId left, long generation) {}

  /** Decision on a merge. */
  public record Decision(long generation, boolean committed) {}

  /**
   * A region that was merged into this one.
   *
   * @param version its last epoch version
   */
  public record Ended(RegionId region, long version) {}

  public MergeState {
    decisions = newest(decisions, MAX_DECISIONS);
    ended = newest(ended, MAX_ENDED);
  }

  private static <T> List<T> newest(List<T> all, int most) {
    return List.copyOf(all.size() <= most ? all : all.subList(all.size() - most, all.size()));
  }

  /** Returns whether a merge is in progress. Range and members must not change then. */
  public boolean isUnderWay() {
    return pending.isPresent() || frozen.isPresent();
  }

  public boolean isFrozen() {
    return frozen.isPresent();
  }

  public boolean isPending(long generation) {
    return pending.filter(one -> one.generation() == generation).isPresent();
  }

  public boolean isFrozenFor(RegionId left, long generation) {
    return frozen.filter(new Frozen(left, generation)::equals).isPresent();
  }

  /** Returns the decision on a merge; empty if it is pending or no longer remembered. */
  public Optional<Decision> decision(long generation) {
    return decisions.stream().filter(one -> one.generation() == generation).findAny();
  }

  /**
   * Returns whether the region was merged into this one with the given epoch version or a later
   * one.
   */
  public boolean hasEnded(RegionId region, long version) {
    return ended.stream().anyMatch(one -> one.region().equals(region) && one.version() >= version);
  }

  /**
   * Returns whether the left region, which was merged into this one, had aborted its merge with the
   * right region. A region with a pending merge cannot be frozen. So the left region had decided
   * all its merges before it ended, and every region that it merged had ended before. Returns false
   * if the record may no longer be remembered.
   */
  public boolean hasEndedWithout(RegionId left, RegionId right) {
    return ended.size() < MAX_ENDED && hasEnded(left, 0) && !hasEnded(right, 0);
  }

  MergeState begun(Pending next) {
    return new MergeState(Optional.of(next), frozen, decisions, ended);
  }

  MergeState frozen(Frozen next) {
    return new MergeState(pending, Optional.of(next), decisions, ended);
  }

  MergeState thawed() {
    return new MergeState(pending, Optional.empty(), decisions, ended);
  }

  MergeState aborted(long generation) {
    return decided(new Decision(generation, false), ended);
  }

  /** Includes the regions that were merged into the right one before. */
  public MergeState committed(long generation, RegionDescriptor right, MergeState rights) {
    List<Ended> all = new ArrayList<>(ended);
    all.addAll(rights.ended());
    all.add(new Ended(right.id(), right.epoch().version()));
    // Both may list the same regions, if they were once parts of one region.
    return decided(new Decision(generation, true), all.stream().distinct().toList());
  }

  private MergeState decided(Decision decision, List<Ended> all) {
    List<Decision> more = new ArrayList<>(decisions);
    more.add(decision);
    return new MergeState(Optional.empty(), frozen, more, all);
  }
}
