package io.quorate.region.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.region.command.MergeState;
import io.quorate.region.storage.SharedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks which key ranges of a store are in use, by its regions and by snapshots that are being
 * installed. Thread-safe.
 */
public final class RangeClaims {
  private final SharedStore store;

  @GuardedBy("this")
  private final Map<RegionId, List<KeyRange>> incoming = new HashMap<>();

  RangeClaims(SharedStore store) {
    this.store = store;
  }

  /**
   * Claims the range for the region until {@link #release}. Replaces an earlier claim of the same
   * region.
   *
   * @return reason for a rejection, if another region uses part of the range; for example a parent
   *     that has not applied its split yet
   */
  public synchronized Optional<String> claim(RegionId region, KeyRange range) {
    return claim(region, range, MergeState.NONE);
  }

  /**
   * Claims the range for a snapshot of the region. The snapshot also replaces opened regions that
   * were merged into it. A merged region that is not open, because it was found corrupt before the
   * start, must be destroyed first.
   *
   * @param merges merge state of the snapshot, which lists the merged regions
   */
  synchronized Optional<String> claim(RegionId region, KeyRange range, MergeState merges) {
    List<KeyRange> ranges = new ArrayList<>(List.of(range));
    for (RegionDescriptor other : store.regions()) {
      if (merges.hasEnded(other.id(), other.epoch().version())
          && store.opened(other.id()).isPresent()) {
        // All its data is deleted, even outside the range. So no other region may use that part by
        // then.
        ranges.add(other.range());
      } else if (!other.id().equals(region) && other.range().overlaps(range)) {
        return Optional.of("range " + range + " overlaps " + other);
      }
    }
    Optional<String> taken = taken(region, ranges);
    if (taken.isEmpty()) {
      incoming.put(region, ranges);
    }
    return taken;
  }

  public synchronized void release(RegionId region) {
    incoming.remove(region);
  }

  @GuardedBy("this")
  private Optional<String> taken(RegionId region, List<KeyRange> ranges) {
    Map<RegionId, List<KeyRange>> others = new HashMap<>(incoming);
    store.replicas().forEach((other, record) -> {
      if (!record.ranges().isEmpty()) {
        others.put(other, record.ranges());
      }
    });
    others.remove(region);
    for (Map.Entry<RegionId, List<KeyRange>> other : others.entrySet()) {
      for (KeyRange range : ranges) {
        if (other.getValue().stream().anyMatch(range::overlaps)) {
          return Optional.of("range " + range + " overlaps region " + other.getKey()
              + ", whose replica is being created");
        }
      }
    }
    return Optional.empty();
  }
}
