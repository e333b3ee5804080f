package io.quorate.placement.node.admin;

import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceTable;
import io.quorate.placement.cluster.Compact;
import io.quorate.placement.cluster.DeleteGcBarrier;
import io.quorate.placement.cluster.InNamespace;
import io.quorate.placement.cluster.Namespaces;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.history.History;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.placement.history.RetentionTracker;
import io.quorate.placement.history.TimeMap;
import io.quorate.placement.history.WriteCounts;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.StoreStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the due compactions and expired GC barriers of the namespaces during one term of PD's
 * leader. Not thread-safe.
 */
final class NamespaceRetention {
  private static final long COUNT_MILLIS = 500;

  private final HistoryLimits ofCluster;
  private final Map<Integer, RetentionTracker> barriers = new HashMap<>();

  /** Age of the cluster at the last check for a compaction. */
  private final Map<Integer, Long> checked = new HashMap<>();

  private final WriteCounts writes;
  private final Predicate<NamespaceInfo> hasVersions;
  private long countedAge;

  NamespaceRetention(HistoryLimits ofCluster, Predicate<NamespaceInfo> hasVersions) {
    this.ofCluster = ofCluster;
    this.hasVersions = hasVersions;
    this.writes = new WriteCounts(ofCluster.retention().amount());
  }

  /** Counts the writes that the stores have reported, if the retention needs them. */
  void count(Supplier<List<StoreStatus>> stores, NamespaceTable table, TimeMap.Sample now) {
    if (ofCluster.retention().mode() == Retention.Mode.REVISION
        && now.age() - countedAge >= COUNT_MILLIS) {
      countedAge = now.age();
      stores.get().stream()
          .filter(StoreStatus::hasStats)
          .forEach(store -> writes.record(
              new StoreId(store.getStore().getStoreId()), store.getStats().getNamespaces()));
      writes.forget(table::isDropped);
    }
  }

  /** Returns the limits of a namespace. */
  static HistoryLimits limits(NamespaceInfo info, HistoryLimits ofCluster) {
    long millis = info.getSettings().getRetentionMs();
    return info.getSettings().hasRetentionMs()
        ? HistoryLimits.of(
            new Retention(millis == 0 ? Retention.Mode.OFF : Retention.Mode.PERIODIC, millis))
        : ofCluster;
  }

  /** Returns about {@code max} changes at most. The others stay due. */
  List<PlacementRecord> due(
      Namespaces all, TimeMap times, TimeMap.Sample now, long nowNanos, int max) {
    barriers.keySet().retainAll(all.contents().keySet());
    checked.keySet().retainAll(all.contents().keySet());
    List<PlacementRecord> due = new ArrayList<>();
    all.contents().forEach((id, content) -> {
      if (due.size() < max) {
        barriers(id).expired(content.history(), nowNanos).stream()
            .findFirst()
            .ifPresent(over ->
                due.add(new InNamespace(id, new DeleteGcBarrier(over.name(), over.renewals()))));
        compaction(all.table().find(id).orElseThrow(), times, now).ifPresent(due::add);
      }
    });
    return due;
  }

  private Optional<PlacementRecord> compaction(
      NamespaceInfo info, TimeMap times, TimeMap.Sample now) {
    HistoryLimits limits = limits(info, ofCluster);
    if (now.age() - checked.getOrDefault(info.getId(), 0L) < limits.lookMillis()) {
      return Optional.empty();
    }
    checked.put(info.getId(), now.age());
    long to = compactTo(info, limits.retention().compactTo(times, now));
    return to > Math.max(info.getCompacted(), info.getCreatedRevision()) && !info.getRestoring()
        ? Optional.of(new InNamespace(info.getId(), new Compact(to, 0)))
        : Optional.empty();
  }

  /**
   * Returns the revision to which a namespace is compacted, also {@code default}; 0 if it is not.
   *
   * @param byAllWrites the result of its retention for the revisions of the whole cluster
   */
  long compactTo(NamespaceInfo info, long byAllWrites) {
    // A restore or a migration into an empty namespace writes old versions, which must lie above
    // the GC safe point.
    if (byAllWrites <= info.getCompacted() || !hasVersions.test(info)) {
      return 0;
    }
    return info.getSettings().hasRetentionMs()
        ? byAllWrites
        : keepingWrites(info.getId(), byAllWrites);
  }

  /**
   * Lowers the target of a compaction if the cluster retains a number of revisions. As in etcd,
   * only requests that changed a key count. Lease grants, for example, also draw revisions here.
   */
  long keepingWrites(int namespace, long target) {
    return ofCluster.retention().mode() == Retention.Mode.REVISION
        ? Math.min(target, writes.compactTo(namespace))
        : target;
  }

  RetentionTracker barriers(int namespace) {
    return barriers.computeIfAbsent(
        namespace, id -> new RetentionTracker(ofCluster, History.EMPTY, 0, 0));
  }
}
