package io.quorate.region.storage.column;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.format.RegionMeta;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/**
 * The blob files in which RocksDB keeps the long values of {@code data}, so that compactions do not
 * rewrite them. RocksDB does not know which key ranges have any. So the family {@code sizes} has
 * the length of each under its {@link VersionKey}. It serves to choose compactions, and to measure
 * ranges. Thread-safe. Blocks on disk I/O.
 */
public final class BlobFiles {
  /** Size at which a file is complete. */
  public static final int FILE_BYTES = 32 << 20;

  /**
   * A measurement of the files. The last three numbers count from the start of the store.
   *
   * @param garbage the part of the bytes whose references compactions have dropped
   * @param tableBytes size of the table files with the references
   * @param pinned whether a snapshot keeps compactions from dropping references
   * @param written size of the long values that were applied
   * @param removed size of those that garbage collection has removed
   * @param deletedRanges number of deleted replicas and downloads
   */
  public record Usage(
      long files,
      long bytes,
      long garbage,
      long tableBytes,
      boolean pinned,
      long written,
      long removed,
      long deletedRanges) {}

  private final StoreDatabase database;

  private final int sizesId;
  private final int minBytes;
  private final LongAdder written = new LongAdder();
  private final LongAdder removed = new LongAdder();
  private final LongAdder deletedRanges = new LongAdder();

  /** Share of the files that is being rewritten; 0 if none. */
  @GuardedBy("this")
  private double collecting;

  private BlobFiles(StoreDatabase database, ColumnFamilyHandle sizes, int minBytes) {
    this.database = database;

    this.sizesId = sizes.getID();
    this.minBytes = minBytes;
  }

  /**
   * Lets flushes and compactions write values from this length on to blob files, until the database
   * is closed.
   */
  static BlobFiles enable(StoreDatabase database, ColumnFamilyHandle sizes, int minBytes) {
    BlobFiles files = new BlobFiles(database, sizes, minBytes);
    long minRecordBytes = files.minRecordBytes();
    // For each change RocksDB writes, syncs and verifies a file with all options.
    try (ColumnFamilyOptions current = database.data().getDescriptor().getOptions()) {
      if (!current.enableBlobFiles() || current.minBlobSize() != minRecordBytes) {
        files.set(MutableColumnFamilyOptions.builder()
            .setEnableBlobFiles(true)
            .setMinBlobSize(minRecordBytes)
            .build());
      }
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("reading the options of blob files", e);
    }
    return files;
  }

  /**
   * Returns the length from which a record of {@code data} is stored in a blob file. RocksDB's
   * limit is for the whole record, and no shorter value may reach it.
   */
  public long minRecordBytes() {
    return (long) minBytes + VersionRecord.HEAD_BYTES + Integer.BYTES;
  }

  /** Records the length of a version's value if it is long. */
  public void add(WriteBatchEncoder batch, Bytes key, Version version) {
    int length = version.value().length();
    if (length >= minBytes) {
      batch.put(sizesId, VersionKey.encode(Keyspace.USER, key, version), RegionMeta.number(length));
      written.add(length);
    }
  }

  /** Deletes the length of a version's value if it is long. */
  public void remove(WriteBatchEncoder batch, byte[] version, int valueBytes) {
    if (valueBytes >= minBytes) {
      batch.delete(sizesId, version);
      removed.add(valueBytes);
    }
  }

  /** Returns the size of all blob files, with their garbage. */
  public long fileBytes() {
    return database.property(StoreDatabase.DATA, "rocksdb.live-blob-file-size");
  }

  void onRangeDeleted() {
    deletedRanges.increment();
  }

  /** Measures the files. Reads only memory. */
  public Usage usage() {
    return new Usage(
        database.property(StoreDatabase.DATA, "rocksdb.num-blob-files"),
        fileBytes(),
        database.property(StoreDatabase.DATA, "rocksdb.live-blob-file-garbage-size"),
        database.property(StoreDatabase.DATA, "rocksdb.live-sst-files-size"),
        database.hasSnapshots(),
        written.sum(),
        removed.sum(),
        deletedRanges.sum());
  }

  /** Lets RocksDB rewrite this share of the files, the oldest, again and again; 0 stops it. */
  public synchronized void rewriteOldest(double share) {
    if (share != collecting) {
      set(MutableColumnFamilyOptions.builder()
          .setEnableBlobGarbageCollection(share > 0)
          .setBlobGarbageCollectionAgeCutoff(share)
          .build());
      collecting = share;
    }
  }

  private void set(MutableColumnFamilyOptions options) {
    try {
      database.db().setOptions(database.data(), options);
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("setting the options of blob files", e);
    }
  }
}
