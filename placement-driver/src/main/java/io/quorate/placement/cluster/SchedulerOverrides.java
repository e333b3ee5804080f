package io.quorate.placement.cluster;

import io.quorate.model.KeyRange;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Persistent settings of administrators for the schedulers. The times are the remaining ones when
 * the record was written. A new leader starts them again on its own clock, since no clock is
 * shared. Immutable.
 *
 * @param paused names of paused schedulers with the remaining milliseconds; 0: until resumed
 * @param scattered ranges whose regions are being scattered with the remaining milliseconds, the
 *     oldest first
 */
public record SchedulerOverrides(SortedMap<String, Long> paused, Map<KeyRange, Long> scattered) {
  public static final SchedulerOverrides NONE = new SchedulerOverrides(new TreeMap<>(), Map.of());

  public SchedulerOverrides {
    paused = Collections.unmodifiableSortedMap(new TreeMap<>(paused));
    scattered = Collections.unmodifiableMap(new LinkedHashMap<>(scattered));
  }
}
