package io.quorate.region.storage.column;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.Keyspace;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.format.RegionMeta;
import java.util.OptionalLong;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/**
 * The blob files in which RocksDB keeps the long values of {@code data}, so that compactions do not
 * rewrite them. RocksDB does not know which key ranges have any. So the family {@code sizes} has
 * the length of each under its {@link VersionKey}. It serves only to choose compactions.
 * Thread-safe. Blocks on disk I/O.
 */
public final class BlobFiles {
  /** Size at which a file is complete. */
  public static final int FILE_BYTES = 32 << 20;

  /**
   * Share of garbage above which the oldest files are rewritten. Doing that at all times would
   * almost double the writes.
   */
  private static final double MAX_GARBAGE = 0.4;

  /** The same share while optional writes are deferred. */
  private static final double MAX_GARBAGE_IF_DEFERRED = 0.7;

  /** The same share on a full disk. */
  private static final double MAX_GARBAGE_IF_SHORT = 0.02;

  /** Share of the files that one compaction rewrites: RocksDB's default. */
  private static final double OLDEST_SHARE = 0.25;

  private final StoreDatabase database;

  private final int sizesId;
  private final int minBytes;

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
    }
  }

  /** Deletes the length of a version's value if it is long. */
  public void remove(WriteBatchEncoder batch, byte[] version, int valueBytes) {
    if (valueBytes >= minBytes) {
      batch.delete(sizesId, version);
    }
  }

  /** Returns the size of all blob files, with their garbage. */
  public long fileBytes() {
    return database.property(StoreDatabase.DATA, "rocksdb.live-blob-file-size");
  }

  /**
   * Starts or stops the rewriting of the oldest files, by the share of garbage. Must be called
   * regularly.
   *
   * @param shortage the free bytes of a disk that is below its reserve
   * @param deferred whether more garbage is tolerated, to save writes
   */
  public synchronized void limitGarbage(OptionalLong shortage, boolean deferred) {
    double share = shareToRewrite(
        fileBytes(),
        database.property(StoreDatabase.DATA, "rocksdb.live-blob-file-garbage-size"),
        database.property(StoreDatabase.DATA, "rocksdb.num-blob-files"),
        shortage,
        deferred);
    if (share != collecting) {
      set(MutableColumnFamilyOptions.builder()
          .setEnableBlobGarbageCollection(share > 0)
          .setBlobGarbageCollectionAgeCutoff(share)
          .build());
      collecting = share;
    }
  }

  /**
   * On a full disk, the files of one compaction take at most half of the free space, or it is a
   * single file that fits.
   */
  static double shareToRewrite(
      long bytes, long garbage, long files, OptionalLong shortage, boolean deferred) {
    double tolerated = deferred ? MAX_GARBAGE_IF_DEFERRED : MAX_GARBAGE;
    if (files == 0
        || garbage <= bytes * (shortage.isPresent() ? MAX_GARBAGE_IF_SHORT : tolerated)) {
      return 0;
    }
    if (shortage.isEmpty()) {
      return OLDEST_SHARE;
    }
    long fitting = shortage.getAsLong() / FILE_BYTES;
    // RocksDB rounds the number of files down.
    return fitting == 0 ? 0 : Math.min(1, (Math.max(1, fitting / 2) + 0.5) / (double) files);
  }

  private void set(MutableColumnFamilyOptions options) {
    try {
      database.db().setOptions(database.data(), options);
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("setting the options of blob files", e);
    }
  }
}
