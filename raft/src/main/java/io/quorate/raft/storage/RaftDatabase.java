package io.quorate.raft.storage;

import io.quorate.api.Api;
import io.quorate.concurrent.Termination;
import io.quorate.failure.ClosedException;
import io.quorate.failure.DiskFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The RocksDB of a store. It has the families {@code default}, {@code log} and {@code raft} and
 * those of the application, one write-ahead log, one cache, and one writer for the Raft log.
 * Thread-safe. The owner must close it after everything that uses it.
 *
 * <p>Writes become durable in their order, by the write-ahead log or by a flush of all families.
 * After a crash the application's families have the state of a single moment, and every
 * acknowledged append and vote is present. A write error is final.
 */
@Api
public final class RaftDatabase implements AutoCloseable {
  static final String LOG = "log";
  static final String RAFT = "raft";
  static final String DEFAULT = "default";
  private static final Logger log = LoggerFactory.getLogger(RaftDatabase.class);

  private final Path directory;
  private final RocksDB db;
  private final ColumnFamilies families;
  private final Deque<AutoCloseable> opened;
  private final WalBypass bypass;
  private final FlushPacer pacer;
  private final RateLimiter limiter;
  private final LogWriter writer;
  private final SyncedSequenceFile syncMarker;
  private final CommitIndexFile commits;
  private final RaftDatabaseConfig config;
  private final String name;
  private volatile @Nullable SegmentStore segments;

  /**
   * Every call into native code that may run concurrently with {@link #close} holds the read lock,
   * so that no call uses a closed database.
   */
  private final ReentrantReadWriteLock gate = new ReentrantReadWriteLock();

  private final DiskOperations operations = new DiskOperations();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private volatile Consumer<String> onFailure = reason -> {};

  private RaftDatabase(
      Path directory,
      OpenedDatabase files,
      Deque<AutoCloseable> opened,
      RaftDatabaseConfig config) {
    this.directory = directory;
    this.db = files.db();
    this.families = files.families();
    this.opened = opened;
    this.syncMarker = files.syncMarker();
    this.commits = files.commits();
    this.limiter = files.limiter();
    this.config = config;
    this.name = Objects.toString(directory.getFileName(), "root");
    this.bypass = new WalBypass(db, families, config.walBypassAfterBytes());
    opened.push(bypass);
    this.pacer = new FlushPacer(db, families, files.memtableBytes());
    this.writer = new LogWriter(
        db,
        bypass,
        syncMarker,
        config,
        name,
        new LogWriter.Owner(
            () -> runFlush(bypass::suspend), this::fail, this::segmentTotals, operations));
  }

  /**
   * Opens or creates the database.
   *
   * @param directory created if it does not exist; no other process may use it
   * @param callerFamilies families in addition to those of this class
   * @throws IllegalStateException with the reason in one line: the database is in use, contains
   *     unexpected families, or has lost data ({@link DataLossException})
   */
  public static RaftDatabase open(
      Path directory, List<FamilySpec> callerFamilies, RaftDatabaseConfig config) {
    return open(directory, callerFamilies, config, /* withoutSpace= */ false);
  }

  /** Opens a database that neither flushes nor compacts by itself, for a few small writes. */
  static RaftDatabase openWithoutSpace(
      Path directory, List<FamilySpec> callerFamilies, RaftDatabaseConfig config) {
    // Limits only: the memtables take what the last process had in them.
    long unlimited = 64L << 30;
    return open(
        directory,
        callerFamilies,
        config.withWriteBufferBytes(unlimited, unlimited),
        /* withoutSpace= */ true);
  }

  private static RaftDatabase open(
      Path directory,
      List<FamilySpec> callerFamilies,
      RaftDatabaseConfig config,
      boolean withoutSpace) {
    // Collects all opened objects. They are closed if a later step fails, since the directory would
    // stay locked otherwise.
    Deque<AutoCloseable> opened = new ArrayDeque<>();
    boolean complete = false;
    try {
      OpenedDatabase files =
          OpenedDatabase.open(directory, callerFamilies, config, withoutSpace, opened);
      RaftDatabase database = new RaftDatabase(directory, files, opened, config);
      // From here on, closing the database closes them.
      complete = true;
      if (files.segmented()) {
        database.openSegmentsOrClose();
      }
      return database;
    } finally {
      if (!complete) {
        Termination.closeAll(opened);
      }
    }
  }

  /**
   * Keeps new log entries in files of their own from now on. Their syncs are faster, and entries
   * that are truncated soon never reach the database. Has no effect if it was called before, also
   * in an earlier process. Afterwards versions without this method refuse to open the directory.
   */
  public synchronized void useSegments() {
    if (segments == null) {
      // The files first: if they cannot be created now, a later call tries again.
      SegmentStore store = SegmentStore.open(this, config, name, this::fail);
      try {
        run("marking the database failed", () -> KnownFamilies.markSegmented(db, opened));
        segments = store;
      } finally {
        if (segments == null) {
          store.stopReclaiming();
          store.close();
        }
      }
      log.info("raft log uses segments: data={}", directory);
    }
  }

  private void openSegmentsOrClose() {
    boolean open = false;
    try {
      segments = SegmentStore.open(this, config, name, this::fail);
      open = true;
    } finally {
      if (!open) {
        close();
      }
    }
  }

  /** Returns the segments of the log; null if it has none. */
  @Nullable
  SegmentStore segments() {
    return segments;
  }

  /** Returns the size of the records that wait to be written to the log. */
  long queuedLogBytes() {
    SegmentStore store = segments;
    return writer.queuedBytes() + (store == null ? 0 : store.queuedBytes());
  }

  private GroupCommitLoop.Totals segmentTotals() {
    SegmentStore store = segments;
    return store == null ? GroupCommitLoop.Totals.NONE : store.totals();
  }

  /** Returns the database's directory. Users may create subdirectories there, on the same disk. */
  public Path directory() {
    return directory;
  }

  public RocksDB db() {
    return db;
  }

  /** Returns an opened family. */
  public ColumnFamilyHandle family(String name) {
    return families.get(name);
  }

  /** Returns whether the family exists. */
  public boolean hasFamily(String name) {
    return families.byName().containsKey(name);
  }

  /**
   * Creates an {@linkplain FamilySpec#onDemand on-demand} family unless it exists, and returns it.
   * Blocks on disk I/O.
   */
  public synchronized ColumnFamilyHandle createFamily(String name) {
    run("creating a family failed", () -> families.create(name, opened));
    return family(name);
  }

  ColumnFamilies families() {
    return families;
  }

  ColumnFamilyHandle logFamily() {
    return family(LOG);
  }

  ColumnFamilyHandle raftFamily() {
    return family(RAFT);
  }

  public LogWriter logWriter() {
    return writer;
  }

  /**
   * Returns the saved commit indexes of the groups.
   *
   * @hidden
   */
  public CommitIndexFile commits() {
    return commits;
  }

  RaftDatabaseConfig config() {
    return config;
  }

  DiskOperations operations() {
    return operations;
  }

  /** Returns the limit on the writes of flushes and compactions. */
  RateLimiter limiter() {
    return limiter;
  }

  WalBypass bypass() {
    return bypass;
  }

  /**
   * Writes a batch atomically through the write-ahead log, without a sync. Even a crash of this
   * process alone can lose the write until the next {@link #sync}. May wait for a flush of earlier
   * {@linkplain #writeReplayable replayable writes}.
   *
   * @throws IllegalStateException if the disk has failed
   */
  public void write(WriteBatch batch) {
    runFlush(bypass::suspend);
    writeIndependent(batch);
  }

  /**
   * Like {@link #write}, for a batch that is written again if a crash loses it, such as the effects
   * of log entries with their applied index. It bypasses the write-ahead log if
   * {@link RaftDatabaseConfig#walBypassAfterBytes} allows it.
   */
  public void writeReplayable(WriteBatch batch) {
    if (!tryWriteUnlogged(batch)) {
      writeIndependent(batch);
    }
  }

  /** See {@link MemtableFlush#aheadOfLoggedWrites}. */
  void suspendBypassAhead(Duration time) {
    runFlush(() -> bypass.suspendAhead(time));
  }

  /**
   * Writes replayable Raft state. It is durable on return, or with the next flush if it bypasses
   * the write-ahead log.
   *
   * @throws IllegalStateException if the disk has failed
   */
  void saveReplayable(WriteBatchEncoder records) {
    try (WriteBatch batch = new WriteBatch(records.toBatch())) {
      if (!tryWriteUnlogged(batch)) {
        writer.appendIndependent(records);
      }
    }
  }

  private boolean tryWriteUnlogged(WriteBatch batch) {
    return segments != null && call("write failed", () -> bypass.tryWriteUnlogged(batch));
  }

  /**
   * Writes data that the caller deletes after a crash unless it has called {@link #flush} since. It
   * bypasses the write-ahead log unless the database logs all writes.
   */
  public void writeDisposable(WriteBatch batch) {
    if (segments == null || config.walBypassAfterBytes() == RaftDatabaseConfig.NO_WAL_BYPASS) {
      writeIndependent(batch);
    } else {
      run("write failed", () -> bypass.writeDisposable(batch));
    }
  }

  /**
   * Flushes earlier replayable writes that have bypassed the write-ahead log, so that an
   * {@linkplain #writeIndependent independent write} may depend on them. Unlike {@link #write}, it
   * lets later ones bypass the log, too, unless it is called many times in a row.
   */
  public void flushReplayable() {
    runFlush(bypass::flushUnlogged);
  }

  /**
   * Appends Raft state that depends on earlier replayable writes. Returns true when it is durable;
   * false if the disk has failed or the database is closed.
   */
  boolean tryAppendAfterFlush(WriteBatchEncoder records) {
    try {
      flushReplayable();
    } catch (DiskFailedException | ClosedException e) {
      return false;
    }
    return writer.tryAppendIndependent(records);
  }

  /** Like {@link #write}, for a batch that may become durable before earlier replayable writes. */
  public void writeIndependent(WriteBatch batch) {
    run("write failed", () -> bypass.writeLogged(batch));
  }

  /** Makes all earlier writes durable, except disposable ones. */
  public void sync() {
    runFlush(bypass::suspend);
    syncWal();
  }

  /** Makes all earlier writes durable, except replayable and disposable ones. */
  public void syncWal() {
    run("sync failed", () -> {
      long written = bypass.recoverableSequence();
      db.flushWal(true);
      syncMarker.synced(written);
    });
  }

  /** Writes the memtables of all families to files. Blocks on disk I/O. */
  public void flush() {
    runFlush(bypass::flush);
  }

  /**
   * Returns whether the iterator is positioned on a record. An iterator is invalid both at the end
   * and after a read error. This method throws after a read error, so that unreadable data is not
   * treated as missing.
   */
  boolean isThere(RocksIterator records) {
    if (records.isValid()) {
      return true;
    }
    try {
      records.status();
      return false;
    } catch (RocksDBException e) {
      throw broken("read failed", e);
    }
  }

  /**
   * Reports a failed call that the application made through {@link #db}. If a file is corrupt or
   * unreadable, the database fails as a whole: the file may contain data of any group.
   */
  public void reportFailure(RocksDBException cause) {
    // RocksDB has one code for EIO and for errors that pass, such as a lack of file descriptors.
    if (OpenedDatabase.isCorruption(cause)
        || String.valueOf(cause.getMessage()).contains("Input/output error")) {
      fail("database read failed, the store stops: " + cause.getMessage());
    }
  }

  /**
   * Writes to the disk and syncs. It syncs the files with the synced positions, which a power
   * failure can otherwise set back by the system's write-back delay.
   */
  void probe() {
    run("sync failed", () -> {
      syncMarker.rewrite();
      commits.writeHints();
      SegmentStore store = segments;
      if (config.syncLog()) {
        syncMarker.sync();
        commits.sync();
        if (store != null) {
          store.syncMarker();
        }
      }
    });
  }

  /**
   * Adapts flushes and compactions to the load of the disk. Must be called about once a second.
   *
   * @throws IllegalStateException if that has failed; the database remains usable
   */
  void paceBackgroundWrites() {
    // Watched, since the next probe waits for it.
    DiskOperations.Operation watched = operations.beginFlush();
    gate.readLock().lock();
    try (watched) {
      if (!closed.get() && failure.get() == null) {
        pacer.check(isDiskSaturated(), segmentTotals().bytes());
      }
    } catch (RocksDBException e) {
      throw new IllegalStateException(
          "setting the database's options failed: " + e.getMessage(), e);
    } finally {
      gate.readLock().unlock();
    }
  }

  /** Returns the value of a key; empty if it does not exist. */
  Optional<byte[]> get(ColumnFamilyHandle family, byte[] key) {
    return call("read failed", () -> Optional.ofNullable(db.get(family, key)));
  }

  /**
   * Returns a value of the key that does not come from an unflushed replayable write. It may be
   * outdated.
   */
  Optional<byte[]> getRecoverable(ColumnFamilyHandle family, byte[] key) {
    return call("read failed", () -> Optional.ofNullable(bypass.getRecoverable(family, key)));
  }

  /**
   * Sets the listener that receives the reason once after the disk has failed, immediately if it
   * already has. It is called on the thread that met the failure, for example the log writer's. The
   * listener must pass the reason on and must not close the database itself.
   */
  public void onFailure(Consumer<String> listener) {
    onFailure = listener;
    String reason = failure.get();
    if (reason != null) {
      listener.accept(reason);
    }
  }

  /**
   * Returns whether the Raft log has waited for the disk most of the last seconds. Optional writes
   * should be deferred then.
   */
  public boolean isDiskSaturated() {
    return operations.saturation().isSaturated(System.nanoTime());
  }

  /** Whether the disk has failed: nothing can be written any more. */
  public boolean hasFailed() {
    return failure.get() != null;
  }

  /** Returns RocksDB's properties and the totals of the log writer. Performs no I/O. */
  public Map<String, Long> properties() {
    return call(
        "reading properties failed",
        () -> DatabaseProperties.readAll(db, families.byName(), writer.stats()));
  }

  /** Returns the disk space that the database uses. Blocks on disk I/O. */
  public DiskUse diskUse() throws IOException {
    long tables = (long) property(DatabaseProperties.TABLES);
    DiskUse use = DiskUse.of(directory, tables, (long) property(DatabaseProperties.LIVE_TABLES));
    SegmentStore store = segments;
    return store == null ? use : use.plus(store.log().diskBytes());
  }

  /**
   * Returns one of RocksDB's numeric properties, summed over all families if it exists for each.
   * NaN if the database is closed or has failed.
   */
  double property(String name) {
    gate.readLock().lock();
    try {
      if (closed.get() || failure.get() != null) {
        return Double.NaN;
      }
      return DatabaseProperties.read(db, name);
    } catch (RocksDBException e) {
      return Double.NaN;
    } finally {
      gate.readLock().unlock();
    }
  }

  /**
   * Writes and syncs everything that was submitted, and closes the database. It must have no users
   * left.
   */
  @Override
  public void close() {
    SegmentStore store = segments;
    if (store != null) {
      store.stopReclaiming();
    }
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    writer.close();
    gate.writeLock().lock();
    try {
      if (store != null) {
        store.close();
      }
      if (failure.get() == null) {
        bypass.suspend();
        long written = bypass.recoverableSequence();
        db.flushWal(true);
        syncMarker.synced(written);
      }
    } catch (RocksDBException | IOException e) {
      log.error("database sync failed at close: cause={}", e.getMessage());
    } finally {
      Termination.closeAll(opened);
      gate.writeLock().unlock();
    }
  }

  private interface NativeCall<T> {
    T run() throws RocksDBException, IOException;
  }

  private interface NativeAction {
    void run() throws RocksDBException, IOException;
  }

  private void run(String failed, NativeAction action) {
    run(failed, operations.begin(), action);
  }

  private void runFlush(NativeAction action) {
    LongWait.run(() -> run("flush failed", operations.beginFlush(), action));
  }

  private void run(String failed, DiskOperations.Operation watched, NativeAction action) {
    call(failed, watched, () -> {
      action.run();
      return true;
    });
  }

  private <T> T call(String failed, NativeCall<T> call) {
    return call(failed, operations.begin(), call);
  }

  private <T> T call(String failed, DiskOperations.Operation watched, NativeCall<T> call) {
    gate.readLock().lock();
    try (watched) {
      checkUsable();
      return call.run();
    } catch (RocksDBException | IOException e) {
      throw broken(failed, e);
    } finally {
      gate.readLock().unlock();
    }
  }

  private void checkUsable() {
    String reason = failure.get();
    if (reason != null) {
      throw new DiskFailedException(reason);
    }
    if (closed.get()) {
      throw new ClosedException("the database is closed");
    }
  }

  private DiskFailedException broken(String what, Exception cause) {
    String reason = "database " + what + ", the store stops: " + cause.getMessage();
    fail(reason);
    return new DiskFailedException(reason, cause);
  }

  private void fail(String reason) {
    if (failure.compareAndSet(null, reason)) {
      log.error("{}", reason);
      onFailure.accept(reason);
    }
  }
}
