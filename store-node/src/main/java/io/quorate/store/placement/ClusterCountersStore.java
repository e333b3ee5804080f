package io.quorate.store.placement;

import io.quorate.proto.ClusterCounters;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.StoreStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster's epoch, last ids and closed namespaces in a store's directory, for a rebuild
 * of PD. Every store has them, so a failed read or write does not stop this one. Owner:
 * {@code StoreNode}.
 */
public final class ClusterCountersStore {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterCountersStore.class);
  private static final MessageFile<ClusterCounters> FILE =
      new MessageFile<>("counters", ClusterCounters.parser());

  private final Path directory;
  private volatile Optional<ClusterCounters> newest = Optional.empty();

  // Confined to the heartbeat thread.
  private Optional<ClusterCounters> stored;
  private boolean failing;

  /** Blocks on disk I/O. */
  public ClusterCountersStore(Path directory) {
    this.directory = directory;
    try {
      newest = FILE.read(directory);
    } catch (IOException e) {
      LOG.warn(
          "counters of the cluster cannot be read, PD sends them again: cause={}", e.toString());
    }
    stored = newest;
  }

  /** Returns whether the response has new counters. Thread-safe; never blocks. */
  public boolean onHeartbeat(HeartbeatResponse response) {
    ClusterCounters reported = response.getCounters();
    boolean changed = response.hasCounters()
        && !newest.map(ClusterCountersStore::content).equals(Optional.of(content(reported)));
    if (changed) {
      newest = Optional.of(reported);
    }
    return changed;
  }

  /** The version rises with each compaction of a namespace, which is not worth a write. */
  private static ClusterCounters content(ClusterCounters counters) {
    return counters.hasCopies()
        ? counters.toBuilder()
            .setCopies(counters.getCopies().toBuilder().clearNamespacesVersion())
            .build()
        : counters;
  }

  /** Stores new counters, and adds them to a heartbeat. Blocks on disk I/O. */
  public void addTo(StoreStats.Builder stats) {
    Optional<ClusterCounters> current = newest;
    current.ifPresent(stats::setCounters);
    if (current.equals(stored)) {
      return;
    }
    try {
      FILE.write(directory, current.orElseThrow());
      stored = current;
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("counters of the cluster were not stored, retrying: cause={}", e.toString());
      }
      failing = true;
    }
  }
}
