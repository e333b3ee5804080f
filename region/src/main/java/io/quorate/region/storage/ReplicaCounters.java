package io.quorate.region.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionLengths;
import io.quorate.region.storage.format.RegionMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * Keeps the {@link RegionCounters} of one replica. Thread-safe. Apply changes them under the
 * replica's ownership, garbage collection under its GC lock, and everything else under both.
 */
/*
 * The counters are a base, plus what apply has written since, minus what garbage collection has removed since. Both changes
 * are followed also while the base is unknown. So a scan may begin at any later time and take any time: the base is its
 * result minus the changes at its start.
 *
 * Apply and garbage collection each have a record in the family meta, so that neither waits for the other. Each is written in
 * the batch with the data that it describes. Either both exist or none. They are written from feature level 12 on, when no
 * build that would ignore them can change the data any more.
 */
final class ReplicaCounters {

  /** The counters at the moment since which the changes are followed. */
  private static final class Base {
    /** Null while unknown. */
    volatile @Nullable RegionCounters value;

    /** Set if a split has left this base, until it is known. */
    volatile @Nullable Remainder remainder;

    /** The estimated share of the bytes before a split, for the time until the value is known. */
    volatile OptionalLong inheritedBytes = OptionalLong.empty();

    volatile boolean corrupt;
  }

  /** The parent's share of a split: the counters before it, minus the bases of the new regions. */
  private record Remainder(RegionCounters whole, List<Part> parts) {}

  private record Part(ReplicaCounters counters, Base base) {}

  private final SharedStore store;
  private final RegionStore region;
  private final RegionId id;

  @GuardedBy("this")
  private Base base = new Base();

  @GuardedBy("this")
  private RegionCounters written = RegionCounters.ZERO;

  @GuardedBy("this")
  private RegionCounters removed = RegionCounters.ZERO;

  /** Whether the records exist. */
  @GuardedBy("this")
  private boolean stored;

  /** Rises when a prepared write of apply would leave a wrong record. */
  @GuardedBy("this")
  private long generation;

  @GuardedBy("this")
  private long collectedUpTo;

  ReplicaCounters(SharedStore store, RegionStore region, RegionStore.State state) {
    this.store = store;
    this.region = region;
    this.id = state.descriptor().id();
    load(state.gcSafePoint());
  }

  /** Reads the records, when the replica is opened or was replaced by a snapshot. */
  synchronized void load(long gcSafePoint) {
    byte[] ofApply = store.database().readMeta(RegionMeta.WRITTEN, id);
    byte[] ofGc = store.database().readMeta(RegionMeta.REMOVED, id);
    restart(null);
    if (ofApply != null && ofGc != null) {
      base.value = RegionCounters.decode(ofApply);
      removed = RegionCounters.decode(ofGc);
      stored = true;
    }
    collectedUpTo = gcSafePoint;
  }

  @GuardedBy("this")
  private void restart(@Nullable RegionCounters known) {
    base = new Base();
    base.value = known;
    written = RegionCounters.ZERO;
    removed = RegionCounters.ZERO;
    stored = false;
    generation++;
    store.counting().wake();
  }

  /** Returns the counters; empty until the replica is counted. */
  synchronized Optional<RegionCounters> get() {
    RegionCounters known = base.value;
    return known == null ? Optional.empty() : Optional.of(known.plus(changes()));
  }

  /** Returns the size of all versions, or its estimate after a split; empty without either. */
  synchronized OptionalLong approximateBytes() {
    RegionCounters known = base.value;
    OptionalLong start = known == null ? base.inheritedBytes : OptionalLong.of(known.bytes());
    return start.isEmpty()
        ? start
        : OptionalLong.of(Math.max(0, start.getAsLong() + changes().bytes()));
  }

  /** Returns whether there is no size yet. A corrupt replica will never have one. */
  synchronized boolean awaitsCount() {
    return approximateBytes().isEmpty() && !base.corrupt;
  }

  private synchronized RegionCounters changes() {
    return written.minus(removed);
  }

  /** Returns the size of the versions that apply has written since the base. */
  synchronized long writtenBytes() {
    return written.bytes();
  }

  synchronized long generation() {
    return generation;
  }

  /** Adds the record for a write of apply. It is right while the {@link #generation} stays. */
  synchronized void addWritten(WriteBatchEncoder batch, RegionCounters growth) {
    if (stored && growth.versions() != 0) {
      put(
          batch,
          RegionMeta.WRITTEN,
          Objects.requireNonNull(base.value).plus(written).plus(growth));
    }
  }

  synchronized void onWritten(RegionCounters growth) {
    written = written.plus(growth);
  }

  /** Adds the record for a write of garbage collection. */
  synchronized void addRemoved(WriteBatchEncoder batch, RegionCounters garbage) {
    if (stored) {
      put(batch, RegionMeta.REMOVED, removed.plus(garbage));
    }
  }

  /** @param revision of the last change that has made one of these versions removable */
  synchronized void onRemoved(RegionCounters garbage, long revision) {
    removed = removed.plus(garbage);
    collectedUpTo = Math.max(collectedUpTo, revision);
  }

  /**
   * Returns a revision above which garbage collection has handled no change. The version that such
   * a change has replaced certainly exists, and so can be subtracted without being read.
   */
  synchronized long collectedUpTo() {
    return collectedUpTo;
  }

  private void put(WriteBatchEncoder batch, byte kind, RegionCounters counters) {
    batch.put(store.database().metaId(), RegionMeta.key(kind, id), counters.encode());
  }

  /** Adds the deletion of a region's records to the write that changes its range. */
  static void delete(StoreDatabase database, WriteBatch batch, RegionId region) {
    database.deleteMeta(batch, RegionMeta.WRITTEN, region);
    database.deleteMeta(batch, RegionMeta.REMOVED, region);
  }

  /**
   * Called on the parent after the write of a split, while it has its former range, and before any
   * new region applies an entry.
   *
   * @param complete whether all new regions are on this store
   */
  void onSplit(List<RegionStore> children, boolean complete) {
    long collected = collectedUpTo();
    List<Part> parts =
        children.stream().map(child -> child.counting().asPart(collected)).toList();
    OptionalLong before = approximateBytes();
    OptionalLong rest = complete && before.isPresent()
        ? OptionalLong.of(divide(before.getAsLong(), children))
        : OptionalLong.empty();
    synchronized (this) {
      Optional<RegionCounters> whole = get().filter(known -> complete);
      restart(null);
      base.inheritedBytes = rest;
      base.remainder = whole.map(known -> new Remainder(known, parts)).orElse(null);
    }
  }

  /** Gives the new regions shares in proportion to their records in RocksDB. Returns the rest. */
  private long divide(long bytes, List<RegionStore> children) {
    double whole = (double)
        Math.max(1, store.database().approximateBytes(region.descriptor().range()));
    long rest = bytes;
    for (RegionStore child : children) {
      double share = store.database().approximateBytes(child.descriptor().range()) / whole;
      long inherited = Math.min(rest, Math.round(share * bytes));
      child.counting().base().inheritedBytes = OptionalLong.of(inherited);
      rest -= inherited;
    }
    return rest;
  }

  private synchronized Part asPart(long collected) {
    collectedUpTo = collected;
    return new Part(this, base);
  }

  /**
   * Called on the left region after the write of a merge.
   *
   * @param added the data that it has gained; empty if that is not counted
   * @param collected {@link #collectedUpTo} of that data
   */
  synchronized void onMerged(Optional<RegionCounters> added, long collected) {
    restart(get().flatMap(own -> added.map(own::plus)).orElse(null));
    collectedUpTo = Math.max(collectedUpTo, collected);
  }

  /** Discards counters that were found to be wrong, so that the replica is counted again. */
  void discard() {
    region.index().whileUnchanged(DataMark.of(region), () -> {
      try (WriteBatch batch = new WriteBatch()) {
        delete(store.database(), batch, id);
        store.database().writeReplayable(batch);
      }
      synchronized (this) {
        restart(null);
      }
    });
  }

  /** Returns whether {@link #count} has work. */
  synchronized boolean isDue() {
    return !region.guard().isRetired()
        && (base.value == null ? !base.corrupt : !stored && store.storesCounters());
  }

  /** Gives up counting until the range or the data is replaced. */
  synchronized void onCorrupt() {
    base.corrupt = true;
  }

  private synchronized Base base() {
    return base;
  }

  /**
   * Counts the replica unless its counters are known, and stores them. May have no effect if the
   * replica changes meanwhile. Blocks on disk I/O. Only one thread of a store may call it.
   *
   * @param afterVersion runs after each scanned version
   */
  void count(Runnable afterVersion) {
    // A new region is registered before the write of its split.
    if (store.opened(id).filter(region::equals).isEmpty()) {
      return;
    }
    Base wanted = base();
    if (wanted.value == null) {
      wanted.value = subtractParts(wanted, afterVersion)
          .or(() -> scan(wanted, afterVersion))
          .orElse(null);
      wanted.remainder = null;
    }
    if (store.storesCounters()) {
      region.index().whileUnchanged(DataMark.of(region), this::writeRecords);
    }
  }

  private static Optional<RegionCounters> subtractParts(Base wanted, Runnable afterVersion) {
    Remainder remainder = wanted.remainder;
    if (remainder == null) {
      return Optional.empty();
    }
    RegionCounters rest = remainder.whole();
    for (Part part : remainder.parts()) {
      part.counters().count(afterVersion);
      RegionCounters counted = part.base().value;
      if (counted == null) {
        // The part was split, merged, replaced or removed before it was counted.
        return Optional.empty();
      }
      rest = rest.minus(counted);
    }
    return Optional.of(rest);
  }

  private Optional<RegionCounters> scan(Base wanted, Runnable afterVersion) {
    record Start(VersionLengths versions, RegionCounters changes) {}
    List<Start> started = new ArrayList<>(1);
    DataMark mark = DataMark.of(region);
    region.index().whileUnchanged(mark, () -> {
      if (base().equals(wanted)) {
        started.add(new Start(region.lengths(), changes()));
      }
    });
    return started.stream()
        .findAny()
        .map(start -> SizeScan.count(start.versions(), afterVersion).minus(start.changes()));
  }

  private void writeRecords() {
    WriteBatchEncoder batch = new WriteBatchEncoder(128);
    synchronized (this) {
      RegionCounters known = base.value;
      if (stored || known == null) {
        return;
      }
      put(batch, RegionMeta.WRITTEN, known.plus(written));
      put(batch, RegionMeta.REMOVED, removed);
    }
    store.database().writeReplayable(batch);
    synchronized (this) {
      stored = true;
      generation++;
    }
  }
}
