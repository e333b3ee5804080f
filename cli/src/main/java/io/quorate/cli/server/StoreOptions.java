package io.quorate.cli.server;

import io.quorate.cli.text.Quantities;
import io.quorate.memory.MemoryBudget;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.split.SplitLimits;
import io.quorate.store.SplitConfig;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreConfig.RaftTimings;
import io.quorate.store.StoreLimits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of a store that do not depend on the form of its process. Filled in by picocli. */
final class StoreOptions {
  private static final long QUEUED_BYTES = 64L << 20;

  @Option(
      names = "--labels",
      split = ",",
      paramLabel = "KEY=VALUE",
      description = "Location labels of the store, for example zone=a,rack=7. Default: none.")
  private Map<String, String> labels = new LinkedHashMap<>();

  @Option(
      names = "--shutdown-timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "Maximum time of a graceful stop. Default: ${DEFAULT-VALUE}.")
  private Duration shutdownTimeout = Duration.ZERO;

  @Option(
      names = "--raft-heartbeat",
      paramLabel = "TIME",
      defaultValue = "200ms",
      description =
          "Interval of Raft heartbeats, rounded up to a whole fraction of the election timeout, at most a third. Default: ${DEFAULT-VALUE}.")
  private Duration heartbeat = Duration.ZERO;

  @Option(
      names = "--cache-bytes",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Heap memory that caches the newest versions of keys. Default: an eighth of the heap, at most 256MiB.")
  private @Nullable Long cacheBytes;

  @Option(
      names = "--wal-bypass-after",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Applied data that still use RocksDB's write-ahead log after a start, split or merge. Later data are recovered from the Raft log. Default: 16MiB.")
  private long walBypassAfter = StoreConfig.WAL_BYPASS_AFTER_BYTES;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "SIZE",
      defaultValue = "1536KiB",
      converter = Quantities.Size.class,
      description =
          "Maximum size of a request, up to 16MiB and an eighth of --request-memory. Larger requests are rejected. Default: ${DEFAULT-VALUE}, as in etcd.")
  private long maxRequestBytes;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      defaultValue = "128",
      description =
          "Maximum number of operations in a branch of a transaction, up to 20000. Default: ${DEFAULT-VALUE}, as in etcd.")
  private int maxTxnOperations;

  @Option(
      names = "--max-stream-requests",
      paramLabel = "N",
      defaultValue = "16384",
      description =
          "Maximum number of concurrent requests per connection of the SDK. Further requests are rejected as 'busy'. Default: ${DEFAULT-VALUE}.")
  private int maxStreamRequests;

  @Option(
      names = "--max-queued-bytes",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Maximum total size of concurrent requests, up to a seventh of --request-memory. Further requests are rejected as 'busy'. Default: 64MiB, at most a third of the heap.")
  private @Nullable Long maxQueuedBytes;

  @Mixin
  private RequestMemoryOptions requestMemory = new RequestMemoryOptions();

  @Option(
      names = "--region-split-size",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Size above which a region is split while each store leads at most one. Default: 96MiB; it then does not apply while every store holds every region.")
  private @Nullable Long splitBytes;

  @Option(
      names = "--region-max-split-size",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "The split size and keys double with each further region per store, up to this size. Default: --region-split-size if that is given; otherwise 1GiB, and up to 10GiB while every store holds every region.")
  private @Nullable Long maxSplitBytes;

  @Option(
      names = "--region-split-keys",
      paramLabel = "N",
      description =
          "Number of keys above which a region is split. If it is given, it does not grow without --region-max-split-size. Default: 960000.")
  private @Nullable Long splitKeys;

  @Option(
      names = "--split-load-threshold",
      paramLabel = "N",
      defaultValue = "20000",
      description =
          "Requests per second that one region may carry. PD splits a region above it, even if no store is saturated. Default: ${DEFAULT-VALUE}.")
  private long splitLoad;

  @Option(
      names = "--split-load-bytes",
      paramLabel = "SIZE",
      defaultValue = "30MiB",
      converter = Quantities.Size.class,
      description =
          "Request bytes per second that one region may carry, like --split-load-threshold. Default: ${DEFAULT-VALUE}.")
  private long splitLoadBytes;

  @Option(
      names = "--snapshot-install-retries",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of retries per process if a replica cannot install its snapshot. Default: ${DEFAULT-VALUE}.")
  private int installRetries;

  @Mixin
  private RequestLogOptions requestLog = new RequestLogOptions();

  StoreEngineConfig engine() {
    return StoreEngineConfig.defaults().withMaxTxnOperations(maxTxnOperations);
  }

  RaftDatabaseConfig database(RaftDatabaseConfig sizes) {
    return sizes.withWalBypassAfterBytes(walBypassAfter);
  }

  /** @param pdTimeout how long the start waits for a placement driver */
  StoreConfig applyTo(StoreConfig config, RaftProcessOptions raft, Duration pdTimeout) {
    Map<String, String> strippedLabels = new LinkedHashMap<>();
    labels.forEach((key, value) -> strippedLabels.put(key.strip(), value.strip()));
    long heap = ProcessMemory.heapBytes();
    return config
        .withLabels(strippedLabels)
        .withTimeouts(pdTimeout, shutdownTimeout)
        .withRequestLog(requestLog.config())
        .withRaft(new RaftTimings(raft.electionTimeout(), heartbeat, raft.silence()))
        .withSplit(SplitConfig.defaults().withLimits(splitLimits()))
        .withMoves(MoveLimits.defaults().withInstallRetries(installRetries))
        .withBounds(
            cacheBytes == null ? MemoryBudget.newestVersionBytes(heap) : cacheBytes,
            StoreLimits.defaults()
                .withRequestBytes(Math.toIntExact(maxRequestBytes))
                .withStreamRequests(maxStreamRequests)
                .withQueuedBytes(
                    maxQueuedBytes == null ? Math.min(QUEUED_BYTES, heap / 3) : maxQueuedBytes)
                .withMemory(requestMemory.bytes(), requestMemory.timeout()));
  }

  private SplitLimits splitLimits() {
    SplitLimits defaults = SplitLimits.defaults();
    long bytes = Objects.requireNonNullElse(splitBytes, defaults.bytes());
    boolean given = splitBytes != null || splitKeys != null;
    long maxBytes = given ? bytes : defaults.maxBytes();
    return new SplitLimits(
        bytes,
        Objects.requireNonNullElse(splitKeys, defaults.keys()),
        splitLoad,
        splitLoadBytes,
        Objects.requireNonNullElse(maxSplitBytes, maxBytes),
        given ? 0 : Objects.requireNonNullElse(maxSplitBytes, defaults.fullyReplicatedBytes()));
  }
}
