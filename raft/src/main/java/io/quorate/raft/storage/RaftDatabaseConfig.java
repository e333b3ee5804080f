package io.quorate.raft.storage;

import io.quorate.api.Api;
import io.quorate.memory.MemoryBudget;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Limits of a store's database, for all families together.
 *
 * @param blockCacheBytes cache for blocks, filters and indexes; it also uses the free part of the
 *     write buffers
 * @param writeBufferBytes unflushed writes of all families; the oldest buffer is flushed when this
 *     is exceeded
 * @param logWriteBufferBytes size of one buffer of family {@code log}; entries that are truncated
 *     before a flush never reach a file
 * @param walBytes maximum size of the write-ahead log; the families with the oldest unflushed data
 *     are flushed when this is exceeded
 * @param backgroundJobs maximum number of concurrent flushes and compactions
 * @param commitBatchBytes maximum size of one synced write
 * @param commitQueueBytes maximum size of the queue for the next write; appenders wait beyond it
 * @param syncLog whether appends are synced; disable it only for tests and temporary clusters
 * @param openFiles maximum number of open table files; {@link #ALL_FILES}: no limit
 * @param walBypassAfterBytes size of the {@linkplain RaftDatabase#writeReplayable replayable
 *     writes} that are still logged after any other write. It limits how often other writes force a
 *     flush. With {@link #NO_WAL_BYPASS} all are logged; otherwise the application must not write
 *     or flush through {@link RaftDatabase#db}
 * @param diskStallTimeout time for a write or a sync after which the disk counts as stalled; twice
 *     as long for a flush. At least 1 s
 */
@Api
public record RaftDatabaseConfig(
    long blockCacheBytes,
    long writeBufferBytes,
    long logWriteBufferBytes,
    long walBytes,
    int backgroundJobs,
    int commitBatchBytes,
    long commitQueueBytes,
    boolean syncLog,
    int openFiles,
    long walBypassAfterBytes,
    Duration diskStallTimeout) {
  public static final int ALL_FILES = -1;
  public static final long NO_WAL_BYPASS = Long.MAX_VALUE;
  private static final int OPEN_FILES_MIN = 64;
  private static final long MB = 1 << 20;
  private static final Duration DISK_STALL_TIMEOUT = Duration.ofSeconds(4);

  public RaftDatabaseConfig {
    if (blockCacheBytes < 0
        || writeBufferBytes < MB
        || logWriteBufferBytes < MB
        || walBytes < MB
        || walBypassAfterBytes < 0
        || backgroundJobs < 1
        || commitBatchBytes < 1
        || commitQueueBytes < commitBatchBytes
        || (openFiles != ALL_FILES && openFiles < OPEN_FILES_MIN)) {
      throw new IllegalArgumentException(
          "invalid database limits: cache " + blockCacheBytes + ", write buffers "
              + writeBufferBytes + ", log buffer " + logWriteBufferBytes + ", WAL " + walBytes
              + ", jobs " + backgroundJobs
              + ", commit batch " + commitBatchBytes + ", commit queue " + commitQueueBytes
              + ", open files " + openFiles + ", WAL bypass " + walBypassAfterBytes);
    }
    if (diskStallTimeout.compareTo(Duration.ofSeconds(1)) < 0 || diskStallTimeout.toDays() > 0) {
      throw new IllegalArgumentException(
          "the disk stall timeout must be at least 1 s and below 24 h: " + diskStallTimeout);
    }
  }

  /** Creates a configuration with the default timeout for a stalled disk. */
  public RaftDatabaseConfig(
      long blockCacheBytes,
      long writeBufferBytes,
      long logWriteBufferBytes,
      long walBytes,
      int backgroundJobs,
      int commitBatchBytes,
      long commitQueueBytes,
      boolean syncLog,
      int openFiles,
      long walBypassAfterBytes) {
    this(
        blockCacheBytes,
        writeBufferBytes,
        logWriteBufferBytes,
        walBytes,
        backgroundJobs,
        commitBatchBytes,
        commitQueueBytes,
        syncLog,
        openFiles,
        walBypassAfterBytes,
        DISK_STALL_TIMEOUT);
  }

  /** Creates a configuration with which all writes use the write-ahead log. */
  public RaftDatabaseConfig(
      long blockCacheBytes,
      long writeBufferBytes,
      long logWriteBufferBytes,
      long walBytes,
      int backgroundJobs,
      int commitBatchBytes,
      long commitQueueBytes,
      boolean syncLog,
      int openFiles) {
    this(
        blockCacheBytes,
        writeBufferBytes,
        logWriteBufferBytes,
        walBytes,
        backgroundJobs,
        commitBatchBytes,
        commitQueueBytes,
        syncLog,
        openFiles,
        NO_WAL_BYPASS);
  }

  /** Creates a configuration without a limit for open files. */
  public RaftDatabaseConfig(
      long blockCacheBytes,
      long writeBufferBytes,
      long logWriteBufferBytes,
      long walBytes,
      int backgroundJobs,
      int commitBatchBytes,
      long commitQueueBytes,
      boolean syncLog) {
    this(
        blockCacheBytes,
        writeBufferBytes,
        logWriteBufferBytes,
        walBytes,
        backgroundJobs,
        commitBatchBytes,
        commitQueueBytes,
        syncLog,
        ALL_FILES);
  }

  public static RaftDatabaseConfig defaults() {
    return new RaftDatabaseConfig(
        64 * MB, 96 * MB, 32 * MB, 256 * MB, 2, (int) (4 * MB), 64 * MB, true);
  }

  /**
   * Returns a configuration within a memory budget.
   *
   * @param processors number of processors
   * @param filesMax number of open files that the operating system allows for the database
   */
  public static RaftDatabaseConfig within(MemoryBudget budget, int processors, long filesMax) {
    RaftDatabaseConfig plain = defaults();
    long writes = Math.max(3 * MB, budget.writeBuffers());
    return plain.with(draft -> {
      draft.blockCacheBytes = budget.blockCache();
      draft.writeBufferBytes = writes;
      draft.logWriteBufferBytes = writes / 3;
      // Otherwise the limit of the write-ahead log would flush buffers before they are full.
      draft.walBytes = Math.max(plain.walBytes, writes * 8 / 3);
      long raft = MemoryBudget.raftBytes(MemoryBudget.requestBytes(budget.heap()));
      draft.commitQueueBytes =
          Math.max(plain.commitBatchBytes, Math.min(plain.commitQueueBytes, raft / 4));
      draft.backgroundJobs = budget.backgroundJobs(processors);
      draft.openFiles = (int) Math.max(OPEN_FILES_MIN, Math.min(budget.openFiles(), filesMax));
    });
  }

  public RaftDatabaseConfig withBlockCacheBytes(long bytes) {
    return with(draft -> draft.blockCacheBytes = bytes);
  }

  public RaftDatabaseConfig withWriteBufferBytes(long bytes, long logBytes) {
    return with(draft -> {
      draft.writeBufferBytes = bytes;
      draft.logWriteBufferBytes = logBytes;
    });
  }

  public RaftDatabaseConfig withCommit(int batchBytes, long queueBytes) {
    return with(draft -> {
      draft.commitBatchBytes = batchBytes;
      draft.commitQueueBytes = queueBytes;
    });
  }

  public RaftDatabaseConfig withSyncLog(boolean sync) {
    return with(draft -> draft.syncLog = sync);
  }

  public RaftDatabaseConfig withWalBypassAfterBytes(long bytes) {
    return with(draft -> draft.walBypassAfterBytes = bytes);
  }

  public RaftDatabaseConfig withDiskStallTimeout(Duration timeout) {
    return with(draft -> draft.diskStallTimeout = timeout);
  }

  private RaftDatabaseConfig with(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return draft.finish();
  }

  /** A mutable copy. Used by one thread within one call. */
  private final class Draft {
    private long blockCacheBytes = RaftDatabaseConfig.this.blockCacheBytes;
    private long writeBufferBytes = RaftDatabaseConfig.this.writeBufferBytes;
    private long logWriteBufferBytes = RaftDatabaseConfig.this.logWriteBufferBytes;
    private long walBytes = RaftDatabaseConfig.this.walBytes;
    private int backgroundJobs = RaftDatabaseConfig.this.backgroundJobs;
    private int commitBatchBytes = RaftDatabaseConfig.this.commitBatchBytes;
    private long commitQueueBytes = RaftDatabaseConfig.this.commitQueueBytes;
    private boolean syncLog = RaftDatabaseConfig.this.syncLog;
    private int openFiles = RaftDatabaseConfig.this.openFiles;
    private long walBypassAfterBytes = RaftDatabaseConfig.this.walBypassAfterBytes;
    private Duration diskStallTimeout = RaftDatabaseConfig.this.diskStallTimeout;

    RaftDatabaseConfig finish() {
      return new RaftDatabaseConfig(
          blockCacheBytes,
          writeBufferBytes,
          logWriteBufferBytes,
          walBytes,
          backgroundJobs,
          commitBatchBytes,
          commitQueueBytes,
          syncLog,
          openFiles,
          walBypassAfterBytes,
          diskStallTimeout);
    }
  }
}
