package io.quorate.region.order;

import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;

/**
 * Result of the admission check of a request. Requests are checked on arrival, and reads again
 * before they are executed. Pure.
 */
public enum Admission {
  ADMITTED,
  /** The replica is not the leader, and only the leader may serve the request. */
  NOT_LEADER,
  /** The region epoch of the request differs from the region's. */
  WRONG_EPOCH,
  /** The region does not contain all keys of the request. */
  OUT_OF_RANGE;

  /**
   * Checks a request against the state of the replica.
   *
   * @param epochVersion version in the region's epoch; membership changes do not affect keys
   * @param range key range of the region
   * @param leading whether the replica is the leader
   * @param needsLeader whether only the leader may serve the request
   * @param requestedVersion version in the request's epoch
   * @param keys keys and ranges of the request
   */
  public static Admission decide(
      long epochVersion,
      KeyRange range,
      boolean leading,
      boolean needsLeader,
      long requestedVersion,
      Footprint keys) {
    if (requestedVersion != epochVersion) {
      return WRONG_EPOCH;
    }
    if (needsLeader && !leading) {
      return NOT_LEADER;
    }
    return keys.isContainedIn(range) && !NamespaceKeys.isUnused(range) ? ADMITTED : OUT_OF_RANGE;
  }
}
