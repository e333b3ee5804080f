package io.quorate.region.storage;

import io.quorate.failure.DiskFailedException;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.BloomFilter;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteBatch;

/**
 * Adds the versions of a bulk load as sorted files. They need no memtable and no flush, and RocksDB
 * can put them into its last level at once. Thread-safe. Blocks on disk I/O.
 */
/*
 * The files are durable before the write with the applied index. So a marker with their range is synced first, and removed by that
 * write. A replica that finds the marker deletes the range and applies the entries again. This is correct since the range had
 * no version before, and the sync has made all earlier entries durable. A snapshot in between contains the marker too.
 */
final class Ingestion {
  private static final String FILE_PREFIX = "ingest-";
  private static final String FILE_SUFFIX = ".tmp";

  private final SharedStore store;
  private final RaftDatabase database;

  Ingestion(SharedStore store, RaftDatabase database) {
    this.store = store;
    this.database = database;
  }

  /** Returns whether the range has no version, not even a tombstone. */
  static boolean isEmpty(VersionSource stored, KeyRange range) {
    try (KeyCursor scan = stored.keyCursor(range, VersionSource.NEWEST, /* values= */ false)) {
      return !scan.next();
    }
  }

  /** Returns the range from the first to the last of mutations in key order. */
  static KeyRange span(List<Mutation> sorted) {
    return new KeyRange(sorted.get(0).key(), sorted.get(sorted.size() - 1).key().next());
  }

  /**
   * Ingests versions. The caller holds the replica's ownership, and its next write must delete
   * {@link RegionMeta#INGESTING}.
   *
   * @param sorted in key order, each key once, in a range without versions
   */
  void ingest(RegionId region, List<Mutation> sorted, VersionWrite layout) {
    try (WriteBatch batch = new WriteBatch()) {
      store.database().putMeta(batch, RegionMeta.INGESTING, region, encodeMarker(span(sorted)));

      database.write(batch);
    }
    database.sync();
    // Data first, so that a concurrent read finds no head before its value.
    ingest(
        region,
        StoreDatabase.DATA,
        sorted.stream().filter(one -> !layout.isInPlace(one)).toList(),
        (file, one) -> file.put(VersionWrite.dataKey(one), VersionWrite.dataRecord(one)));
    if (layout.ingestsHeads()) {
      ingest(
          region,
          StoreDatabase.HEADS,
          sorted,
          (file, one) ->
              file.put(HeadIndex.storageKey(one.key()), layout.head(one).encode()));
    }
  }

  private interface RecordWriter {
    void put(SstFileWriter file, Mutation mutation) throws RocksDBException;
  }

  private void ingest(RegionId region, String family, List<Mutation> sorted, RecordWriter writer) {
    if (sorted.isEmpty()) {
      return;
    }
    Path file = file(region);
    try {
      // A file that a crash has left may be a link to one that RocksDB uses.
      Files.deleteIfExists(file);
      write(family, sorted, writer, file);
      store.database().ingest(family, List.of(file.toString()));
    } catch (RocksDBException e) {
      throw store.database().readFailed("ingesting a file into region " + region, e);
    } catch (IOException e) {
      throw new DiskFailedException("deleting " + file + " failed: " + e.getMessage(), e);
    }
  }

  private Path file(RegionId region) {
    return database.directory().resolve(FILE_PREFIX + region.value() + FILE_SUFFIX);
  }

  private static void write(String family, List<Mutation> sorted, RecordWriter writer, Path path)
      throws RocksDBException {
    try (BloomFilter bloom = new BloomFilter(StoreFamilies.BLOOM_BITS, false);
        EnvOptions env = new EnvOptions();
        Options options = StoreFamilies.fileOptions(family, bloom);
        SstFileWriter file = new SstFileWriter(env, options)) {
      file.open(path.toString());
      for (Mutation mutation : sorted) {
        writer.put(file, mutation);
      }
      file.finish();
    }
  }

  /** Removes what an interrupted ingestion has left in a replica that is being opened. */
  void undo(RegionId region) {
    byte[] marker = store.database().readMeta(RegionMeta.INGESTING, region);
    if (marker == null) {
      return;
    }
    KeyRange span = decodeMarker(marker);
    try (WriteBatch batch = new WriteBatch()) {
      Files.deleteIfExists(file(region));
      RegionColumnRanges.deleteVersions(store.database(), batch, span);
      store.database().deleteMeta(batch, RegionMeta.INGESTING, region);
      database.write(batch);
    } catch (RocksDBException | IOException e) {
      throw new DiskFailedException(
          "undoing an ingestion of region " + region + " failed: " + e.getMessage(), e);
    }
  }

  static byte[] encodeMarker(KeyRange span) {
    return new ByteWriter(64)
        .putByte(RegionMeta.FORMAT)
        .putBytes(span.start())
        .putBytes(span.end())
        .putChecksum(0)
        .toByteArray();
  }

  static KeyRange decodeMarker(byte[] marker) {
    ByteReader in = RegionMeta.open(marker, "ingestion marker");
    return new KeyRange(in.takeBytes(), in.takeBytes());
  }
}
