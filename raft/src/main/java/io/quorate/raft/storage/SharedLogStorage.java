package io.quorate.raft.storage;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.failure.ClosedException;
import io.quorate.failure.CorruptDataException;
import io.quorate.failure.DiskFailedException;
import io.quorate.raft.GroupId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of the shared log that belongs to one group. Only the group's log stage changes it; any
 * thread may read it. All changes except {@link #truncatePrefix} are durable when the method
 * returns.
 *
 * <p>The first index is stored. Family {@code raft} contains copies of the configuration entries,
 * so that a start does not read the log. {@link EntryStore} contains the entries.
 *
 * @hidden
 */
@Internal
public final class SharedLogStorage implements LogStorage {
  /** Set while this thread asks jraft for a term, for which jraft would read the whole entry. */
  private static final ThreadLocal<Boolean> WANTS_TERM = ThreadLocal.withInitial(() -> false);

  private final RaftDatabase database;
  private final GroupId group;
  private final PeerIds peers;
  private final EntryStore entries;
  private final ConfigurationRows configurations;
  private final EntryCache recent = new EntryCache();
  private final EntryDigests digests = new EntryDigests();
  /** Held during deletes at the front, so that no newly appended record is deleted. */
  private final Object recordsLock = new Object();

  private final AtomicLong appendedBytes = new AtomicLong();
  private volatile Consumer<String> onCorruption = reason -> {};
  private volatile Runnable onFailedRead = () -> {};
  private volatile Runnable onAppended = () -> {};

  /** First index of the log, also if the log is empty. */
  private volatile long first = 1;

  /** Index of the last entry, or 0 if there is none. */
  private volatile long last;

  /**
   * Index of the first record on disk. Records before {@link #first} are truncated, and are deleted
   * a little later.
   */
  private volatile long firstRecord = 1;

  private volatile long truncatedNanos;

  /**
   * Truncated records before this index are deleted next, some time after {@link #deletedNanos}.
   */
  @GuardedBy("recordsLock")
  private long deletedBefore;

  @GuardedBy("recordsLock")
  private long deletedNanos;

  /** Whether {@link #first} is stored. Otherwise the first append determines it. */
  private boolean bounded;

  /** Where the log begins in the segments ({@link LogBounds#start}). */
  private volatile long start;

  /**
   * Whether this process has made the stored bounds durable. They may come from an unsynced write,
   * and entries in segments would be lost without them.
   */
  private boolean boundsSynced;

  /**
   * Number of entries at the end of the log that are durable before their call of
   * {@link #appendEntries}.
   */
  private int writtenAhead;

  /**
   * The entry that {@link #reset} must provide at the first index until the first append. Never
   * stored.
   */
  private volatile @Nullable LogEntry placeholder;

  public SharedLogStorage(RaftDatabase database, GroupId group, PeerIds peers) {
    this.database = database;
    this.group = group;
    this.peers = peers;
    this.entries = new EntryStore(database, group, peers);
    this.configurations = new ConfigurationRows(database, group, peers);
  }

  /**
   * Sets the listener that receives a one-line message about a corrupt record. The read that finds
   * the record also throws. Must be called before init.
   */
  public void setCorruptionListener(Consumer<String> listener) {
    onCorruption = listener;
  }

  /**
   * Sets what runs on the reading thread before a read throws, for whatever reason. Before init.
   */
  public void onFailedRead(Runnable listener) {
    onFailedRead = listener;
  }

  /** Sets what runs on the writing thread when appended entries are durable. Before init. */
  public void onAppended(Runnable listener) {
    onAppended = listener;
  }

  /** Returns the index up to which all entries are durable or truncated. Thread-safe. */
  public long syncedIndex() {
    return Math.max(last, first - 1);
  }

  @Override
  public boolean init(LogStorageOptions options) {
    load(options.getConfigurationManager());
    return true;
  }

  void load(@Nullable ConfigurationManager manager) {
    Optional<LogBounds> stored = LogBounds.read(database, group);
    LogBounds bounds = stored.orElse(new LogBounds(1, Long.MAX_VALUE));
    bounded = stored.isPresent();
    first = bounds.first();
    start = bounds.start();
    EntryStore.Extent found = entries.load(bounds);
    last = found.last();
    firstRecord = found.first();
    configurations.load(manager, last);
  }

  @Override
  public void shutdown() {
    entries.close();
  }

  @Override
  public long getFirstLogIndex() {
    return first;
  }

  /** Returns the index of the first record on disk, which may be truncated already. */
  public long firstStoredIndex() {
    return firstRecord;
  }

  @Override
  public long getLastLogIndex() {
    return placeholder == null ? last : first;
  }

  /**
   * Returns the number of bytes appended since the start, including the overhead of records.
   * Thread-safe.
   */
  public long appendedBytes() {
    return appendedBytes.get();
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    try {
      return find(index);
    } catch (RuntimeException e) {
      onFailedRead.run();
      throw e;
    }
  }

  private @Nullable LogEntry find(long index) {
    LogEntry left = placeholder;
    if (left != null && index == left.getId().getIndex()) {
      return left;
    }
    if (index < first) {
      return readTruncated(index);
    }
    if (index > last) {
      return null;
    }
    LogEntry cached = recent.get(index);
    if (cached != null) {
      return cached;
    }
    LogSummary.Entry digest = digests.get(index);
    if (digest != null && WANTS_TERM.get()) {
      LogEntry withoutData = new LogEntry();
      withoutData.setId(new LogId(index, digest.term()));
      return withoutData;
    }
    long truncations = digests.truncations();
    LogEntry entry = read(index);
    if (entry != null && digest == null) {
      digests.onRead(entry, truncations);
    }
    return entry;
  }

  /**
   * Runs a query of jraft that uses only the ids of the entries that it reads. Those entries may
   * lack their type and data.
   */
  public static <T> T withoutData(Supplier<T> query) {
    WANTS_TERM.set(true);
    try {
      return query.get();
    } finally {
      WANTS_TERM.set(false);
    }
  }

  /** Returns the term and checksum of a stored entry; null if they are not in memory. */
  public LogSummary.@Nullable Entry digest(long index) {
    return digests.get(index);
  }

  @Override
  @Deprecated
  public long getTerm(long index) {
    LogEntry entry = getEntry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  /**
   * Prepares the write of the entries that {@link #appendEntries} receives next. If the write is
   * made, that method returns immediately for them. Returns null if the entries need a write to the
   * database.
   *
   * @param maxBytes larger appends are not prepared
   */
  public @Nullable PreparedAppend prepareAppend(List<LogEntry> next, int maxBytes) {
    long size = 0;
    for (LogEntry entry : next) {
      if (LogRecord.isConfiguration(entry)) {
        return null;
      }
      size += LogRecord.length(entry);
    }
    if (!boundsSynced || writtenAhead > 0 || size > maxBytes) {
      return null;
    }
    checkFollows(next, nextIndex());
    return entries.prepare(next, bytes -> {
      added(next, bytes);
      writtenAhead = next.size();
    });
  }

  @Override
  public int appendEntries(List<LogEntry> appended) {
    if (appended.isEmpty()) {
      return 0;
    }
    if (writtenAhead > 0) {
      return confirmWritten(appended);
    }
    checkFollows(appended, nextIndex());
    long from = appended.get(0).getId().getIndex();
    LogBounds bounds = bounded ? new LogBounds(first, start) : new LogBounds(from, entries.end());
    WriteBatchEncoder state = new WriteBatchEncoder(EntryStore.expectedBytes(appended));
    if (!boundsSynced) {
      // The bounds may come from a replayable truncation by an earlier replica in this process.
      if (!database.logWriter().trySuspendBypass()) {
        return 0;
      }
      bounds.put(state, database, group);
    }
    for (LogEntry entry : appended) {
      if (LogRecord.isConfiguration(entry)) {
        configurations.put(state, entry);
      }
    }
    int bytes = entries.append(state, appended);
    if (bytes < 0) {
      return 0;
    }
    if (!bounded) {
      firstRecord = from;
    }
    onBoundsStored(bounds);
    added(appended, bytes);
    return appended.size();
  }

  private int confirmWritten(List<LogEntry> appended) {
    checkFollows(appended, nextIndex() - writtenAhead);
    if (appended.size() > writtenAhead) {
      throw new IllegalStateException("group=" + group + " append of " + appended.size()
          + " entries, but only " + writtenAhead + " were written");
    }
    writtenAhead -= appended.size();
    return appended.size();
  }

  private long nextIndex() {
    return last == 0 ? first : last + 1;
  }

  private void added(List<LogEntry> appended, int bytes) {
    for (LogEntry entry : appended) {
      if (LogRecord.isConfiguration(entry)) {
        configurations.added(entry);
      }
      recent.add(entry);
      digests.onAppended(entry);
    }
    placeholder = null;
    last = appended.get(appended.size() - 1).getId().getIndex();
    appendedBytes.addAndGet(bytes);
    onAppended.run();
  }

  private void onBoundsStored(LogBounds bounds) {
    start = bounds.start();
    first = bounds.first();
    bounded = true;
    boundsSynced = true;
  }

  /**
   * Truncates the log. The records stay readable until {@link #deleteCutRecords}. jraft checks an
   * index before it reads the entry. So a slow reader may still request a truncated record, and
   * jraft treats a missing record as corruption. A crash may undo the truncation together with the
   * applied data that allowed it.
   */
  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    if (firstIndexKept <= first && bounded) {
      return true;
    }
    LogBounds bounds = new LogBounds(firstIndexKept, bounded ? start : entries.end());
    WriteBatchEncoder batch = new WriteBatchEncoder(256);
    bounds.put(batch, database, group);
    configurations.deleteBefore(batch, firstIndexKept);
    if (!trySaveTruncation(batch, firstIndexKept)) {
      return false;
    }
    configurations.deletedBefore(firstIndexKept);
    digests.truncateBefore(firstIndexKept);
    placeholder = null;
    truncatedNanos = System.nanoTime();
    onBoundsStored(bounds);
    if (firstIndexKept > last) {
      last = 0;
    }
    return true;
  }

  private boolean trySaveTruncation(WriteBatchEncoder batch, long firstIndexKept) {
    if (!bounded) {
      // The replica has applied no entry, and its first snapshot is durable.
      return database.logWriter().tryAppendIndependent(batch);
    }
    if (!boundsSynced || firstIndexKept > last) {
      // If the log continues after a gap, its next entries depend on the new bounds.
      return database.tryAppendAfterFlush(batch);
    }
    try {
      database.saveReplayable(batch);
      return true;
    } catch (DiskFailedException | ClosedException e) {
      return false;
    }
  }

  /**
   * Deletes truncated records that no restart can need for a replay. Thread-safe.
   *
   * @param age minimum time since their truncation
   */
  public void deleteCutRecords(Duration age) {
    if (firstRecord >= first) {
      return;
    }
    synchronized (recordsLock) {
      boolean deleted = true;
      while (deleted && firstRecord < first) {
        if (deletedBefore <= firstRecord) {
          // Not all truncated records: under load the newest ones are never old enough.
          deletedBefore = first;
          deletedNanos = truncatedNanos;
        }
        deleted = System.nanoTime() - deletedNanos >= age.toNanos()
            && new LogBounds(deletedBefore, start).isRecoverable(database, group)
            && entries.deleteFirst(firstRecord, deletedBefore - 1);
        if (deleted) {
          firstRecord = deletedBefore;
        }
      }
    }
  }

  /** Returns whether a truncation of this log would free space for the logs of all groups. */
  public boolean isOld() {
    return entries.isOld();
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    WriteBatchEncoder batch = new WriteBatchEncoder(256);
    configurations.deleteAfter(batch, lastIndexKept);
    if (!entries.deleteLast(Math.max(first, lastIndexKept + 1), batch)) {
      return false;
    }
    configurations.deletedAfter(lastIndexKept);
    placeholder = null;
    if (lastIndexKept < last) {
      last = lastIndexKept >= first ? lastIndexKept : 0;
    }
    recent.clear();
    digests.truncateAfter(lastIndexKept);
    return true;
  }

  /**
   * Deletes the whole log, so that it begins at this index. jraft's own storage keeps an entry
   * there and invents one with term 0 if it has none. Here this entry exists only in memory, until
   * the first append or the end of the process. After a restart it would count as the last log
   * entry, although the log reaches up to the installed snapshot. Its term would allow this replica
   * to vote for a candidate that lacks committed entries (Raft paper, 5.4.1).
   */
  @Override
  public boolean reset(long nextLogIndex) {
    if (nextLogIndex <= 0) {
      throw new IllegalArgumentException("log reset to index " + nextLogIndex);
    }
    LogEntry left = getEntry(nextLogIndex);
    if (left == null) {
      left = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
      left.setId(new LogId(nextLogIndex, 0));
    }
    synchronized (recordsLock) {
      if (!entries.clear(Math.min(firstRecord, first), position -> begin(nextLogIndex, position))) {
        return false;
      }
      firstRecord = nextLogIndex;
      deletedBefore = 0;
    }
    configurations.deletedAfter(0);
    recent.clear();
    digests.truncateAfter(0);
    last = 0;
    first = nextLogIndex;
    bounded = true;
    boundsSynced = true;
    placeholder = left;
    return true;
  }

  private WriteBatchEncoder begin(long firstIndex, long position) {
    start = position;
    WriteBatchEncoder batch = new WriteBatchEncoder(256);
    new LogBounds(firstIndex, position).put(batch, database, group);
    configurations.deleteAfter(batch, 0);
    return batch;
  }

  private void checkFollows(List<LogEntry> appended, long expected) {
    long index = appended.get(0).getId().getIndex();
    if (index != expected && (bounded || last != 0)) {
      throw new IllegalStateException(
          "group=" + group + " append at " + index + ", the log ends before " + expected);
    }
    for (LogEntry entry : appended) {
      if (entry.getId().getIndex() != index++) {
        throw new IllegalStateException(
            "group=" + group + " append with a gap before " + entry.getId());
      }
    }
  }

  /**
   * Returns an entry that was truncated after its reader had checked the bounds; null if it is
   * already deleted.
   */
  private @Nullable LogEntry readTruncated(long index) {
    return index < firstRecord ? null : stored(index).orElse(null);
  }

  private @Nullable LogEntry read(long index) {
    Optional<LogEntry> entry = stored(index);
    // Otherwise it was truncated since the bounds were checked, or is missing.
    if (entry.isEmpty() && index >= first && index <= last) {
      throw corruption(index, "record missing");
    }
    return entry.orElse(null);
  }

  private Optional<LogEntry> stored(long index) {
    Optional<byte[]> record = entries.read(index);
    try {
      return record.map(value -> LogRecord.read(RaftKeys.log(group, index), value, peers));
    } catch (CorruptDataException e) {
      entries.foundCorrupt(index);
      throw corruption(index, String.valueOf(e.getMessage()));
    }
  }

  private LogEntryCorruptedException corruption(long index, String what) {
    String reason = "group=" + group + " log entry " + index + ": " + what;
    onCorruption.accept(reason);
    return new LogEntryCorruptedException(reason);
  }
}
