package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.MergeState;
import io.quorate.region.storage.column.RegionColumnRanges;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.storage.format.SnapshotDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Replaces the whole state of one replica with a snapshot. This needs several writes. So a synced
 * marker is written first, and removed by the last write. If the store finds the marker at its
 * start, {@link #wipe} turns the remains into an empty replica. Owned by the store's engine. Calls
 * for one region must not overlap.
 */
public final class SnapshotInstaller {
  /** Steps of an installation, reported after each one. */
  public enum Step {
    MARKED,
    DELETED,
    FLUSHED,
    INGESTED,
    DONE
  }

  /**
   * Small installations after which one flushes. Each leaves range deletions in the memtables, and
   * the next read sorts them all again.
   */
  private static final int FLUSH_EVERY = 128;

  private final AtomicLong smallInstalls = new AtomicLong();
  private final SharedStore store;
  private final RaftDatabase database;
  private final Consumer<Step> after;
  private final DownloadSpace downloads;

  public SnapshotInstaller(SharedStore store, RaftDatabase database) {
    this(store, database, step -> {});
  }

  /** @param after called after each step, so that a test can interrupt the installation */
  SnapshotInstaller(SharedStore store, RaftDatabase database, Consumer<Step> after) {
    this.store = store;
    this.database = database;
    this.after = after;
    this.downloads = new DownloadSpace(() -> {
      try {
        return DiskSpace.of(database.directory());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  public DownloadSpace downloads() {
    return downloads;
  }

  /**
   * Returns the merge state in a snapshot's header. It lists the regions that were merged into the
   * snapshot's region.
   */
  public static MergeState merges(byte[] description) {
    return SnapshotDescription.decode(description).merges();
  }

  /** Returns the region descriptor in a snapshot's header. */
  public static RegionDescriptor descriptor(byte[] description) {
    return SnapshotDescription.decode(description).descriptor();
  }

  /**
   * Installs a snapshot. The result is durable when the method returns.
   *
   * @param replica id of the replica on this store
   * @param old range of the replica's current data; empty if it has none
   * @param raftState adds the snapshot metadata of the Raft group to the last write
   */
  public void run(
      Path files,
      long replica,
      Optional<KeyRange> old,
      long index,
      long term,
      byte[] description,
      Consumer<WriteBatch> raftState)
      throws IOException {
    run(files, replica, old, index, term, description, List.of(), raftState);
  }

  /**
   * Installs a snapshot that also replaces regions which were merged into its region. The result is
   * durable when the method returns.
   *
   * @param ended those regions that have a replica on this store, in key order; only their logs are
   *     left when the method returns
   * @throws IllegalStateException if the range overlaps another region; nothing is changed then
   */
  public void run(
      Path files,
      long replica,
      Optional<KeyRange> old,
      long index,
      long term,
      byte[] description,
      List<RegionStore> ended,
      Consumer<WriteBatch> raftState)
      throws IOException {
    SnapshotDescription described = accept(description);
    Place place = new Place(described.descriptor(), replica, old);
    take(place, ended);
    delete(place);
    complete(files, /* hasUnloggedRecords= */ false, described, replica, index, term, raftState);
  }

  /**
   * Begins to install a snapshot whose records are yet to be downloaded. Its range must be claimed.
   *
   * @throws IllegalStateException if the replica is not empty, or the range overlaps another
   *     region; nothing is changed then
   */
  public DirectInstall begin(long replica, byte[] description) {
    SnapshotDescription described = accept(description);
    RegionDescriptor descriptor = described.descriptor();
    ReplicaRecord empty = ReplicaRecord.of(replica, ReplicaRecord.State.EMPTY);
    if (!store.replica(descriptor.id()).equals(Optional.of(empty))) {
      throw new IllegalStateException(
          "region " + descriptor.id() + " has no empty replica " + replica + " on this store");
    }
    // A deletion of nothing would make RocksDB put the files into its first level.
    boolean hasRecords = hasRecords(descriptor);
    Place place = new Place(descriptor, replica, Optional.empty());
    mark(place);
    if (hasRecords) {
      delete(place);
    }
    return new DirectInstall(store, database, this, described, replica);
  }

  private boolean hasRecords(RegionDescriptor region) {
    List<FamilySlice> slices = new ArrayList<>(SnapshotScan.slices(region, false));
    slices.addAll(RegionColumnRanges.optional(store.database(), region.range()));
    try (ReadOptions newest = new ReadOptions().setTotalOrderSeek(true)) {
      return new SnapshotScan(store.database(), newest, region, slices, 1, () -> {})
          .next()
          .isPresent();
    }
  }

  private SnapshotDescription accept(byte[] description) {
    SnapshotDescription described = SnapshotDescription.decode(description);
    if (described.withHeads()) {
      // The sender has learned of the feature level before this store.
      store.useVersionsInPlace(database);
    }
    return described;
  }

  /**
   * Runs the steps after the deletion.
   *
   * @param hasUnloggedRecords whether some records are durable only after a flush
   */
  void complete(
      Path files,
      boolean hasUnloggedRecords,
      SnapshotDescription described,
      long replica,
      long index,
      long term,
      Consumer<WriteBatch> raftState)
      throws IOException {
    try {
      add(new SnapshotFiles(files), hasUnloggedRecords);
    } catch (RocksDBException e) {
      throw StoreDatabase.failed("installing region " + described.descriptor().id(), e);
    }
    finish(described, replica, index, term, raftState);
  }

  /** The ranges that a snapshot replaces. Used by one installation, on its thread. */
  private static final class Place {
    private final RegionId region;
    private final long replica;
    private final List<KeyRange> ranges = new ArrayList<>();
    private final List<RegionStore> ended = new ArrayList<>();

    Place(RegionDescriptor incoming, long replica, Optional<KeyRange> old) {
      this.region = incoming.id();
      this.replica = replica;
      ranges.add(incoming.range());
      old.ifPresent(ranges::add);
    }

    /** Returns whether a replica on this store loses data that a crash could still set back. */
    boolean hasUnflushedData(SharedStore store) {
      return !ended.isEmpty() || (ranges.size() > 1 && !store.isFlushed(region));
    }

    /**
     * Adds a merged region. Its range may exceed the snapshot's, if a later split has moved a part
     * away. That part is deleted too, and its new region receives it by a snapshot of its own.
     */
    void add(RegionStore over) {
      ended.add(over);
      ranges.add(over.descriptor().range());
    }

    /**
     * Returns the region or pending installation that overlaps the ranges; empty if there is none.
     */
    Optional<String> taken(SharedStore store) {
      if (ranges.stream().allMatch(range -> store.isFreeFor(region, range))) {
        return Optional.empty();
      }
      for (RegionDescriptor other : store.regions()) {
        boolean ends = ended.stream().anyMatch(one -> one.descriptor().id().equals(other.id()));
        if (!ends && !other.id().equals(region) && overlaps(other.range())) {
          return Optional.of(other.toString());
        }
      }
      return store.replicas().entrySet().stream()
          .filter(other -> !other.getKey().equals(region))
          .filter(other -> other.getValue().ranges().stream().anyMatch(this::overlaps))
          .findFirst()
          .map(other -> "region " + other.getKey() + ", which is being installed");
    }

    private boolean overlaps(KeyRange range) {
      return ranges.stream().anyMatch(range::overlaps);
    }
  }

  /**
   * Ends all merged regions, each inside the write lock of the previous one. Skips those that have
   * already ended.
   */
  private void take(Place place, List<RegionStore> ended) {
    if (ended.isEmpty()) {
      mark(place);
      return;
    }
    RegionStore next = ended.get(0);
    List<RegionStore> others = ended.subList(1, ended.size());
    boolean ends = next.end(() -> {
      place.add(next);
      take(place, others);
    });
    if (!ends) {
      take(place, others);
    }
  }

  private void mark(Place place) {
    // Hold the lock, so that no split or merge creates another region in the ranges meanwhile.
    synchronized (store.arrivals()) {
      place.taken(store).ifPresent(other -> {
        throw new IllegalStateException("the snapshot of region " + place.region
            + " would overwrite " + other + ", which is not one of its predecessors");
      });
      try (WriteBatch batch = new WriteBatch()) {
        for (RegionStore merged : place.ended) {
          RegionDescriptor ended = merged.descriptor();
          store.end(batch, ended);
          // Its leases are found by its id, which the marker does not record for a later wipe.
          RegionColumnRanges.delete(store.database(), batch, ended.id(), ended.range());
        }
        // From now on no descriptor refers to the data in the ranges.
        store.database().deleteMeta(batch, place.region);
        ReplicaRecord marker =
            new ReplicaRecord(place.replica, ReplicaRecord.State.INSTALLING, place.ranges);
        store.putMarker(batch, place.region, marker);
        if (place.hasUnflushedData(store)) {
          // The deletion of leases depends on what was applied.
          database.flushReplayable();
        }
        database.writeIndependent(batch);
      }
    }
    database.syncWal();
    after.accept(Step.MARKED);
  }

  private void delete(Place place) {
    try (WriteBatch batch = new WriteBatch()) {
      place.ranges.forEach(
          range -> RegionColumnRanges.delete(store.database(), batch, place.region, range));
      database.writeIndependent(batch);
    }
    after.accept(Step.DELETED);
  }

  /**
   * A flush and an ingestion take far longer than a small write, and stop the writes of all
   * regions. A store that returns may need thousands of small snapshots.
   */
  private void add(SnapshotFiles files, boolean hasUnloggedRecords) throws RocksDBException {
    boolean small = !hasUnloggedRecords
        && files.areSmallerThan(store.ingestBytes())
        && smallInstalls.incrementAndGet() % FLUSH_EVERY != 0;
    if (!small) {
      database.flush();
    }
    after.accept(Step.FLUSHED);
    if (small) {
      try (WriteBatch batch = new WriteBatch()) {
        files.addTo(batch, store.database());
        database.writeIndependent(batch);
      }
    } else {
      files.ingest(store.database());
    }
    after.accept(Step.INGESTED);
  }

  private void finish(
      SnapshotDescription described,
      long replica,
      long index,
      long term,
      Consumer<WriteBatch> raftState) {
    RegionId region = described.descriptor().id();
    try (WriteBatch batch = new WriteBatch()) {
      for (Map.Entry<Byte, Bytes> record : described.records().entrySet()) {
        store
            .database()
            .putMeta(batch, record.getKey(), region, record.getValue().toByteArray());
      }
      // The entries between the last applied one and the snapshot's index changed no data.
      store
          .database()
          .putMeta(
              batch,
              RegionMeta.APPLIED,
              region,
              RegionMeta.position(
                  new RegionMeta.Position(index, term, described.position().lastRevision())));
      store
          .database()
          .putMeta(
              batch,
              RegionMeta.REPLICA,
              region,
              ReplicaRecord.of(replica, ReplicaRecord.State.HELD).encode());
      raftState.accept(batch);
      database.writeIndependent(batch);
    }
    database.syncWal();
    after.accept(Step.DONE);
  }

  /**
   * Adds to the batch what turns an interrupted installation into an empty replica. The caller must
   * reset the group's Raft state in the same batch.
   */
  public void wipe(WriteBatch batch, RegionId region, ReplicaRecord marker) {
    marker
        .ranges()
        .forEach(range -> RegionColumnRanges.delete(store.database(), batch, region, range));
    store.database().deleteMeta(batch, region);
    store
        .database()
        .putMeta(
            batch,
            RegionMeta.REPLICA,
            region,
            ReplicaRecord.of(marker.replica(), ReplicaRecord.State.EMPTY).encode());
  }
}
