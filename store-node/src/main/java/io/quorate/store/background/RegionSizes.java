package io.quorate.store.background;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceReport;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.storage.KeySizeHistogram;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Measures the live and the old versions of regions by scans, within the store's budget for
 * background work. File sizes would not do for a quota: small regions are seldom rewritten. One
 * thread measures; any thread reads.
 */
final class RegionSizes {
  /**
   * Least age of a measurement before the next one of its region, as a multiple of its duration.
   */
  private static final int AGE_FACTOR = 10;

  /** The same for a region that cannot have changed the alarm. */
  private static final int IDLE_FACTOR = 200;

  /** No further scan begins after this time, so that the thread also does its other work. */
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** What a lease counts towards the quota: about its memory in the leader. */
  private static final int LEASE_BYTES = 256;

  /** Least time between two scans that only look for the progress of garbage collection. */
  private static final long GC_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Such scans end when a region has not changed for this long. */
  private static final long GC_WATCH_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** @param changedAt when a scan last found another size or applied index than the one before */
  private record Measured(
      NamespaceReport.RegionSize size,
      long appliedIndex,
      long writtenBytes,
      long at,
      long took,
      long changedAt) {}

  private final Map<RegionId, Measured> measured = new ConcurrentHashMap<>();

  /**
   * Measures those of the regions that are due, the one that has waited longest first, and forgets
   * all others. Blocks.
   */
  void update(List<RegionHost> regions, NamespaceTable table) {
    measured
        .keySet()
        .retainAll(
            regions.stream().map(region -> region.descriptor().id()).collect(Collectors.toSet()));
    long now = System.nanoTime();

    regions.stream()
        .filter(region -> isDue(region, table, now))
        .sorted(Comparator.comparingLong(
            region -> of(region).map(last -> last.at() - now).orElse(Long.MIN_VALUE)))
        .takeWhile(region -> System.nanoTime() - now < ROUND_NANOS)
        .forEachOrdered(region -> measure(region, table));
  }

  private Optional<Measured> of(RegionHost region) {
    return Optional.ofNullable(measured.get(region.descriptor().id()));
  }

  private boolean isDue(RegionHost region, NamespaceTable table, long now) {
    RegionDescriptor descriptor = region.descriptor();
    Measured last = measured.get(descriptor.id());
    if (last == null || last.size().getEpochVersion() != descriptor.epoch().version()) {
      return true;
    }
    long written = region.stats().writtenBytes() - last.writtenBytes();
    boolean urgent = table
        .find(NamespaceKeys.of(descriptor.range()))
        .map(info -> info.getNoSpace()
            || (NamespaceSizes.lowerQuota(info) > 0
                && written > NamespaceSizes.lowerQuota(info) / 100))
        .orElse(true);
    // Garbage collection removes versions some time after the log entry that allows it.
    boolean shrinking = last.size().getHistoryBytes() > 0
        && now - last.at() >= GC_NANOS
        && (urgent || now - last.changedAt() < GC_WATCH_NANOS);
    return (region.appliedIndex() != last.appliedIndex()
            || shrinking
            || isEmptied(region, last.size(), table) != last.size().getEmptied())
        && now - last.at() >= (urgent ? AGE_FACTOR : IDLE_FACTOR) * last.took();
  }

  private static boolean isEmptied(
      RegionHost region, NamespaceReport.RegionSizeOrBuilder size, NamespaceTable table) {
    return table.isDropped(NamespaceKeys.of(region.descriptor().range()))
        && size.getLiveBytes() + size.getHistoryBytes() == 0
        && region.leases().count() == 0
        && region.revoking().isEmpty()
        && region.txns().isIdle();
  }

  private void measure(RegionHost region, NamespaceTable table) {
    // Read before the scan, so that a change during it makes the region due again.
    RegionDescriptor descriptor = region.descriptor();
    long appliedIndex = region.appliedIndex();
    long written = region.stats().writtenBytes();
    long began = System.nanoTime();
    KeySizeHistogram size = region.measure(Long.MAX_VALUE);
    long took = System.nanoTime() - began;

    NamespaceReport.RegionSize.Builder report = NamespaceReport.RegionSize.newBuilder()
        .setRegionId(descriptor.id().value())
        .setEpochVersion(descriptor.epoch().version())
        .setLiveBytes(size.bytes() + (long) LEASE_BYTES * region.leases().count())
        .setHistoryBytes(size.storedBytes() - size.bytes())
        .setKeys(size.keys());
    NamespaceReport.RegionSize found =
        report.setEmptied(isEmptied(region, report, table)).build();
    long changedAt = of(region)
        .filter(last -> last.appliedIndex() == appliedIndex && last.size().equals(found))
        .map(Measured::changedAt)
        .orElse(began);
    measured.put(
        descriptor.id(), new Measured(found, appliedIndex, written, began, took, changedAt));
  }

  boolean hasKeys(RegionHost region) {
    return of(region).filter(last -> last.size().getKeys() > 0).isPresent();
  }

  List<NamespaceReport.RegionSize> all() {
    return measured.values().stream().map(Measured::size).toList();
  }
}
