package io.quorate.placement.recovery;

import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.cluster.Epoch;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.placement.cluster.SkippedIds;
import io.quorate.proto.ClosedCopies;
import io.quorate.proto.ClusterCounters;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.SettingsRecord;
import io.quorate.proto.StoreStats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides with which namespaces, epoch and ids a rebuilt PD continues. Pure.
 *
 * @param stores their last heartbeats
 * @param ranges of all regions that a leader or another replica has reported
 */
public record RebuildCounters(List<StoreStats> stores, List<KeyRange> ranges) {
  /**
   * Returns the record with these values. A store has counters only if the cluster had their
   * feature level.
   *
   * @param holes whether the region after the last namespace may be missing
   */
  public RestoreCluster addTo(RestoreCluster record, boolean holes, long random) {
    int last = lastNamespace();
    if (counters().findAny().isEmpty() && last < SkippedIds.NAMESPACES) {
      return record.withNamespaces(last);
    }
    ClusterEpoch epoch = counters()
        .map(ClusterCounters::getEpoch)
        .max(Comparator.comparingLong(ClusterEpoch::getFirstRevision))
        .orElse(ClusterEpoch.getDefaultInstance());
    int assigned = (int) Math.max(last, greatest(ClusterCounters::getLastNamespace));
    Map<Integer, InboundCopy> closed = closed();
    return new RestoreCluster(
        record.clusterId(),
        settings().isPresent() ? Protocol.CLUSTER_SETTINGS : Protocol.FEATURE_LEVEL_MIN,
        Math.max(
            record.lastStoreId(), greatest(ClusterCounters::getLastStoreId) + SkippedIds.STORES),
        Math.max(
            record.lastId(),
            Math.min(
                RebuildPlan.ID_MAX - 1, greatest(ClusterCounters::getLastId) + SkippedIds.REGIONS)),
        record.marks(),
        record.stores(),
        namespacesUpTo(last),
        new Epoch(epoch, 0, 0, holes ? SkippedIds.lastNamespace(assigned, random) : assigned),
        closed);
  }

  /** Returns the newest settings of the cluster that a store has kept. */
  public Optional<SettingsRecord> settings() {
    return counters()
        .filter(ClusterCounters::hasSettings)
        .map(ClusterCounters::getSettings)
        .max(Comparator.comparingLong(SettingsRecord::getVersion));
  }

  /** A store that was down has missed the start or the end of a copy, so the newest one decides. */
  private Map<Integer, InboundCopy> closed() {
    return counters()
        .map(ClusterCounters::getCopies)
        .max(Comparator.comparingLong(ClosedCopies::getTermBase)
            .thenComparingLong(ClosedCopies::getNamespacesVersion))
        .map(ClosedCopies::getClosedMap)
        .orElse(Map.of());
  }

  private Stream<ClusterCounters> counters() {
    return stores.stream().filter(StoreStats::hasCounters).map(StoreStats::getCounters);
  }

  private long greatest(ToLongFunction<ClusterCounters> counter) {
    return counters().mapToLong(counter).max().orElse(0);
  }

  private int lastNamespace() {
    return IntStream.concat(
            stores.stream().mapToInt(store -> store.getNamespaces().getLastId()),
            ranges.stream()
                .mapToInt(
                    range -> NamespaceKeys.of(range) - (NamespaceKeys.isUnused(range) ? 1 : 0)))
        .max()
        .orElse(0);
  }

  /**
   * The stores delete the keys of a namespace that is not listed. So a missing region proves
   * nothing, and only the wide gaps that recoveries have left between the ids are omitted.
   */
  private List<Integer> namespacesUpTo(int last) {
    TreeSet<Integer> known = new TreeSet<>(List.of(last));
    ranges.forEach(range -> known.add(NamespaceKeys.of(range)));
    List<Integer> ids = new ArrayList<>();
    int previous = NamespaceKeys.DEFAULT;
    for (int id : known.subSet(NamespaceKeys.DEFAULT, false, last, true)) {
      boolean skipped = id - previous >= SkippedIds.NAMESPACES / 2;
      IntStream.rangeClosed(skipped ? id : previous + 1, id).forEach(ids::add);
      previous = id;
    }
    return ids;
  }
}
