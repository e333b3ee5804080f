package io.quorate.region.storage;

import io.quorate.failure.CorruptDataException;
import io.quorate.failure.DiskFailedException;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.MergeState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * The RocksDB of a store as its regions use it: column families and the cache of newest versions. Owned by the store's
 * engine, which closes it after all regions and before the database. Thread-safe.
 */
public final class SharedStore implements AutoCloseable {
  /** Blocks whose key count all regions together remember: at most 25 MB of heap. Others are counted each time. */
  private static final int MAX_COUNTED_BLOCKS = 100_000;

  static final String DATA = "data";
  static final String LOCK = "lock";
  static final String TXN = "txn";
  static final String CHANGES = "changes";
  static final String DEDUPE = "dedupe";
  static final String LEASE = "lease";
  static final String META = "meta";
  static final String HEADS = "heads";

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
  private final NewestCache cache;
  private final IdempotencyKeySearch idempotencyKeys = new IdempotencyKeySearch(this);
  private final int countedBlockKeys;
  private final Map<RegionId, RegionStore> opened = new ConcurrentHashMap<>();
  private final Object creationLock = new Object();
  private volatile @Nullable HeadIndex heads;
  private volatile @Nullable Ingestion ingestion;
  private final ReadOptions pointOptions = new ReadOptions().setPrefixSameAsStart(true);

  /**
   * Creates a store on an open database.
   *
   * @param family returns the column families of {@link StoreFamilies#all}
   * @param writer writes a batch immediately, to the write-ahead log but without a sync
   */
  public SharedStore(
      RocksDB db,
      Function<String, ColumnFamilyHandle> family,
      Consumer<WriteBatch> writer,
      SharedStoreConfig config) {
    this(db, family, writer, writer, failure -> {}, config);
  }

  private SharedStore(
      RocksDB db,
      Function<String, ColumnFamilyHandle> family,
      Consumer<WriteBatch> writer,
      Consumer<WriteBatch> replayableWriter,
      Consumer<RocksDBException> onReadFailure,
      SharedStoreConfig config) {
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
    this.cache = new NewestCache(config.cacheBytes());
    this.countedBlockKeys = config.countedBlockKeys();
  }

  public static SharedStore on(RaftDatabase database, SharedStoreConfig config) {
    SharedStore store = new SharedStore(
        database.db(),
        database::family,
        database::write,
        database::writeReplayable,
        database::reportFailure,
        config);
    store.ingestion = new Ingestion(store, database);
    if (database.hasFamily(HEADS)) {
      store.useHeadIndex(database);
    }
    return store;
  }

  /** Keeps the {@link HeadIndex} from now on, also after a restart. Older builds then refuse the database. */
  public void useHeadIndex(RaftDatabase database) {
    if (heads == null) {
      heads = new HeadIndex(this, database.createFamily(HEADS));
    }
  }

  /** Returns the way to ingest files; null if the store has no head index, since older builds would not undo an ingestion. */
  @Nullable
  Ingestion ingestion() {
    return heads == null ? null : ingestion;
  }

  /** Returns the index of newest versions; null while the store has none. */
  @Nullable
  HeadIndex heads() {
    return heads;
  }

  /** Returns whether the regions may remember the key count of another block. */
  boolean hasCapacityForCounts() {
    int blocks = 0;
    for (RegionStore region : opened.values()) {
      blocks += region.counts().size();
    }
    return blocks < MAX_COUNTED_BLOCKS;
  }

  int countedBlockKeys() {
    return countedBlockKeys;
  }

  /** Returns all regions with a replica on this store. */
  public List<RegionDescriptor> regions() {
    List<RegionDescriptor> regions = new ArrayList<>();
    scanMeta(RegionMeta.DESCRIPTOR, entry -> regions.add(RegionMeta.descriptor(entry.value())));
    return regions;
  }

  /** Returns all regions whose replica was permanently removed from this store. */
  public List<RegionId> tombstones() {
    List<RegionId> regions = new ArrayList<>();
    scanMeta(RegionMeta.TOMBSTONE, entry -> regions.add(RegionMeta.region(entry.key())));
    return regions;
  }

  /** Returns the tombstone of the region; empty if no replica was permanently removed. */
  public Optional<Tombstone> tombstone(RegionId region) {
    return Optional.ofNullable(readMeta(RegionMeta.TOMBSTONE, region)).map(Tombstone::decode);
  }

  public boolean hasTombstone(RegionId region) {
    return tombstone(region).isPresent();
  }

  /** Returns the replicas with a special state. */
  public Map<RegionId, ReplicaRecord> replicas() {
    Map<RegionId, ReplicaRecord> replicas = new TreeMap<>();
    scanMeta(
        RegionMeta.REPLICA,
        entry -> replicas.put(RegionMeta.region(entry.key()), ReplicaRecord.decode(entry.value())));
    return replicas;
  }

  public Optional<ReplicaRecord> replica(RegionId region) {
    return Optional.ofNullable(readMeta(RegionMeta.REPLICA, region)).map(ReplicaRecord::decode);
  }

  /**
   * Returns the lock for the creation of replicas. It is held from the check whether a region exists until its creation
   * is recorded.
   */
  public Object arrivals() {
    return creationLock;
  }

  public boolean has(RegionId region) {
    return readMeta(RegionMeta.DESCRIPTOR, region) != null;
  }

  /** Records the state of a replica, without a sync. */
  public void note(RegionId region, long replica, ReplicaRecord.State recorded) {
    try (WriteBatch batch = new WriteBatch()) {
      putMeta(
          batch, RegionMeta.REPLICA, region, ReplicaRecord.of(replica, recorded).encode());
      write(batch);
    }
  }

  /**
   * Adds the destruction of a replica to the caller's batch. Its data must be deleted in the same write as its
   * descriptor: a later deletion would hit the next owner of the range.
   *
   * @param range range of the replica; empty if it holds no data
   */
  public void destroy(
      WriteBatch batch, RegionId region, Optional<KeyRange> range, Tombstone tombstone) {
    range.ifPresent(held -> RegionColumnRanges.delete(this, batch, region, held));
    deleteMeta(batch, region);
    opened.remove(region);
    putMeta(batch, RegionMeta.TOMBSTONE, region, tombstone.encode());
  }

  /**
   * Called after the destruction was written. Removes the cached versions of the range, which are invalid for its next
   * owner.
   */
  public void forget(KeyRange range) {
    cache.forget(range);
  }

  /** Deletes all meta records of the region except its tombstone. */
  void deleteMeta(WriteBatch batch, RegionId region) {
    for (byte kind = 'a'; kind <= 'z'; kind++) {
      if (kind != RegionMeta.TOMBSTONE) {
        deleteMeta(batch, kind, region);
      }
    }
  }

  void deleteMeta(WriteBatch batch, byte kind, RegionId region) {
    try {
      batch.delete(meta, RegionMeta.key(kind, region));
    } catch (RocksDBException e) {
      throw failed("writing meta of region " + region, e);
    }
  }

  ColumnFamilyHandle family(String name) {
    return families.apply(name);
  }

  private void scanMeta(byte kind, Consumer<RocksIterator> each) {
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

  /**
   * Adds the initial state of a new region to the caller's batch.
   *
   * @param appliedIndex index before the first entry of its log, see {@link io.quorate.raft.GroupSeed}
   */
  public void create(
      WriteBatch batch, RegionDescriptor descriptor, long appliedIndex, long appliedTerm) {
    RegionId id = descriptor.id();
    putMeta(batch, RegionMeta.DESCRIPTOR, id, RegionMeta.descriptor(descriptor));
    putMeta(
        batch,
        RegionMeta.APPLIED,
        id,
        RegionMeta.position(new RegionMeta.Position(appliedIndex, appliedTerm, 0)));
    putMeta(batch, RegionMeta.GC_SAFE_POINT, id, RegionMeta.number(0));
    putMeta(batch, RegionMeta.GC_CHECKPOINT, id, GcCheckpoint.EMPTY.encode());
  }

  /**
   * Returns the revision above which this store's change index is complete under the region's id; empty if this is
   * unknown. Entries at or below it may have been removed, or never existed on this store.
   */
  public OptionalLong changesWholeAbove(RegionId region) {
    Optional<GcCheckpoint> gcCheckpoint = gcCheckpoint(region);
    return gcCheckpoint.isPresent()
        ? OptionalLong.of(gcCheckpoint.get().wholeAbove())
        : OptionalLong.empty();
  }

  Optional<GcCheckpoint> gcCheckpoint(RegionId region) {
    return Optional.ofNullable(readMeta(RegionMeta.GC_CHECKPOINT, region))
        .map(GcCheckpoint::decode);
  }

  /** Opens a region that exists on this store. A region must not be opened twice at the same time. */
  public RegionStore open(RegionId region) {
    return opened(new RegionStore(this, load(region), ReplicaIndex.isRecorded(this, region)));
  }

  RegionStore opened(RegionStore region) {
    opened.put(region.descriptor().id(), region);
    return region;
  }

  /** Returns the opened region, if it exists on this store. */
  public Optional<RegionStore> opened(RegionId region) {
    return Optional.ofNullable(opened.get(region)).filter(found -> has(region));
  }

  /**
   * Adds the end of a merged region to the batch that gives its range to another region. Deletes everything except its
   * data.
   */
  void end(WriteBatch batch, RegionDescriptor region) {
    deleteMeta(batch, region.id());
    putMeta(
        batch,
        RegionMeta.REPLICA,
        region.id(),
        ReplicaRecord.of(0, ReplicaRecord.State.MERGED).encode());
    putMeta(
        batch,
        RegionMeta.TOMBSTONE,
        region.id(),
        new Tombstone(Tombstone.EVERY_REPLICA, region.epoch().membership()).encode());
  }

  /** Adds the deletion of a merged region's remaining records to the batch that deletes its log. */
  public void endOfLog(WriteBatch batch, RegionId region) {
    deleteMeta(batch, region);
    opened.remove(region);
  }

  RegionStore.State load(RegionId region) {
    Optional.ofNullable(ingestion).ifPresent(files -> files.undo(region));
    RegionDescriptor descriptor =
        RegionMeta.descriptor(needMeta(RegionMeta.DESCRIPTOR, region, "descriptor"));
    RegionMeta.Position position =
        RegionMeta.position(needMeta(RegionMeta.APPLIED, region, "applied position"));
    long gcSafePoint = RegionMeta.number(
        needMeta(RegionMeta.GC_SAFE_POINT, region, "GC safe point"), "GC safe point");
    // Cached versions from an earlier replica of the range are invalid for this one.
    cache.forget(descriptor.range());
    MergeState merge = MergeRecord.decode(readMeta(RegionMeta.MERGE, region));
    return new RegionStore.State(
        descriptor,
        position,
        gcSafePoint,
        merge,
        descriptor.epoch().version(),
        LockColumnFamilies.load(this, region, descriptor.range()));
  }

  private byte[] needMeta(byte kind, RegionId region, String what) {
    byte[] record = readMeta(kind, region);
    if (record == null) {
      throw new CorruptDataException("region " + region + " has no " + what + " in this store");
    }
    return record;
  }

  void putMeta(WriteBatch batch, byte kind, RegionId region, byte[] record) {
    try {
      batch.put(meta, RegionMeta.key(kind, region), record);
    } catch (RocksDBException e) {
      throw failed("writing meta of region " + region, e);
    }
  }

  byte @Nullable [] readMeta(byte kind, RegionId region) {
    try {
      return db.get(meta, RegionMeta.key(kind, region));
    } catch (RocksDBException e) {
      throw readFailed("reading meta of region " + region, e);
    }
  }

  Lineage lineage(RegionId region) {
    byte[] known = readMeta(RegionMeta.LINEAGE, region);
    return known == null ? Lineage.NONE : Lineage.decode(known);
  }

  /**
   * Returns whether the change index contains all entries of the region after the revision. This holds if a replica of
   * it is on this store: even a replica from a snapshot has all entries from its GC safe point on.
   */
  boolean hasChangesSince(RegionId region, long revision) {
    byte[] gcSafePoint = readMeta(RegionMeta.GC_SAFE_POINT, region);
    return has(region)
        && gcSafePoint != null
        && RegionMeta.number(gcSafePoint, "GC safe point") <= revision + 1;
  }

  byte @Nullable [] read(String family, byte[] key) {
    try {
      return db.get(families.apply(family), key);
    } catch (RocksDBException e) {
      throw readFailed("reading column family " + family, e);
    }
  }

  /** Reads several keys together. Returns their values in their order; null for a missing one. */
  List<byte @Nullable []> readAll(ColumnFamilyHandle family, List<byte[]> keys) {
    try {
      return switch (keys.size()) {
        case 0 -> List.of();
        case 1 -> Collections.singletonList(db.get(family, keys.get(0)));
        default -> db.multiGetAsList(Collections.nCopies(keys.size(), family), keys);
      };
    } catch (RocksDBException e) {
      throw readFailed("reading keys", e);
    }
  }

  RocksDB db() {
    return db;
  }

  ColumnFamilyHandle data() {
    return data;
  }

  /**
   * Returns the id of the column family, as used by {@link io.quorate.raft.storage.WriteBatchEncoder}. The same holds
   * for the next three methods.
   */
  int dataId() {
    return dataId;
  }

  int changesId() {
    return changesId;
  }

  int metaId() {
    return metaId;
  }

  int leaseId() {
    return leaseId;
  }

  IdempotencyKeySearch idempotencyKeys() {
    return idempotencyKeys;
  }

  NewestCache cache() {
    return cache;
  }

  /** Returns the options for iterators that look up a single key. */
  ReadOptions pointOptions() {
    return pointOptions;
  }

  void write(WriteBatch batch) {
    writer.accept(batch);
  }

  /** Writes what a replay of the region's log, or the next GC pass, writes again after a crash. */
  void writeReplayable(WriteBatch batch) {
    replayableWriter.accept(batch);
  }

  /** Like {@link #failed}, for a read. A corrupt file stops the store. */
  DiskFailedException readFailed(String doing, RocksDBException cause) {
    onReadFailure.accept(cause);
    return failed(doing, cause);
  }

  /** Creates the exception for a failure of the disk or the database. No region can continue after it. */
  static DiskFailedException failed(String doing, RocksDBException cause) {
    return new DiskFailedException(doing + " failed: " + cause.getMessage(), cause);
  }

  /** Estimates the size of the range's versions on disk and in memory, in bytes. */
  long approximateBytes(KeyRange range) {
    return DataRange.bytes(db, data, range);
  }

  /** Counts deletions that are not compacted yet, see {@link DataRange#removals}. */
  long removals(KeyRange range) {
    return DataRange.removals(db, data, range);
  }

  @Override
  public void close() {
    pointOptions.close();
  }
}
