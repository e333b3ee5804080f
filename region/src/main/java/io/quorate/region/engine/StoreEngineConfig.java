package io.quorate.region.engine;

import io.quorate.model.RequestLimits;
import io.quorate.region.history.GcLimits;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.merge.MergeLimits;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.watch.WatchLimits;
import java.time.Duration;

/**
 * Configuration of a store's regions and of the resources that they share.
 *
 * @param region limits for each region
 * @param regionThreads number of threads for the regions' mailboxes, at least 1
 * @param readerThreads number of threads for range reads, at least 1
 * @param maxQueuedReads maximum number of range reads that wait for a thread, and of checksums
 * @param store shared storage
 * @param tick interval at which deadlines are checked
 * @param moves limits for moving replicas
 * @param gcLimits limits for garbage collection
 * @param merges limits for merges
 * @param leases limits for leases
 * @param watch limits for watches
 * @param resolveEvery interval at which each led region determines a resolved revision without a
 *     request
 */
public record StoreEngineConfig(
    RegionHostConfig region,
    int regionThreads,
    int readerThreads,
    int maxQueuedReads,
    SharedStoreConfig store,
    Duration tick,
    MoveLimits moves,
    GcLimits gcLimits,
    MergeLimits merges,
    LeaseConfig leases,
    WatchLimits watch,
    Duration resolveEvery) {
  public static StoreEngineConfig defaults() {
    int cores = Runtime.getRuntime().availableProcessors();
    return new StoreEngineConfig(
        RegionHostConfig.defaults(),
        Math.max(2, cores),
        Math.max(2, cores),
        1024,
        SharedStoreConfig.defaults(),
        Duration.ofMillis(50),
        MoveLimits.defaults(),
        GcLimits.defaults(),
        MergeLimits.defaults(),
        LeaseConfig.defaults(),
        WatchLimits.defaults(),
        Duration.ofSeconds(1));
  }

  public StoreEngineConfig withMaxTxnOperations(int operations) {
    if (operations < 1) {
      throw new IllegalArgumentException("--max-txn-ops must be at least 1, not " + operations);
    }
    return new StoreEngineConfig(
        region.withRequestLimits(new RequestLimits(region.maxRequestBytes(), operations)),
        regionThreads,
        readerThreads,
        maxQueuedReads,
        store,
        tick,
        moves,
        gcLimits,
        merges,
        leases,
        watch,
        resolveEvery);
  }
}
