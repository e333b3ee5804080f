package io.quorate.raft.storage;

import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RateLimiter;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;

/**
 * Creates the options of a store's database. Blocks and write buffers share one cache: the part
 * that write buffers do not use contains blocks. Not thread-safe.
 */
final class DatabaseOptions {
  private static final long MB = 1 << 20;
  private static final int BLOOM_BITS = 10;
  private static final int AUTOMATIC_SHARDS = -1;

  /** RocksDB's default for the size of a compaction. */
  private static final int FILES_PER_COMPACTION = 25;

  /**
   * Share of the cache in which filters, indexes and blocks that were read twice are safe from
   * blocks that are read once.
   */
  private static final double HIGH_PRIORITY_SHARE = 0.5;

  /** Limits the buffers of one family, so that they cannot use the space of all families. */
  private static final int FAMILY_BUFFER_DIVISOR = 4;

  private final RaftDatabaseConfig config;
  private final Deque<AutoCloseable> opened;
  private final Cache cache;
  private final BloomFilter bloom;
  private final WriteBufferManager writeBuffers;
  private final RateLimiter limiter;
  private final long diskBytes;
  private final long memtableBytes;

  /**
   * Creates the shared cache.
   *
   * @param opened receives all native objects in the order of their creation; they must be closed
   *     in reverse order after the database
   */
  DatabaseOptions(RaftDatabaseConfig config, long diskBytes, Deque<AutoCloseable> opened) {
    this.config = config;
    this.diskBytes = diskBytes;
    this.memtableBytes =
        SpaceLimits.memtableBytes(config.writeBufferBytes() / FAMILY_BUFFER_DIVISOR, diskBytes);
    this.opened = opened;
    this.cache = keep(new LRUCache(
        config.blockCacheBytes() + config.writeBufferBytes(),
        AUTOMATIC_SHARDS,
        false,
        HIGH_PRIORITY_SHARE));
    this.bloom = keep(new BloomFilter(BLOOM_BITS, false));
    this.writeBuffers = keep(new WriteBufferManager(config.writeBufferBytes(), cache));
    this.limiter = keep(CompactionPacerLoop.newLimiter());
  }

  RateLimiter limiter() {
    return limiter;
  }

  /** Returns the size of a memtable of the application's families. */
  long memtableBytes() {
    return memtableBytes;
  }

  private <T extends AutoCloseable> T keep(T created) {
    opened.push(created);
    return created;
  }

  Map<String, ColumnFamilyOptions> families(List<FamilySpec> callerFamilies) {
    Map<String, ColumnFamilyOptions> specs = new LinkedHashMap<>();
    specs.put(RaftDatabase.DEFAULT, family(bloom).setWriteBufferSize(MB));
    // Entries are read by lookups of existing keys and deleted at the front. So this family needs
    // no filter, and few large buffers.
    specs.put(RaftDatabase.LOG, family(null).setWriteBufferSize(config.logWriteBufferBytes()));
    specs.put(RaftDatabase.RAFT, family(null).setWriteBufferSize(4 * MB));
    for (FamilySpec caller : callerFamilies) {
      ColumnFamilyOptions tuned = family(withInsertHint(caller.sequencePrefixBytes()), bloom);
      caller.tune().accept(tuned);
      if (specs.put(caller.name(), tuned) != null) {
        throw new IllegalArgumentException(
            "family " + caller.name() + " is listed twice or reserved");
      }
    }
    specs.values().forEach(this::fitToDisk);
    return specs;
  }

  /** Keeps each compaction of the family within the reserve, also on a small disk. */
  private void fitToDisk(ColumnFamilyOptions family) {
    family
        .setTargetFileSizeBase(SpaceLimits.tableFileBytes(family.targetFileSizeBase(), diskBytes))
        .setMaxCompactionBytes(SpaceLimits.compactionBytes(
            FILES_PER_COMPACTION * family.targetFileSizeBase(), diskBytes))
        .setBlobFileSize(SpaceLimits.memtableBytes(family.blobFileSize(), diskBytes))
        .setMaxBytesForLevelBase(
            SpaceLimits.firstLevelBytes(family.maxBytesForLevelBase(), diskBytes))
        .setLevel0FileNumCompactionTrigger(SpaceLimits.flushedFiles(
            family.level0FileNumCompactionTrigger(), family.writeBufferSize(), diskBytes));
  }

  /** RocksDB's Java API has no setter for this option. */
  private static ColumnFamilyOptions withInsertHint(int prefixBytes) {
    if (prefixBytes == 0) {
      return new ColumnFamilyOptions();
    }
    Properties hint = new Properties();
    hint.setProperty("memtable_insert_with_hint_prefix_extractor", "fixed:" + prefixBytes);
    return Objects.requireNonNull(
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hint),
        "RocksDB refused the options " + hint);
  }

  private ColumnFamilyOptions family(@Nullable BloomFilter filter) {
    return family(new ColumnFamilyOptions(), filter);
  }

  private ColumnFamilyOptions family(ColumnFamilyOptions options, @Nullable BloomFilter filter) {
    BlockBasedTableConfig table = new BlockBasedTableConfig()
        .setBlockCache(cache)
        .setBlockSize(8 << 10)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinL0FilterAndIndexBlocksInCache(true);
    if (filter != null) {
      table.setFilterPolicy(filter);
    }
    return keep(options)
        .setTableFormatConfig(table)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setWriteBufferSize(memtableBytes)
        .setMaxWriteBufferNumber(3)
        .setLevelCompactionDynamicLevelBytes(true)
        .setMaxBytesForLevelBase(256 * MB)
        .setTargetFileSizeBase(16 * MB);
  }

  /** Keeps RocksDB from writing or reserving files that it was not asked for. */
  static void avoidWrites(DBOptions database, Collection<ColumnFamilyOptions> families) {
    database
        .setAvoidFlushDuringRecovery(true)
        .setMaxTotalWalSize(Long.MAX_VALUE)
        .setAllowFAllocate(false);
    families.forEach(
        family -> family.setDisableAutoCompactions(true).setWriteBufferSize(1024 * MB));
  }

  /**
   * Each file of the write-ahead log records where the one before it ends. Otherwise the replay
   * would continue with the next file after a lost tail. RocksDB's Java API has no setter for this
   * option.
   */
  private static DBOptions withChainedLogs() {
    Properties chained = new Properties();
    chained.setProperty("track_and_verify_wals", "true");
    return Objects.requireNonNull(
        DBOptions.getDBOptionsFromProps(chained), "RocksDB refused the options " + chained);
  }

  /**
   * @param walBytes size of the write-ahead log at which RocksDB flushes the families with the
   *     oldest unflushed data
   */
  DBOptions database(long walBytes) {
    return keep(withChainedLogs())
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        .setParanoidChecks(true)
        .setMaxBackgroundJobs(config.backgroundJobs())
        .setMaxOpenFiles(config.openFiles())
        .setWriteBufferManager(writeBuffers)
        .setRateLimiter(limiter)
        // RocksDB's default without a limiter. It would otherwise take the limiter's rate.
        .setDelayedWriteRate(16 * MB)
        // Logged writes need no system call: they stay in the log's buffer until the next sync.
        // RocksDB writes the buffer before it flushes memtables of several families.
        .setManualWalFlush(true)
        // Without the log, only this keeps data and applied index together.
        .setAtomicFlush(config.walBypassAfterBytes() != RaftDatabaseConfig.NO_WAL_BYPASS)
        .setMaxTotalWalSize(walBytes)
        // Write the data of flushes and compactions to disk continuously. Otherwise it would
        // accumulate and delay the log's syncs.
        .setBytesPerSync(FlushPacing.LARGE_BYTES)
        .setStrictBytesPerSync(true)
        // Recovers the records before the first unreadable one. It may be incomplete because of a
        // crash, or corrupt: the synced sequence number distinguishes the two. If a later log file
        // follows the
        // unreadable record, the database does not open.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(8 * MB)
        .setKeepLogFileNum(4)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }
}
