package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks that no limit of a store's engine is left out of the model test unnoticed. */
class EngineLimitsTest {
  /** {@link ModelCluster} draws these, since they have options. */
  private static final List<String> OF_THE_CLUSTER = List.of(
      "region.maxRequestBytes",
      "region.maxTxnOperations",
      "store.cacheBytes",
      "store.database.walBypassAfterBytes",
      "store.database.writeBufferBytes");

  /** These have the same value in every run. */
  private static final List<String> NOT_DRAWN = List.of("""
      gcLimits.floorsPerSecond gcLimits.recordsPerSecond gcLimits.tick
      leases.callTimeout leases.checkpointEvery leases.expiriesPerSecond leases.grace leases.maxIds leases.maxCheckpointEntries
      leases.maxRegistering leases.minTtlSeconds leases.retryAfter
      maxQueuedReads readerThreads regionThreads tick merges.queryEvery merges.timeout
      moves.requestsRemembered moves.handoverPause moves.installRetries moves.missingReplicaDelay moves.promoteLag
      moves.replicaDownAfter
      region.defaultTimeout region.fenceAfter region.groupCommitDelay region.maxQueuedWriteBytes
      region.maxQueuedWrites region.maxRevisionRetries region.maxWaitingReads region.oracleTimeout
      store.applyBytes store.database.backgroundJobs store.database.blockCacheBytes store.database.commitBatchBytes
      store.database.commitQueueBytes store.database.diskStallTimeout store.database.logWriteBufferBytes
      store.database.openFiles store.database.syncLog store.database.walBytes
      watch.connectionBytes watch.storeBytes watch.threads watch.watches
      """.split("\\s+", -1));

  @Test
  void everyLimitIsDrawnOrListed() throws ReflectiveOperationException {
    Map<String, Set<Object>> values = new TreeMap<>();
    Random random = new Random(1);
    for (int run = 0; run < 100; run++) {
      collect("", EngineLimits.draw(128, random), values);
    }
    values.keySet().removeAll(OF_THE_CLUSTER);
    values.keySet().removeAll(NOT_DRAWN);

    assertThat(values).isNotEmpty();
    values.values().removeIf(drawn -> drawn.size() > 1);
    assertThat(values.keySet())
        .as("draw these limits in EngineLimits, or list them here")
        .isEmpty();
  }

  private static void collect(String path, Record limits, Map<String, Set<Object>> values)
      throws ReflectiveOperationException {
    for (RecordComponent component : limits.getClass().getRecordComponents()) {
      Object value = component.getAccessor().invoke(limits);
      if (value instanceof Record nested) {
        collect(path + component.getName() + ".", nested, values);
      } else {
        values
            .computeIfAbsent(path + component.getName(), name -> new HashSet<>())
            .add(value);
      }
    }
  }
}
