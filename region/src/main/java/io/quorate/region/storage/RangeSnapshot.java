package io.quorate.region.storage;

import io.quorate.admission.BackgroundBudget;
import io.quorate.admission.BackgroundPacer;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.host.RangeSnapshots;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.storage.format.SnapshotDescription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BloomFilter;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileWriter;

/**
 * The complete state of one region at one moment. A RocksDB snapshot preserves it until it is
 * written to files. May be created on any thread; not thread-safe afterwards.
 */
public final class RangeSnapshot implements RangeSnapshots.Pinned {
  static final int BLOOM_BITS = 10;
  private static final long FILE_BYTES = 64L << 20;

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

  /** Same, for a snapshot whose files are written within the budget. */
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

  /**
   * Writes files named {@code family-number.sst}, in key order within each column family. Empty
   * column families have no file.
   */
  @Override
  public void write(Path directory) throws Exception {
    List<RegionColumnRanges.FamilySlice> slices =
        new ArrayList<>(RegionColumnRanges.of(descriptor.id(), descriptor.range()));
    if (description.withHeads()) {
      slices.addAll(RegionColumnRanges.optional(store.database(), descriptor.range()));
    }
    try (BloomFilter bloom = new BloomFilter(BLOOM_BITS, false);
        EnvOptions env = new EnvOptions()) {
      for (RegionColumnRanges.FamilySlice slice : slices) {
        try (Options options = StoreFamilies.fileOptions(slice.family(), bloom)) {
          write(directory, slice, env, options);
        }
      }
      try (Options options = StoreFamilies.fileOptions(StoreDatabase.LEASE, bloom)) {
        writeLeases(directory, env, options);
      }
    } catch (RocksDBException e) {
      throw store.database().readFailed("writing a snapshot of region " + descriptor.id(), e);
    }
  }

  private void write(
      Path directory, RegionColumnRanges.FamilySlice slice, EnvOptions env, Options options)
      throws RocksDBException {
    try (org.rocksdb.Slice upper = new org.rocksdb.Slice(slice.upper().unsafeArray());
        ReadOptions bounded = new ReadOptions(asOf).setIterateUpperBound(upper);
        RocksIterator entry = db.newIterator(store.database().family(slice.family()), bounded)) {
      BackgroundPacer pacer = new BackgroundPacer(budget);
      entry.seek(slice.lower().unsafeArray());
      for (int number = 1; entry.isValid(); number++) {
        String name = String.format("%s-%04d.sst", slice.family(), number);
        try (SstFileWriter file = new SstFileWriter(env, options)) {
          file.open(directory.resolve(name).toString());
          long bytes = 0;
          while (entry.isValid() && bytes < FILE_BYTES) {
            byte[] key = entry.key();
            byte[] value = entry.value();
            file.put(key, value);
            bytes += key.length + value.length;
            entry.next();
            pacer.pauseIfDue();
          }
          file.finish();
        }
      }
      entry.status();
    }
  }

  private void writeLeases(Path directory, EnvOptions env, Options options)
      throws RocksDBException {
    try (LeaseFiles files = new LeaseFiles(directory, env, options)) {
      LeaseColumnFamily.copy(store.database(), asOf, descriptor.id(), descriptor.range(), files);
      files.finish();
    }
  }

  /** Files of the column family {@code lease}. A new file is started when the last one is full. */
  private static final class LeaseFiles implements LeaseColumnFamily.Sink, AutoCloseable {
    private final Path directory;
    private final EnvOptions env;
    private final Options options;
    private @Nullable SstFileWriter file;
    private int number;
    private long bytes;

    LeaseFiles(Path directory, EnvOptions env, Options options) {
      this.directory = directory;
      this.env = env;
      this.options = options;
    }

    @Override
    public void put(byte[] key, byte[] value) throws RocksDBException {
      SstFileWriter open = file;
      if (open == null) {
        open = new SstFileWriter(env, options);
        file = open;
        String name = String.format("%s-%04d.sst", StoreDatabase.LEASE, ++number);
        open.open(directory.resolve(name).toString());
      }
      open.put(key, value);
      bytes += key.length + value.length;
      if (bytes >= FILE_BYTES) {
        finish();
      }
    }

    void finish() throws RocksDBException {
      SstFileWriter open = file;
      if (open != null) {
        open.finish();
        close();
      }
    }

    @Override
    public void close() {
      SstFileWriter open = file;
      if (open != null) {
        open.close();
        file = null;
        bytes = 0;
      }
    }
  }

  @Override
  public void close() {
    asOf.close();
    db.releaseSnapshot(snapshot);
  }
}
