package io.quorate.region.storage;

import io.quorate.memory.MemoryBudget;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.util.function.Consumer;

/**
 * Limits for the resources that all regions of a store share.
 *
 * @param cacheBytes size of the cache for newest versions, keys and values together; 0 disables it;
 *     64 MiB by default
 * @param database sizes of the database
 * @param countedBlockKeys keys in a block whose number of live keys is kept in memory, so that a
 *     count need not read them; 256 by default
 * @param ingestBytes size from which the versions of a bulk load are ingested as a file; 512 KiB by
 *     default
 * @param layout where values are kept
 * @param applyBytes heap at which apply writes what it has evaluated; a share of the heap by
 *     default
 */
public record SharedStoreConfig(
    long cacheBytes,
    RaftDatabaseConfig database,
    int countedBlockKeys,
    int ingestBytes,
    LayoutLimits layout,
    long applyBytes) {
  private static final int COUNTED_BLOCK_KEYS = 256;
  private static final int INGEST_BYTES = 512 << 10;

  public SharedStoreConfig {
    if (countedBlockKeys < 1) {
      throw new IllegalArgumentException("countedBlockKeys must be positive: " + countedBlockKeys);
    }
    if (cacheBytes < 0) {
      throw new IllegalArgumentException("cacheBytes must not be negative: " + cacheBytes);
    }
  }

  /** Creates a configuration with the default memory for apply. */
  public SharedStoreConfig(
      long cacheBytes,
      RaftDatabaseConfig database,
      int countedBlockKeys,
      int ingestBytes,
      LayoutLimits layout) {
    this(
        cacheBytes,
        database,
        countedBlockKeys,
        ingestBytes,
        layout,
        MemoryBudget.applyBytes(Runtime.getRuntime().maxMemory()));
  }

  /** Creates a configuration with the default layout. */
  public SharedStoreConfig(
      long cacheBytes, RaftDatabaseConfig database, int countedBlockKeys, int ingestBytes) {
    this(cacheBytes, database, countedBlockKeys, ingestBytes, LayoutLimits.DEFAULT);
  }

  /** Creates a configuration with the default threshold of ingestion. */
  public SharedStoreConfig(long cacheBytes, RaftDatabaseConfig database, int countedBlockKeys) {
    this(cacheBytes, database, countedBlockKeys, INGEST_BYTES);
  }

  /** Creates a configuration with default block sizes. */
  public SharedStoreConfig(long cacheBytes, RaftDatabaseConfig database) {
    this(cacheBytes, database, COUNTED_BLOCK_KEYS);
  }

  /** Creates a configuration with default database sizes. */
  public SharedStoreConfig(long cacheBytes) {
    this(cacheBytes, RaftDatabaseConfig.defaults());
  }

  public static SharedStoreConfig defaults() {
    return new SharedStoreConfig(64L << 20);
  }

  public SharedStoreConfig withCacheBytes(long bytes) {
    return with(builder -> builder.cacheBytes = bytes);
  }

  public SharedStoreConfig withDatabase(RaftDatabaseConfig sizes) {
    return with(builder -> builder.database = sizes);
  }

  public SharedStoreConfig withCountedBlockKeys(int keys) {
    return with(builder -> builder.countedBlockKeys = keys);
  }

  public SharedStoreConfig withIngestBytes(int bytes) {
    return with(builder -> builder.ingestBytes = bytes);
  }

  public SharedStoreConfig withLayout(LayoutLimits limits) {
    return with(builder -> builder.layout = limits);
  }

  public SharedStoreConfig withApplyBytes(long bytes) {
    return with(builder -> builder.applyBytes = bytes);
  }

  private SharedStoreConfig with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.build();
  }

  /** Mutable copy of the configuration. Not thread-safe; used within one call. */
  private final class Builder {
    private long cacheBytes = SharedStoreConfig.this.cacheBytes;
    private RaftDatabaseConfig database = SharedStoreConfig.this.database;
    private int countedBlockKeys = SharedStoreConfig.this.countedBlockKeys;
    private int ingestBytes = SharedStoreConfig.this.ingestBytes;
    private LayoutLimits layout = SharedStoreConfig.this.layout;
    private long applyBytes = SharedStoreConfig.this.applyBytes;

    SharedStoreConfig build() {
      return new SharedStoreConfig(
          cacheBytes, database, countedBlockKeys, ingestBytes, layout, applyBytes);
    }
  }
}
