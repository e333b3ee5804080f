package io.quorate.region.storage;

import io.quorate.failure.CorruptDataException;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.RequestMemory;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.LostLogStore;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.MergeState;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.storage.column.LockColumnFamilies;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.dedupe.IdempotencyKeySearch;
import io.quorate.region.storage.format.Lineage;
import io.quorate.region.storage.format.MergeRecord;
import io.quorate.region.storage.format.RegionMeta;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBatch;

/**
 * The replicas in a store's RocksDB: their creation, records and removal, and the caches that they
 * share. Owned by the store's engine, which closes it after all regions and before the database.
 * Thread-safe.
 */
public final class SharedStore implements AutoCloseable {
  /** Heap for the key counts that all regions remember. Other blocks are counted each time. */
  private static final long MAX_COUNTS_BYTES =
      MemoryBudget.indexCacheBytes(Runtime.getRuntime().maxMemory());

  private final StoreDatabase database;
  private final NewestCache cache;
  private final IdempotencyKeySearch idempotencyKeys;
  private final int countedBlockKeys;
  private final int ingestBytes;
  private final long applyBytes;
  private final LayoutLimits layout;
  private final Map<RegionId, RegionStore> opened = new ConcurrentHashMap<>();
  private final CountingQueue counting = new CountingQueue(opened.values());
  private final ReplicaMemory memory;
  private final UsedRanges used = new UsedRanges(this::storedRanges);
  private final Object creationLock = new Object();
  private volatile @Nullable Ingestion ingestion;
  private volatile boolean collectsAtSafePoint;
  private volatile boolean storesCounters;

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
    this(
        new StoreDatabase(db, family, writer, writer, failure -> {}),
        config,
        RequestMemory.ofHeap());
  }

  private SharedStore(StoreDatabase database, SharedStoreConfig config, RequestMemory accounts) {
    this.database = database;
    this.idempotencyKeys = new IdempotencyKeySearch(database);
    this.cache = new NewestCache(config.cacheBytes());
    this.memory = new ReplicaMemory(accounts, opened.values(), cache);
    this.countedBlockKeys = config.countedBlockKeys();
    this.ingestBytes = config.ingestBytes();
    this.applyBytes = config.applyBytes();
    this.layout = config.layout();
  }

  /** Creates a store with accounts of its own. */
  public static SharedStore on(RaftDatabase database, SharedStoreConfig config) {
    return on(database, config, RequestMemory.ofHeap());
  }

  /** Creates a store that charges the accounts of its process. */
  public static SharedStore on(
      RaftDatabase database, SharedStoreConfig config, RequestMemory accounts) {
    SharedStore store = new SharedStore(
        new StoreDatabase(
            database.db(),
            database::family,
            database::write,
            database::writeReplayable,
            database::reportFailure),
        config,
        accounts);
    store.ingestion = new Ingestion(store, database);
    if (database.hasFamily(StoreDatabase.HEADS)) {
      store.useHeadIndex(database);
    }
    if (database.hasFamily(StoreDatabase.SIZES)) {
      store.useVersionsInPlace(database);
    }
    return store;
  }

  /**
   * Starts to use the newest formats. The replicas of an older store are converted in the
   * background. Blocks on disk I/O.
   */
  public void useNewestFormats(RaftDatabase raft) {
    raft.useSegments();
    useVersionsInPlace(raft);
    collectAtSafePoint();
    storeCounters();
    new LostLogStore(raft).enable();
  }

  /**
   * Keeps the {@code HeadIndex} from now on, also after a restart. Older builds then refuse the
   * database.
   */
  public synchronized void useHeadIndex(RaftDatabase raft) {
    if (database.heads() == null) {
      database.useHeads(raft.createFamily(StoreDatabase.HEADS));
    }
  }

  /**
   * Keeps short newest versions in their heads and long values in blob files from now on. Older
   * builds then refuse the database.
   */
  public synchronized void useVersionsInPlace(RaftDatabase raft) {
    useHeadIndex(raft);
    if (!database.hasVersionsInPlace()) {
      database.useVersionsInPlace(raft.createFamily(StoreDatabase.SIZES), layout.blobBytes());
    }
  }

  LayoutLimits layout() {
    return layout;
  }

  /**
   * Lets garbage collection remove what was replaced at the GC safe point. Replicas of older builds
   * still read it.
   */
  public void collectAtSafePoint() {
    collectsAtSafePoint = true;
  }

  /**
   * Stores the counters of replicas from now on, and the lengths of replaced values in the change
   * index. No older build may open the database afterwards.
   */
  public void storeCounters() {
    if (!storesCounters) {
      storesCounters = true;
      counting.wake();
    }
  }

  boolean storesCounters() {
    return storesCounters;
  }

  public CountingQueue counting() {
    return counting;
  }

  int ingestBytes() {
    return ingestBytes;
  }

  public ReplicaMemory memory() {
    return memory;
  }

  long applyBytes() {
    return applyBytes;
  }

  boolean collectsAtSafePoint() {
    return collectsAtSafePoint;
  }

  StoreDatabase database() {
    return database;
  }

  /** See {@link StoreDatabase#recordsRead}. */
  public long recordsRead() {
    return database.recordsRead();
  }

  /**
   * Returns the way to ingest files; null if the store has no head index, since older builds would
   * not undo an ingestion.
   */
  @Nullable
  Ingestion ingestion() {
    return database.heads() == null ? null : ingestion;
  }

  /** Returns whether the regions may remember the key count of another block. */
  boolean hasCapacityForCounts() {
    long bytes = 0;
    for (RegionStore region : opened.values()) {
      bytes += region.summary().counts().heapBytes();
    }
    return bytes < MAX_COUNTS_BYTES;
  }

  int countedBlockKeys() {
    return countedBlockKeys;
  }

  /** Returns all regions with a replica on this store. */
  public List<RegionDescriptor> regions() {
    List<RegionDescriptor> regions = new ArrayList<>();
    database.scanMeta(
        RegionMeta.DESCRIPTOR, entry -> regions.add(RegionMeta.descriptor(entry.value())));
    return regions;
  }

  /** Returns all regions whose replica was permanently removed from this store. */
  public List<RegionId> tombstones() {
    List<RegionId> regions = new ArrayList<>();
    database.scanMeta(RegionMeta.TOMBSTONE, entry -> regions.add(RegionMeta.region(entry.key())));
    return regions;
  }

  /** Returns the tombstone of the region; empty if no replica was permanently removed. */
  public Optional<Tombstone> tombstone(RegionId region) {
    return Optional.ofNullable(database.readMeta(RegionMeta.TOMBSTONE, region))
        .map(Tombstone::decode);
  }

  public boolean hasTombstone(RegionId region) {
    return tombstone(region).isPresent();
  }

  /** Returns the replicas with a special state. */
  public Map<RegionId, ReplicaRecord> replicas() {
    Map<RegionId, ReplicaRecord> replicas = new TreeMap<>();
    database.scanMeta(
        RegionMeta.REPLICA,
        entry -> replicas.put(RegionMeta.region(entry.key()), ReplicaRecord.decode(entry.value())));
    return replicas;
  }

  public Optional<ReplicaRecord> replica(RegionId region) {
    return Optional.ofNullable(database.readMeta(RegionMeta.REPLICA, region))
        .map(ReplicaRecord::decode);
  }

  /**
   * Returns the lock for the creation of replicas. It is held from the check whether a region
   * exists until its creation is recorded.
   */
  public Object arrivals() {
    return creationLock;
  }

  public boolean has(RegionId region) {
    return database.readMeta(RegionMeta.DESCRIPTOR, region) != null;
  }

  /**
   * Returns true only if no descriptor or install marker of another region overlaps the range. It
   * does not read them all, which a store with many regions cannot do for each new replica.
   */
  public boolean isFreeFor(RegionId region, KeyRange range) {
    byte[] record = database.readMeta(RegionMeta.DESCRIPTOR, region);
    return (record != null && RegionMeta.descriptor(record).range().contains(range))
        || !used.overlaps(range);
  }

  private List<KeyRange> storedRanges() {
    return Stream.concat(
            regions().stream().map(RegionDescriptor::range),
            replicas().values().stream().flatMap(record -> record.ranges().stream()))
        .toList();
  }

  /** Adds the descriptor of a replica to the caller's batch. */
  void putDescriptor(WriteBatch batch, RegionDescriptor region) {
    used.add(region.range());
    database.putMeta(batch, RegionMeta.DESCRIPTOR, region.id(), RegionMeta.descriptor(region));
  }

  /** Adds an install marker to the caller's batch. */
  void putMarker(WriteBatch batch, RegionId region, ReplicaRecord marker) {
    marker.ranges().forEach(used::add);
    database.putMeta(batch, RegionMeta.REPLICA, region, marker.encode());
  }

  /** Records the state of a replica, without a sync. */
  public void recordState(RegionId region, long replica, ReplicaRecord.State recorded) {
    try (WriteBatch batch = new WriteBatch()) {
      record(batch, region, replica, recorded);
      database.write(batch);
    }
  }

  /** Adds the state of a replica to the caller's batch. */
  public void record(WriteBatch batch, RegionId region, long replica, ReplicaRecord.State state) {
    database.putMeta(
        batch, RegionMeta.REPLICA, region, ReplicaRecord.of(replica, state).encode());
  }

  /** Records that a replica applies its own removal. A replay of its log records it again. */
  public void recordRemoval(RegionId region, long replica) {
    try (WriteBatch batch = new WriteBatch()) {
      record(batch, region, replica, ReplicaRecord.State.REMOVED);
      database.writeReplayable(batch);
    }
  }

  /**
   * Returns true only if nothing that the region's replica has applied depends on a further flush.
   */
  public boolean isFlushed(RegionId region) {
    // A flush is atomic, and each apply writes its position.
    byte[] applied = database.readMeta(RegionMeta.APPLIED, region);
    return (applied == null || !RegionMeta.isUnfinished(applied))
        && Arrays.equals(applied, database.readFlushedMeta(RegionMeta.APPLIED, region));
  }

  /**
   * Adds the destruction of a replica to the caller's batch. Its data must be deleted in the same
   * write as its descriptor: a later deletion would hit the next owner of the range.
   *
   * @param range range of the replica; empty if it holds no data
   */
  public void destroy(
      WriteBatch batch, RegionId region, Optional<KeyRange> range, Tombstone tombstone) {
    range.ifPresent(held -> RegionColumnRanges.delete(database, batch, region, held));
    database.deleteMeta(batch, region);
    opened.remove(region);
    database.putMeta(batch, RegionMeta.TOMBSTONE, region, tombstone.encode());
  }

  /**
   * Removes a range from all caches that the replicas share. Waits for threads that are adding an
   * entry of it.
   */
  public void forget(KeyRange range) {
    cache.forget(range);
    idempotencyKeys.forget(range);
  }

  /**
   * Runs the write that destroys a replica, by {@link RegionStore#end} if it was ever opened: a
   * stopped replica may still have readers.
   *
   * @return false if its range belongs to another region now; the write is not run then
   */
  public boolean endReplica(RegionId region, Runnable write) {
    RegionStore replica = opened.get(region);
    if (replica != null) {
      return replica.end(write);
    }
    write.run();
    return true;
  }

  /**
   * Adds the initial state of a new region to the caller's batch.
   *
   * @param appliedIndex index before the first entry of its log, see
   *     {@link io.quorate.raft.GroupSeed}
   */
  public void create(
      WriteBatch batch, RegionDescriptor descriptor, long appliedIndex, long appliedTerm) {
    RegionId id = descriptor.id();
    putDescriptor(batch, descriptor);
    database.putMeta(
        batch,
        RegionMeta.APPLIED,
        id,
        RegionMeta.position(new RegionMeta.Position(appliedIndex, appliedTerm, 0)));
    database.putMeta(batch, RegionMeta.GC_SAFE_POINT, id, RegionMeta.number(0));
    database.putMeta(batch, RegionMeta.GC_CHECKPOINT, id, GcCheckpoint.EMPTY.encode());
  }

  /**
   * Returns the revision above which this store's change index is complete under the region's id;
   * empty if this is unknown. Entries at or below it may have been removed, or never existed on
   * this store.
   */
  public OptionalLong changesWholeAbove(RegionId region) {
    Optional<GcCheckpoint> gcCheckpoint = gcCheckpoint(region);
    return gcCheckpoint.isPresent()
        ? OptionalLong.of(gcCheckpoint.get().wholeAbove())
        : OptionalLong.empty();
  }

  Optional<GcCheckpoint> gcCheckpoint(RegionId region) {
    return Optional.ofNullable(database.readMeta(RegionMeta.GC_CHECKPOINT, region))
        .map(GcCheckpoint::decode);
  }

  /**
   * Opens a region that exists on this store. A region must not be opened twice at the same time.
   */
  public RegionStore open(RegionId region) {
    RegionStore loaded = new RegionStore(this, load(region), ReplicaIndex.recorded(this, region));
    EntryApplier.recover(this, loaded);
    return opened(loaded);
  }

  RegionStore opened(RegionStore region) {
    opened.put(region.descriptor().id(), region);
    counting.wake();
    return region;
  }

  Collection<RegionStore> allOpened() {
    return opened.values();
  }

  /** Returns the opened region, if it exists on this store. */
  public Optional<RegionStore> opened(RegionId region) {
    return Optional.ofNullable(opened.get(region)).filter(found -> has(region));
  }

  /**
   * Adds the end of a merged region to the batch that gives its range to another region. Deletes
   * everything except its data.
   */
  void end(WriteBatch batch, RegionDescriptor region) {
    database.deleteMeta(batch, region.id());
    database.putMeta(
        batch,
        RegionMeta.REPLICA,
        region.id(),
        ReplicaRecord.of(0, ReplicaRecord.State.MERGED).encode());
    database.putMeta(
        batch,
        RegionMeta.TOMBSTONE,
        region.id(),
        new Tombstone(Tombstone.EVERY_REPLICA, region.epoch().membership()).encode());
  }

  /** Adds the deletion of a merged region's remaining records to the batch that deletes its log. */
  public void endOfLog(WriteBatch batch, RegionId region) {
    database.deleteMeta(batch, region);
    RegionColumnRanges.deleteChanges(database, batch, region);
    opened.remove(region);
  }

  /**
   * Deletes the change indexes that releases up to 0.6 have left of merged regions, and returns
   * their number. Must be called before any region is opened.
   */
  public int deleteChangesOfMergedRegions() {
    List<RegionId> merged = new ArrayList<>();
    database.scanMeta(RegionMeta.TOMBSTONE, entry -> {
      RegionId region = RegionMeta.region(entry.key());
      if (Tombstone.decode(entry.value()).replica() == Tombstone.EVERY_REPLICA
          && RegionColumnRanges.hasChanges(database, region)) {
        merged.add(region);
      }
    });
    for (RegionId region : merged) {
      try (WriteBatch batch = new WriteBatch()) {
        RegionColumnRanges.deleteChanges(database, batch, region);
        database.write(batch);
      }
    }
    return merged.size();
  }

  RegionStore.State load(RegionId region) {
    StagedWrite.recover(database, region);
    Optional.ofNullable(ingestion).ifPresent(files -> files.undo(region));
    RegionDescriptor descriptor =
        RegionMeta.descriptor(needMeta(RegionMeta.DESCRIPTOR, region, "descriptor"));
    RegionMeta.Position position =
        RegionMeta.position(needMeta(RegionMeta.APPLIED, region, "applied position"));
    long gcSafePoint = RegionMeta.number(
        needMeta(RegionMeta.GC_SAFE_POINT, region, "GC safe point"), "GC safe point");
    // Cached entries from an earlier replica of the range are invalid for this one.
    forget(descriptor.range());
    MergeState merge = MergeRecord.decode(database.readMeta(RegionMeta.MERGE, region));
    return new RegionStore.State(
        descriptor,
        position,
        gcSafePoint,
        merge,
        descriptor.epoch().version(),
        LockColumnFamilies.load(database, region, descriptor.range()));
  }

  private byte[] needMeta(byte kind, RegionId region, String what) {
    byte[] record = database.readMeta(kind, region);
    if (record == null) {
      throw new CorruptDataException("region " + region + " has no " + what + " in this store");
    }
    return record;
  }

  /** The record is also missing after a removal, so a reader needs a {@link ReplicaRead}. */
  Lineage lineage(RegionId region) {
    byte[] known = database.readMeta(RegionMeta.LINEAGE, region);
    return known == null ? Lineage.NONE : Lineage.decode(known);
  }

  /**
   * Returns whether this store's replica of a former region has applied the split that gave away
   * the keys of {@code part}. Otherwise its change index lacks their last changes. A region loses
   * keys only at its start, so it lies behind them from then on. A replica that has also missed the
   * merge which brought those keys lies before them, and does not keep the part from this store.
   */
  boolean hasSplitOff(RegionId former, KeyRange part) {
    byte[] record = database.readMeta(RegionMeta.DESCRIPTOR, former);
    return record != null
        && !part.isUnbounded()
        && RegionMeta.descriptor(record).range().start().compareTo(part.end()) >= 0;
  }

  /**
   * Returns whether the change index contains all entries of the region after the revision. This
   * holds if a replica of it is on this store: even a replica from a snapshot has all entries from
   * its GC safe point on.
   */
  boolean hasChangesSince(RegionId region, long revision) {
    byte[] gcSafePoint = database.readMeta(RegionMeta.GC_SAFE_POINT, region);
    return has(region)
        && gcSafePoint != null
        && RegionMeta.number(gcSafePoint, "GC safe point") <= revision + 1;
  }

  IdempotencyKeySearch idempotencyKeys() {
    return idempotencyKeys;
  }

  NewestCache cache() {
    return cache;
  }

  /** Has no effect: the store holds no native resources. */
  @Override
  public void close() {}
}
