package io.quorate.region.serve.lease;

import io.quorate.model.RegionId;
import io.quorate.region.serve.lease.LeaseTimesMessage.Source;

/** Shows tests of other packages which remaining times of leases a store offers. */
public final class OfferedTimes {
  private OfferedTimes() {}

  /** Removes the offer to the left region of a merge, and returns the number of its leases. */
  public static int takeForMerge(SharedLeaseContext store, RegionId left, long generation) {
    return store.times().withdraw(Source.ofMerge(left, generation)).size();
  }
}
