package io.quorate.model;

import io.quorate.api.Api;

/**
 * Version of a region's range and replica set. A request with an outdated epoch is rejected.
 *
 * @param version increases when the range changes by a split or merge
 * @param membership increases when the set of replicas changes
 */
@Api
public record RegionEpoch(long version, long membership) {
  public static final RegionEpoch FIRST = new RegionEpoch(1, 1);

  /** Returns whether one of the two numbers is lower than in the other epoch. */
  public boolean isOlderThan(RegionEpoch other) {
    return version < other.version || membership < other.membership;
  }

  @Override
  public String toString() {
    return version + "." + membership;
  }
}
