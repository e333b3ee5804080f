package io.quorate.region.split;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Follows the load of the busiest regions that a store leads, and provides what PD needs to decide
 * about their splits. Without a clock; thread-safe.
 */
public final class BusyRegions {
  /** Consecutive checks at the limit that are no burst. */
  static final int CHECKS_AT_LIMIT = 10;

  /**
   * Share of the store's requests or bytes from which a region gets a key that divides its load. So
   * the samples of few regions are kept.
   */
  private static final double BUSY_SHARE = 0.05;

  /** Share of a processor at which a stage of a region is saturated. */
  private static final double SATURATED_SHARE = 0.9;

  /**
   * What a heartbeat reports of a region.
   *
   * @param splitKey divides its requests in halves; empty if no such key is known
   * @param atLimit whether it carries as much as {@link SplitLimits} allow one region, or saturates
   *     a thread
   */
  public record Report(Bytes splitKey, boolean atLimit) {
    static final Report NONE = new Report(Bytes.EMPTY, /* atLimit= */ false);
  }

  private static final class Load {
    private final KeyRange range;
    private final LoadMiddle middle = new LoadMiddle();
    private Bytes splitKey = Bytes.EMPTY;
    private int checksAtLimit;

    Load(KeyRange range) {
      this.range = range;
    }
  }

  private final SplitLimits limits;

  @GuardedBy("this")
  private final Map<RegionId, Load> loads = new HashMap<>();

  public BusyRegions(SplitLimits limits) {
    this.limits = limits;
  }

  /**
   * Adds one check.
   *
   * @param windows the requests of led regions. Those without any keep their keys, since a slow
   *     disk stops all requests for seconds
   * @param seconds since the last check
   */
  public synchronized void add(
      Set<RegionId> led, Map<RegionDescriptor, LoadSample.Window> windows, double seconds) {
    loads.keySet().retainAll(led);
    long requests =
        windows.values().stream().mapToLong(LoadSample.Window::requests).sum();
    long bytes = windows.values().stream().mapToLong(LoadSample.Window::bytes).sum();
    Set<RegionId> atLimit = new HashSet<>();
    for (Map.Entry<RegionDescriptor, LoadSample.Window> entry : windows.entrySet()) {
      RegionDescriptor region = entry.getKey();
      LoadSample.Window window = entry.getValue();
      if (window.requests() >= limits.loadRequests() * seconds
          || window.bytes() >= limits.loadBytes() * seconds
          || window.cpuNanos() >= SATURATED_SHARE * seconds * 1e9) {
        atLimit.add(region.id());
      }
      if (atLimit.contains(region.id())
          || window.requests() > BUSY_SHARE * requests
          || window.bytes() > BUSY_SHARE * bytes) {
        sample(region, window);
      } else if (window.requests() > 0) {
        loads.remove(region.id());
      }
    }
    loads.forEach((id, load) -> load.checksAtLimit =
        atLimit.contains(id) ? Math.min(CHECKS_AT_LIMIT, load.checksAtLimit + 1) : 0);
  }

  @GuardedBy("this")
  private void sample(RegionDescriptor region, LoadSample.Window window) {
    KeyRange range = region.range();
    Load load = loads.compute(
        region.id(),
        (id, known) -> known != null && known.range.equals(range) ? known : new Load(range));
    if (load.middle.add(window)) {
      load.splitKey = load.middle
          .nextKey(range)
          .filter(key -> NamespaceKeys.maySplit(range, key))
          .orElse(Bytes.EMPTY);
    }
  }

  /** What was measured before a split or merge says nothing about the region after it. */
  public synchronized Report report(RegionDescriptor region) {
    Load load = loads.get(region.id());
    return load == null || !load.range.equals(region.range())
        ? Report.NONE
        : new Report(load.splitKey, load.checksAtLimit == CHECKS_AT_LIMIT);
  }
}
