package io.quorate.region.storage;

import io.quorate.raft.storage.RaftDatabaseConfig;

/**
 * Limits for the resources that all regions of a store share.
 *
 * @param cacheBytes size of the cache for newest versions, keys and values together; 0 disables it; 64 MiB by default
 * @param database sizes of the database
 * @param countedBlockKeys keys in a block whose number of live keys is kept in memory, so that a count need not read them; 256 by default
 * @param ingestBytes size from which the versions of a bulk load are ingested as a file; 512 KiB by default
 * @param layout where values are kept
 */
public record SharedStoreConfig(
    long cacheBytes,
    RaftDatabaseConfig database,
    int countedBlockKeys,
    int ingestBytes,
    LayoutLimits layout) {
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
    return new SharedStoreConfig(bytes, database, countedBlockKeys, ingestBytes, layout);
  }

  public SharedStoreConfig withDatabase(RaftDatabaseConfig sizes) {
    return new SharedStoreConfig(cacheBytes, sizes, countedBlockKeys, ingestBytes, layout);
  }

  public SharedStoreConfig withCountedBlockKeys(int keys) {
    return new SharedStoreConfig(cacheBytes, database, keys, ingestBytes, layout);
  }

  public SharedStoreConfig withIngestBytes(int bytes) {
    return new SharedStoreConfig(cacheBytes, database, countedBlockKeys, bytes, layout);
  }

  public SharedStoreConfig withLayout(LayoutLimits limits) {
    return new SharedStoreConfig(cacheBytes, database, countedBlockKeys, ingestBytes, limits);
  }
}
