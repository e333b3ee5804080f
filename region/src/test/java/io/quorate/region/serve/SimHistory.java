package io.quorate.region.serve;

import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.serve.SimWatcher.Seen;
import io.quorate.region.storage.GcPass;
import io.quorate.region.storage.RegionStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs garbage collection on the replicas of a simulated keyspace, and remembers the complete
 * history.
 */
final class SimHistory {
  private static final long MILLISECOND = 1_000_000;
  private static final int RECORDS_PER_STEP = 40;

  private final SimRegions cluster;
  private final List<Bytes> keys;
  /** Changes in order. Each is recorded while the version before it still exists. */
  private final TreeSet<Seen> all = new TreeSet<>(Comparator.comparingLong(Seen::revision)
      .thenComparingInt(Seen::sub)
      .thenComparing(Seen::key));

  private final Set<String> busy = new HashSet<>();
  long removed;

  /** @param keys keys that the simulation writes */
  SimHistory(SimRegions cluster, List<Bytes> keys) {
    this.cluster = cluster;
    this.keys = List.copyOf(keys);
  }

  /** Returns all changes so far, in order. All replicas must be equal. */
  List<Seen> all() {
    remember(1);
    return new ArrayList<>(all);
  }

  /** Allows the removal of versions below the revision. */
  void compact(long revision) {
    cluster.compacted = Math.max(cluster.compacted, revision);
    for (int store = 1; store <= cluster.stores(); store++) {
      cluster.hosts(store).forEach(host -> host.advanceGcSafePoint(cluster.compacted));
    }
  }

  /** Starts garbage collection on each replica where it is not in progress. */
  void clean() {
    for (int store = 1; store <= cluster.stores(); store++) {
      remember(store);
      for (RegionHost host : cluster.hosts(store)) {
        clean(store, host);
      }
    }
  }

  private void clean(int store, RegionHost host) {
    String name = store + "/" + cluster.life(store) + "/" + host.descriptor().id();
    if (busy.add(name)) {
      host.history()
          .clean()
          .ifPresentOrElse(pass -> step(pass, name, store), () -> busy.remove(name));
    }
  }

  private void step(GcPass pass, String name, int store) {
    int life = cluster.life(store);
    cluster.scheduler.after(cluster.scheduler.pick(0, 20 * MILLISECOND), () -> {
      if (cluster.life(store) != life) {
        return;
      }
      long before = pass.removed();
      boolean over = pass.step(RECORDS_PER_STEP);
      removed += pass.removed() - before;
      if (over) {
        busy.remove(name);
      } else {
        step(pass, name, store);
      }
    });
  }

  private void remember(int store) {
    for (RegionDescriptor region : cluster.onDisk(store)) {
      remember(cluster.open(store, region.id()));
    }
  }

  /**
   * Records the versions of each key, newest first. Each step reads at the revision before the last
   * version.
   */
  private void remember(RegionStore region) {
    for (Bytes key : keys) {
      if (!region.descriptor().range().contains(key)) {
        continue;
      }
      Version version = region.at(key, Long.MAX_VALUE - 1);
      while (version.modRevision() != 0) {
        Version before = region.at(key, version.modRevision() - 1);
        all.add(new Seen(
            version.modRevision(),
            version.sub(),
            key,
            !version.isLive(),
            version.value(),
            before.value()));
        version = before;
      }
    }
  }
}
