package io.quorate.placement.node.admin;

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
import io.quorate.proto.NamespaceInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the due compactions and expired GC barriers of the namespaces during one term of PD's leader. Not thread-safe. */
final class NamespaceRetention {
  private final HistoryLimits ofCluster;
  private final Map<Integer, RetentionTracker> barriers = new HashMap<>();

  /** Age of the cluster at the last check for a compaction. */
  private final Map<Integer, Long> checked = new HashMap<>();

  NamespaceRetention(HistoryLimits ofCluster) {
    this.ofCluster = ofCluster;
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
    long to = limits.retention().compactTo(times, now);
    // A restore or a migration writes versions from before the creation, which must lie above the
    // GC safe point.
    return to > Math.max(info.getCompacted(), info.getCreatedRevision()) && !info.getRestoring()
        ? Optional.of(new InNamespace(info.getId(), new Compact(to, 0)))
        : Optional.empty();
  }

  RetentionTracker barriers(int namespace) {
    return barriers.computeIfAbsent(
        namespace, id -> new RetentionTracker(ofCluster, History.EMPTY, 0, 0));
  }
}
