package io.quorate.store.background;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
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
 * Measures the live keys and values of regions by scans, which take at most a tenth of one thread. File sizes would not do for a
 * quota: small regions are seldom rewritten. One thread measures; any thread reads.
 */
final class RegionSizes {
  /** Pause after a scan before that of any region, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 9;

  /** The same for a region that cannot have changed the alarm. */
  private static final int IDLE_FACTOR = 200;

  /** Scans that may follow each other without a pause, as the sum of their pauses. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** What a lease counts towards the quota: about its memory in the leader. */
  private static final int LEASE_BYTES = 256;

  private record Measured(
      NamespaceReport.RegionSize size, long appliedIndex, long writtenBytes, long at, long took) {}

  private final Map<RegionId, Measured> measured = new ConcurrentHashMap<>();
  private long pausedUntil = System.nanoTime();

  /** Measures those of the regions that are due, the one that has waited longest first, and forgets all others. Blocks. */
  void update(List<RegionHost> regions, NamespaceTable table) {
    measured
        .keySet()
        .retainAll(
            regions.stream().map(region -> region.descriptor().id()).collect(Collectors.toSet()));
    long now = System.nanoTime();
    pausedUntil = now + Math.max(pausedUntil - now, -BURST_NANOS);
    regions.stream()
        .filter(region -> isDue(region, table, now))
        .sorted(Comparator.comparingLong(
            region -> of(region).map(last -> last.at() - now).orElse(Long.MIN_VALUE)))
        .takeWhile(region -> pausedUntil - now <= 0)
        .forEachOrdered(this::measure);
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
            || (NamespaceTable.quota(info) > 0 && written > NamespaceTable.quota(info) / 100))
        .orElse(true);
    return region.appliedIndex() != last.appliedIndex()
        && (urgent || now - last.at() >= IDLE_FACTOR * last.took());
  }

  private void measure(RegionHost region) {
    // Read before the scan, so that a change during it makes the region due again.
    RegionDescriptor descriptor = region.descriptor();
    long appliedIndex = region.appliedIndex();
    long written = region.stats().writtenBytes();
    long began = System.nanoTime();
    KeySizeHistogram size = region.measure(Long.MAX_VALUE);
    long took = System.nanoTime() - began;
    pausedUntil += (1 + PAUSE_FACTOR) * took;
    measured.put(
        descriptor.id(),
        new Measured(
            NamespaceReport.RegionSize.newBuilder()
                .setRegionId(descriptor.id().value())
                .setEpochVersion(descriptor.epoch().version())
                .setLiveBytes(
                    size.bytes() + (long) LEASE_BYTES * region.leases().count())
                .setKeys(size.keys())
                .build(),
            appliedIndex,
            written,
            began,
            took));
  }

  boolean hasKeys(RegionHost region) {
    return of(region).filter(last -> last.size().getKeys() > 0).isPresent();
  }

  List<NamespaceReport.RegionSize> all() {
    return measured.values().stream().map(Measured::size).toList();
  }
}
