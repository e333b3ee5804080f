package io.quorate.store.health;

import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tracks whether a store can continue. Receives fatal failures of its disk or its cluster
 * membership, and reports regions that have stopped.
 *
 * <p>Owner: {@code StoreNode}. Thread-safe. A disk failure is reported on the thread that detected
 * it.
 */
public final class StoreHealth {
  /** Maximum number of regions that are named. The others are only counted. */
  static final int NAMED_MAX = 5;

  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final Supplier<Map<RegionId, String>> stopped;

  /**
   * @param stopped returns the regions on this store that have stopped permanently, with the
   *     reasons
   */
  public StoreHealth(RaftDatabase database, Supplier<Map<RegionId, String>> stopped) {
    this.stopped = stopped;
    database.onFailure(failure::complete);
  }

  /** Reports that the store must stop. */
  public void fail(String reason) {
    failure.complete(reason);
  }

  /**
   * Returns a future that completes with the reason when the disk has failed or the store no longer
   * belongs to its cluster.
   */
  public CompletableFuture<String> failure() {
    return failure.copy();
  }

  /** Describes in one line a failure with which the store continues; empty if there is none. */
  public String detail() {
    Map<RegionId, String> regions = stopped.get();
    if (regions.isEmpty()) {
      return "";
    }
    String named = regions.entrySet().stream()
        .limit(NAMED_MAX)
        .map(region -> "region " + region.getKey() + " stopped on this store: " + region.getValue())
        .collect(Collectors.joining("; "));
    return regions.size() <= NAMED_MAX
        ? named
        : named + "; and " + (regions.size() - NAMED_MAX) + " more";
  }
}
