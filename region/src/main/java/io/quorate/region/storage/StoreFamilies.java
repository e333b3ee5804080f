package io.quorate.region.storage;

import io.quorate.raft.storage.FamilySpec;
import io.quorate.region.mvcc.VersionKey;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;

/** The column families of a store's regions, with their tuning. Stateless. */
public final class StoreFamilies {
  /** Number of flushed files of {@code data} that starts their compaction into the levels. */
  private static final int YOUNG_FILES = 16;

  /** Block size of {@code data}. Twice that of the other column families, whose records are smaller. */
  private static final int DATA_BLOCK_BYTES = 16 << 10;

  private StoreFamilies() {}

  /** Returns all column families of a store's regions. Unused ones exist too, so that the layout never changes. */
  public static List<FamilySpec> all() {
    return List.of(
        new FamilySpec(SharedStore.DATA, StoreFamilies::tuneData),
        FamilySpec.plain(SharedStore.LOCK),
        FamilySpec.plain(SharedStore.TXN),
        // Keys begin with the region.
        FamilySpec.sequential(SharedStore.CHANGES, Long.BYTES),
        FamilySpec.plain(SharedStore.LEASE),
        FamilySpec.plain(SharedStore.DEDUPE),
        // Keys consist of the kind of record and the region.
        FamilySpec.sequential(SharedStore.META, 1 + Long.BYTES));
  }

  /**
   * Tunes the versions for point lookups and random writes. Filters on the key without its revision let lookups skip
   * files. Puts are spread over the whole range, so each compaction of flushed files rewrites the complete next level.
   * Therefore many files are collected first, and only the last level is compressed (decision 29).
   */
  private static void tuneData(ColumnFamilyOptions options) {
    options
        .setLevel0FileNumCompactionTrigger(YOUNG_FILES)
        .setLevel0SlowdownWritesTrigger(YOUNG_FILES * 5 / 2)
        .setLevel0StopWritesTrigger(YOUNG_FILES * 4)
        .setBottommostCompressionType(options.compressionType())
        .setCompressionType(CompressionType.NO_COMPRESSION);
    options.useFixedLengthPrefixExtractor(VersionKey.PREFIX_BYTES);
    options.setMemtablePrefixBloomSizeRatio(0.05);
    if (options.tableFormatConfig() instanceof BlockBasedTableConfig table) {
      options.setTableFormatConfig(tuneData(table));
    }
  }

  /** Applies the same filters to files that will be ingested into {@code data}. */
  static void tuneDataFiles(Options options) {
    options.useFixedLengthPrefixExtractor(VersionKey.PREFIX_BYTES);
    if (options.tableFormatConfig() instanceof BlockBasedTableConfig table) {
      options.setTableFormatConfig(tuneData(table));
    }
  }

  private static BlockBasedTableConfig tuneData(BlockBasedTableConfig table) {
    return table.setWholeKeyFiltering(false).setBlockSize(DATA_BLOCK_BYTES);
  }
}
