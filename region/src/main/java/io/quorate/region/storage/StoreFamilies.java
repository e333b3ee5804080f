package io.quorate.region.storage;

import io.quorate.raft.storage.FamilySpec;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.BlobFiles;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Options;

/** The column families of a store's regions, with their tuning. Stateless. */
public final class StoreFamilies {
  /** Number of flushed files that starts their compaction into the levels. */
  static final int YOUNG_FILES = 8;

  /** Number of flushed files at which RocksDB delays all writes, including those of apply. */
  static final int SLOWDOWN_FILES = 5 * YOUNG_FILES;

  /** Bits for each key in the filters of ingested files. */
  static final int BLOOM_BITS = 10;

  private static final int STOP_FILES = 8 * YOUNG_FILES;
  private static final int DATA_BLOCK_BYTES = 8 << 10;
  private static final int HEAD_BLOCK_BYTES = 4 << 10;
  private static final int SIZE_BLOCK_BYTES = 512;

  private StoreFamilies() {}

  /** Returns all column families of a store's regions. */
  public static List<FamilySpec> all() {
    return List.of(
        new FamilySpec(StoreDatabase.DATA, StoreFamilies::tuneData),
        FamilySpec.plain(StoreDatabase.LOCK),
        FamilySpec.plain(StoreDatabase.TXN),
        // Keys begin with the region.
        new FamilySpec(StoreDatabase.CHANGES, StoreFamilies::tuneChanges, Long.BYTES),
        new FamilySpec(StoreDatabase.HEADS, StoreFamilies::tuneHeads, 0, /* onDemand= */ true),
        new FamilySpec(StoreDatabase.SIZES, StoreFamilies::tuneSizes, 0, /* onDemand= */ true),
        FamilySpec.plain(StoreDatabase.LEASE),
        FamilySpec.plain(StoreDatabase.DEDUPE),
        // Keys consist of the kind of record and the region.
        FamilySpec.sequential(StoreDatabase.META, 1 + Long.BYTES));
  }

  /**
   * Tunes a family for writes all over its range. Each compaction of flushed files rewrites the
   * complete next level. Therefore many files are collected first, that level is no larger than
   * they are, and only the last one is compressed (decision 29).
   *
   * @param flushedBytes expected size of a flushed file
   */
  private static void tuneLevels(ColumnFamilyOptions options, long flushedBytes) {
    options
        .setLevel0FileNumCompactionTrigger(YOUNG_FILES)
        .setLevel0SlowdownWritesTrigger(SLOWDOWN_FILES)
        .setLevel0StopWritesTrigger(STOP_FILES)
        .setMaxBytesForLevelBase(YOUNG_FILES * flushedBytes)
        .setBottommostCompressionType(options.compressionType())
        .setCompressionType(CompressionType.NO_COMPRESSION);
  }

  private static void tuneVersions(ColumnFamilyOptions options) {
    tuneLevels(options, options.writeBufferSize());
    options.setTargetFileSizeBase(
        Math.max(options.targetFileSizeBase(), options.writeBufferSize() / 2));
    options.setMemtablePrefixBloomSizeRatio(0.02).setMemtableWholeKeyFiltering(true);
  }

  /** Versions are read by their whole key, or searched by a prefix of it. */
  private static void tuneData(ColumnFamilyOptions options) {
    tuneVersions(options);
    options.useFixedLengthPrefixExtractor(VersionKey.PREFIX_BYTES);
    // BlobFiles switches the files and their garbage collection on.
    options
        .setBlobFileSize(BlobFiles.FILE_BYTES)
        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
        .setBlobGarbageCollectionForceThreshold(0);
    if (options.tableFormatConfig() instanceof BlockBasedTableConfig table) {
      options.setTableFormatConfig(table.setBlockSize(DATA_BLOCK_BYTES));
    }
  }

  /**
   * Returns the options of files that a family ingests, with its filters and blocks. The caller
   * must close them.
   */
  static Options fileOptions(String family, BloomFilter bloom) {
    int blockBytes = switch (family) {
      case StoreDatabase.HEADS -> HEAD_BLOCK_BYTES;
      case StoreDatabase.SIZES -> SIZE_BLOCK_BYTES;
      default -> DATA_BLOCK_BYTES;
    };
    Options options = new Options()
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(
            new BlockBasedTableConfig().setFilterPolicy(bloom).setBlockSize(blockBytes));
    return family.equals(StoreDatabase.DATA)
        ? options.useFixedLengthPrefixExtractor(VersionKey.PREFIX_BYTES)
        : options;
  }

  /**
   * RocksDB estimates ranges in whole blocks, and each of these records stands for a long value.
   */
  private static void tuneSizes(ColumnFamilyOptions options) {
    if (options.tableFormatConfig() instanceof BlockBasedTableConfig table) {
      options.setTableFormatConfig(table.setBlockSize(SIZE_BLOCK_BYTES));
    }
  }

  /** Heads are mostly read by point reads, which often find nothing. */
  private static void tuneHeads(ColumnFamilyOptions options) {
    tuneVersions(options);
    if (options.tableFormatConfig() instanceof BlockBasedTableConfig table) {
      options.setTableFormatConfig(table
          .setBlockSize(HEAD_BLOCK_BYTES)
          .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash));
    }
  }

  /**
   * The change index is only scanned. Each region appends to it, so files below the first level
   * rarely overlap new ones.
   */
  private static void tuneChanges(ColumnFamilyOptions options) {
    tuneLevels(options, options.writeBufferSize() / 16);
    if (options.tableFormatConfig() instanceof BlockBasedTableConfig table) {
      options.setTableFormatConfig(table.setFilterPolicy(null));
    }
  }
}
