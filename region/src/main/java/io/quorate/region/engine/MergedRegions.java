package io.quorate.region.engine;

import io.quorate.model.RegionId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers into which regions those of this store were merged, so that late requests can be
 * redirected. Thread-safe.
 */
final class MergedRegions {
  private static final int MAX_REMEMBERED = 4096;

  private final Map<RegionId, RegionId> merged = Collections.synchronizedMap(new LinkedHashMap<>() {
    @Override
    protected boolean removeEldestEntry(Map.Entry<RegionId, RegionId> eldest) {
      return size() > MAX_REMEMBERED;
    }
  });

  void add(RegionId region, RegionId into) {
    merged.put(region, into);
  }

  /**
   * Returns the region that contains the data of a merged region now; empty if no merge of the
   * region is known.
   */
  Optional<RegionId> partOf(RegionId region) {
    RegionId at = region;
    for (RegionId next; (next = merged.get(at)) != null; ) {
      at = next;
    }
    return at.equals(region) ? Optional.empty() : Optional.of(at);
  }
}
