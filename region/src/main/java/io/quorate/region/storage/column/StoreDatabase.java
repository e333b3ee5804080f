package io.quorate.region.storage.column;

import io.quorate.failure.DiskFailedException;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.storage.format.RegionMeta;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * Reads and writes the column families that the regions of a store share. Thread-safe. Blocks on
 * disk I/O.
 */
public final class StoreDatabase {
  public static final String DATA = "data";
  public static final String LOCK = "lock";
  public static final String TXN = "txn";
  public static final String CHANGES = "changes";
  public static final String DEDUPE = "dedupe";
  public static final String LEASE = "lease";
  public static final String META = "meta";
  public static final String HEADS = "heads";

  /**
   * See {@link BlobFiles}. This family also keeps builds that know no versions in place from
   * opening the database.
   */
  public static final String SIZES = "sizes";

  private final RocksDB db;
  private final Consumer<WriteBatch> writer;
  private final Consumer<WriteBatch> replayableWriter;
  private final Function<String, ColumnFamilyHandle> families;
  private final Consumer<RocksDBException> onReadFailure;
  private final ColumnFamilyHandle data;
  private final ColumnFamilyHandle meta;
  private final int dataId;
  private final int changesId;
  private final int metaId;
  private final int leaseId;
  private final LongAdder recordsRead = new LongAdder();
  private volatile @Nullable BlobFiles blobs;
  private volatile @Nullable HeadIndex heads;

  public StoreDatabase(
      RocksDB db,
      Function<String, ColumnFamilyHandle> family,
      Consumer<WriteBatch> writer,
      Consumer<WriteBatch> replayableWriter,
      Consumer<RocksDBException> onReadFailure) {
    this.db = db;
    this.writer = writer;
    this.replayableWriter = replayableWriter;
    this.onReadFailure = onReadFailure;
    this.families = family;
    this.data = family.apply(DATA);
    this.meta = family.apply(META);
    this.dataId = data.getID();
    this.changesId = family.apply(CHANGES).getID();
    this.metaId = meta.getID();
    this.leaseId = family.apply(LEASE).getID();
  }

  /** Returns the index of newest versions; null while the store has none. */
  @Nullable
  public HeadIndex heads() {
    return heads;
  }

  public void useHeads(ColumnFamilyHandle family) {
    heads = new HeadIndex(this, family);
  }

  /** Allows versions in place and blob files. Needs the heads. */
  public void useVersionsInPlace(ColumnFamilyHandle sizes, int blobBytes) {
    blobs = BlobFiles.enable(this, sizes, blobBytes);
  }

  /** Returns the current layout. It changes before the first record of the next one is written. */
  public StorageLayout layout() {
    return blobs != null
        ? StorageLayout.IN_PLACE
        : heads != null ? StorageLayout.INDEXED : StorageLayout.VERSIONS;
  }

  /**
   * Returns whether {@code data} may lack newest versions. Becomes true before the first one is
   * missing, and stays so.
   */
  public boolean hasVersionsInPlace() {
    return layout() == StorageLayout.IN_PLACE;
  }

  /** Returns the blob files of a store that {@link #hasVersionsInPlace}. */
  public BlobFiles blobs() {
    return Objects.requireNonNull(blobs, "the layout has no blob files");
  }

  /** Reads a meta record without the memtables, if any write has bypassed the write-ahead log. */
  public byte @Nullable [] readFlushedMeta(byte kind, RegionId region) {
    try (ReadOptions flushed = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
      return db.get(meta, flushed, RegionMeta.key(kind, region));
    } catch (RocksDBException e) {
      throw readFailed("reading meta of region " + region, e);
    }
  }

  /** Deletes all meta records of the region except its tombstone. */
  public void deleteMeta(WriteBatch batch, RegionId region) {
    for (byte kind = 'a'; kind <= 'z'; kind++) {
      if (kind != RegionMeta.TOMBSTONE) {
        deleteMeta(batch, kind, region);
      }
    }
    deleteStagedParts(batch, region);
  }

  public void deleteStagedParts(WriteBatch batch, RegionId region) {
    try {
      batch.deleteRange(
          meta, RegionMeta.stagedPart(region, 0), RegionMeta.stagedPart(region, Integer.MAX_VALUE));
    } catch (RocksDBException e) {
      throw failed("writing meta of region " + region, e);
    }
  }

  public void deleteMeta(WriteBatch batch, byte kind, RegionId region) {
    try {
      batch.delete(meta, RegionMeta.key(kind, region));
    } catch (RocksDBException e) {
      throw failed("writing meta of region " + region, e);
    }
  }

  public ColumnFamilyHandle family(String name) {
    return families.apply(name);
  }

  public void scanMeta(byte kind, Consumer<RocksIterator> each) {
    try (ReadOptions options = new ReadOptions().setTotalOrderSeek(true);
        RocksIterator entry = db.newIterator(meta, options)) {
      for (entry.seek(new byte[] {kind}); entry.isValid(); entry.next()) {
        if (entry.key()[0] != kind) {
          break;
        }
        each.accept(entry);
      }
      entry.status();
    } catch (RocksDBException e) {
      throw readFailed("reading meta", e);
    }
  }

  public void putMeta(WriteBatch batch, byte kind, RegionId region, byte[] record) {
    try {
      batch.put(meta, RegionMeta.key(kind, region), record);
    } catch (RocksDBException e) {
      throw failed("writing meta of region " + region, e);
    }
  }

  public byte @Nullable [] readMeta(byte kind, RegionId region) {
    try {
      return db.get(meta, RegionMeta.key(kind, region));
    } catch (RocksDBException e) {
      throw readFailed("reading meta of region " + region, e);
    }
  }

  /**
   * Returns the number of keys that were looked up, plus the records that scans of versions,
   * changes and leases have passed.
   */
  public long recordsRead() {
    return recordsRead.sum();
  }

  public void countRecordsRead(long records) {
    recordsRead.add(records);
  }

  public byte @Nullable [] read(String family, byte[] key) {
    countRecordsRead(1);
    try {
      return db.get(families.apply(family), key);
    } catch (RocksDBException e) {
      throw readFailed("reading column family " + family, e);
    }
  }

  /** Reads several keys together. Returns their values in their order; null for a missing one. */
  List<byte @Nullable []> readAll(ColumnFamilyHandle family, List<byte[]> keys) {
    countRecordsRead(keys.size());
    try {
      List<byte @Nullable []> values = new ArrayList<>(keys.size());
      // A batch cannot prove that a key is missing. New keys come in runs, so they are read only
      // once.
      while (values.size() < keys.size()) {
        byte[] value = db.get(family, keys.get(values.size()));
        values.add(value);
        if (value != null && keys.size() - values.size() > 1) {
          values.addAll(multiGet(family, keys.subList(values.size(), keys.size())));
        }
      }
      return values;
    } catch (RocksDBException e) {
      throw readFailed("reading keys", e);
    }
  }

  /**
   * RocksDB returns null for a failed read as for a missing key. A single read tells them apart.
   */
  private List<byte @Nullable []> multiGet(ColumnFamilyHandle family, List<byte[]> keys)
      throws RocksDBException {
    List<byte @Nullable []> values =
        new ArrayList<>(db.multiGetAsList(Collections.nCopies(keys.size(), family), keys));
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i) == null) {
        values.set(i, db.get(family, keys.get(i)));
      }
    }
    return values;
  }

  /**
   * Returns whether the iterator is on a record, and throws if it has stopped because of a failed
   * read. The next seek would clear that failure.
   */
  public static boolean isValid(RocksIterator records) throws RocksDBException {
    if (records.isValid()) {
      return true;
    }
    records.status();
    return false;
  }

  public RocksDB db() {
    return db;
  }

  public ColumnFamilyHandle data() {
    return data;
  }

  /**
   * Returns the id of the column family, as used by
   * {@link io.quorate.raft.storage.WriteBatchEncoder}. The same holds for the next three methods.
   */
  public int dataId() {
    return dataId;
  }

  public int changesId() {
    return changesId;
  }

  public int metaId() {
    return metaId;
  }

  public int leaseId() {
    return leaseId;
  }

  /** Returns a numeric property of a family. Reads only memory. */
  public long property(String family, String name) {
    try {
      return db.getLongProperty(family(family), name);
    } catch (RocksDBException e) {
      throw failed("reading " + name, e);
    }
  }

  /** Returns whether a transfer or a scan has pinned a state, whose data compactions must keep. */
  public boolean hasSnapshots() {
    return property(DATA, "rocksdb.num-snapshots") > 0;
  }

  public void write(WriteBatch batch) {
    writer.accept(batch);
  }

  /** Writes what a replay of the region's log, or the next GC pass, writes again after a crash. */
  public void writeReplayable(WriteBatch batch) {
    replayableWriter.accept(batch);
  }

  public void writeReplayable(WriteBatchEncoder records) {
    try (WriteBatch batch = new WriteBatch(records.toBatch())) {
      writeReplayable(batch);
    }
  }

  /** Moves table files into a family. The files stay where they are if that fails. */
  public void ingest(String family, List<String> files) throws RocksDBException {
    try (IngestExternalFileOptions options = new IngestExternalFileOptions().setMoveFiles(true)) {
      TryAgain.retry(() -> db.ingestExternalFile(family(family), files, options));
    }
  }

  /** Like {@link #failed}, for a read. A corrupt file stops the store. */
  public DiskFailedException readFailed(String doing, RocksDBException cause) {
    onReadFailure.accept(cause);
    return failed(doing, cause);
  }

  /**
   * Creates the exception for a failure of the disk or the database. No region can continue after
   * it.
   */
  public static DiskFailedException failed(String doing, RocksDBException cause) {
    return new DiskFailedException(doing + " failed: " + cause.getMessage(), cause);
  }

  /** Estimates the size of the range's versions on disk and in memory, without blob files. */
  public long approximateBytes(KeyRange range) {
    long bytes = approximateBytes(RegionColumnRanges.byKey(range).get(0));
    return hasVersionsInPlace() ? bytes + approximateBytes(HeadIndex.slice(range)) : bytes;
  }

  public long approximateBytes(RegionColumnRanges.FamilySlice slice) {
    return DataRange.bytes(this, slice);
  }

  /** Estimates the size of the range's keys with their newest short values. */
  public long newestBytes(KeyRange range) {
    return DataRange.bytes(
        this,
        hasVersionsInPlace()
            ? HeadIndex.slice(range)
            : RegionColumnRanges.byKey(range).get(0));
  }

  /** Counts deletions that are not compacted yet, see {@link DataRange#removals}. */
  public long removals(KeyRange range) {
    return DataRange.removals(this, RegionColumnRanges.byKey(range).get(0));
  }
}
