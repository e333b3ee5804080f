package io.quorate.region.watch;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.quorate.memory.Spool;
import io.quorate.model.KeyRange;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.IndexedChange;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRead;
import io.quorate.region.storage.VersionScan;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the version scans of a store with their results. A scan belongs to a range of a replica,
 * not to a watcher: a client that pauses or restarts its watch continues the same scan.
 * Thread-safe.
 */
final class ScanCache {
  private static final int SCANS_MAX = 1024;
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);

  private record Key(RegionStore replica, KeyRange range) {}

  /**
   * A scan with its results so far. Callers must hold its monitor while they use {@code versions}
   * or {@code changes}.
   *
   * @param after position of the last change that is not included
   * @param upTo last included revision; no change up to it may be applied later
   * @param read began before the first step
   */
  record Scan(
      ChangeRevision after,
      long upTo,
      ReplicaRead read,
      VersionScan versions,
      SortedChanges changes) {}

  private final Spool spool;
  private final Cache<Key, Scan> scans = Caffeine.newBuilder()
      .maximumSize(SCANS_MAX)
      .expireAfterAccess(IDLE_MAX)
      .scheduler(Scheduler.systemScheduler())
      .<Key, Scan>removalListener((key, scan, cause) -> close(scan))
      .build();

  ScanCache(Spool spool) {
    this.spool = spool;
  }

  private static void close(@Nullable Scan scan) {
    if (scan != null) {
      synchronized (scan) {
        scan.changes().close();
      }
    }
  }

  /** Returns a scan that includes the changes right after a position; null if there is none. */
  @Nullable
  Scan find(RegionStore replica, KeyRange range, ChangeRevision after) {
    Scan scan = scans.getIfPresent(new Key(replica, range));
    boolean fits = scan != null
        && scan.after().compareTo(after) <= 0
        && after.compareTo(ChangeRevision.endOf(scan.upTo())) < 0
        && scan.read().isValid();
    return fits ? scan : null;
  }

  /** Adds a scan with the result of its first step, in place of an earlier scan of the range. */
  void add(
      RegionStore replica,
      KeyRange range,
      CatchUp.Job job,
      ReplicaRead read,
      VersionScan versions,
      List<IndexedChange> first) {
    SortedChanges changes = new SortedChanges(spool);
    try {
      changes.addRun(first);
    } catch (RuntimeException e) {
      changes.close();
      throw e;
    }
    scans.put(new Key(replica, range), new Scan(job.after(), job.upTo(), read, versions, changes));
  }

  void remove(RegionStore replica, KeyRange range, Scan scan) {
    scans.asMap().remove(new Key(replica, range), scan);
  }
}
