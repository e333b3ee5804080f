package io.quorate.region.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.storage.column.BlobFiles;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** Compacts the files of single regions. Thread-safe. */
public final class RangeCompactor {
  /** Size of the files in a range without a replica from which they are rewritten. */
  private static final long UNOWNED_BYTES = 1 << 20;

  private static final String FILE_BYTES = "rocksdb.live-sst-files-size";

  /**
   * Searches in a row that may leave the files of removed replicas to RocksDB's own compactions.
   */
  private static final int DEFERRALS_MAX = 30;

  /** The same number while optional writes are deferred. */
  private static final int DEFERRALS_MAX_IF_SATURATED = 6 * DEFERRALS_MAX;

  /**
   * With more removed versions than this for each removed head, the garbage is that of overwrites.
   */
  private static final int VERSIONS_PER_DELETED_KEY = 32;

  /** Size of the memtables from which a full store flushes them. */
  private static final long UNFLUSHED_BYTES = 4 << 20;

  private final SharedStore store;
  private final Supplier<OptionalLong> shortage;
  private final Supplier<OptionalLong> saturation;
  private final Set<CompactRangeOptions> running = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  /** Estimated size of each range without a replica after its last compaction. */
  private Map<FamilySlice, Long> unowned = Map.of();

  /** Size of the data files after the last search; negative before the first. */
  private long lastFileBytes = -1;

  private int deferrals;

  /** Whether a snapshot may have kept data through the compaction of a range without a replica. */
  private boolean keptBySnapshot;

  @GuardedBy("this")
  private @Nullable BlobGarbagePolicy blobPolicy;

  public RangeCompactor(SharedStore store) {
    this(store, OptionalLong::empty);
  }

  /** @param shortage returns the free bytes of the disk while it is below its reserve */
  public RangeCompactor(SharedStore store, Supplier<OptionalLong> shortage) {
    this(store, shortage, OptionalLong::empty);
  }

  /**
   * @param shortage returns the free bytes of the disk while it is below its reserve
   * @param saturation returns the free bytes of the disk while it is saturated
   */
  public RangeCompactor(
      SharedStore store, Supplier<OptionalLong> shortage, Supplier<OptionalLong> saturation) {
    this.store = store;
    this.shortage = shortage;
    this.saturation = saturation;
  }

  /**
   * Returns whether writes that only free space should wait: the disk is saturated, and has space
   * for all data files a second time.
   */
  private boolean defersOptionalWrites() {
    OptionalLong free = saturation.get();
    if (free.isEmpty() || shortage.get().isPresent()) {
      return false;
    }
    StoreDatabase database = store.database();
    return free.getAsLong()
        > fileBytes() + (database.hasVersionsInPlace() ? database.blobs().fileBytes() : 0);
  }

  /**
   * Returns whether a full disk lacks much of what deletions have written, so that its free space
   * appears too large.
   */
  public boolean needsFlush() {
    return shortage.get().isPresent()
        && store.database().property(StoreDatabase.DATA, "rocksdb.cur-size-active-mem-table")
            >= UNFLUSHED_BYTES;
  }

  /**
   * On a full disk, rewrites the heads of regions in which a range is being deleted. Their files
   * still have the values that it has copied, and it waits for that space.
   */
  public void compactDeletedHeads() {
    for (RegionStore region : store.allOpened()) {
      if (shortage.get().isPresent()
          && store.database().hasVersionsInPlace()
          && region.locks().hasRangeLocks()) {
        compact(HeadIndex.slice(region.descriptor().range()));
      }
    }
  }

  /**
   * Rewrites the files of the region's range and of its change index without the removed entries.
   * Blocks on disk I/O; reads and writes of the region continue.
   */
  public void compact(RegionDescriptor region) {
    List<FamilySlice> optional =
        RegionColumnRanges.optional(store.database(), region.range()).stream()
            .filter(slice -> !slice.family().equals(StoreDatabase.HEADS)
                || hasManyDeletedKeys(slice, region.range()))
            .toList();
    RegionColumnRanges.of(region.id(), region.range()).forEach(this::compact);
    optional.forEach(this::compact);
  }

  /** Rewrites all files of the regions without the removed entries. Blocks on disk I/O. */
  public void compactAll() {
    RegionColumnRanges.byKey(KeyRange.ALL).forEach(this::compact);
    RegionColumnRanges.optional(store.database(), KeyRange.ALL).forEach(this::compact);
    compact(RegionColumnRanges.changes(0, Long.MAX_VALUE));
  }

  /**
   * Only deleted keys justify a rewrite of the heads, which hold the live data. Overwrites fill new
   * files, so RocksDB drops the replaced heads by itself. Each of these files overlaps all regions,
   * and a compaction of one range would rewrite a whole level.
   */
  private boolean hasManyDeletedKeys(FamilySlice heads, KeyRange range) {
    StoreDatabase database = store.database();
    return VERSIONS_PER_DELETED_KEY * DataRange.removals(database, heads)
        >= database.removals(range);
  }

  /**
   * Rewrites the files that still contain data of removed replicas. Needs no record of the
   * removals, so it also continues after a restart. Blocks on disk I/O. Not thread-safe.
   *
   * <p>Does nothing for some time while RocksDB is writing files. Every flushed file overlaps the
   * range, so that the compaction would rewrite a whole level, and RocksDB's next one removes the
   * data anyway. It waits longer on a saturated disk with plenty of space, and not at all on a full
   * one.
   */
  public void compactUnowned() {
    boolean writing =
        store.database().property(StoreDatabase.DATA, "rocksdb.num-running-compactions") > 0
            || (lastFileBytes >= 0 && lastFileBytes != fileBytes());
    if ((writing && shortage.get().isEmpty() && deferrals < DEFERRALS_MAX)
        || (defersOptionalWrites() && deferrals < DEFERRALS_MAX_IF_SATURATED)) {
      deferrals++;
    } else {
      deferrals = 0;
      compactUnownedSlices();
    }
    lastFileBytes = fileBytes();
  }

  private long fileBytes() {
    StoreDatabase database = store.database();
    return database.property(StoreDatabase.DATA, FILE_BYTES)
        + (database.hasVersionsInPlace() ? database.property(StoreDatabase.HEADS, FILE_BYTES) : 0);
  }

  /**
   * Starts or stops the rewriting of blob files. Must be called about once a second.
   *
   * @param now monotonic time in nanoseconds
   * @param reveal has {@link #revealBlobGarbage} called, on any thread
   */
  public synchronized void limitBlobGarbage(long freeBytes, long now, Runnable reveal) {
    if (!store.database().hasVersionsInPlace()) {
      return;
    }
    BlobFiles blobs = store.database().blobs();
    BlobFiles.Usage usage = blobs.usage();
    if (blobPolicy == null) {
      blobPolicy = new BlobGarbagePolicy(
          usage,
          store.allOpened().stream().mapToLong(RegionStore::approximateBytes).sum(),
          now);
    }
    BlobGarbagePolicy.Decision decision = blobPolicy.next(
        usage,
        new BlobGarbagePolicy.Disk(freeBytes, shortage.get().isPresent(), defersOptionalWrites()),
        now);
    blobs.rewriteOldest(decision.rewrittenShare());
    if (decision.compactsTables()) {
      reveal.run();
    }
  }

  /** Drops all references to removed long values from the table files. Blocks on disk I/O. */
  public void revealBlobGarbage() {
    compact(RegionColumnRanges.byKey(KeyRange.ALL).get(0));
  }

  private void compactUnownedSlices() {
    if (keptBySnapshot && !store.database().hasSnapshots()) {
      keptBySnapshot = false;
      unowned = Map.of();
    }
    Map<FamilySlice, Long> remaining = new HashMap<>();
    for (FamilySlice slice : UnownedRanges.of(store)) {
      // An estimate may stay above zero, for example while a snapshot keeps the data.
      long known = Math.min(unowned.getOrDefault(slice, 0L), bytes(slice));
      // A few lengths can stand for large blob files, which only a compaction of data frees.
      boolean blobs = slice.family().equals(StoreDatabase.SIZES);
      if (bytes(slice) - known >= (blobs ? 1 : UNOWNED_BYTES)) {
        keptBySnapshot |= store.database().hasSnapshots();
        if (blobs) {
          compact(slice.in(StoreDatabase.DATA));
        }
        compact(slice);
        known = bytes(slice);
      }
      remaining.put(slice, known);
    }
    unowned = remaining;
  }

  private long bytes(FamilySlice slice) {
    return DataRange.fileBytes(
        store.database().db(),
        store.database().family(slice.family()),
        slice.lower().unsafeArray(),
        slice.upper().unsafeArray());
  }

  private void compact(FamilySlice slice) {
    // A compaction flushes all families if its range overlaps a memtable.
    if (bytes(slice) > 0 || slice.family().equals(StoreDatabase.DATA)) {
      ColumnFamilyHandle family = store.database().family(slice.family());
      byte[] from = slice.lower().unsafeArray();
      // A compaction deletes its input only at its end. So a full disk takes one file at a time.
      for (Bytes last : shortage.get().isPresent()
          ? DataRange.fileEnds(store.database(), slice)
          : List.<Bytes>of()) {
        compact(family, from, last.unsafeArray());
        from = last.next().unsafeArray();
      }
      compact(family, from, slice.upper().unsafeArray());
    }
  }

  private void compact(ColumnFamilyHandle family, byte[] lower, byte[] upper) {
    try (CompactRangeOptions options = new CompactRangeOptions()
        .setExclusiveManualCompaction(false)
        .setAllowWriteStall(false)
        // Otherwise a file may only be moved to the last level, with its deletions.
        .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)
        .setMaxSubcompactions(1)) {
      running.add(options);
      try {
        if (!stopped) {
          store.database().db().compactRange(family, lower, upper, options);
        }
      } finally {
        running.remove(options);
      }
    } catch (RocksDBException e) {
      throw store.database().readFailed("file compaction", e);
    }
  }

  /** Cancels running compactions, and prevents later ones. */
  public void stop() {
    stopped = true;
    running.forEach(options -> options.setCanceled(true));
  }
}
