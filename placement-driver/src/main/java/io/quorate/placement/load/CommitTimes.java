package io.quorate.placement.load;

import io.quorate.proto.StoreStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the mean time of commits from the sums that stores report since their start. Not
 * thread-safe.
 */
public final class CommitTimes {
  private static final double MICROS = 1_000;

  private record Sums(long proposals, long micros) {}

  private final Map<Long, Sums> reported = new HashMap<>();

  /** Returns the mean of all stores since the last call, in milliseconds; 0 without a commit. */
  public double next(List<StoreStatus> stores) {
    long proposals = 0;
    long micros = 0;
    for (StoreStatus store : stores) {
      Sums now = new Sums(store.getStats().getProposals(), store.getStats().getProposalMicros());
      Sums before = reported.put(store.getStore().getStoreId(), now);
      if (before != null && now.proposals >= before.proposals) {
        proposals += now.proposals - before.proposals;
        micros += now.micros - before.micros;
      }
    }
    return proposals == 0 ? 0 : micros / MICROS / proposals;
  }
}
