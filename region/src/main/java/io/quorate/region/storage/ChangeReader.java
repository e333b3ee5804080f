package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.storage.format.Lineage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the changes of one region's keys after a position, in the change index or in the versions.
 * Must be used inside a {@link ReplicaRead}. Thread-safe; its results are not.
 */
public final class ChangeReader {
  private final SharedStore store;
  private final RegionStore region;

  ChangeReader(SharedStore store, RegionStore region) {
    this.store = store;
    this.region = region;
  }

  /**
   * Result of a scan of the versions.
   *
   * @param changes earliest changes, in order
   * @param all whether these are all changes; false if the limit was reached
   */
  public record FullScan(List<IndexedChange> changes, boolean all) {
    public FullScan {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Reads the change index after a position, including the entries under the ids of former regions.
   * Entries of keys outside the region's range may be included, so the caller must check the range.
   * Complete down to the GC safe point, which the caller must check <em>after</em> reading.
   *
   * @param after position of the last change that is not needed
   * @param upTo last revision to return; everything up to it must be applied
   * @return a scan that must be closed; empty if the index of this store may be incomplete
   *     (decision 9), see {@link #scan}
   */
  public Optional<ChangeScan> changes(ChangeRevision after, long upTo) {
    Lineage lineage = store.lineage(region.descriptor().id());
    long complete = after.lastCompleteRevision();
    if (complete + 1 < lineage.completeFrom()) {
      return Optional.empty();
    }
    ChangeScan scan = new ChangeScan();
    for (Lineage.Ancestor ancestor : lineage.ancestors()) {
      if (ancestor.upTo() > complete && !addInherited(scan, ancestor, after, upTo)) {
        scan.close();
        return Optional.empty();
      }
    }
    scan.add(store, region.descriptor().id(), after, upTo);
    return Optional.of(scan);
  }

  /** Adds the entries of a former region. Returns false if this store may lack some of them. */
  private boolean addInherited(
      ChangeScan scan, Lineage.Ancestor ancestor, ChangeRevision after, long upTo) {
    RegionId id = ancestor.region();
    // A snapshot of that region deletes its index for a while, and leaves no trace in its records.
    return store
        .opened(id)
        .flatMap(former -> former.beginRead(() -> true).run(() -> {
          // Check before the iterator is created: it does not see entries that are added later.
          boolean applied = store.hasSplitOff(id, region.descriptor().range());
          scan.add(store, id, after, Math.min(upTo, ancestor.upTo()));
          // Check after the iterator was created: it still sees entries that are deleted later.
          return applied && store.hasChangesSince(id, after.lastCompleteRevision());
        }))
        .orElse(false);
  }

  /**
   * Starts to find the changes of a range after a position in the versions themselves.
   *
   * @param range must be inside the region's range
   * @param upTo last revision to return
   */
  public VersionScan scan(KeyRange range, ChangeRevision after, long upTo) {
    return new VersionScan(store, range, after, upTo);
  }

  /**
   * Finds the earliest changes of a range after a position in the versions themselves. Reads the
   * whole range.
   *
   * @param range must be inside the region's range
   * @param max maximum number of changes to return
   */
  public FullScan scanAll(KeyRange range, ChangeRevision after, long upTo, int max) {
    List<IndexedChange> earliest = new ArrayList<>();
    boolean all = true;
    for (VersionScan scan = scan(range, after, upTo); !scan.isDone(); ) {
      earliest.addAll(scan.step(max));
      earliest.sort(Comparator.comparing(IndexedChange::place));
      if (earliest.size() > max) {
        all = false;
        earliest.subList(max, earliest.size()).clear();
      }
    }
    return new FullScan(earliest, all);
  }
}
