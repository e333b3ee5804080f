package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.PendingLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A simple replica of a region in memory. Applies commands by their own rules, and can remove old
 * versions below its GC safe point.
 */
final class MemoryRegion implements RegionView {
  private final RegionDescriptor descriptor;
  private final TreeMap<Bytes, TreeMap<Long, Version>> data = new TreeMap<>();
  private LockTable locks = new LockTable();
  private long lastRevision;
  private long gcSafePoint;

  MemoryRegion(RegionDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  static RegionDescriptor regionDescriptor(long id, KeyRange range, long version) {
    return new RegionDescriptor(new RegionId(id), range, new RegionEpoch(version, 1), List.of());
  }

  /** Applies a command, and adds the written versions to the list. */
  Outcome apply(LoggedCommand loggedCommand, List<Mutation> written) {
    PendingLocks pending = new PendingLocks(locks);
    ApplyResult applyResult = loggedCommand.apply(this, 1);
    for (Mutation mutation : applyResult.mutations()) {
      data.computeIfAbsent(mutation.key(), key -> new TreeMap<>())
          .put(mutation.version().modRevision(), mutation.version());
      written.add(mutation);
    }
    applyResult.locks().forEach(pending::add);
    locks.apply(pending.changes());
    if (applyResult.outcome() instanceof Outcome.Done done) {
      lastRevision = Math.max(lastRevision, Math.max(loggedCommand.revision(), done.revision()));
    }
    return applyResult.outcome();
  }

  void raiseGcSafePoint(long to) {
    gcSafePoint = to;
  }

  /**
   * Removes the versions that newer ones have replaced at or below the GC safe point, and the
   * tombstones there.
   */
  void clean() {
    for (TreeMap<Long, Version> versions : data.values()) {
      Map.Entry<Long, Version> kept = versions.floorEntry(gcSafePoint);
      if (kept != null) {
        versions.headMap(kept.getKey()).clear();
        if (!kept.getValue().isLive()) {
          versions.remove(kept.getKey());
        }
      }
    }
    data.values().removeIf(Map::isEmpty);
  }

  MemoryRegion part(RegionDescriptor descriptor) {
    MemoryRegion part = new MemoryRegion(descriptor);
    data.forEach((key, versions) -> {
      if (descriptor.range().contains(key)) {
        part.data.put(key, new TreeMap<>(versions));
      }
    });
    part.locks = LockTable.of(locks.part(descriptor.range()));
    part.lastRevision = lastRevision;
    part.gcSafePoint = gcSafePoint;
    return part;
  }

  static MemoryRegion union(RegionDescriptor descriptor, MemoryRegion left, MemoryRegion right) {
    MemoryRegion whole = new MemoryRegion(descriptor);
    for (MemoryRegion side : List.of(left, right)) {
      whole.data.putAll(side.data);
      whole.locks.apply(side.locks.part(side.descriptor.range()));
      whole.lastRevision = Math.max(whole.lastRevision, side.lastRevision);
      whole.gcSafePoint = Math.max(whole.gcSafePoint, side.gcSafePoint);
    }
    return whole;
  }

  @Override
  public RegionDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public long gcSafePoint() {
    return gcSafePoint;
  }

  @Override
  public long lastRevision() {
    return lastRevision;
  }

  @Override
  public LockTable locks() {
    return locks;
  }

  @Override
  public Version newest(Bytes key) {
    return at(key, NEWEST);
  }

  @Override
  public Version at(Bytes key, long revision) {
    TreeMap<Long, Version> versions = data.get(key);
    Map.Entry<Long, Version> found = versions == null ? null : versions.floorEntry(revision);
    return found == null ? Version.NONE : found.getValue();
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long revision, boolean values) {
    List<Bytes> keys = new ArrayList<>();
    for (Bytes key : data.keySet()) {
      if (range.contains(key) && at(key, revision).modRevision() > 0) {
        keys.add(key);
      }
    }
    return new KeyCursor() {
      private int place = -1;

      @Override
      public boolean next() {
        return ++place < keys.size();
      }

      @Override
      public Bytes key() {
        return keys.get(place);
      }

      @Override
      public boolean isLive() {
        return version().isLive();
      }

      @Override
      public Version version() {
        return at(key(), revision);
      }

      @Override
      public void close() {}
    };
  }
}
