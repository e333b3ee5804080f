package io.quorate.region.storage;

import io.quorate.admission.BackgroundBudget;
import io.quorate.admission.BackgroundPacer;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.host.RangeSnapshots;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.storage.format.SnapshotChunk;
import io.quorate.region.storage.format.SnapshotDescription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * The complete state of one region at one moment. A RocksDB snapshot preserves it until it is
 * closed. May be created on any thread; not thread-safe afterwards.
 */
public final class RangeSnapshot implements RangeSnapshots.Pinned, ChunkedSnapshots.Chunked {
  private static final int CHUNK_BYTES = 1 << 20;

  private final SharedStore store;
  private final RocksDB db;
  private final Snapshot snapshot;
  private final ReadOptions asOf;
  private final SnapshotDescription description;
  private final RegionDescriptor descriptor;
  private final RegionMeta.Position position;
  private final BackgroundBudget budget;

  private RangeSnapshot(
      SharedStore store,
      Snapshot snapshot,
      ReadOptions asOf,
      RegionId region,
      BackgroundBudget budget) {
    this.store = store;
    this.budget = budget;
    this.db = store.database().db();
    this.snapshot = snapshot;
    this.asOf = asOf;
    this.description = read(region);
    this.descriptor = description.descriptor();
    this.position = description.position();
  }

  /** Pins the current state of the region. */
  public static RangeSnapshot of(SharedStore store, RegionId region) {
    return of(store, region, new BackgroundBudget());
  }

  /** Same, for a snapshot that is read within the budget. */
  public static RangeSnapshot of(SharedStore store, RegionId region, BackgroundBudget budget) {
    Snapshot snapshot = store.database().db().getSnapshot();
    // Use total order, since the region spans many filter prefixes. The data is read only once, so
    // it should not fill the cache.
    ReadOptions asOf =
        new ReadOptions().setSnapshot(snapshot).setTotalOrderSeek(true).setFillCache(false);
    try {
      return new RangeSnapshot(store, snapshot, asOf, region, budget);
    } catch (RuntimeException e) {
      asOf.close();
      store.database().db().releaseSnapshot(snapshot);
      throw e;
    }
  }

  private SnapshotDescription read(RegionId region) {
    Map<Byte, Bytes> records = new HashMap<>();
    // Checked after the state was pinned, so that it covers all versions of that state.
    boolean withHeads = store.database().hasVersionsInPlace();
    List<Byte> kinds = new ArrayList<>(RegionMeta.STATE);
    if (withHeads) {
      kinds.add(RegionMeta.INDEXED);
    }
    for (byte kind : kinds) {
      try {
        byte[] record =
            db.get(store.database().family(StoreDatabase.META), asOf, RegionMeta.key(kind, region));
        if (record != null) {
          records.put(kind, Bytes.wrap(record));
        }
      } catch (RocksDBException e) {
        throw store.database().readFailed("reading meta of region " + region, e);
      }
    }
    Bytes applied = records.get(RegionMeta.APPLIED);
    if (applied != null
        && (RegionMeta.isUnfinished(applied.unsafeArray())
            || RegionMeta.position(applied.unsafeArray()).isInsideEntry())) {
      throw new IllegalStateException(
          "region " + region + " is applying a large entry; the snapshot is requested again");
    }
    return new SnapshotDescription(records, withHeads);
  }

  @Override
  public long index() {
    return position.index();
  }

  @Override
  public long term() {
    return position.term();
  }

  @Override
  public byte[] description() {
    return description.encode();
  }

  @Override
  public ChunkedSnapshots.Source chunksAfter(byte[] cursor) {
    return chunks(CHUNK_BYTES, Optional.of(cursor));
  }

  @Override
  public ChunkedSnapshots.Source chunks() {
    return chunks(CHUNK_BYTES);
  }

  ChunkedSnapshots.Source chunks(int chunkBytes) {
    return chunks(chunkBytes, Optional.empty());
  }

  ChunkedSnapshots.Source chunks(int chunkBytes, Optional<byte[]> cursor) {
    BackgroundPacer pacer = new BackgroundPacer(budget);
    SnapshotScan scan = scan(chunkBytes, pacer);
    cursor.map(SnapshotChunk::decode).ifPresent(scan::skipPast);
    return () -> {
      // The wait for the receiver was no work.
      pacer.beginStep();
      return scan.next().map(SnapshotChunk::encode);
    };
  }

  /** Writes the files for a receiver that knows no chunks, see {@link SnapshotFileWriter}. */
  @Override
  public void write(Path directory) throws Exception {
    SnapshotScan scan = scan(CHUNK_BYTES, new BackgroundPacer(budget));
    try (SnapshotFileWriter files = new SnapshotFileWriter(directory)) {
      for (Optional<SnapshotChunk> chunk = scan.next(); chunk.isPresent(); chunk = scan.next()) {
        for (SnapshotChunk.Entry entry : chunk.get().entries()) {
          files.put(chunk.get().family(), entry);
        }
      }
      files.finish();
    }
  }

  private SnapshotScan scan(int chunkBytes, BackgroundPacer pacer) {
    return new SnapshotScan(
        store.database(),
        asOf,
        descriptor,
        SnapshotScan.slices(descriptor, description.withHeads()),
        chunkBytes,
        pacer::pauseIfDue);
  }

  @Override
  public void close() {
    asOf.close();
    db.releaseSnapshot(snapshot);
  }
}
