package io.quorate.region.command;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;

/**
 * Raises the epoch of a region that was recovered after it had lost the majority of its replicas.
 * The lost replicas may have seen later epochs than the survivors. After this entry the region is
 * newer than every known descriptor, and resolved revisions of earlier epoch versions are void.
 *
 * @param least minimum epoch of the region after the entry
 */
public record RaiseEpoch(RegionEpoch least) implements RegionEntry {
  /** Changes no epoch. */
  public static final RaiseEpoch NONE = new RaiseEpoch(new RegionEpoch(0, 0));

  /** Returns the descriptor after the entry; unchanged if its epoch is already high enough. */
  public RegionDescriptor judge(RegionDescriptor region) {
    RegionEpoch now = region.epoch();
    RegionEpoch next = new RegionEpoch(
        Math.max(now.version(), least.version()), Math.max(now.membership(), least.membership()));
    return next.equals(now)
        ? region
        : new RegionDescriptor(region.id(), region.range(), next, region.peers());
  }

  @Override
  public Kind kind() {
    return Kind.RAISE_EPOCH;
  }
}
