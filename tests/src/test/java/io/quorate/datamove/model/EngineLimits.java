package io.quorate.datamove.model;

import static io.quorate.datamove.model.ModelCluster.oneOf;

import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.region.history.GcLimits;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.storage.LayoutLimits;
import io.quorate.region.watch.WatchLimits;
import java.time.Duration;
import java.util.Random;

/** Draws the limits of a store that have no option, from tiny to default. Stateless. */
final class EngineLimits {
  private EngineLimits() {}

  static StoreEngineConfig draw(int txnOperations, Random random) {
    StoreEngineConfig usual = StoreEngineConfig.defaults().withMaxTxnOperations(txnOperations);
    return new StoreEngineConfig(
        region(usual.region(), random),
        usual.regionThreads(),
        usual.readerThreads(),
        usual.maxQueuedReads(),
        usual
            .store()
            .withCountedBlockKeys(oneOf(random, 2, 16, 256))
            .withLayout(new LayoutLimits(
                oneOf(random, 0, 16, 2_048, 2_048),
                oneOf(random, 2_049, 8_192),
                oneOf(random, 1, 1, 8)))
            .withIngestBytes(oneOf(random, 1, 512 << 10))
            .withApplyBytes(oneOf(random, 0, 600, 16 << 10, 8 << 20)),
        usual.tick(),
        usual.moves(),
        new GcLimits(
            100_000,
            oneOf(random, 3, 50, 4_096),
            200,
            usual.gcLimits().tick(),
            oneOf(random, 50, 50_000)),
        usual.merges(),
        usual.leases(),
        watch(usual.watch(), random),
        Duration.ofMillis(oneOf(random, 200, 1_000)));
  }

  private static RegionHostConfig region(RegionHostConfig usual, Random random) {
    return new RegionHostConfig(
        usual.maxQueuedWrites(),
        usual.maxQueuedWriteBytes(),
        usual.maxWaitingReads(),
        /* maxBatchCommands= */ oneOf(random, 1, 3, 256),
        /* maxBatchBytes= */ oneOf(random, 512, 1 << 20),
        usual.groupCommitDelay(),
        /* maxInFlightEntries= */ oneOf(random, 1, 3),
        /* maxReadRounds= */ oneOf(random, 1, 2),
        usual.maxRevisionRetries(),
        usual.maxRequestBytes(),
        usual.maxTxnOperations(),
        /* maxPageBytes= */ oneOf(random, 16 << 10, 1 << 20),
        usual.defaultTimeout(),
        usual.oracleTimeout(),
        usual.fenceAfter());
  }

  private static WatchLimits watch(WatchLimits usual, Random random) {
    return new WatchLimits(
        /* watcherBytes= */ oneOf(random, 2 << 10, 4 << 20),
        usual.connectionBytes(),
        usual.storeBytes(),
        /* tailBytes= */ oneOf(random, 0, 1 << 20),
        /* sliceBytes= */ oneOf(random, 2 << 10, 128 << 10),
        /* sliceChanges= */ oneOf(random, 3, 8_192),
        /* fullScanChanges= */ oneOf(random, 40, 16_384),
        usual.watches(),
        usual.threads());
  }
}
