package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.VersionCursor;
import io.quorate.region.storage.format.Lineage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Removes old versions by the change index of a region and of its former regions, from the GC
 * checkpoint up to the GC safe point, in steps. A step may end inside a revision. Owned by a
 * {@link GcPass}.
 */
/*
 * The index names the version that a put replaced, with its size, so that version is removed without a read. Versions are
 * searched if the entry is of an older format, or if an earlier pass may have handled it.
 *
 * Restored and copied versions can share a position, and then hide each other in the index. A version that stayed behind would
 * appear again without its tombstone. So all versions under a tombstone are searched too.
 */
final class ChangeIndexGc implements GcPass.Work {
  /** Size of the keys after which a step ends, however few they are. */
  private static final int STEP_BYTES = 1 << 20;

  private final SharedStore store;
  private final RegionDescriptor region;
  private final List<Lineage.Ancestor> ancestors;
  private final GcPass.Span span;
  private final Removals removals;

  /** See {@link ReplicaCounters#collectedUpTo}. */
  private final long handledUpTo;

  /** Position of the last visited change. */
  private ChangeRevision after;

  private long reached;
  private long visited;

  ChangeIndexGc(
      SharedStore store,
      RegionStore region,
      List<Lineage.Ancestor> ancestors,
      GcPass.Span span,
      Removals removals) {
    this.store = store;
    this.region = span.mark().region();
    this.ancestors = ancestors;
    this.span = span;
    this.removals = removals;
    this.handledUpTo = region.counting().collectedUpTo();
    this.reached = span.collected();
    this.after = ChangeRevision.endOf(span.collected());
  }

  @Override
  public long step(int records) {
    try (ChangeScan changes = ChangeScan.uncached()) {
      for (Lineage.Ancestor ancestor : ancestors) {
        changes.add(
            store, ancestor.region(), after, Math.min(ancestor.upTo(), span.lastReplacing()));
      }
      // Check after the iterators were created: they still see entries that are deleted later.
      if (!InheritedChanges.areComplete(store, ancestors, reached)) {
        return GIVEN_UP;
      }
      changes.add(store, region.id(), after, span.lastReplacing());
      collect(changes, records);
      IndexedChange next = changes.peek();
      reached = next == null ? span.goal() : Math.min(span.goal(), next.revision()) - 1;
      return reached;
    }
  }

  private void collect(ChangeScan changes, int records) {
    // For each key, the last change under which versions must be searched.
    Map<Bytes, IndexedChange> belowSafePoint = new TreeMap<>();
    Map<Bytes, IndexedChange> atSafePoint = new TreeMap<>();
    long end = visited + records;
    long keyBytes = 0;
    for (IndexedChange next = changes.peek();
        next != null
            && ((visited < end && keyBytes < STEP_BYTES) || next.place().equals(after));
        next = changes.peek()) {
      ChangeRecord.Change entry = changes.nextEntry();
      visited++;
      keyBytes += entry.key().length();
      after = next.place();
      removals.reach(next.revision());
      if (!entry.replacesNothing()
          && region.range().contains(entry.key())
          && !removeWithoutRead(entry, next.revision())) {
        (next.revision() > span.goal() ? atSafePoint : belowSafePoint).put(entry.key(), next);
      }
    }
    for (Map<Bytes, IndexedChange> searches : List.of(belowSafePoint, atSafePoint)) {
      // A search must not find what is already on the list.
      removals.write();
      searches.values().forEach(this::removeUnder);
    }
    removals.write();
  }

  /** Returns false if the versions under the change must be searched. */
  private boolean removeWithoutRead(ChangeRecord.Change entry, long revision) {
    if (entry.replacedBytes().isEmpty() || revision <= handledUpTo) {
      return false;
    }
    ChangeRevision replaced = entry.replaced().orElseThrow();
    if (replaced.revision() <= span.goal()) {
      removals.add(
          VersionKey.encode(Keyspace.USER, entry.key(), replaced.revision(), replaced.sub(), false),
          entry.key(),
          entry.replacedBytes().getAsInt());
    }
    return true;
  }

  /** Removes the versions under a change. A tombstone below the safe point follows them. */
  private void removeUnder(IndexedChange change) {
    byte[] kept = VersionKey.encode(
        Keyspace.USER, change.key(), change.revision(), change.place().sub(), change.delete());
    boolean exists = false;
    // Bounded by the key: the next record in data may lie behind many deleted ones.
    try (VersionCursor versions =
        VersionCursor.ofData(store.database(), KeyRange.single(change.key()))) {
      for (versions.advanceTo(VersionKey.seekFrom(kept, Math.min(span.goal(), change.revision())));
          versions.isValid();
          versions.next()) {
        // The versions of a key are stored from the newest to the oldest.
        int order = Arrays.compareUnsigned(versions.place(), kept);
        exists |= order == 0;
        if (order > 0) {
          removals.add(versions.place(), change.key(), versions.valueBytes());
        }
      }
    }
    if (exists && change.delete()) {
      removals.addTombstone(kept);
    }
  }

  @Override
  public long visited() {
    return visited;
  }
}
